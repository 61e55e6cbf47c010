# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Carry built images from a builder outside the swarm to a manager, without the layers it has.

`docker load` does not open the file of a layer that its engine has, together with all layers below
it (moby, image/tarexport/load.go). If a load fails all the same, the whole images are sent.
"""

from __future__ import annotations

import json
import os
import tarfile
from collections.abc import Collection, Sequence
from itertools import takewhile
from pathlib import Path
from typing import Any

from ..engine import commands, image_store
from ..engine.client import Engine
from ..model.references import familiar, parse_reference
from .supply_order import BuildError

NEWEST = 3  # images of each name whose layers are offered


def known_layers(engine: Engine, names: Collection[str]) -> list[list[str]]:
    """Return the layers of the engine's newest images with these names. Raises EngineError."""
    listed = sorted(image_store.list_images(engine), key=lambda image: -image["Created"])
    ids = set()
    for name in map(familiar, names):
        ids |= set([image["Id"] for image in listed if name in _names(image)][:NEWEST])
    found = (engine.find(f"/images/{one}/json") for one in sorted(ids))
    return [image["RootFS"].get("Layers") or [] for image in found if image]


def _names(image: dict[str, Any]) -> set[str]:
    references = [*(image.get("RepoTags") or ()), *(image.get("RepoDigests") or ())]
    return {parse_reference(reference).name for reference in references}


def shared(layers: Sequence[str], known: Sequence[Sequence[str]]) -> int:
    """Return how many of an image's lowest layers are those of a known image."""
    same = (takewhile(lambda pair: pair[0] == pair[1], zip(layers, one)) for one in known)
    return max((len(list(pairs)) for pairs in same), default=0)


def without_known(source: Path, target: str, known: Sequence[Sequence[str]]) -> None:
    """Compress an archive of `docker save`, and leave out the known layers."""
    with tarfile.open(source) as whole, tarfile.open(target, "w:gz", compresslevel=1) as slim:

        def read(name: str) -> Any:
            file = whole.extractfile(name)
            return json.load(file) if file else None

        spared, needed = set[str](), set[str]()
        for image in read("manifest.json"):
            count = shared(read(image["Config"])["rootfs"].get("diff_ids") or (), known)
            spared.update((image["Layers"] or [])[:count])
            needed.update((image["Layers"] or [])[count:])
        for member in whole:
            if member.name in needed or member.name not in spared:
                slim.addfile(member, whole.extractfile(member) if member.isfile() else None)


def save(names: Sequence[str], work: Path, target: str, known: Sequence[Sequence[str]]) -> None:
    """Move images from the engine into the archive `target`. Raises BuildError and OSError."""
    code, _out, log = commands.run(["docker", "save", "--output", f"{work}/saved.tar", *names])
    commands.run(["docker", "rmi", *names])  # the build cache keeps their layers
    if code:
        raise BuildError("the built images cannot be saved.", log)
    try:
        without_known(work / "saved.tar", target, known)
    except (tarfile.TarError, KeyError, TypeError, ValueError) as problem:
        raise BuildError(f"the archive of the built images is unreadable: {problem}.") from problem
    # The controller fetches the file as the login user, who owns its folder.
    os.chmod(target, 0o600)
    os.chown(target, os.stat(os.path.dirname(target)).st_uid, -1)


def load(path: str, names: Sequence[str]) -> None:
    """Load an archive, and push these images of it. Raises BuildError."""
    for step in (["load", "--quiet", "--input", path], *(["push", name] for name in names)):
        code, _out, log = commands.run(["docker", *step])
        if code:
            raise BuildError(
                f"the builder's images cannot be stored: docker {step[0]} failed.", log
            )
