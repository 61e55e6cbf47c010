#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _database_moved
short_description: "[PRIVATE] Record which services of a stack the stack postgres has replaced"
description:
  - A release that would start such a service on its outdated volume is then rejected.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  stack:
    description: The stack.
    type: str
    required: true
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from functools import partial

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError, stack_filter
from ..module_utils.engine.transient import retried
from ..module_utils.release import move_record


def record(engine: Engine, stack: str) -> bool:
    configs = engine.get("/configs")
    services = engine.get("/services", filters=stack_filter(stack))
    return move_record.store(engine, stack, configs, move_record.current(stack, configs, services))


def main() -> None:
    module = AnsibleModule({"stack": {"type": "str", "required": True}, **ENGINE_OPTIONS})
    try:
        engine = Engine(module.params["docker_host"])
        module.exit_json(changed=retried(partial(record, engine, module.params["stack"])))
    except EngineError as error:
        module.fail_json(msg=f"the move cannot be recorded: {error}. Repeat the run.")


if __name__ == "__main__":
    main()
