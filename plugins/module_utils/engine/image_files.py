# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare the files that two images of this host have below some folders."""

from __future__ import annotations

import hashlib
import io
import tarfile
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import PurePosixPath

from ..model.api import Api
from .client import Engine, EngineError

SECONDS = 20  # for reading one folder
MOST = 1000  # names in a result


class _Stream(io.BytesIO):
    """Lets tarfile read a response piece by piece, so that a large folder needs no memory."""

    def __init__(self, pieces: Iterator[bytes]) -> None:
        super().__init__()
        self._pieces = pieces

    def read(self, size: int | None = -1) -> bytes:
        if not (data := super().read(size)):
            super().__init__(next(self._pieces, b""))
        return data or super().read(size)


@contextmanager
def unstarted(engine: Engine, reference: str, mounts: Sequence[Api] = ()) -> Iterator[str]:
    """Yield the API path of a container that never starts. Raises EngineError."""
    host = {"NetworkMode": "none", **({"Mounts": mounts} if mounts else {})}
    body = {"Image": reference, "Entrypoint": ["/bin/sh"], "HostConfig": host}
    container = f"/containers/{engine.post('/containers/create', body)['Id']}"
    try:
        yield container
    finally:
        engine.raw("DELETE", container, {"v": "true"})


def changed(engine: Engine, old: str, new: str, folders: Sequence[str]) -> list[str]:
    """Return the paths that `new` adds or changes. Raises EngineError, OSError and TarError."""
    found: list[str] = []
    with unstarted(engine, old) as before, unstarted(engine, new) as after:
        for folder in folders:
            if now := _hashes(engine, after, folder):
                was = _hashes(engine, before, folder)
                found += sorted(path for path in now if was.get(path) != now[path])[:MOST]
    return found


def _hashes(engine: Engine, container: str, folder: str) -> dict[str, str]:
    """Return a hash for each file and link in a folder. Times and owners do not count."""
    found = {}
    for path, member, archive in members(engine, container, folder, SECONDS):
        digest = hashlib.sha256(member.linkname.encode(errors="replace"))
        content = archive.extractfile(member) if member.isfile() else None
        while content and (piece := content.read(2**20)):
            digest.update(piece)
        found[path] = digest.hexdigest()
    return found


def members(
    engine: Engine, container: str, folder: str, seconds: float
) -> Iterator[tuple[str, tarfile.TarInfo, tarfile.TarFile]]:
    """Yield each file and link below a folder with its path. Raises what `changed` raises."""
    pieces = engine.stream(f"{container}/archive", {"path": f"{folder.rstrip('/')}/."}, seconds)
    try:
        with tarfile.open(fileobj=_Stream(pieces), mode="r|") as archive:
            for member in archive:
                if not member.isdir():
                    yield str(PurePosixPath(folder, member.name)), member, archive
    except EngineError as problem:
        if problem.status != 404:
            raise
