#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _database_reopen
short_description: "[PRIVATE] Turn off the maintenance page of a database's move"
description:
  - A page of C(maintenance_page.yml) stays.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  stack:
    description: The stack.
    type: str
    required: true
  services:
    description: If given, the page goes off only once these services run and their routes respond.
    type: list
    elements: str
  before:
    description: The services' versions before the deployment.
    type: dict
    default: {}
  patience:
    description: The most seconds to wait for O(services).
    type: int
    default: 0
  lock_owner:
    description: Filled in by the action plugin, and not used. The controller renews the locks.
    type: dict
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import time
from functools import partial

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.edge import reopening
from ..module_utils.edge.route_site import Site
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.specs import remove_service
from ..module_utils.engine.transient import retried
from ..module_utils.release.move_record import stacks_with_page
from ..module_utils.rollout.verdict import Watch


def reopen(module: AnsibleModule, engine: Engine) -> bool:
    stack, services = module.params["stack"], module.params["services"]
    has_page = stack in stacks_with_page(retried(partial(engine.get, "/services")))
    if module.check_mode or not has_page:
        return has_page
    before = {name: int(index) for name, index in module.params["before"].items()}
    watch = Watch(stack, before, services, time.time())
    if services is not None and not reopening.responds(engine, watch, module.params["patience"]):
        return False
    retried(partial(remove_service, engine, f"{stack}-maintenance"))
    # No verdict follows, and the run must not end before the edge has read its routes.
    if services is None:
        time.sleep(Site.read(engine).refresh_seconds + 2)
    return True


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "stack": {"type": "str", "required": True},
            "services": {"type": "list", "elements": "str"},
            "before": {"type": "dict", "default": {}},
            "patience": {"type": "int", "default": 0},
            "lock_owner": {"type": "dict"},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    page = f"{module.params['stack']}: the maintenance page"
    try:
        changed = reopen(module, Engine(module.params["docker_host"]))
    except EngineError as error:
        module.fail_json(msg=f"{page} may still be on: {error}.")
    lines = [f"{page} {'would go' if module.check_mode else 'goes'} off."] if changed else []
    module.exit_json(changed=changed, lines=lines)


if __name__ == "__main__":
    main()
