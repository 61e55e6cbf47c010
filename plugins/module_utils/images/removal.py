# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Remove images from a node."""

from __future__ import annotations

import posixpath
from collections.abc import Iterable

from ..engine import host
from ..engine.client import Engine, EngineError


def remove(engine: Engine, names: list[str]) -> str:
    """Remove an image by all of its names; return why it stays, or an empty string."""
    for name in names:
        try:
            engine.delete(f"/images/{name}")
        except EngineError as error:
            if error.status != 404:  # removing the last tag removes the whole image
                return str(error)
    return ""


def own_names(image: str, names: Iterable[str]) -> list[str]:
    """Return an image's names in the namespace of `image`. Another stack may run it as its own."""
    return [name for name in names if posixpath.dirname(name) == posixpath.dirname(image)]


def remove_managed(
    docker_host: str, images: Iterable[str], dry: bool
) -> tuple[list[str], list[str]]:
    """Remove those of `images` that are not the user's. Return them, and the engine's errors."""
    gone: list[str] = []
    left: list[str] = []
    try:
        engine = Engine(docker_host)
        there = host.managed_images(engine.get("/images/json"))
        for image in images:
            if image in there:
                why = "" if dry else remove(engine, own_names(image, there[image]))
                (left if why else gone).append(why or image)
    except EngineError as error:
        left.append(str(error))
    return gone, left
