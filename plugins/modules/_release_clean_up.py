#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _release_clean_up
short_description: "[PRIVATE] Remove what earlier releases left on a node and in its registry"
description:
  - Starts a process that removes O(images) if this collection manages them, and does
    not wait for it. An image that stays goes after a later release.
  - With O(address), that process also lets the registry's unused images expire.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  images:
    description: The node's old images, as C(name@digest).
    type: list
    elements: str
    default: []
  address:
    description: The registry's host and port, as images name it. Empty leaves the registry alone.
    type: str
    default: ""
  keep_days:
    description: Days for which an unused image stays in the registry at least.
    type: int
    default: 7
  remove:
    description: With V(false), only mark the registry's images.
    type: bool
    default: true
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import background
from ..module_utils.engine.client import ENGINE_OPTIONS
from ..module_utils.model.codec import decode
from ..module_utils.registry import clean_up
from ..module_utils.registry.expiry import Expiry
from ..module_utils.registry.retention import KEEP_DAYS


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "images": {"type": "list", "elements": "str", "default": []},
            "address": {"type": "str", "default": ""},
            "keep_days": {"type": "int", "default": KEEP_DAYS},
            "remove": {"type": "bool", "default": True},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    params = module.params
    if not module.check_mode:
        for failure in background.take_failures():
            module.warn(failure)
        clean_up.start(params["docker_host"], params["images"], decode(Expiry, params))
    module.exit_json(changed=bool(params["images"]))


if __name__ == "__main__":
    main()
