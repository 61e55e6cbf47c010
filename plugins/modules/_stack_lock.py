#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _stack_lock
short_description: "[PRIVATE] Let one deployer at a time work on a stack, or on the whole cluster"
description:
  - A lock is a Swarm config, C(<stack>_lock) or C(monsterstack.swarm.lock). The managers agree on
    its creation, so two deployers never both have it. It says who has it and from where.
  - Two stacks may be worked on at once. Whoever takes the lock of a stack is refused while somebody
    has the cluster's, and whoever takes the cluster's while somebody has any other one. Each takes
    its own lock first and looks then, and gives it back before it is refused.
  - A lock is a lease. While the playbook runs, a helper process on the controller renews it every
    20 seconds, through the host that took it last; modules that wait on a manager renew it too. It
    ends by itself 120 seconds after the last renewal, whatever became of the controller.
  - The age is judged by the managers' clock. A lease that has run out is taken over only when
    nobody has renewed it for another 45 seconds that the module watches it.
  - The lock of a playbook that has ended on the same controller is recovered at once, with a
    warning. A playbook that ends in the usual way, or by Ctrl-C, gives its locks back.
  - A lock whose lease cannot be read holds for two hours.
  - Taking and giving back leaves nothing behind, so neither counts as a change.
  - Whoever takes the lock of a stack learns what runs, at once and while nobody else changes it.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  scope:
    description: What is locked.
    type: str
    choices: [stack, cluster]
    default: stack
  stack:
    description: Name of the stack. Needed to take or release the lock of a stack.
    type: str
  state:
    description:
      - V(taken) takes the lock or fails with the name of who has it. Taking it again is no error.
      - V(released) gives it back. Never touches somebody else's.
      - V(read) lists all locks.
      - V(freed) removes the lock O(name), whoever has it, unless it is renewed meanwhile. Without a
        name it needs O(force=true) and removes all locks, in a cluster that was just restored.
      - V(renewed) renews all locks of O(owner). Used by the helper process.
    type: str
    choices: [taken, released, read, freed, renewed]
    required: true
  wait:
    description: Seconds to wait for others. Nothing is held meanwhile.
    type: int
    default: 0
  name:
    description: The lock to be freed, by the name that O(state=read) shows.
    type: str
  force:
    description: Free a lock though its owner is at work. That run stops at its next step.
    type: bool
    default: false
  owner:
    description: Who takes it. Filled in by the action plugin.
    type: dict
  replace:
    description: IDs of locks to be removed first. Filled in by the action plugin.
    type: list
    elements: str
    default: []
  watch:
    description: Whether expired locks are watched and taken over. Filled in by the action plugin.
    type: bool
    default: true
  envelope_key:
    description: Keeps the engine's responses out of logs. Filled in by the action plugin.
    type: str
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import time
from collections.abc import Sequence
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import envelope, lock
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError, stack_filter
from ..module_utils.preflight.stack_requests import records_filter

# Seconds between two checks of a lock that may be renewed.
PAUSE = 3.0


class LockError(Exception):
    """A lock cannot be taken or freed; the message is for the user."""


def take(module: AnsibleModule, engine: Engine) -> dict[str, Any]:
    """Take the lock and return the stack's objects for the action, or the conflicting locks."""
    result = take_lock(module, engine)
    stack = wanted(module)
    if not result["others"] and stack:
        mine = stack_filter(stack)
        records = engine.get("/configs", filters=records_filter(stack))
        found = [records, engine.get("/services", filters=mine), engine.get("/secrets")]
        result["sealed"] = envelope.seal(found, module.params["envelope_key"])
    return result


def wanted(module: AnsibleModule) -> str | None:
    """Return the stack to lock, or None for the cluster's lock."""
    return module.params["stack"] if module.params["scope"] == "stack" else None


def take_lock(module: AnsibleModule, engine: Engine) -> dict[str, Any]:
    """Take the lock, then check the other locks, and release it again on a conflict.

    Two runs that lock at the same moment may see each other and both release, but they never both
    continue.
    """
    stack, owner = wanted(module), module.params["owner"]
    recovered: list[dict[str, Any]] = []
    made = not module.check_mode and lock.create(engine, stack, owner)
    watch = lock.WATCH_SECONDS if module.params["watch"] else 0
    others, over = find_conflicts(module, engine, stack, owner, watch)
    if over and not module.check_mode:
        for stale in over:
            lock.remove(engine, stale.id)
        recovered = [one.describe(time.time()) for one in over if one.id not in replaced(module)]
        made = lock.create(engine, stack, owner) or made
        others, _over = find_conflicts(module, engine, stack, owner, watch=0)
    if others and made:
        lock.give_back(engine, stack, owner)
    missing = not (others or made or module.check_mode or is_held(engine, stack, owner))
    # Either the owner released the lock between the two requests, or the config is not a lock.
    if missing and not lock.create(engine, stack, owner):
        name = lock.config_name(stack)
        raise LockError(
            f"the Swarm config {name} is not a lock of this collection, and a lock needs its "
            f"name. See 'docker config inspect {name}'."
        )
    return {
        "changed": False,
        "held": not others and not module.check_mode,
        "others": [one.describe(time.time()) for one in others],
        "recovered": recovered,
    }


def replaced(module: AnsibleModule) -> list[str]:
    return module.params["replace"] or []


def find_conflicts(
    module: AnsibleModule,
    engine: Engine,
    stack: str | None,
    owner: dict[str, Any],
    watch: float,
) -> tuple[list[lock.Lock], list[lock.Lock]]:
    """Return the conflicting locks as (those still held, the stale ones to remove)."""
    others = lock.in_the_way(lock.find_all(engine), stack, owner)
    judged = [one for one in others if one.id in replaced(module)]
    maybe = [one for one in others if one not in judged and one.end < time.time()]
    # If another holder is alive anyway, watching for renewals is pointless.
    if len(judged) + len(maybe) < len(others) or module.check_mode or not watch:
        maybe = []
    over = [*judged, *not_renewed(engine, maybe, watch)]
    return [one for one in others if one not in over], over


def not_renewed(engine: Engine, locks: Sequence[lock.Lock], seconds: float) -> list[lock.Lock]:
    """Watch the locks for `seconds`, and return those that were not renewed."""
    left = list(locks)
    end = time.monotonic() + seconds
    while left and time.monotonic() < end:
        time.sleep(min(PAUSE, seconds))
        now = {one.id: one.version for one in lock.find_all(engine)}
        left = [one for one in left if now.get(one.id) == one.version]
    return left


def is_held(engine: Engine, stack: str | None, owner: dict[str, Any]) -> bool:
    """Whether the lock is this run's already."""
    name = lock.config_name(stack)
    return any(one.name == name and lock.same(one.content, owner) for one in lock.find_all(engine))


def unlock(module: AnsibleModule, engine: Engine) -> dict[str, Any]:
    """Release this run's lock."""
    if not module.check_mode:
        lock.give_back(engine, wanted(module), module.params["owner"])
    return {"changed": False, "held": False}


def read(_module: AnsibleModule, engine: Engine) -> dict[str, Any]:
    """List all locks."""
    locks = [one.describe(time.time()) for one in lock.find_all(engine)]
    lines = [f"{one['name']} ({one['scope']}): {lock.line(one)}" for one in locks]
    return {"changed": False, "locks": locks, "lines": lines}


def free(module: AnsibleModule, engine: Engine) -> dict[str, Any]:
    """Remove the named lock unless it is being renewed; without a name, remove all locks."""
    name, force = module.params["name"], module.params["force"]
    locks = lock.find_all(engine)
    if not name:
        for held in locks:
            lock.remove(engine, held.id)
        return {"changed": bool(locks), "lines": [f"freed {one.name}" for one in locks]}
    found = next((one for one in locks if one.name == name), None)
    if found is None:
        there = ", ".join(one.name for one in locks) or "none"
        hint = f" Did you mean {name}_lock?" if f"{name}_lock" in there.split(", ") else ""
        raise LockError(f"there is no lock {name!r}. Locks: {there}.{hint}")
    text = lock.line(found.describe(time.time()))
    if module.check_mode:
        return {"changed": True, "lines": [f"would free {name}: {text}"]}
    if not force and not not_renewed(engine, [found], lock.WATCH_SECONDS):
        raise LockError(
            f"{name} is in use: {text}. Its owner has just renewed or released it, so that run is "
            "active. Wait until it is over, or end it on its controller (Ctrl-C): its lock is "
            "then gone after two minutes at the latest."
        )
    lock.remove(engine, found.id)
    return {"changed": True, "lines": [f"freed {name}: {text}"]}


def renewed(module: AnsibleModule, engine: Engine) -> dict[str, Any]:
    """Renew all of the owner's locks."""
    return {"changed": False, "names": lock.renew(engine, module.params["owner"])}


WORK = {"taken": take, "released": unlock, "read": read, "freed": free, "renewed": renewed}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "scope": {"type": "str", "choices": ["stack", "cluster"], "default": "stack"},
            "stack": {"type": "str"},
            "state": {"type": "str", "choices": list(WORK), "required": True},
            "wait": {"type": "int", "default": 0},
            "name": {"type": "str"},
            "force": {"type": "bool", "default": False},
            "owner": {"type": "dict"},
            "replace": {"type": "list", "elements": "str", "default": []},
            "watch": {"type": "bool", "default": True},
            "envelope_key": {"type": "str", "no_log": True},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    state, stack = module.params["state"], wanted(module)
    if state == "freed" and not (module.params["name"] or module.params["force"]):
        module.fail_json(msg="stack_lock needs `name`, the lock to release.")
    if state in ("taken", "released") and module.params["scope"] == "stack" and not stack:
        module.fail_json(msg="stack_lock needs to know which stack: give `stack`.")
    if state in ("taken", "released", "renewed") and not module.params["owner"]:
        module.fail_json(msg="stack_lock needs to know its owner: its action plugin was not found.")
    what = f"the lock of the stack {stack}" if stack else "the locks of the cluster"
    try:
        module.exit_json(**WORK[state](module, Engine(module.params["docker_host"])))
    except LockError as problem:
        module.fail_json(msg=str(problem))
    except EngineError as error:
        module.fail_json(msg=f"{what}: {error}")


if __name__ == "__main__":
    main()
