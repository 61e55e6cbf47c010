#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _engine
short_description: "[PRIVATE] Start or restart the Docker Engine, whatever systemd's start limit is"
description: Works on C(docker.service).
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import contextlib
import time
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import commands, host
from ..module_utils.engine.calls import Calls, Changed
from ..module_utils.engine.client import Engine, EngineError
from ..module_utils.hosts import dockerd, unit
from ..module_utils.model.api import Api

START_SECONDS = 60  # until the engine responds, and its node takes part in the swarm again
UNIT_ERRORS = (unit.UnitError, EngineError, OSError)

calls = Calls()


@dataclass(frozen=True)
class Started:
    changed: bool
    running: bool
    state: str | None  # the node's state in the swarm


@calls.add(supports_check_mode=True, errors=UNIT_ERRORS)
def enable(check_mode: bool) -> Changed:
    """Start the engine now, and with the machine."""
    changed = not unit.is_started_and_enabled()
    if changed and not check_mode:
        unit.systemctl("enable", "--now", unit.SERVICE)
    return Changed(changed)


@calls.add(supports_check_mode=True, errors=UNIT_ERRORS)
def restart(module: AnsibleModule, *, outside_swarm: Sequence[str] = ()) -> Changed:
    """`outside_swarm` is a command, for which the engine starts without its swarm node."""
    if module.check_mode:
        return Changed(True)
    if outside_swarm:
        run_outside_swarm(Engine(module.params["docker_host"]), outside_swarm)
    else:
        unit.systemctl("restart", unit.SERVICE)
    return Changed(True)


def run_outside_swarm(engine: Engine, command: Sequence[str]) -> None:
    """Run the command and discard its output, which may hold a join token."""
    with unit.outside_swarm(Path(engine.get("/info")["DockerRootDir"])):
        code, _output, errors = commands.run(command)
        if code:
            raise unit.UnitError(errors.strip() or f"{' '.join(command)} exited with {code}")


def node_of(docker_host: str) -> Api | None:
    """Return the swarm part of the engine's /info, or None while it does not respond."""
    try:
        return Engine(docker_host, timeout=20).get("/info").get("Swarm") or {}
    except EngineError:
        return None


def settled(engine: Engine, swarm: Api) -> bool:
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


@calls.add(supports_check_mode=True)
def wake(module: AnsibleModule) -> Started:
    """Start and enable a stopped engine, and wait for its node.

    An engine that runs and does not respond is left alone, because a restart ends its tasks. One
    that cannot start is no failure: _host_info says why, with the last lines of its journal.
    """
    docker_host = module.params["docker_host"]
    systemctl = module.get_bin_path("systemctl", required=True)

    def properties() -> dict[str, str]:
        wanted = "--property=ActiveState,SubState,UnitFileState"
        return dockerd.parse_unit(commands.run([systemctl, "show", "docker.service", wanted])[1])

    swarm = node_of(docker_host)
    before = properties()
    state = dockerd.engine_state(True, swarm is not None, before)
    if state in ("running", "hung"):
        return Started(False, running=swarm is not None, state=_state(swarm))
    if module.check_mode:
        return Started(True, running=False, state=None)
    verb = ["enable", "--now"] if before.get("UnitFileState") == "disabled" else ["start"]
    # Do not block, because a hanging start would exceed START_SECONDS.
    with contextlib.suppress(unit.UnitError):  # The result says that the engine does not run.
        unit.systemctl(*verb, "--no-block", unit.SERVICE)
    end = time.monotonic() + START_SECONDS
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
    return Started(swarm is not None, running=swarm is not None, state=_state(swarm))


def _state(swarm: Api | None) -> str | None:
    return None if swarm is None else str(swarm.get("LocalNodeState") or "inactive")


main = calls.serve

if __name__ == "__main__":
    main()
