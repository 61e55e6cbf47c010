"""Docker's API behind the socket proxy: lists, read one entry at a time."""

from __future__ import annotations

import codecs
import http.client
import json
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import closing
from typing import Any, TypeVar
from urllib.parse import urlencode

T = TypeVar("T")
Api = Mapping[str, Any]

# Swarm gives each new connection to the next proxy, so three attempts ask three managers.
ATTEMPTS = 3
CONNECT_SECONDS = 2.0
READ_SECONDS = 4.0
CHUNK = 128 * 1024
_BETWEEN = re.compile(r"[\s,]*")


class EngineError(Exception):
    """A request failed. `no_quorum`: an engine is there, but its Swarm does not answer."""

    def __init__(self, text: str, no_quorum: bool = False) -> None:
        super().__init__(text)
        self.no_quorum = no_quorum


def entries(read: Callable[[int], bytes]) -> Iterator[Api]:
    """The objects of a JSON array that arrives in pieces. Raises ValueError if it is cut off.

    The task list of a large cluster has megabytes; parsed whole it takes five times as much.
    """
    decode = codecs.getincrementaldecoder("utf-8")().decode
    parse = json.JSONDecoder().raw_decode
    text, at, begun = "", 0, False
    while chunk := read(CHUNK):
        text, at = text[at:] + decode(chunk), 0
        while gap := _BETWEEN.match(text, at):
            at = gap.end()
            if at == len(text):
                break
            if not begun:
                if text[at] != "[":
                    raise ValueError("the response is not a list")
                begun, at = True, at + 1
            elif text[at] == "]":
                return
            else:
                try:
                    entry, at = parse(text, at)
                except ValueError:
                    break  # the rest of this entry is in the next piece
                yield entry
    raise ValueError("the response is incomplete")


class Engine:
    """The managers' engines at one address."""

    def __init__(self, address: tuple[str, int], read_seconds: float = READ_SECONDS) -> None:
        self._address = address
        self._read_seconds = read_seconds

    def list(
        self,
        path: str,
        read: Callable[[Api], T],
        filters: Mapping[str, Sequence[str]] | None = None,
    ) -> tuple[T, ...]:
        """What `read` makes of each entry of a list. Raises EngineError."""
        if filters:
            # socket.cfg compares the query of /configs letter by letter.
            path += "?" + urlencode({"filters": json.dumps(filters, separators=(",", ":"))})
        errors: list[EngineError] = []
        for _ in range(ATTEMPTS):
            try:
                return self._list(path, read)
            except EngineError as error:
                errors.append(error)
        raise next((error for error in errors if error.no_quorum), errors[-1])

    def _list(self, path: str, read: Callable[[Api], T]) -> tuple[T, ...]:
        name = path.partition("?")[0]
        try:
            with closing(self._connect()) as connection:
                connection.request("GET", path)
                try:
                    response = connection.getresponse()
                except TimeoutError:
                    # For a while after it lost its leader, a manager waits instead of failing.
                    raise EngineError(f"{name} timed out", no_quorum=self._pings()) from None
                if response.status != 200:
                    body = response.read(500).decode("utf-8", "replace")
                    lost = "does not have a leader" in body or "deadline exceeded" in body
                    raise EngineError(f"{name}: status {response.status}: {body.strip()}", lost)
                return tuple(map(read, entries(response.read)))
        except (OSError, ValueError, http.client.HTTPException) as error:
            raise EngineError(f"{name}: {error or type(error).__name__}") from error

    def _connect(self) -> http.client.HTTPConnection:
        connection = http.client.HTTPConnection(*self._address, timeout=CONNECT_SECONDS)
        connection.connect()
        connection.sock.settimeout(self._read_seconds)
        return connection

    def _pings(self) -> bool:
        try:
            with closing(self._connect()) as connection:
                connection.request("GET", "/_ping")
                return connection.getresponse().status == 200
        except (OSError, http.client.HTTPException):
            return False
