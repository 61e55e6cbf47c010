"""`volume files` and `volume download`: read parts of the backups through a manager."""

import itertools
import json
import posixpath
import shlex
import time
from collections.abc import Iterator, Mapping, Sequence
from functools import cached_property
from pathlib import Path

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import parts, restores
from ansible_collections.monsterstack.swarm.plugins.module_utils.backup.parts import (
    Part,
    PartError,
    Place,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.backup.snapshot_choice import (
    Source,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.node_program import (
    Frame,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import epoch
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import times
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.units import size_text
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import mounts

from ..collection import PROGRAM, table_lines
from . import downloads
from .cluster import Api, Cluster
from .ssh import Session
from .terminal import note, printable, show

GAVE_WAY = "The dump gave way to a session that it blocked."  # from pgcluster/export.py
OLD_IMAGE = (
    "The image of the stack postgres is too old for a download. Update it: "
    f"{PROGRAM} deploy --stack postgres --tag {time.strftime('%Y-%m-%d')}"
)


def output_of(session: Session) -> Iterator[bytes]:
    """Yield the running operation's output. Raises PartError with its errors if it fails."""
    errors = b""
    for kind, data in session.frames():
        if kind == Frame.STDOUT:
            yield data
        elif kind == Frame.STDERR:
            errors = (errors + data)[-2000:]
    if int(data):
        text = " ".join(errors.decode(errors="replace").strip().splitlines()[-2:])
        raise PartError(OLD_IMAGE if text.startswith("Give one of these commands") else text)


class Backups:
    """One stack's snapshots. `choice` has the options snapshot and from_cluster.

    Its methods raise PartError.
    """

    def __init__(self, cluster: Cluster, choice: Mapping[str, str], service: str) -> None:
        self._cluster, self._choice, self._service = cluster, choice, service
        self._session, services = cluster.manager()
        self._names = set(cluster.select(services))
        cluster.select(services, service)
        self._places = parts.places_of(services, cluster.stack)

    def _advice(self, *words: str) -> str:
        return shlex.join([PROGRAM, "volume", *words, "--stack", self._cluster.stack])

    def _program(self, words: Sequence[str]) -> Iterator[bytes]:
        self._session.request("backup_program", words=list(words))
        return output_of(self._session)

    @cached_property
    def _listed(self) -> Api:
        founded = epoch(self._session.get("/swarm")["CreatedAt"])
        return {**json.loads(b"".join(self._program(["snapshots"]))), "founded": founded}

    def _candidates(self, place: Place) -> list[Source]:
        request = restores.request_of(self._listed, self._choice)
        sources = restores.sources_of(self._listed["snapshots"])
        return parts.candidates(place.volume, sources, request)

    def list_volumes(self) -> None:
        rows = [("PATH", "SERVICE", "BACKUP")]
        for place in sorted(self._places, key=lambda one: (one.target, one.service)):
            try:
                backup = str(self._candidates(place)[0])
            except parts.NoSnapshotError:
                backup = "none"
            rows.append((printable(place.target), place.service, backup))
        show("\n".join(table_lines(rows)))

    def list_files(self, path: str) -> None:
        place, inner = parts.locate(self._places, path, self._service)
        source, *earlier = self._candidates(place)
        self._reject_dumped(place, source, inner)
        if not self._print_files(place, source, inner):
            self._print_files(
                place, parts.find(self._program, [source, *earlier], inner).source, inner
            )

    def _reject_dumped(
        self, place: Place, source: Source, inner: str, or_above: bool = False
    ) -> None:
        if parts.is_dumped(self._program, self._listed["snapshots"], source, inner, or_above):
            path = mounts.normal(posixpath.join(place.target, inner))
            raise PartError(f"{path} has a dump. Get it: {self._advice('download', place.service)}")

    def _print_files(self, place: Place, source: Source, inner: str) -> bool:
        """Print each line as it arrives, and return whether the snapshot has the path."""
        has_path = False
        for entry in parts.entries(self._program, source, parts.path_in(source, inner)):
            if not has_path:
                note(f"In {source}:")
                has_path = True
            name = place.target + entry.path.removeprefix(source.path)
            size = size_text(entry.size) if entry.kind == "file" else ""
            modified = times.shown_time(epoch(entry.modified))
            show(f"{modified}  {size:>10}  {printable(name)}{'/' * (entry.kind == 'dir')}")
        return has_path

    def download(self, name: str) -> Path:
        """Download a path, a service's dump, or a database of the stack postgres."""
        if name.startswith("/"):
            return self._download_path(mounts.normal(name))
        if name in self._names:
            return self._download_dump(name)
        if name.startswith(f"{self._cluster.stack}_"):
            return self._download_database(name)
        raise PartError(
            f"{name} is neither a full path, nor a service, nor a database of the stack postgres, "
            f"such as {self._cluster.stack}_main. To list the paths: {self._advice('files')}"
        )

    def _download_path(self, path: str) -> Path:
        place, inner = parts.locate(self._places, path, self._service)
        sources = self._candidates(place)
        self._reject_dumped(place, sources[0], inner, or_above=True)
        part = parts.find(self._program, sources, inner, measures=True)
        if part.entry.kind not in ("file", "dir"):
            raise PartError(f"{path} is neither a file nor a folder. Download its folder.")
        # Two services' snapshots can have the same path and the same second.
        return self._save(part, (self._service + path).lstrip("/"))

    def _download_dump(self, service: str) -> Path:
        snapshots = self._listed["snapshots"]
        folders = {snapshot["id"]: snapshot["dump"] for snapshot in snapshots}
        dumped = {restores.plain_name(one["volume"]) for one in snapshots if one["dump"]}
        for place in self._places:
            if place.service != service or restores.plain_name(place.volume) not in dumped:
                continue
            for source in (one for one in self._candidates(place) if one.is_dump):
                for entry in list(parts.entries(self._program, source, folders[source.id])):
                    stem, suffix = posixpath.splitext(posixpath.basename(entry.path))
                    if stem == "dump" and entry.kind == "file":
                        return self._save(Part(source, entry, entry.size), service + suffix)
        raise PartError(f"The backups have no dump of {service}. See: {self._advice('files')}")

    def _save(self, part: Part, name: str) -> Path:
        file = downloads.place(self._cluster.stack, part.source.time, name)
        note(f"From {part.source}: {size_text(part.size)}")
        downloads.save_part(file, self._program, part)
        return file

    def _download_database(self, name: str) -> Path:
        text, now = self._choice["snapshot"], int(time.time())
        if text and not times.is_time(text):
            raise PartError(f"{name} has no snapshots. Pass a time, such as {times.EXAMPLES}.")
        moment = min(times.last_second(text) or now, now)
        request = {"database": name, "time": "now" if moment == now else times.shown_time(moment)}
        file = downloads.place(self._cluster.stack, moment, f"{name}.sql")
        note(f"From the stack postgres, as of {times.shown_time(moment)} UTC")
        for repeats in itertools.count():  # the member decides which try is the last
            try:
                downloads.save_file(file, self._pgcluster_dump(request, repeats), 0)
                break
            except PartError as problem:
                if not str(problem).endswith(GAVE_WAY):
                    raise
                note(f"{GAVE_WAY} It starts again.")
        return file

    def _pgcluster_dump(self, request: Mapping[str, str], repeats: int) -> Iterator[bytes]:
        session, member = Cluster(self._cluster.inventory, "postgres").container("member")
        streams = dict.fromkeys(("AttachStdin", "AttachStdout", "AttachStderr"), True)
        settings = {"Cmd": ["pgcluster", "dump"], "Tty": False, **streams}
        settings["Env"] = [f"DUMP_REPEATS={repeats}"]
        session.request("execute", container=member, settings=settings)
        next(session.frames())  # STARTED
        for data in (json.dumps(request).encode(), b""):
            session.send(Frame.STDIN, data)
        yield from output_of(session)
