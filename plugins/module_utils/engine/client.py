# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The Docker Engine's HTTP interface over its local socket, with the standard library only.

A module starts in a fraction of the time that importing the Docker SDK takes, and it works with
every engine since API 1.41 (Docker 20.10), whatever Python packages the host has.
"""

from __future__ import annotations

import http.client
import json
import re
import socket
import time
from collections.abc import Iterator
from datetime import datetime
from typing import Any
from urllib.parse import quote, urlencode

DEFAULT_HOST = "unix:///var/run/docker.sock"
# These modules were written against this API version; an older engine gets its own version.
NEWEST_API = (1, 45)
# Writes of a whole spec. The engine clears the fields that are newer than the request's API version
# (moby, adjustForAPIVersion), so these use the engine's own.
WHOLE_SPEC = re.compile(r"/(services/[^/]+|nodes/[^/]+|swarm)/update$")
# The first request is only a ping, so an engine that takes longer than this hangs.
PING_SECONDS = 10.0

# A manager that just lost its leader reports this, and has written nothing (etcd's raft,
# ErrProposalDropped). Heavy load can cause it.
DROPPED = "proposal dropped"
DROPPED_SECONDS = 30.0

# Every Swarm config that is a lock has this label.
LOCK_LABEL = "monsterstack.swarm.lock"
PROJECT_LABEL = "monsterstack.swarm.project"
# A swarm that has a config with this label is a rehearsal of a recovery.
REHEARSAL_LABEL = "monsterstack.swarm.rehearsal"
# `docker stack deploy` writes the image's name here again.
IMAGE_LABEL = "com.docker.stack.image"

ENGINE_OPTIONS: dict[str, Any] = {"docker_host": {"type": "str", "default": DEFAULT_HOST}}


class EngineError(Exception):
    """The engine rejected a request, or could not be reached.

    `status` is the HTTP status, or 0 if there was no response.
    """

    def __init__(self, status: int, message: str) -> None:
        super().__init__(message)
        self.status = status


class _SocketConnection(http.client.HTTPConnection):
    def __init__(self, path: str, timeout: float) -> None:
        super().__init__("localhost", timeout=timeout)
        self._path = path

    def connect(self) -> None:
        self.sock = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        self.sock.settimeout(self.timeout)
        self.sock.connect(self._path)


class Engine:
    """A client of one engine; `timeout` is in seconds and holds for every request.

    All requests together end within `within` seconds, if that is given.
    """

    def __init__(
        self, docker_host: str = DEFAULT_HOST, timeout: float = 30, within: float | None = None
    ) -> None:
        if not docker_host.startswith("unix://"):
            raise EngineError(
                0,
                f"docker_host {docker_host!r} is not a local socket: use unix:///path/to/socket "
                "and run the module on the host of the engine.",
            )
        self._path = docker_host.removeprefix("unix://")
        self._timeout = timeout
        self._end = None if within is None else time.monotonic() + within
        self._prefix: str | None = None
        self.api_version = ""
        self.min_api_version = ""  # read where the engine is newer than NEWEST_API

    def _negotiate(self) -> str:
        if self._prefix is None:
            seconds = min(self._timeout, PING_SECONDS)
            _body, headers = self._send("GET", "/_ping", None, {}, seconds, 1024)
            self.api_version = headers.get("api-version", "1.41")
            own = tuple(int(part) for part in self.api_version.split("."))
            if own > NEWEST_API:
                self._reject_too_new()
            self._prefix = f"/v{'.'.join(map(str, min(own, NEWEST_API)))}"
        return self._prefix

    def _reject_too_new(self) -> None:
        """Raise EngineError if the engine no longer supports NEWEST_API."""
        body, _headers = self._send("GET", "/version", None, {}, self._timeout, None)
        self.min_api_version = str(json.loads(body).get("MinAPIVersion") or "")
        least = tuple(int(part) for part in self.min_api_version.split(".") if part)
        if least > NEWEST_API:
            newest = ".".join(map(str, NEWEST_API))
            raise EngineError(
                0,
                f"the Docker Engine speaks API {self.min_api_version} and newer only, and this "
                f"version of monsterstack.swarm {newest} at most: update "
                "monsterstack.swarm, or install an older engine.",
            )

    def _send(
        self,
        method: str,
        path: str,
        body: bytes | None,
        headers: dict[str, str],
        timeout: float,
        limit: int | None,
    ) -> tuple[bytes, dict[str, str]]:
        if self._end is not None:
            # The timeout is never 0, which would make the socket non-blocking.
            timeout = min(timeout, max(0.1, self._end - time.monotonic()))
        connection = _SocketConnection(self._path, timeout)
        try:
            connection.request(method, path, body, headers)
            response = connection.getresponse()
            data = response.read(limit) if limit else response.read()
        except (OSError, http.client.HTTPException) as error:
            raise EngineError(
                0,
                f"the Docker Engine at {self._path} does not respond "
                f"({error or type(error).__name__}): is it running, and may this user use it?",
            ) from error
        finally:
            connection.close()
        if response.status >= 400:
            raise EngineError(response.status, _message(data))
        return data, {name.lower(): value for name, value in response.getheaders()}

    def raw(
        self,
        method: str,
        path: str,
        query: dict[str, Any] | None = None,
        body: Any = None,
        headers: dict[str, str] | None = None,
        timeout: float | None = None,
        limit: int | None = None,
    ) -> bytes:
        """Send one request and return the body, at most `limit` bytes of it.

        Non-string query values are sent as JSON, as the engine's filters require. A request that a
        manager drops during a leader change is retried. Raises EngineError.
        """
        prefix = self._negotiate()
        if WHOLE_SPEC.match(path):
            prefix = f"/v{self.api_version}"
        target = prefix + quote(path)
        if query:
            target += "?" + urlencode(
                {k: v if isinstance(v, str) else json.dumps(v) for k, v in query.items()}
            )
        payload = None if body is None else json.dumps(body).encode()
        sent = {"Content-Type": "application/json"} if payload is not None else {}
        sent |= headers or {}
        end = time.monotonic() + DROPPED_SECONDS
        while True:
            try:
                return self._send(method, target, payload, sent, timeout or self._timeout, limit)[0]
            except EngineError as error:
                if DROPPED not in str(error) or time.monotonic() > min(end, self._end or end):
                    raise
                time.sleep(1)

    def stream(
        self, path: str, query: dict[str, str], seconds: float, method: str = "GET", **headers: str
    ) -> Iterator[bytes]:
        """Send a request and yield the response in chunks, for at most `seconds`.

        Raises TimeoutError if the response takes longer, and EngineError.
        """
        target = f"{self._negotiate()}{quote(path)}?{urlencode(query)}"
        end = time.monotonic() + seconds
        connection = _SocketConnection(self._path, seconds)
        try:
            connection.request(method, target, None, headers)
            wire = connection.sock
            response = connection.getresponse()
            if response.status >= 400:
                raise EngineError(response.status, _message(response.read()))
            while piece := response.read1(65536):
                yield piece
                if time.monotonic() >= end:
                    raise TimeoutError
                wire.settimeout(end - time.monotonic())
        except (TimeoutError, socket.timeout) as error:  # one class from Python 3.10 on
            raise TimeoutError from error
        except (OSError, http.client.HTTPException) as error:
            raise EngineError(
                0, f"the response of the Docker Engine broke off ({error})"
            ) from error
        finally:
            connection.close()

    def forward(self, method: str, target: str) -> tuple[bytes, dict[str, str]]:
        """Forward another client's request, and return (body, headers by lower-case name).

        `target` has that client's own version and query. Raises EngineError.
        """
        return self._send(method, target, None, {}, self._timeout, None)

    def get(self, path: str, **query: Any) -> Any:
        """Send a GET request and parse the JSON response."""
        return json.loads(self.raw("GET", path, query))

    def find(self, path: str, **query: Any) -> Any:
        """Like `get`, but return None for a 404: a listed object may be gone a moment later."""
        try:
            return self.get(path, **query)
        except EngineError as error:
            if error.status == 404:
                return None
            raise

    def post(self, path: str, body: Any, **query: Any) -> Any:
        """POST JSON and return the parsed response, or None if it is empty."""
        data = self.raw("POST", path, query, body)
        return json.loads(data) if data.strip() else None

    def delete(self, path: str) -> None:
        """Send a DELETE request."""
        self.raw("DELETE", path)


def _message(data: bytes) -> str:
    try:
        return str(json.loads(data)["message"]).strip()
    except (ValueError, KeyError, TypeError):
        return data.decode("utf-8", "replace").strip()[:500]


def epoch(text: str) -> float:
    """The engine's RFC 3339 times (nanoseconds, Z) in seconds since 1970; 0 for none."""
    if not text or text.startswith("0001-"):
        return 0.0
    # Before Python 3.11 datetime reads exactly six digits of a second, and no Z.
    text = re.sub(r"\.(\d+)", lambda digits: f".{digits[1]:0<6.6}", text)
    return datetime.fromisoformat(text.replace("Z", "+00:00")).timestamp()


def stack_filter(stack: str) -> dict[str, list[str]]:
    """The filter that lists what belongs to a stack, as `docker stack deploy` labels it."""
    return {"label": [f"com.docker.stack.namespace={stack}"]}


def short_name(stack: str, name: str) -> str:
    """A service's name without its stack's prefix."""
    return name.removeprefix(f"{stack}_")
