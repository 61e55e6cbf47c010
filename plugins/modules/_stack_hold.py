#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _stack_hold
short_description: "[PRIVATE] Set or end the temporary settings of a release during an outage"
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
  holds:
    description:
      - The C(replicas) and C(stop_first) by short service name.
      - If it is empty, all services get their own settings back.
    type: dict
    default: {}
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from collections.abc import Mapping
from dataclasses import replace
from functools import partial
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import (
    ENGINE_OPTIONS,
    Engine,
    EngineError,
    short_name,
    stack_filter,
)
from ..module_utils.engine.specs import update
from ..module_utils.engine.transient import retried
from ..module_utils.model.held import Hold, held_spec, resumed


def read_versions(engine: Engine, stack: str) -> dict[str, int]:
    services = engine.get("/services", filters=stack_filter(stack))
    return {short_name(stack, one["Spec"]["Name"]): one["Version"]["Index"] for one in services}


def count_placed(engine: Engine, service: str) -> int:
    filters = {"service": [service], "desired-state": ["ready", "running"]}
    return sum(bool(task.get("NodeID")) for task in engine.get("/tasks", filters=filters))


def run(engine: Engine, stack: str, holds: Mapping[str, Hold]) -> dict[str, Any]:
    before = read_versions(engine, stack)
    for name in before:
        path = f"/services/{stack}_{name}"
        if name in holds:
            # No pending task may stay: it would take the capacity that the release needs.
            replicas = min(holds[name].replicas, count_placed(engine, f"{stack}_{name}"))
            update(engine, path, partial(held_spec, hold=replace(holds[name], replicas=replicas)))
        elif not holds:
            # This must be the release's last write: Swarm never schedules a pending task of an
            # earlier spec (swarmkit, manager/scheduler: noSuitableNode).
            update(engine, path, resumed)
    after = read_versions(engine, stack)
    return {"changed": after != before, "versions": after}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "stack": {"type": "str", "required": True},
            "holds": {"type": "dict", "default": {}},
            **ENGINE_OPTIONS,
        }
    )
    stack = module.params["stack"]
    holds = {name: Hold(**hold) for name, hold in module.params["holds"].items()}
    try:
        engine = Engine(module.params["docker_host"])
        module.exit_json(**retried(partial(run, engine, stack, holds)))
    except EngineError as error:
        module.fail_json(msg=f"the replicas of the stack {stack}: {error}. Repeat the run.")


if __name__ == "__main__":
    main()
