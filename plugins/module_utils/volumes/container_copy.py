# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Copy files out of a running or ended container, on its node.

The functions raise EngineError and OSError, and never change the container's files.
"""

from __future__ import annotations

import contextlib
import io
import signal
from collections.abc import Iterator
from functools import partial
from pathlib import Path

from ..engine.client import Engine, EngineError
from ..model.api import Api
from .container_archive import ContainerFiles

SECONDS = 24 * 3600


class _Archive(io.RawIOBase):
    """The engine's tar stream of a path in a container."""

    def __init__(self, engine: Engine, container: str, path: str) -> None:
        self._pieces = engine.stream(f"/containers/{container}/archive", {"path": path}, SECONDS)
        self._rest = next(self._pieces, b"")

    def read(self, size: int = -1) -> bytes:
        data = self._rest or next(self._pieces, b"")
        piece, self._rest = (data, b"") if size < 0 else (data[:size], data[size:])
        return piece


def _archive(engine: Engine, container: str, path: str) -> _Archive | None:
    try:
        return _Archive(engine, container, path)
    except EngineError as error:
        if error.status == 404 and "No such container" not in str(error):
            return None
        raise


def files_of(engine: Engine, container: Api) -> ContainerFiles:
    """Return the reader of an inspected container's files."""
    return ContainerFiles(container, partial(_archive, engine, container["Id"]))


def fetch(engine: Engine, container: Api, path: str, into: Path) -> bool:
    """Unpack a path under its last name, without mounts inside it. Return whether it exists."""
    return files_of(engine, container).fetch(path, into)


@contextlib.contextmanager
def frozen(engine: Engine, container: str) -> Iterator[None]:
    """Pause a container. Neither a lost connection nor a signal may leave it paused."""
    signals = (signal.SIGHUP, signal.SIGINT, signal.SIGTERM)
    handlers = [signal.signal(number, signal.SIG_IGN) for number in signals]
    try:
        if not engine.get(f"/containers/{container}/json")["State"]["Paused"]:
            engine.post(f"/containers/{container}/pause", None)
        try:
            yield
        finally:
            engine.post(f"/containers/{container}/unpause", None)
    finally:
        for number, handler in zip(signals, handlers):
            signal.signal(number, handler)
