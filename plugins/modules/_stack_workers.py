#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _stack_workers
short_description: "[PRIVATE] Start services again whose tasks have exited with 0, or lack a file"
description:
  - Runs on a manager, and does not wait. The release's verdict covers the new tasks.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  stack:
    description: Name of the stack.
    type: str
    required: true
  services:
    description: Short names of the services.
    type: list
    elements: str
    default: []
  tasks:
    description: IDs of tasks. The service of each one that is still meant to run is started too.
    type: list
    elements: str
    default: []
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from functools import partial

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError, stack_filter
from ..module_utils.engine.specs import update
from ..module_utils.engine.transient import retried
from ..module_utils.rollout.exits import forced


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "stack": {"type": "str", "required": True},
            "services": {"type": "list", "elements": "str", "default": []},
            "tasks": {"type": "list", "elements": "str", "default": []},
            **ENGINE_OPTIONS,
        }
    )
    stack = module.params["stack"]
    try:
        engine = Engine(module.params["docker_host"])
        names = [f"{stack}_{name}" for name in module.params["services"]]
        if ids := module.params["tasks"]:
            tasks = engine.get(
                "/tasks", filters={**stack_filter(stack), "desired-state": ["running"]}
            )
            names += sorted({task["ServiceID"] for task in tasks if task["ID"] in ids})
        for name in names:
            retried(partial(update, engine, f"/services/{name}", forced))
    except EngineError as error:
        module.fail_json(msg=f"the workers of the stack {stack}: {error}. Repeat the run.")
    module.exit_json(changed=bool(names))


if __name__ == "__main__":
    main()
