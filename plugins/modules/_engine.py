#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _engine_start
short_description: "[PRIVATE] Start a stopped Docker Engine, and wait for its node"
description:
  - Starts C(docker.service) where the engine is installed and does not run, and lets it start with
    the machine.
  - Leaves an engine alone that runs and does not answer, because a restart ends its tasks.
  - An engine that cannot start is no failure of this module. C(_host_info) says
    why, with the last lines of its journal.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  timeout:
    description:
      - How many seconds to wait until the engine answers, and until its node takes part in the
        swarm again.
    type: int
    default: 60
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import contextlib
import time
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import commands, host
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.hosts import dockerd, unit


def node_of(docker_host: str) -> dict[str, Any] | None:
    """Return the swarm part of the engine's /info, or None while it does not respond."""
    try:
        return Engine(docker_host, timeout=20).get("/info").get("Swarm") or {}
    except EngineError:
        return None


def settled(engine: Engine, swarm: dict[str, Any]) -> bool:
    """Whether waiting longer changes nothing: a manager knows a leader, a worker is connected."""
    if swarm.get("LocalNodeState") in ("pending", None):
        return False
    if not swarm.get("ControlAvailable"):
        return True
    try:
        nodes = [host.summarise_node(node) for node in engine.get("/nodes")]
    except EngineError:
        return False
    return any(node["leader"] for node in nodes)


def run(module: AnsibleModule) -> dict[str, Any]:
    docker_host = module.params["docker_host"]
    systemctl = module.get_bin_path("systemctl", required=True)

    def properties() -> dict[str, str]:
        wanted = "--property=ActiveState,SubState,UnitFileState"
        return dockerd.parse_unit(commands.run([systemctl, "show", "docker.service", wanted])[1])

    swarm = node_of(docker_host)
    before = properties()
    state = dockerd.engine_state(True, swarm is not None, before)
    if state in ("running", "hung"):
        return {"changed": False, "running": swarm is not None, "state": _state(swarm)}
    if module.check_mode:
        return {"changed": True, "running": False, "state": None}
    verb = ["enable", "--now"] if before.get("UnitFileState") == "disabled" else ["start"]
    # Do not block, because a hanging start would exceed this module's timeout.
    with contextlib.suppress(unit.UnitError):  # The result says that the engine does not run.
        unit.systemctl(*verb, "--no-block", unit.SERVICE)
    end = time.monotonic() + module.params["timeout"]
    swarm = None
    while time.monotonic() < end:
        time.sleep(0.5)
        state = dockerd.engine_state(True, False, properties())
        if state == "failed":
            break
        # Until the unit is active, its socket accepts requests but does not respond.
        if (
            state == "hung"
            and (swarm := node_of(docker_host)) is not None
            and settled(Engine(docker_host, timeout=10), swarm)
        ):
            break
    return {"changed": swarm is not None, "running": swarm is not None, "state": _state(swarm)}


def _state(swarm: dict[str, Any] | None) -> str | None:
    return None if swarm is None else str(swarm.get("LocalNodeState") or "inactive")


def main() -> None:
    module = AnsibleModule(
        argument_spec={"timeout": {"type": "int", "default": 60}, **ENGINE_OPTIONS},
        supports_check_mode=True,
    )
    module.exit_json(**run(module))


if __name__ == "__main__":
    main()
