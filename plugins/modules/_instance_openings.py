#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _instance_openings
short_description: "[PRIVATE] Reject a load into an instance that strangers could get the data from"
description:
  - Runs on a manager, and reads the instance's routes, ports and networks as they run.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  stack:
    description: The instance.
    type: str
    required: true
  outside:
    description: Whether its services may reach outside addresses. Filled in by the action plugin.
    type: bool
    default: false
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.edge import openings
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "stack": {"type": "str", "required": True},
            "outside": {"type": "bool", "default": False},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    stack, engine = module.params["stack"], Engine(module.params["docker_host"])
    try:
        services, tasks, networks = map(engine.get, ("/services", "/tasks", "/networks"))
    except EngineError as error:
        module.fail_json(msg=f"the services of {stack} cannot be read: {error}")
    members = openings.running_members(stack, services, tasks, networks)
    found = openings.before_load(stack, module.params["outside"], members, services)
    module.exit_json(changed=False, openings=[finding.to_json() for finding in found])


if __name__ == "__main__":
    main()
