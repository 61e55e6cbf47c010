# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the mount points that a release would leave in a stack's volumes.

The engine mounts a config or a secret on an empty file, which it creates. Inside a volume that file
outlasts the mount, so a file that is deleted from a mounted folder would stay, empty.
"""

from __future__ import annotations

import posixpath
from collections.abc import Iterable, Sequence

from ..model.api import Api
from ..release.comparison import MountPoints
from ..rollout.snapshot import Snapshot
from ..stackfile import mounts
from ..stackfile.schema import as_list, as_mapping, source_of

Point = tuple[str, str]  # a volume's name, and a path inside it
# The key in a stack file, the key in a spec, and the folder of a relative target.
_KINDS = (("configs", "Configs", "/"), ("secrets", "Secrets", "/run/secrets"))


def of_release(
    stack: str, document: Api, earlier: Sequence[Api], snapshot: Snapshot
) -> MountPoints:
    """Compare a stack file with what runs. `earlier` are the good releases' files, newest first."""
    wanted = _in_file(stack, document)
    bodies = document["services"].values()
    kept = {volume for body in bodies for volume in _volumes(stack, document, body).values()}
    leaving: set[Point] = set()
    tasks: list[str] = []
    for service in snapshot.services:
        if lost := {point for point in _in_spec(service["Spec"]) - wanted if point[0] in kept}:
            leaving |= lost
            tasks += [
                task["ID"] for task in snapshot.tasks_of(service) if snapshot.is_running(task)
            ]
    # A release that needs the nodes anyway also removes what earlier ones have left.
    for file in earlier if leaving else ():
        leaving |= {point for point in _in_file(stack, file) - wanted if point[0] in kept}
    added = wanted - _in_file(stack, earlier[0]) if earlier else set()
    return MountPoints(_by_volume(leaving), _by_volume(added), sorted(tasks))


def _in_spec(spec: Api) -> set[Point]:
    container = spec["TaskTemplate"].get("ContainerSpec") or {}
    volumes = {
        mount["Target"]: mount.get("Source", "") if mount.get("Type") == "volume" else ""
        for mount in container.get("Mounts") or ()
    }
    files = (
        posixpath.join(folder, use["File"]["Name"])
        for _key, key, folder in _KINDS
        for use in container.get(key) or ()
        if use.get("File")
    )
    return _inside(volumes, files)


def _in_file(stack: str, document: Api) -> set[Point]:
    points: set[Point] = set()
    for body in map(as_mapping, as_mapping(document.get("services")).values()):
        files = (
            posixpath.join(folder, str(as_mapping(use).get("target") or source_of(use)))
            for key, _key, folder in _KINDS
            for use in as_list(body.get(key))
        )
        points |= _inside(_volumes(stack, document, body), files)
    return points


def _volumes(stack: str, document: Api, body: Api) -> dict[str, str]:
    """Return the volume at each target of a normalised service. Other mounts have no name."""
    defined, found = as_mapping(document.get("volumes")), {}
    for mount in map(as_mapping, as_list(body.get("volumes"))):
        key = str(mount.get("source") or "") if mount.get("type") == "volume" else ""
        name = key and mounts.volume_name(stack, key, as_mapping(defined.get(key)))
        found[str(mount.get("target"))] = name
    return found


def _inside(volumes: Api, files: Iterable[str]) -> set[Point]:
    """Return the mount points of those files whose innermost mount is a named volume."""
    names = {mounts.normal(target): name for target, name in volumes.items()}
    points = set()
    for file in map(mounts.normal, files):
        above = (target for target in names if mounts.is_within(posixpath.dirname(file), target))
        if (target := max(above, key=len, default="")) and names[target]:
            points.add((names[target], posixpath.relpath(file, target)))
    return points


def _by_volume(points: Iterable[Point]) -> dict[str, list[str]]:
    found: dict[str, list[str]] = {}
    for volume, path in sorted(points):
        if "{{" not in volume:  # each task has a volume of its own
            found.setdefault(volume, []).append(path)
    return found
