# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide what a new registry needs, and let records and services follow its digests."""

from __future__ import annotations

import json
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any

from ..engine import specs
from ..engine.client import IMAGE_LABEL, Engine
from ..engine.host import STACK_LABEL
from ..model import stopped
from ..model.api import Api
from ..model.references import parse_reference
from ..model.run_labels import labels_of
from ..records import history
from ..records.migration import read_migrated
from ..records.stored import (
    LOST_LABEL,
    MOVED_LABEL,
    RELEASE_LABEL,
    Record,
    current_record,
    read_records,
)
from ..stackfile.schedule import is_run


@dataclass(frozen=True)
class Image:
    """An image that a service runs, or that a rollback would start.

    The registry gets it under its `tag`, if it has one. A rebuild has one of the `build_tags`;
    there are none for an image that only a rollback needs, as the sources have changed since.
    """

    reference: str
    stack: str
    tag: str
    build_tags: Sequence[str] = ()


def needed(services: Iterable[Api], configs: Sequence[Api], registry: str) -> list[Image]:
    """Return the images of one registry, those of rollbacks first."""
    running: dict[str, Image] = {}
    earlier: dict[str, str] = {}
    for stack, records in _records_by_stack(configs).items():
        current = current_record(records)
        for reference in _images_of(current):
            tag = parse_reference(reference).tag
            tags = dict.fromkeys(filter(None, [tag, str((current or {})["tag"])]))
            running.setdefault(reference, Image(reference, stack, tag, list(tags)))
        earlier |= dict.fromkeys(_images_of(history.previous_record(records)), stack)
    for service in services:
        reference = _image_in(service["Spec"])
        stack = labels_of(service).get(STACK_LABEL, "")
        running.setdefault(reference, Image(reference, stack, parse_reference(reference).tag))
    # A tag that has moved stays with the running image, also if that must be rebuilt.
    taken = {
        (parse_reference(image.reference).name, tag)
        for image in running.values()
        for tag in (image.tag, *image.build_tags)
    }
    for_rollbacks = [
        Image(reference, stack, "" if (name, tag) in taken else tag)
        for reference, stack in earlier.items()
        if reference not in running
        for name, tag, _digest in [parse_reference(reference)]
    ]
    return [
        image
        for image in (*for_rollbacks, *running.values())
        if image.reference.startswith(f"{registry}/") and parse_reference(image.reference).digest
    ]


def releases_with(references: Collection[str], configs: Sequence[Api]) -> list[Record]:
    """Return the stacks' last good releases that have one of the images, without stack files."""
    good = (history.public(current_record(own)) for own in _records_by_stack(configs).values())
    return [record for record in good if record and set(references) & set(_images_of(record))]


def used_by(images: Iterable[Image], services: Iterable[Api]) -> list[Image]:
    """Return those of the images that these services run."""
    used = {_identity(_image_in(service["Spec"])) for service in services}
    return [image for image in images if _identity(image.reference) in used]


def _identity(image: str) -> tuple[str, str]:
    """Return a reference without its tag, which a record and its service may give differently."""
    name, _tag, digest = parse_reference(image)
    return name, digest


def local_id(reference: str, listed: Iterable[Api]) -> str:
    """Return the ID of the node's image with that digest, under any name, or an empty text."""
    digest = parse_reference(reference).digest
    for image in listed:
        digests = {parse_reference(name).digest for name in image.get("RepoDigests") or ()}
        if digest in (image["Id"], *digests):  # the containerd store's ID is the digest
            return str(image["Id"])
    return ""


def follow(engine: Engine, digests: Mapping[str, str], lost: Collection[str]) -> bool:
    """Give records and services the registry's `digests`, and mark the `lost` images.

    The records come last, because they tell a further run which images it can rebuild.
    Returns whether anything changed. Raises EngineError.
    """
    changed = False
    for service in engine.get("/services"):
        # An update would run a job again.
        is_updatable = stopped.can_stop(service["Spec"]) and not is_run(service)
        if is_updatable and _with_image(digests, service["Spec"]) != service["Spec"]:
            specs.update(engine, f"/services/{service['ID']}", partial(_with_image, digests))
            changed = True
    for config in engine.get("/configs", filters={"label": [RELEASE_LABEL]}):
        if (spec := amended(config["Spec"], digests, lost)) != config["Spec"]:
            specs.update(engine, f"/configs/{config['ID']}", partial(_with_labels, spec["Labels"]))
            changed = True
    return changed


def amended(spec: Api, digests: Mapping[str, str], lost: Collection[str]) -> dict[str, Any]:
    """Return the Spec of a record's config, with labels that say what became of its images.

    MOVED_LABEL has pairs of an old and a new reference, which readers apply in their order.
    """
    (record,) = read_records([{"Spec": spec}])
    images, labels = _images_of(record), spec["Labels"]
    moves = [[image, new] for image in images if (new := _followed(image, digests)) != image]
    moves = [*json.loads(labels.get(MOVED_LABEL, "[]")), *moves]
    own = {
        MOVED_LABEL: json.dumps(moves) if moves else "",
        LOST_LABEL: " ".join(image for image in images if image in lost),
    }
    merged = {name: text for name, text in {**labels, **own}.items() if text or name not in own}
    return {**spec, "Labels": merged}


def _followed(image: str, digests: Mapping[str, str]) -> str:
    """Return a reference with its image's new digest. Older records may give it another tag."""
    reference = parse_reference(image)
    for known, digest in digests.items():
        if parse_reference(known)._replace(tag=reference.tag) == reference:
            return image.removesuffix(reference.digest) + digest
    return image


def _records_by_stack(configs: Sequence[Api]) -> dict[str, list[Record]]:
    by_stack: dict[str, list[Record]] = {}
    for record in read_migrated(configs):
        by_stack.setdefault(record["stack"], []).append(record)
    return by_stack


def _images_of(record: Record | None) -> list[str]:
    if not record:
        return []
    return sorted({*record["images"].values(), *(record.get("job_images") or {}).values()})


def _image_in(spec: Api) -> str:
    return str(spec["TaskTemplate"].get("ContainerSpec", {}).get("Image", ""))


def _with_labels(labels: Mapping[str, str], spec: dict[str, Any]) -> dict[str, Any]:
    return {**spec, "Labels": labels}


def _with_image(digests: Mapping[str, str], spec: dict[str, Any]) -> dict[str, Any]:
    image = _followed(_image_in(spec), digests)
    if image == _image_in(spec):
        return spec
    template = spec["TaskTemplate"]
    container = {**template["ContainerSpec"], "Image": image}
    labels = dict(spec.get("Labels") or {})
    if IMAGE_LABEL in labels:
        labels[IMAGE_LABEL] = _followed(labels[IMAGE_LABEL], digests)
    return {**spec, "Labels": labels, "TaskTemplate": {**template, "ContainerSpec": container}}
