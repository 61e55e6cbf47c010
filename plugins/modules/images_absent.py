#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: images_absent
short_description: "[INTERNAL] Remove images that no release needs any more from a node"
version_added: 0.1.0
description:
  - Removes only what services or builds of this collection brought there. An image with a tag that
    somebody else gave it stays.
  - An image that a container uses stays too, also one that has stopped.
extends_documentation_fragment:
  - monsterstack.swarm.internal
  - monsterstack.swarm.engine
  - monsterstack.swarm.attributes
options:
  images:
    description: The images as C(name@digest), as the engine lists them.
    type: list
    elements: str
    required: true
attributes:
  check_mode:
    support: full
    details: Says which images would go, without a look at containers.
  diff_mode:
    support: none
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
images:
  description: Those that were removed.
  returned: always
  type: list
  elements: str
left:
  description: What the engine said about each that it kept.
  returned: always
  type: list
  elements: str
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS
from ..module_utils.images.removal import remove_managed


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "images": {"type": "list", "elements": "str", "required": True},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    params = module.params
    gone, left = remove_managed(params["docker_host"], params["images"], module.check_mode)
    module.exit_json(changed=bool(gone), images=gone, left=left)


if __name__ == "__main__":
    main()
