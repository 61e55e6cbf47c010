#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _stack_spread
short_description: "[PRIVATE] Give services the spread that they had before a release"
description:
  - Runs on a manager.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  stack:
    description: Name of the stack.
    type: str
    required: true
  before:
    description: The earlier numbers of C(nodes) and C(zones), by short service name.
    type: dict
    required: true
  lock_owner:
    description: The run whose locks are renewed meanwhile. Filled in by the action plugin.
    type: dict
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
services:
  description: The C(nodes) and the number of C(running) tasks of each service that was worked on.
  returned: success
  type: dict
problems:
  description: A line for each service that is not healthy afterwards.
  returned: success
  type: list
  elements: str
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.lock import LockLostError, Renewal
from ..module_utils.release.respread import Moved, Mover
from ..module_utils.rollout.spread import Spread


def run(module: AnsibleModule, engine: Engine) -> None:
    renewal = Renewal(engine, module.params["lock_owner"])
    moved: dict[str, Moved] = {}
    problems: list[str] = []
    for name, before in module.params["before"].items():
        try:
            mover = Mover(engine, module.params["stack"], name, renewal.keep)
            if done := mover.restore(Spread(before["nodes"], before["zones"])):
                moved[name] = done
        except EngineError as error:
            problems.append(f"{name}: {error}")
    results = {name: done.result for name, done in moved.items()}
    problems += [f"{n}: {one.message}" for n, one in results.items() if one.verdict != "converged"]
    module.exit_json(
        changed=bool(moved),
        services={n: {"nodes": one.nodes, "running": one.running} for n, one in results.items()},
        problems=problems,
        lines=[done.line for done in moved.values()],
    )


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "stack": {"type": "str", "required": True},
            "before": {"type": "dict", "required": True},
            "lock_owner": {"type": "dict"},
            **ENGINE_OPTIONS,
        }
    )
    try:
        run(module, Engine(module.params["docker_host"]))
    except (EngineError, LockLostError) as error:
        module.fail_json(msg=str(error))


if __name__ == "__main__":
    main()
