#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _standby_images
short_description: "[PRIVATE] Pull the images that a node may have to run later"
description:
  - The images are a cache, so the module reports no change, and a failed pull is only a warning.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  images:
    description: The images as C(name@digest), the most important first.
    type: list
    elements: str
    required: true
  username:
    description: The user at the images' registry.
    type: str
    required: true
  password:
    description: That user's password. It is not stored on the node.
    type: str
    required: true
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import shutil
from collections.abc import Mapping, Sequence

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.diagnostics.disks import engine_folders
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.pulls import pull_image
from ..module_utils.model import references

# An image that no task needs yet must not fill the disk.
MIN_FREE_SHARE = 0.15


def pull(engine: Engine, image: str, login: Mapping[str, str]) -> None:
    """Pull an image unless the node has it. Raises EngineError and OSError."""
    if engine.find(f"/images/{image}/json"):
        return
    disks = map(shutil.disk_usage, engine_folders(engine.get("/info")))
    if any(disk.free < disk.total * MIN_FREE_SHARE for disk in disks):
        raise OSError(f"less than {MIN_FREE_SHARE:.0%} of the disk is free")
    pull_image(engine, image, [{**login, "address": references.registry_of(image)}])


def pull_all(engine: Engine, images: Sequence[str], login: Mapping[str, str]) -> list[str]:
    """Pull the images, and return the problems. Stop at one that would recur for every image."""
    problems = []
    for image in images:
        try:
            pull(engine, image, login)
        except (EngineError, OSError) as error:
            problems.append(f"{references.image_name(image)}: {error}")
            if references.classify(getattr(error, "status", 0), str(error)) != "not_found":
                break
    return problems


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "images": {"type": "list", "elements": "str", "required": True},
            "username": {"type": "str", "required": True},
            "password": {"type": "str", "required": True, "no_log": True},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    login = {key: module.params[key] for key in ("username", "password")}
    images = [] if module.check_mode else module.params["images"]
    problems = pull_all(Engine(module.params["docker_host"]), images, login)
    module.exit_json(changed=False, problems=problems)


if __name__ == "__main__":
    main()
