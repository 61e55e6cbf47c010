# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Request the operations of node_program.py, from a module on the node or through SSH."""

from __future__ import annotations

import json
import queue
import time
from abc import ABC, abstractmethod
from collections.abc import Iterator
from contextlib import suppress
from typing import Any
from urllib.parse import urlencode

from .node_program import Controller, Frame, Operations


class OperationError(Exception):
    """The node's engine does not respond, or has rejected a request."""


class NodeSession(ABC):
    """A connection to the program of one node. It runs one operation at a time."""

    @abstractmethod
    def request(self, operation: str, **arguments: Any) -> None:
        """Start one of `Operations`."""

    @abstractmethod
    def _receive(self) -> tuple[int, bytes]:
        """Wait for the next frame."""

    def _error(self, text: str) -> Exception:
        return OperationError(text)

    def frames(self) -> Iterator[tuple[Frame, bytes]]:
        """Yield the frames of the running operation; the last one is its RESULT."""
        kind = None
        while kind != Frame.RESULT:
            kind, data = self._receive()
            if kind == Frame.ERROR:
                raise self._error(data.decode(errors="replace"))
            if kind != Frame.HEARTBEAT:
                yield Frame(kind), data

    def call(self, operation: str, **arguments: Any) -> Any:
        """Run an operation that has no output, and return its result."""
        self.request(operation, **arguments)
        return json.loads(dict(self.frames())[Frame.RESULT])

    def get(self, path: str, **query: Any) -> Any:
        """Return the engine's response to a GET request, or None for a missing object."""
        return self.call("get", targets=[target(path, **query)])[0]


class LocalSession(NodeSession, Controller):
    """Runs the operations in this process. Raises OperationError, and TimeoutError `within` s."""

    def __init__(self, within: float | None = None) -> None:
        super().__init__()
        self._end = None if within is None else time.monotonic() + within
        self._frames: queue.Queue[tuple[int, bytes]] = queue.Queue(1000)

    def request(self, operation: str, **arguments: Any) -> None:
        self.spawn(Operations(self).respond, operation, arguments)

    def send(self, kind: int, data: bytes = b"") -> None:
        self._frames.put((kind, data))

    def _receive(self) -> tuple[int, bytes]:
        if self._end is None:
            return self._frames.get()
        if (left := self._end - time.monotonic()) > 0:
            with suppress(queue.Empty):
                return self._frames.get(timeout=left)
        raise TimeoutError("the Docker Engine does not respond in time")


def target(path: str, **query: Any) -> str:
    """Return a path of the engine's API with a query, whose values are sent as JSON."""
    return f"{path}?{urlencode({name: json.dumps(value) for name, value in query.items()})}"
