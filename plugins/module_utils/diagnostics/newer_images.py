# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Report the newer upstream and base images that a stack without `auto_pull` does not take."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from ..images import base_images
from ..model.api import Api
from ..model.findings import Finding, notice, warning
from ..model.references import Reference, parse_reference

CHECK = "image-updates"  # listed in model/check_names.py


@dataclass(frozen=True)
class KeptImage:
    """A service's image or base image. `options` are further extra variables for its update."""

    stack: str
    service: str
    reference: str
    digest: str
    is_base: bool = False
    options: str = ""


def kept(inputs: Api, running: Mapping[str, str], facts: Sequence[Api]) -> Iterator[KeptImage]:
    """Yield a stack's images whose tags may move. `running` has the images by service."""
    if inputs.get("auto_pull"):
        return
    stack = inputs["name"]
    pinned = {parse_reference(str(image)).digest for image in inputs["upstream"].values()}
    for service, image in running.items():
        name, tag, digest = parse_reference(image)
        if service in inputs["build"]:
            options = "" if inputs.get("auto_tag") else " -e tag=NEW_TAG"
            for base, its_digest in base_images.of_image(image, facts).items():
                yield KeptImage(stack, service, base, its_digest, True, options)
        elif service in inputs["upstream"] and tag and digest and digest not in pinned:
            yield KeptImage(stack, service, str(Reference(name, tag)), digest)


def findings(images: Iterable[KeptImage], answers: Iterable[Api]) -> Iterator[Finding]:
    """Compare the images with image_info's `answers` for their references."""
    newest = {answer["reference"]: answer for answer in answers}
    for image in images:
        where, answer = f"stack {image.stack}: service {image.service}", newest.get(image.reference)
        what = f"its {'base ' * image.is_base}image {image.reference}"
        if not answer:
            continue
        if not answer["digest"]:
            text = f"{what} cannot be checked for updates ({answer['message']})"
            yield notice(where, text, CHECK)
        elif answer["digest"] != image.digest:
            command = (
                f"ansible-playbook playbooks/rolling_update.yml -e stack={image.stack} "
                f"-e pull=true -e services={image.service}{image.options}"
            )
            remedy = f"Back up any data that it has, then run: {command}"
            yield warning(where, f"{what} has a newer version", remedy, CHECK)
