#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _engine_unit
short_description: "[PRIVATE] Start or restart the Docker Engine, whatever systemd's start limit is"
description:
  - Works on C(docker.service).
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  state:
    description: V(started) also enables the unit.
    type: str
    choices: [started, restarted]
    required: true
  outside_swarm:
    description: With V(restarted), start the engine without its swarm node, and run this command.
    type: list
    elements: str
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import commands
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.hosts import unit


def run_outside_swarm(engine: Engine, command: list[str]) -> None:
    """Run the command and discard its output, which may hold a join token."""
    with unit.outside_swarm(Path(engine.get("/info")["DockerRootDir"])):
        code, _output, errors = commands.run(command)
        if code:
            raise unit.UnitError(errors.strip() or f"{' '.join(command)} exited with {code}")


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": ["started", "restarted"], "required": True},
            "outside_swarm": {"type": "list", "elements": "str"},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    restarts = module.params["state"] == "restarted"
    changed = restarts or not unit.is_started_and_enabled()
    if module.check_mode or not changed:
        module.exit_json(changed=changed)
    try:
        if not restarts:
            unit.systemctl("enable", "--now", unit.SERVICE)
        elif command := module.params["outside_swarm"]:
            run_outside_swarm(Engine(module.params["docker_host"]), command)
        else:
            unit.systemctl("restart", unit.SERVICE)
    except (unit.UnitError, EngineError, OSError) as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=True)


if __name__ == "__main__":
    main()
