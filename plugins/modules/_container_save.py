#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _container_save
short_description: "[PRIVATE] Save a copy of the data in the containers of a node's tasks"
description:
  - Scans the running tasks that meet all the given options, and copies the data outside their
    volumes into one volume per task. Its action plugin prints the volumes' names.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  stack:
    description: The tasks' stack.
    type: str
  services:
    description: Their services, by short name.
    type: list
    elements: str
  tasks:
    description: Their IDs, each with the paths to leave out.
    type: dict
  required:
    description: The task fails if a copy cannot be made. Otherwise it warns.
    type: bool
    default: false
  leaves:
    description: The node is about to leave the swarm, which changes the advice.
    type: bool
    default: false
  disposable:
    description: The paths to leave out by service. Filled in by the action plugin.
    type: dict
    default: {}
  excused_rules:
    description: The ignored and skipped rules by stack. Filled in by the action plugin.
    type: dict
    default: {}
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
saved_copies:
  description: The entries of result.json.
  returned: always
  type: list
  elements: dict
"""

from dataclasses import asdict

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS, Engine
from ..module_utils.volumes.container_save import Selection, save_all
from ..module_utils.volumes.container_writes import ScanError


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "stack": {"type": "str"},
            "services": {"type": "list", "elements": "str"},
            "tasks": {"type": "dict"},
            "required": {"type": "bool", "default": False},
            "leaves": {"type": "bool", "default": False},
            "disposable": {"type": "dict", "default": {}},
            "excused_rules": {"type": "dict", "default": {}},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    params = module.params
    selection = Selection(
        params["stack"],
        params["services"],
        params["tasks"],
        params["disposable"],
        params["excused_rules"],
    )
    try:
        outcomes = save_all(Engine(params["docker_host"]), selection, module.check_mode)
    except ScanError as error:
        module.fail_json(msg=str(error))
    changed = any(outcome.volume for outcome in outcomes)
    module.exit_json(changed=changed, saved_copies=list(map(asdict, outcomes)))


if __name__ == "__main__":
    main()
