#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _registry_refill
short_description: "[PRIVATE] Push a node's copies of the images that a new registry lacks"
description:
  - Waits until the registry responds.
  - The result C(digests) has what the registry has now, by reference. A push may change a digest.
    C(problems) are the reasons why copies could not be pushed.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  images:
    description: The images, as C(module_utils/registry/refill.py) has them.
    type: list
    elements: dict
    required: true
  rebuilt:
    description: Push nothing, and look the images up under the tags of a new build.
    type: bool
    default: false
  exact:
    description: Reject a copy whose digest changes, because it may lack other nodes' platforms.
    type: bool
    default: false
  address:
    description: The registry.
    type: str
    required: true
  username:
    description: The user at the registry.
    type: str
    required: true
  password:
    description: That user's password. It is not stored on the node.
    type: str
    required: true
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from collections.abc import Sequence
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.waiting import attempts
from ..module_utils.images.lookup import Registries, image_of
from ..module_utils.images.pushing import Pusher
from ..module_utils.images.supply_order import BuildError
from ..module_utils.model.references import parse_reference
from ..module_utils.registry.refill import Image, local_id

START_SECONDS = 300  # a new node first pulls the registry's own image


def digests_of(registries: Registries, references: Sequence[str]) -> list[str]:
    """Return the registry's digests, empty for missing images. Raises EngineError."""
    for _last in attempts(START_SECONDS, 2):
        answers = registries.look_up([image_of(reference) for reference in references])
        failed = [answer for answer in answers if answer["error"] not in (None, "not_found")]
        if not failed:
            return [answer["digest"] or "" for answer in answers]
    raise EngineError(
        0,
        f"the registry does not respond ({failed[0]['message']}). To find the cause, run: "
        "ansible-playbook playbooks/doctor.yml",
    )


def push(pusher: Pusher, image: Image, image_id: str, exact: bool) -> str:
    """Push a local image, and return its digest in the registry. Raises BuildError."""
    name, _tag, digest = parse_reference(image.reference)
    # A tag of this form marks an image as built, so the node and the registry remove it in time.
    built = f"{name}:src-{digest[-12:]}"
    pusher.push(image_id, built)
    (pushed,) = digests_of(pusher.registries, [built])
    if exact and pushed != digest:
        raise BuildError("", "this node's copy may lack the other nodes' platforms")
    if image.tag:
        pusher.push(image_id, f"{name}:{image.tag}")
    return pushed


def refill(pusher: Pusher, images: Sequence[Image], exact: bool) -> dict[str, Any]:
    registries, references = pusher.registries, [image.reference for image in images]
    digests = dict(zip(references, digests_of(registries, references)))
    listed, problems, changed = registries.engine.get("/images/json"), {}, False
    for image in images:
        if not digests[image.reference] and (image_id := local_id(image.reference, listed)):
            try:
                digests[image.reference] = push(pusher, image, image_id, exact)
                changed = True
            except BuildError as error:
                problems[image.reference] = error.log
    present = {reference: digest for reference, digest in digests.items() if digest}
    return {"changed": changed, "digests": present, "problems": problems}


def rebuilt(registries: Registries, images: Sequence[Image]) -> dict[str, Any]:
    digests = {}
    for image in images:
        name = parse_reference(image.reference).name
        built = digests_of(registries, [f"{name}:{tag}" for tag in image.build_tags])
        if digest := next(filter(None, built), ""):
            digests[image.reference] = digest
    return {"changed": False, "digests": digests, "problems": {}}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "images": {"type": "list", "elements": "dict", "required": True},
            "rebuilt": {"type": "bool", "default": False},
            "exact": {"type": "bool", "default": False},
            "address": {"type": "str", "required": True},
            "username": {"type": "str", "required": True},
            "password": {"type": "str", "required": True, "no_log": True},
            **ENGINE_OPTIONS,
        },
    )
    params = module.params
    login = {key: params[key] for key in ("address", "username", "password")}
    registries = Registries(module, Engine(params["docker_host"]), [login])
    images = [Image(**image) for image in params["images"]]
    try:
        if params["rebuilt"]:
            module.exit_json(**rebuilt(registries, images))
        module.exit_json(**refill(Pusher(registries, login), images, params["exact"]))
    except EngineError as error:
        module.fail_json(msg=f"the new registry cannot be filled: {error}")


if __name__ == "__main__":
    main()
