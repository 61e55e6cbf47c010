#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _swarm_unlock
short_description: "[PRIVATE] Give a locked manager its key"
description: The key goes over the engine's socket. No result or command has it.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import socket
import time
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass

from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine, EngineError
from ..module_utils.engine.signatures import CallError, Secret
from ..module_utils.engine.waiting import attempts
from ..module_utils.hosts import unit
from ..module_utils.model.ports import GOSSIP_PORT

# Where a quorum has to come back first, the managers may need most of this to choose a leader.
REJOIN_SECONDS = 120

calls = Calls()


@dataclass(frozen=True)
class EngineState:
    changed: bool
    state: str


@dataclass(frozen=True)
class ActiveState(EngineState):
    gossip: bool  # whether the engine has opened the swarm's network


@calls.add(supports_check_mode=True, failure="the manager could not be unlocked: {error}")
def unlock(
    engine: Engine, check_mode: bool, *, keys: Secret[Sequence[str]], restarts: int = 0
) -> EngineState | ActiveState:
    """Unlock the manager with the first key that it accepts.

    On Docker 26.1.5, a quarter to a half of all unlocked engines become active without the swarm's
    network. Such an engine is restarted up to `restarts` times, so give that to one manager at a
    time.
    """
    state = state_of(engine)
    changed = state == "locked"
    if check_mode or not (changed or restarts):
        return EngineState(changed, state)
    if changed:
        state = try_keys(engine, keys)
    # An engine that was already active has had time to open its port.
    while state == "active" and not (is_open := gossips(engine, 15 if changed else 0)) and restarts:
        state, changed, restarts = restart(engine, keys), True, restarts - 1
    if state != "active":
        return EngineState(changed, state)
    return ActiveState(changed, state, is_open)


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


def try_keys(engine: Engine, keys: Sequence[str]) -> str:
    """Try the keys on a locked engine until one fits, and return the engine's new state."""
    end = time.monotonic() + REJOIN_SECONDS
    for key in keys:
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
        raise CallError(
            "the manager accepts none of this controller's unlock keys. They belong to "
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


def restart(engine: Engine, keys: Sequence[str]) -> str:
    """Restart and unlock the engine, and return its new state."""
    try:
        unit.systemctl("restart", unit.SERVICE)
    except unit.UnitError as error:
        raise CallError(f"the engine could not be started again: {error}") from error
    state = state_of(engine)
    return try_keys(engine, keys) if state == "locked" else state


main = calls.serve

if __name__ == "__main__":
    main()
