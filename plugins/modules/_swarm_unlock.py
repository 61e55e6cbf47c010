#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _swarm_unlock
short_description: "[PRIVATE] Give a locked manager its key"
description:
  - With autolock a manager whose engine restarts waits for the swarm's unlock key.
  - The key goes over the engine's socket. It never stands in a result or a command.
  - An engine that got its key may become active without the swarm's network (seen on 26.1.5, after
    a quarter to a half of all starts). C(gossip) says so, and O(restarts) heals it.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  keys:
    description:
      - Keys as C(docker swarm unlock-key) shows them. The first that the manager accepts is taken.
    type: list
    elements: str
    required: true
  timeout:
    description:
      - How many seconds to wait until the manager takes part in the swarm again. Where a quorum has
        to come back first, the managers may need most of them to choose a leader.
    type: int
    default: 120
  restarts:
    description:
      - How many times an active engine without the swarm's network is started and unlocked again.
      - Each time takes a manager away, so give it to one manager after the other.
    type: int
    default: 0
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import socket
import time
from contextlib import suppress

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.waiting import attempts
from ..module_utils.hosts import unit
from ..module_utils.model.ports import GOSSIP_PORT


def state_of(engine: Engine) -> str:
    """Return the engine's LocalNodeState."""
    return str((engine.get("/info").get("Swarm") or {}).get("LocalNodeState") or "inactive")


def gossips(engine: Engine, seconds: float) -> bool:
    """Whether the swarm's gossip port answers on the node's own address within that time."""
    address = str(engine.get("/info")["Swarm"]["NodeAddr"])
    for _last in attempts(seconds, 0.5):
        with suppress(OSError):
            socket.create_connection((address, GOSSIP_PORT), timeout=2).close()
            return True
    return False


def unlock(module: AnsibleModule, engine: Engine) -> str:
    """Try the keys on a locked engine until one fits, and return the engine's new state."""
    end = time.monotonic() + module.params["timeout"]
    for key in module.params["keys"]:
        try:
            engine.post("/swarm/unlock", {"UnlockKey": key.strip()})
        except EngineError as error:
            if "invalid key" in str(error):
                continue
            # The engine takes the key at once, and answers when the manager has found a leader:
            # seen after 50 s where two of three came back, and never where this one is the only
            # manager of a quorum that is lost.
            if error.status != 0 or state_of(engine) not in ("pending", "active"):
                raise
        break
    else:
        module.fail_json(
            msg="the manager accepts none of this controller's unlock keys. They belong to "
            "another swarm, or another controller has changed the key. Copy swarm_unlock_key "
            "from that controller's credentials, or swarm_unlock_key.earlier if this manager "
            "was off meanwhile. An archive's .credentials file has the key of its time too. "
            "If the key is lost, see docs/troubleshooting.md."
        )
    state = "locked"
    for _last in attempts(end - time.monotonic(), 0.5):
        if (state := state_of(engine)) not in ("locked", "pending"):
            break
    return state


def restart(module: AnsibleModule, engine: Engine) -> str:
    """Restart and unlock the engine, and return its new state."""
    try:
        unit.systemctl("restart", unit.SERVICE)
    except unit.UnitError as error:
        module.fail_json(msg=f"the engine could not be started again: {error}")
    state = state_of(engine)
    return unlock(module, engine) if state == "locked" else state


def run(module: AnsibleModule, engine: Engine) -> None:
    state, restarts = state_of(engine), module.params["restarts"]
    changed = state == "locked"
    if module.check_mode or not (changed or restarts):
        module.exit_json(changed=changed, state=state)
    if changed:
        state = unlock(module, engine)
    # An engine that was already active has had time to open its port.
    while state == "active" and not (is_open := gossips(engine, 15 if changed else 0)) and restarts:
        state, changed, restarts = restart(module, engine), True, restarts - 1
    if state != "active":
        module.exit_json(changed=changed, state=state)
    module.exit_json(changed=changed, state=state, gossip=is_open)


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "keys": {
                "type": "list",
                "elements": "str",
                "required": True,
                "no_log": True,
            },
            "timeout": {"type": "int", "default": 120},
            "restarts": {"type": "int", "default": 0},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    try:
        run(module, Engine(module.params["docker_host"]))
    except EngineError as error:
        module.fail_json(msg=f"the manager could not be unlocked: {error}")


if __name__ == "__main__":
    main()
