#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _job_absent
short_description: "[PRIVATE] Remove a job of a stack that has come to its end"
description:
  - Makes room for a job, such as a migration, that an earlier run began. That one must not be
    stopped halfway, nor be at work beside its successor.
  - What is a service and no job is removed at once.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  stack:
    description: Name of the stack.
    type: str
    required: true
  service:
    description: Name of the job, without that of the stack.
    type: str
    required: true
  timeout:
    description: Seconds that the job may take to its end, and then its containers to go.
    type: int
    default: 300
  lock_owner:
    description: The run whose locks are renewed meanwhile. Filled in by the action plugin.
    type: dict
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import time

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError, stack_filter
from ..module_utils.engine.lock import LockLostError, Renewal
from ..module_utils.model.task_presence import still_there
from ..module_utils.nodes import drain
from ..module_utils.release.services import ServiceError, wait


def run(module: AnsibleModule, engine: Engine) -> list[str]:
    """Remove a leftover job, and return the report. Raises ServiceError if it does not end."""
    name, seconds = f"{module.params['stack']}_{module.params['service']}", module.params["timeout"]
    services = engine.get("/services", filters=stack_filter(module.params["stack"]))
    there = next((one for one in services if drain.name_of(one) == name), None)
    if there is None:
        return []
    line = f"{name} of an earlier run {'would be' if module.check_mode else 'is'} removed"
    if module.check_mode:
        return [line]
    keep = Renewal(engine, module.params["lock_owner"]).keep

    def complaint() -> str:
        # No API filter finds the tasks of a removed service.
        left = still_there(engine.get("/tasks"), engine.get("/nodes"), [there["ID"]])
        return "at work" if left else ""

    if drain.mode_of(there).endswith("Job") and wait(complaint, time.monotonic() + seconds, keep):
        raise ServiceError(
            f"{name} of an earlier run is still running after {seconds} s, and must not be "
            f"stopped halfway. 'docker service logs {name}' on a manager tells what it does. When "
            "it has ended, run this again; if it hangs, end it yourself: 'docker service rm "
            f"{name}'."
        )
    engine.delete(f"/services/{there['ID']}")
    if wait(complaint, time.monotonic() + seconds, keep):
        raise ServiceError(f"{name} of an earlier run has not ended after {seconds} s.")
    return [line]


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "stack": {"type": "str", "required": True},
            "service": {"type": "str", "required": True},
            "timeout": {"type": "int", "default": 300},
            "lock_owner": {"type": "dict"},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    try:
        lines = run(module, Engine(module.params["docker_host"]))
    except (ServiceError, EngineError, LockLostError) as problem:
        module.fail_json(msg=str(problem))
    module.exit_json(changed=bool(lines), lines=lines)


if __name__ == "__main__":
    main()
