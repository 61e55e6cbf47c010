# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Schedule and send the requests of the availability probe.

Each request starts on time, whether or not earlier ones have a response, so a hanging service
cannot slow the probe down.
"""

from __future__ import annotations

import http.client
import socket
import ssl
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass
from typing import Any

from ..engine.secure import SCHEME, Ways
from .samples import Sample
from .smoke import Answer, in_request, judge

VERSION_HEADER = "x-version"
MAX_REQUESTS = 100_000
MAX_RATE = 200.0  # requests per second; the probe is not a load test
# The most requests in flight. A rate of 20/s with timeouts of 5 s needs 100.
MAX_PARALLEL = 128


@dataclass(frozen=True)
class Shot:
    """A request due `at` seconds after the start. `node` is an address, perhaps with https://."""

    at: float
    node: str
    kept: bool  # use a keep-alive connection instead of a new one


def part_of(asked: Mapping[str, Any], part: str, without: Iterable[str] = ()) -> dict[str, Any]:
    """Return the probe's options for one part of a run, with its own folder and fewer addresses.

    `asked` is the option `probe` of availability_probe. The result is empty if that option is empty
    or no address is left.
    """
    if not asked:
        return {}
    excluded = set(without)
    addresses = [address for address in asked["addresses"] if address not in excluded]
    edge = asked.get("edge") or {}
    if edge:
        edge = {
            **edge,
            "addresses": [address for address in edge["addresses"] if address not in excluded],
        }
    if not (addresses and asked["port"]) and not edge.get("addresses"):
        return {}
    folder = f"{asked['folder']}-{part}"
    rest = {**asked, "folder": folder, "addresses": addresses, "edge": edge or None}
    if len(asked.get("inside") or ()) == len(asked["addresses"]):
        pairs = zip(asked["addresses"], asked.get("inside") or ())
        rest["inside"] = [inner for outer, inner in pairs if outer not in excluded]
    return rest


def schedule(rate: float, seconds: float, nodes: Sequence[str]) -> Iterator[Shot]:
    """Return requests at a constant rate, rotating through nodes and fresh or kept connections.

    Raises ValueError for invalid arguments, or for more than MAX_REQUESTS.
    """
    if not nodes:
        raise ValueError("there is no address to probe: give at least one.")
    if not 0 < rate <= MAX_RATE:
        raise ValueError(f"a rate of {rate:g} requests/s is not between 0 and {MAX_RATE:g}.")
    if seconds <= 0:
        raise ValueError(f"a duration of {seconds:g} s is not above 0.")
    count = max(1, int(rate * seconds + 1e-9))
    if count > MAX_REQUESTS:
        raise ValueError(
            f"{rate:g} requests/s for {seconds:g} s are {count} requests, more than the "
            f"{MAX_REQUESTS} that one run may send: lower the rate or the duration."
        )
    return (
        Shot(number / rate, nodes[number % len(nodes)], (number // len(nodes)) % 2 == 1)
        for number in range(count)
    )


def kind_of(error: Exception) -> str:
    """Return the kind of failure for a request that got no response."""
    if isinstance(error, (TimeoutError, socket.timeout)):
        return "timeout"
    if isinstance(error, ConnectionRefusedError):
        return "refused"
    if isinstance(error, (ConnectionResetError, BrokenPipeError)):
        return "reset"
    if isinstance(error, ssl.SSLError):
        return "handshake"
    if isinstance(error, http.client.HTTPException):
        return "broken answer"
    return "unreachable" if isinstance(error, OSError) else type(error).__name__


class Visitors:
    """A thread-safe client that sends requests and validates the responses.

    Idle connections are pooled by node, and the most recently used one is reused first.
    """

    def __init__(self, ways: Ways, check: Mapping[str, Any], timeout: float) -> None:
        self._ways = ways
        self._check = check
        self._timeout = timeout
        self._idle: dict[str, list[http.client.HTTPConnection]] = {}
        self._lock = threading.Lock()

    def shoot(self, shot: Shot) -> Sample:
        """Send one request and return its sample. Network errors are recorded, not raised."""
        began = time.monotonic()
        connection = self._pop_idle(shot.node) if shot.kept else None
        reopened = False
        try:
            # A fresh connection to the edge can break too, when the virtual IP fails over.
            if connection is None and shot.node.startswith(SCHEME):
                connection = self._ways.connect(shot.node, self._timeout)
            if connection is not None:
                try:
                    answer = self._request(connection, shot, began)
                except (
                    http.client.RemoteDisconnected,
                    ConnectionResetError,
                    BrokenPipeError,
                    ssl.SSLEOFError,
                ):
                    # The server closed the connection while it was idle.
                    connection.close()
                    connection, reopened = None, True
            if connection is None:
                connection = self._ways.connect(shot.node, self._timeout)
                answer = self._request(connection, shot, began)
        except (OSError, http.client.HTTPException) as error:
            if connection is not None:
                connection.close()
            text = f"{error or type(error).__name__}"
            took = time.monotonic() - began
            return Sample(
                shot.at, shot.node, shot.kept, took, kind_of(error), text, reopened=reopened
            )
        self._keep_or_close(shot, connection, answer)
        problem = judge(self._check, answer) or ""
        wrong_status = answer.status != (self._check.get("status") or 200)
        kind = "ok" if not problem else f"status {answer.status}" if wrong_status else "content"
        version = answer.headers.get(VERSION_HEADER, "")
        return Sample(
            shot.at, shot.node, shot.kept, answer.seconds, kind, problem, version, reopened
        )

    def close(self) -> None:
        """Close the idle connections."""
        with self._lock:
            for connections in self._idle.values():
                for connection in connections:
                    connection.close()
            self._idle.clear()

    def _pop_idle(self, node: str) -> http.client.HTTPConnection | None:
        with self._lock:
            idle = self._idle.get(node)
            return idle.pop() if idle else None

    def _keep_or_close(
        self, shot: Shot, connection: http.client.HTTPConnection, answer: Answer
    ) -> None:
        # http.client has dropped the socket by itself after "Connection: close".
        if not shot.kept or connection.sock is None or answer.headers.get("connection") == "close":
            connection.close()
            return
        with self._lock:
            self._idle.setdefault(shot.node, []).append(connection)

    def _request(self, connection: http.client.HTTPConnection, shot: Shot, began: float) -> Answer:
        headers = {
            "User-Agent": "monsterstack.swarm probe",
            "Accept-Language": "en",
            "Connection": "keep-alive" if shot.kept else "close",
            **self._ways.headers(shot.node),
        }
        connection.request("GET", in_request(self._check.get("path") or "/"), headers=headers)
        response = connection.getresponse()
        try:
            body = response.read()
        except ConnectionError as error:
            # A truncated response is a failure. Only a request without any response is repeated.
            raise http.client.HTTPException(f"the response broke off ({error})") from error
        fields = {name.lower(): value for name, value in response.getheaders()}
        return Answer(response.status, fields, body, time.monotonic() - began)


def run(
    shots: Iterable[Shot],
    shoot: Callable[[Shot], Sample],
    note: Callable[[Sample], None],
    stopped: Callable[[], bool],
    parallel: int = MAX_PARALLEL,
) -> tuple[int, int]:
    """Send the shots on time until `stopped()`, and return the numbers (sent, skipped).

    `note` gets the samples one at a time. A shot is skipped while `parallel` requests are in
    flight, and counts as a failure of the kind "overload".
    """
    lock = threading.Lock()
    free = threading.Semaphore(parallel)
    sent = skipped = 0

    def work(shot: Shot) -> None:
        try:
            sample = shoot(shot)
        finally:
            free.release()
        with lock:
            note(sample)

    started = time.monotonic()
    with ThreadPoolExecutor(max_workers=parallel) as pool:
        waiting: list[Future[None]] = []
        for shot in shots:
            while (wait := started + shot.at - time.monotonic()) > 0 and not stopped():
                time.sleep(min(wait, 0.2))
            if stopped():
                break
            if not free.acquire(blocking=False):
                skipped += 1
                text = f"{parallel} requests were still waiting for their responses"
                with lock:
                    note(Sample(shot.at, shot.node, shot.kept, 0.0, "overload", text))
                continue
            sent += 1
            waiting = [future for future in waiting if not future.done()]
            waiting.append(pool.submit(work, shot))
        for future in waiting:
            future.result()
    return sent, skipped
