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
  - With O(address), it lets the registry's unused images expire. It waits for their rare removal,
    because a following release would find the cluster locked and the registry stopped.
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

from ..module_utils.engine.client import ENGINE_OPTIONS
from ..module_utils.engine.daemon import detach
from ..module_utils.images.removal import remove_managed
from ..module_utils.registry.expiry import expire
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
    host, images = module.params["docker_host"], module.params["images"]

    def remove() -> None:
        remove_managed(host, images, dry=False)

    # The engine keeps an image that a container uses, and Swarm pulls one that a task lacks. So a
    # following release need not wait either.
    if images and not module.check_mode:
        detach(remove)
    lines = expire(module) if module.params["address"] else []
    module.exit_json(changed=bool(images or lines), lines=lines)


if __name__ == "__main__":
    main()
