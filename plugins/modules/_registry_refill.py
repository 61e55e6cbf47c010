#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _registry_refill
short_description: "[PRIVATE] Push a node's copies of the images that a new registry lacks"
description: Waits until the registry responds.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from collections.abc import Sequence
from dataclasses import dataclass

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine, EngineError
from ..module_utils.engine.signatures import Secret
from ..module_utils.engine.waiting import attempts
from ..module_utils.images.lookup import Registries, image_of
from ..module_utils.images.pushing import Pusher
from ..module_utils.images.supply_order import BuildError
from ..module_utils.model.references import parse_reference
from ..module_utils.registry.refill import Image, local_id

START_SECONDS = 300  # a new node first pulls the registry's own image

calls = Calls()


@dataclass(frozen=True)
class Refilled:
    """What the registry has now, and why copies could not be pushed. Both are by reference."""

    changed: bool
    digests: dict[str, str]
    problems: dict[str, str]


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


def push_missing(pusher: Pusher, images: Sequence[Image], exact: bool) -> Refilled:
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
    return Refilled(changed, present, problems)


def find_rebuilt(registries: Registries, images: Sequence[Image]) -> Refilled:
    digests = {}
    for image in images:
        name = parse_reference(image.reference).name
        built = digests_of(registries, [f"{name}:{tag}" for tag in image.build_tags])
        if digest := next(filter(None, built), ""):
            digests[image.reference] = digest
    return Refilled(False, digests, {})


@calls.add(failure="the new registry cannot be filled: {error}")
def refill(
    module: AnsibleModule,
    engine: Engine,
    *,
    images: Sequence[Image],
    address: str,
    username: str,
    password: Secret[str],
    exact: bool = False,
    rebuilt: bool = False,
) -> Refilled:
    """Push this node's copies, and do not store the login.

    A push may change a digest, which `exact` rejects. With `rebuilt` nothing is pushed, and the
    images are looked up under the tags of a new build.
    """
    login = {"address": address, "username": username, "password": password}
    registries = Registries(module, engine, [login])
    if rebuilt:
        return find_rebuilt(registries, images)
    return push_missing(Pusher(registries, login), images, exact)


main = calls.serve

if __name__ == "__main__":
    main()
