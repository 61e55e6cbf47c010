#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _release_begin
short_description: "[PRIVATE] Lock a stack, supply its images and plan its release"
description:
  - One call takes the lock, looks up and builds the images, and observes the cluster. The action
    plugin then plans, and returns what C(_release_plan) returns.
  - The result has no C(work) if the images need tasks of their own. With C(is_outdated), another
    run has the lock or has changed the stack since preflight.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  call:
    description: Filled in by the action plugin.
    type: dict
  order:
    description: As for C(_images_supply).
    type: str
  key:
    description: As for C(_images_supply).
    type: str
  changes:
    description: As for C(_images_supply).
    type: str
  archive:
    description: As for C(_images_supply).
    type: path
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.comparison.observing import observe
from ..module_utils.engine import lock, progress
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.images import order_options
from ..module_utils.model.codec import encode
from ..module_utils.preflight.fingerprint import fingerprint
from ..module_utils.release.manager_calls import ObserveCall
from ..module_utils.stackfile.compose_values import ComposeError


def try_lock(engine: Engine, stack: str, owner: dict[str, Any]) -> bool:
    """Take a free lock. The module _stack_lock handles one that is held or has expired."""
    if not lock.create(engine, stack, owner):
        return False
    if lock.in_the_way(lock.find_all(engine), stack, owner):
        lock.give_back(engine, stack, owner)
        return False
    return True


def run(module: AnsibleModule, call: dict[str, Any]) -> dict[str, Any]:
    engine, stack = Engine(module.params["docker_host"]), call["stack"]
    if claim := call["claim"]:
        if not try_lock(engine, stack, claim["owner"]):
            return {"is_outdated": True, "held": False}
        if fingerprint(engine, stack) != claim["fingerprint"]:
            return {"is_outdated": True, "held": True}
    result: dict[str, Any] = {}
    if module.params["order"]:
        outcome = order_options.carry_out(module)
        result["outcome"] = order_options.sealed(module, outcome)
        has_all = all(image["exists"] for image in outcome.images)
        if outcome.lacks_login or outcome.failure or outcome.untagged or not has_all:
            return result
        call["observe"] = encode(ObserveCall(**call["observe"]).with_digests(outcome.images))
    if "observe" in call:
        result |= observe(module, call)
    return result


def main() -> None:
    module = AnsibleModule(
        argument_spec={"call": {"type": "dict"}, **order_options.ORDER_OPTIONS, **ENGINE_OPTIONS},
        supports_check_mode=True,
    )
    # No result may repeat the stack file in `call`.
    call = module.params.pop("call")
    try:
        module.exit_json(**run(module, call), **progress.unsent())
    except (EngineError, ComposeError, OSError, ValueError) as error:
        module.fail_json(msg=f"the stack {call['stack']}: {error}")


if __name__ == "__main__":
    main()
