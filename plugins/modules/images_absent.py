#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: images_absent
short_description: Remove images that no release needs any more from a node
version_added: 0.1.0
description:
  - Removes only what services or builds of this collection brought there. An image with a tag that
    somebody else gave it stays.
  - An image that a container uses stays too, also one that has stopped.
author: The monsterstack.swarm contributors (@monsterstack)
extends_documentation_fragment:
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
seealso:
  - module: monsterstack.swarm.stack_release
"""

EXAMPLES = r"""
- name: Remove what nobody names any more
  monsterstack.swarm.images_absent:
    images: "{{ __record.retired }}"
  become: true
"""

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

from ..module_utils.engine import host
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError


def remove(engine: Engine, names: list[str]) -> str:
    """Remove an image by all of its names; return why it stays, or an empty string."""
    for name in names:
        try:
            engine.delete(f"/images/{name}")
        except EngineError as error:
            if error.status != 404:  # removing the last tag removes the whole image
                return str(error)
    return ""


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "images": {"type": "list", "elements": "str", "required": True},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    gone: list[str] = []
    left: list[str] = []
    try:
        engine = Engine(module.params["docker_host"])
        there = host.managed_images(engine.get("/images/json"))
        for image in module.params["images"]:
            if image in there:
                why = "" if module.check_mode else remove(engine, there[image])
                (left if why else gone).append(why or image)
    except EngineError as error:
        left.append(str(error))
    module.exit_json(changed=bool(gone), images=gone, left=left)


if __name__ == "__main__":
    main()
