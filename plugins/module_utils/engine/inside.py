# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the names and addresses of services from inside a task's network namespace.

Nothing runs in the container, so it needs no shell. Nothing reaches the application either: the
test connects to a closed port, and a refusal proves that the other task's kernel responded.
"""

from __future__ import annotations

import ctypes
import os
import socket
import struct
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import TypeVar

from .client import Engine

DNS = ("127.0.0.11", 53)  # the engine's own name server, in every namespace of a network
CLOSED_PORT = 9  # the discard port, on which nothing listens
CLONE_NEWNET = 0x40000000
T = TypeVar("T")


def process_of(engine: Engine, container: str) -> int:
    """Return the ID of a container's process, or 0 if it does not run on this host."""
    found = engine.find(f"/containers/{container}/json")
    return int(found["State"]["Pid"]) if found else 0


def dns_query(name: str, number: int) -> bytes:
    """Build a DNS query for the IPv4 addresses of a name (RFC 1035)."""
    labels = b"".join(bytes([len(part)]) + part.encode() for part in name.split("."))
    return (
        struct.pack("!6H", number, 0x0100, 1, 0, 0, 0) + labels + b"\0" + struct.pack("!2H", 1, 1)
    )


def dns_answer(packet: bytes, number: int) -> list[str] | str:
    """Return the sorted addresses in a DNS response, or the reason why there are none."""
    if len(packet) < 12:
        return "a response that is not DNS"
    got, flags, questions, answers = struct.unpack_from("!4H", packet)
    if got != number:
        return "a response to another query"
    if flags & 15:
        return {2: "the name server failed", 3: "no such name", 5: "refused"}.get(
            flags & 15, f"DNS error {flags & 15}"
        )
    at, found = 12, []
    for _question in range(questions):
        at = _skip_name(packet, at) + 4
    for _answer in range(answers):
        at = _skip_name(packet, at)
        if at + 10 > len(packet):
            return "a truncated response"
        kind, _class, _ttl, length = struct.unpack_from("!HHIH", packet, at)
        at += 10
        if (kind, length) == (1, 4):
            found.append(socket.inet_ntoa(packet[at : at + 4]))
        at += length
    return sorted(found) or "no address"


def _skip_name(packet: bytes, at: int) -> int:
    while at < len(packet) and packet[at]:
        if packet[at] & 0xC0:
            return at + 2
        at += packet[at] + 1
    return at + 1


# The functions below use sockets.


def enter(pid: int) -> None:
    """Move this thread into the network namespace of a process. Raises OSError."""
    # os.setns is there since Python 3.12; Debian 12 has 3.11.
    handle = os.open(f"/proc/{pid}/ns/net", os.O_RDONLY)
    try:
        if ctypes.CDLL(None, use_errno=True).setns(handle, CLONE_NEWNET):
            number = ctypes.get_errno()
            raise OSError(number, os.strerror(number))
    finally:
        os.close(handle)


def each_inside(pid: int | None, work: Callable[[str], T], items: Sequence[str]) -> dict[str, T]:
    """Return the result of `work` for each item, run in a process's network namespace.

    Only temporary threads enter the namespace, so nothing must be undone. If `pid` is None, they
    stay outside. Raises OSError, also if the process has ended.
    """

    def there(item: str) -> T:
        if pid is not None:
            enter(pid)
        return work(item)

    with ThreadPoolExecutor(max_workers=min(16, len(items) or 1)) as pool:
        return dict(zip(items, pool.map(there, items)))


def resolve(name: str, timeout: float = 2.0, tries: int = 2) -> list[str] | str:
    """Resolve a name in this thread's namespace; return its addresses or the error."""
    for attempt in range(tries):
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as sock:
            sock.settimeout(timeout)
            try:
                sock.sendto(dns_query(name, attempt + 1), DNS)
                return dns_answer(sock.recv(4096), attempt + 1)
            except socket.timeout:
                continue
            except OSError as error:
                return error.strerror or str(error)
    return f"no response within {timeout * tries:g} s"


def knock(address: str, port: int = CLOSED_PORT, timeout: float = 2.0, tries: int = 2) -> str:
    """Connect, and return "open", "closed" (refused, so reachable), "silent" or the error."""
    problem = ""
    for _attempt in range(tries):
        with socket.socket(socket.AF_INET, socket.SOCK_STREAM) as sock:
            sock.settimeout(timeout)
            try:
                sock.connect((address, port))
            except ConnectionRefusedError:
                return "closed"
            except socket.timeout:
                problem = "silent"
            except OSError as error:
                problem = error.strerror or str(error)
            else:
                return "open"
    return problem
