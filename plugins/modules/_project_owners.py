#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _project_owners
short_description: "[PRIVATE] Record which projects own the cluster and its stacks"
description:
  - Each record is a Swarm config that no service mounts, so no task restarts.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  wanted:
    description: The projects' names by stack, or by C((cluster)) for the cluster's settings.
    type: dict
    required: true
  seen:
    description: The records that the run has read. The module fails if one has changed since.
    type: dict
    default: {}
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from functools import partial

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.owners import store_owners
from ..module_utils.engine.transient import retried


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "wanted": {"type": "dict", "required": True},
            "seen": {"type": "dict", "default": {}},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    wanted, seen = module.params["wanted"], module.params["seen"]
    if module.check_mode:
        module.exit_json(changed=not wanted.items() <= seen.items())
    try:
        engine = Engine(module.params["docker_host"])
        module.exit_json(changed=retried(partial(store_owners, engine, wanted, seen)))
    except (EngineError, ValueError) as error:
        module.fail_json(msg=f"the project's stacks cannot be recorded: {error}. Repeat the run.")


if __name__ == "__main__":
    main()
