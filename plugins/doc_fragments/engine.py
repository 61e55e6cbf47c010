# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What is said of every module that asks the Docker Engine: ENGINE_OPTIONS of engine/client.py."""


class ModuleDocFragment:
    """The way to the engine."""

    DOCUMENTATION = r"""
options:
  docker_host:
    description:
      - The engine's socket.
      - Can be set once for all modules, with C(module_defaults) and the action group
        C(monsterstack.swarm.engine).
    type: str
    default: unix:///var/run/docker.sock
"""
