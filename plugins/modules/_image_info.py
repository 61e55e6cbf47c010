#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _image_info
short_description: "[PRIVATE] Ask the registries which digests some image tags have"
description:
  - Asks through the engine, with its certificates and proxies and the login of the user that the
    task becomes, all images at the same time. Pulls nothing and changes nothing.
  - A missing image is an answer, not a failure.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  images:
    description: The images to ask for.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name with the registry, without a tag.
        type: str
        required: true
      tag:
        description: The tag.
        type: str
        required: true
      digest:
        description: Ask for this digest instead of the tag's.
        type: str
      source_hash:
        description:
          - Hash of what the image is built from, sources, arguments and base images.
          - Whoever builds pushes the image as C(src-<source_hash>) too. If both tags have one
            digest, C(images[].current) is true and nothing needs to be built.
        type: str
  references:
    description: More images, as a compose file names them, C(name:tag@digest).
    type: list
    elements: str
    default: []
  logins:
    description:
      - Logins that come before those of the user that the task becomes. With them a dry run can ask
        too, though it logs nobody in.
    type: list
    elements: dict
    default: []
    suboptions:
      address:
        description: The registry as it stands at the beginning of images' names.
        type: str
        required: true
      username:
        description: The user.
        type: str
        required: true
      password:
        description: The password or token.
        type: str
        required: true
  list_tags:
    description: Return C(images[].tags) too.
    type: bool
    default: false
  within:
    description:
      - Seconds after which the module ends. Registries that have not answered count as unreachable.
      - Without it each image may take half a minute.
    type: int
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.images.lookup import TIMEOUT, Registries, image_of


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "images": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "name": {"type": "str", "required": True},
                    "tag": {"type": "str", "required": True},
                    "digest": {"type": "str"},
                    "source_hash": {"type": "str"},
                },
            },
            "references": {"type": "list", "elements": "str", "default": []},
            "logins": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "address": {"type": "str", "required": True},
                    "username": {"type": "str", "required": True},
                    "password": {"type": "str", "required": True, "no_log": True},
                },
            },
            "list_tags": {"type": "bool", "default": False},
            "within": {"type": "int"},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    params = module.params
    images = [*params["images"], *map(image_of, params["references"])]
    try:
        engine = Engine(params["docker_host"], timeout=TIMEOUT, within=params["within"])
        registries = Registries(module, engine, params["logins"])
        found = registries.look_up(images, params["list_tags"])
    except (EngineError, ValueError) as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=False, images=found)


if __name__ == "__main__":
    main()
