# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find a file, a folder or a dump in the snapshots, by the path that the application knows."""

from __future__ import annotations

import contextlib
import fcntl
import json
import math
import os
import posixpath
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from ..model import times
from ..model.api import Api
from ..model.run_labels import labels_of
from ..stackfile import mounts
from ..stackfile.schedule import is_run
from . import restores, usable
from .restores import STACK, Request, plain_name
from .snapshot_choice import Source, Target, choose
from .sqlite_files import JOURNAL_MAGICS

LIST = "ansible-playbook playbooks/volume_backup.yml -e do=list"

# Runs swarm-backup with these arguments on a node, and yields its output in pieces.
Program = Callable[[Sequence[str]], Iterator[bytes]]


class PartError(Exception):
    """The message is for the user."""


class NoSnapshotError(PartError):
    """A volume has no snapshot, or none of the time that was asked for."""


@dataclass(frozen=True)
class Place:
    """A volume or host folder that a service mounts at `target`."""

    volume: str
    target: str
    service: str


@dataclass(frozen=True)
class Entry:
    """A file, folder or link in a snapshot. `path` is the node's, and `kind` is restic's type."""

    path: str
    kind: str
    size: int
    modified: str
    mode: int
    owner: tuple[int, int]


@dataclass(frozen=True)
class Part:
    """What a snapshot has at a path. A folder's `size` is that of all its files, if asked for.

    A file's `journals` are the suffixes of the journals beside it, which count in its `size`.
    """

    source: Source
    entry: Entry
    size: int
    journals: tuple[str, ...] = ()


def check_snapshot(text: str) -> None:
    """Raise PartError unless the text is empty, an ID or a time."""
    if text and not (restores.SNAPSHOT_ID.fullmatch(text) or times.is_time(text)):
        raise PartError(
            f"snapshot={text}: pass a snapshot's ID, or a time in UTC such as {times.EXAMPLES}. "
            f"To list them: {LIST}"
        )


def places_of(services: Iterable[Api], stack: str) -> list[Place]:
    """Return the mounts with a stack's data, from the engine's list of services."""
    return [
        Place(mounts.normal(mount.name), mounts.normal(mount.target), name[len(stack) + 1 :])
        for service in services
        if labels_of(service).get(STACK) == stack and not is_run(service)
        for name in [service["Spec"]["Name"]]
        for mount in mounts.of_spec(service["Spec"])
        if mount.is_data
    ]


def locate(places: Sequence[Place], path: str, service: str = "") -> tuple[Place, str]:
    """Return the mount that has a path, and the rest of that path. Raises PartError."""
    path = mounts.normal(path)
    allowed = [place for place in places if service in ("", place.service)]
    # An inner mount hides the outer one, so the last one of each service counts.
    ordered = sorted(allowed, key=lambda place: len(place.target))
    holders = {one.service: one for one in ordered if mounts.is_within(path, one.target)}
    if not holders:
        targets = ", ".join(sorted({place.target for place in allowed})) or "none"
        raise PartError(
            f"{path} is in no volume of {service or 'the stack'}. Its volumes: {targets}."
        )
    if len({(place.volume, place.target) for place in holders.values()}) > 1:
        options = " or ".join(f"-e service={name}" for name in sorted(holders))
        raise PartError(f"Several services have their own {path}. Add {options}.")
    place = next(iter(holders.values()))
    return place, path[len(place.target) + 1 :]


def candidates(
    volume: str, sources: Sequence[Source], request: Request, fits_dumps: bool = False
) -> list[Source]:
    """List a volume's snapshots, from the requested one back in time. Raises PartError.

    With `fits_dumps`, a time during a backup selects that backup.
    """

    def is_own(source: Source) -> bool:
        return plain_name(volume) in (plain_name(source.volume), source.path)

    relevant = [one for one in sources if is_own(one) or (fits_dumps and one.is_dump)]
    copies = filter(is_own, restores.selected(request, relevant))
    allowed = sorted(copies, key=lambda one: (one.used, one.time))
    if not allowed:
        when = f" for snapshot={request.snapshot}" if request.snapshot else ""
        raise NoSnapshotError(
            f"There is no backup of {volume}{when}. To list the snapshots: {LIST}"
        )
    if request.snapshot and allowed[-1].id.startswith(request.snapshot):
        return allowed[-1:]
    joined = request.joined if request.joined and not request.from_cluster else math.inf
    is_timed = request.snapshot not in ("", "latest")
    choice = choose(
        allowed, Target(request.cluster, joined, request.founded, "", is_timed=is_timed)
    )
    if not (newest := choice.source):
        raise PartError(f"{volume}: {choice.text}")
    earlier = [one for one in allowed if one.cluster == newest.cluster and one.time < newest.time]
    return [newest, *reversed(earlier)]


def entries(
    program: Program, source: Source, *paths: str, recursive: bool = False
) -> Iterator[Entry]:
    """Yield what a snapshot has at paths of the node, and in the folders there."""
    options = ["--recursive"] if recursive else []
    rest = b""
    for piece in program(["restic", "--no-lock", "ls", "--json", *options, source.id, *paths]):
        *lines, rest = (rest + piece).split(b"\n")
        for node in map(json.loads, lines):
            if "type" in node and any(mounts.is_within(node["path"], path) for path in paths):
                owner = node.get("uid", 0), node.get("gid", 0)
                mode = node.get("mode", 0) & 0o777
                yield Entry(
                    node["path"], node["type"], node.get("size", 0), node["mtime"], mode, owner
                )


def path_in(source: Source, inner: str) -> str:
    """Return the node's path of a path inside a snapshot's volume."""
    return posixpath.join(source.path, inner) if inner else source.path


def is_dumped(
    program: Program, snapshots: Sequence[Api], source: Source, inner: str, or_above: bool = False
) -> bool:
    """Whether a snapshot has a dump in place of a path, or with `or_above` of a part of it."""
    if not source.is_dump:
        return False
    folder = next(snapshot["dump"] for snapshot in snapshots if snapshot["id"] == source.id)
    server = json.loads(b"".join(contents(program, source.id, f"{folder}/manifest.json")))["server"]
    path, data = mounts.normal(posixpath.join(server["target"], inner)), server["data"]
    return mounts.is_within(path, data) or (or_above and mounts.is_within(data, path))


def look_up(program: Program, source: Source, path: str, measures: bool = False) -> Part | None:
    suffixes = {path + suffix: suffix for suffix in usable.JOURNALS}
    own, size, journals = None, 0, {}
    for entry in entries(program, source, path, *suffixes, recursive=measures):
        if mounts.is_within(entry.path, path):
            own = entry if entry.path == path else own
            size += entry.size
        elif entry.path in suffixes and entry.kind == "file" and entry.size:
            journals[suffixes[entry.path]] = entry.size
    if own and own.kind == "file":
        return Part(source, own, size + sum(journals.values()), tuple(journals))
    return Part(source, own, size) if own else None


def find(program: Program, sources: Sequence[Source], inner: str, measures: bool = False) -> Part:
    """Return a path from the first snapshot that has it. Raises PartError."""
    for source in sources:
        if part := look_up(program, source, path_in(source, inner), measures):
            _reject_side_file(program, part)
            return part
    older = " or an earlier one" if len(sources) > 1 else ""
    option = f" --stack {sources[0].stack}" if sources[0].stack else ""
    advice = f"To list a folder: monsterstack volume files FOLDER{option}"
    raise PartError(f"{inner} is not in {sources[0]}{older}. {advice}")


def _reject_side_file(program: Program, part: Part) -> None:
    """A journal is of no use alone, and damages its database as that is at any other time."""
    path = usable.database_of(part.entry.path) if part.entry.kind == "file" else ""
    database = look_up(program, part.source, path) if path else None
    if not database or database.entry.kind != "file":
        return
    if _head(program, part).startswith(JOURNAL_MAGICS) or usable.starts_a_database(
        _head(program, database)
    ):
        name = posixpath.basename(path)
        raise PartError(
            f"{posixpath.basename(part.entry.path)} is a part of the database {name}. "
            f"Name {name}, which comes with all its commits."
        )


def _head(program: Program, part: Part) -> bytes:
    head = b""
    # A session takes its next request only after the last piece.
    for piece in contents(program, part.source.id, part.entry.path):
        head = (head + piece[:100])[:100]
    return head


def contents(program: Program, snapshot: str, path: str) -> Iterator[bytes]:
    """Yield a file's bytes, or a folder as a tar stream with the node's paths."""
    return program(["restic", "--no-lock", "dump", snapshot, path])


def save(program: Program, snapshot: str, path: str, journals: Sequence[str], file: Path) -> str:
    """Write a file into a private folder, and apply its journals if it is a database.

    Return why they cannot be applied, or "". They are then beside the file.
    """
    for suffix in ("", *journals):
        copy = Path(f"{file}{suffix}")
        copy.touch(0o600, exist_ok=False)
        with copy.open("wb") as stream:
            stream.writelines(contents(program, snapshot, path + suffix))
    return usable.make_usable(file).get(file, "")


@contextlib.contextmanager
def locked(folder: Path) -> Iterator[None]:
    """Wait until no other run has locked a folder. A killed run holds no lock."""
    descriptor = os.open(folder, os.O_DIRECTORY)
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX)
        yield
    finally:
        os.close(descriptor)
