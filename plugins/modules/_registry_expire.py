#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _registry_expire
short_description: "[PRIVATE] Remove built images that have long been unused from the registry"
description:
  - Marks the images that this collection built and that nothing names. Once a mark is twice
    O(keep_days) old, it takes the cluster's lock, removes images and restarts the registry.
  - While there is another lock or a push, it leaves that to a later call. A failure only warns.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  address:
    description: The registry's host and port, as images name it.
    type: str
    required: true
  torn_down:
    description: The images of a stack that was just removed. They wait for no release.
    type: list
    elements: str
    default: []
  keep_days:
    description: Days for which an unused image stays at least.
    type: int
    default: 7
  remove:
    description: With V(false), only mark.
    type: bool
    default: true
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS, Engine
from ..module_utils.model.codec import decode
from ..module_utils.registry.expiry import ERRORS, Expiry
from ..module_utils.registry.garbage import LocalRegistry
from ..module_utils.registry.retention import KEEP_DAYS


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "address": {"type": "str", "required": True},
            "torn_down": {"type": "list", "elements": "str", "default": []},
            "keep_days": {"type": "int", "default": KEEP_DAYS},
            "remove": {"type": "bool", "default": True},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    expiry, dry, lines = decode(Expiry, module.params), module.check_mode, []
    try:
        registry = LocalRegistry.find(Engine(module.params["docker_host"], timeout=60))
        if registry and expiry.mark(registry, dry):
            lines = ["registry: would remove unused images"] if dry else expiry.remove_due(registry)
    except ERRORS as problem:
        module.warn(f"The registry was not pruned: {problem}")
    module.exit_json(changed=bool(lines), lines=lines)


if __name__ == "__main__":
    main()
