# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Remove images from a node."""

from __future__ import annotations

import posixpath
from collections.abc import Iterable, Sequence

from ..engine import host, image_store
from ..engine.client import Engine, EngineError
from ..model.references import parse_reference


def remove(engine: Engine, names: list[str]) -> str:
    """Remove an image by all of its names; return why it stays, or an empty string."""
    for name in names:
        try:
            engine.delete(f"/images/{name}")
        except EngineError as error:
            if error.status != 404:  # removing the last tag removes the whole image
                return str(error)
    return ""


def own_names(image: str, names: Sequence[str]) -> list[str]:
    """Return the names that go with `image`, a `name@digest` that no stack names any more.

    Stacks share an image, and only the last one retires its digest. So another stack's names go
    too if they have that digest. Otherwise that stack may still push or run the image as its own.
    """
    retired = parse_reference(image)

    def goes(name: str) -> bool:
        repository = parse_reference(name).name
        is_own = posixpath.dirname(repository) == posixpath.dirname(retired.name)
        return is_own or f"{repository}@{retired.digest}" in names

    return list(filter(goes, names))


def in_order(image: str, names: Iterable[str]) -> list[str]:
    """Sort the names so that a later release still finds an image that a container uses.

    The engine refuses only the last tag of such an image. That must be the source tag in the
    repository of `image`: see host.managed_images.
    """
    own = parse_reference(image).name
    return sorted(
        names, key=lambda name: (parse_reference(name).name == own, "@" in name, ":src-" in name)
    )


def remove_managed(
    docker_host: str, images: Iterable[str], dry: bool
) -> tuple[list[str], list[str]]:
    """Remove those of `images` that are not the user's. Return them, and the engine's errors."""
    gone: list[str] = []
    left: list[str] = []
    try:
        engine = Engine(docker_host)
        there = host.managed_images(image_store.list_images(engine))
        for image in images:
            if image in there:
                names = in_order(image, own_names(image, there[image]))
                why = "" if dry else remove(engine, names)
                (left if why else gone).append(why or image)
    except EngineError as error:
        left.append(str(error))
    return gone, left
