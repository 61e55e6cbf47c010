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


from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.lock import LockLostError, Renewal
from ..module_utils.release import leftover_job
from ..module_utils.release.services import ServiceError


def run(module: AnsibleModule, engine: Engine) -> list[str]:
    """Remove a leftover job, and return the report. Raises ServiceError if it does not end."""
    params, dry = module.params, module.check_mode
    keep = Renewal(engine, params["lock_owner"]).keep
    stack, service = params["stack"], params["service"]
    return leftover_job.remove(engine, stack, service, keep, params["timeout"], dry)


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "stack": {"type": "str", "required": True},
            "service": {"type": "str", "required": True},
            "timeout": {"type": "int", "default": leftover_job.SECONDS},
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
