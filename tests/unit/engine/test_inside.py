"""DNS by hand."""

import socket
import struct
import subprocess

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import inside

QUERY = inside.dns_query("redis", 7)
NAME = b"\x05redis\0"


def answer(flags: int = 0x8180, records: tuple[bytes, ...] = (), number: int = 7) -> bytes:
    head = struct.pack("!6H", number, flags, 1, len(records), 0, 0)
    return head + QUERY[12:] + b"".join(records)


def record(address: str, name: bytes = b"\xc0\x0c", kind: int = 1) -> bytes:
    data = socket.inet_aton(address) if kind == 1 else b"\x04else\0"
    return name + struct.pack("!HHIH", kind, 1, 600, len(data)) + data


ANSWERS: dict[str, tuple[bytes, list[str] | str]] = {
    "one": (answer(records=(record("10.0.1.2"),)), ["10.0.1.2"]),
    "two, sorted": (
        answer(records=(record("10.0.1.9"), record("10.0.1.2"))),
        ["10.0.1.2", "10.0.1.9"],
    ),
    "the name written out": (answer(records=(record("10.0.1.2", NAME),)), ["10.0.1.2"]),
    "an alias first": (
        answer(records=(record("", kind=5), record("10.0.1.2"))),
        ["10.0.1.2"],
    ),
    "no such name": (answer(0x8183), "no such name"),
    "failed": (answer(0x8182), "the name server failed"),
    "another error": (answer(0x8184), "DNS error 4"),
    "empty": (answer(), "no address"),
    "another question's": (answer(number=8), "a response to another query"),
    "cut off": (answer(records=(record("10.0.1.2"),))[:-12], "a truncated response"),
    "no DNS": (b"hello", "a response that is not DNS"),
}


@pytest.mark.parametrize(("packet", "expected"), ANSWERS.values(), ids=ANSWERS)
def test_a_dns_response_gives_sorted_addresses_or_an_error_text(
    packet: bytes, expected: list[str] | str
) -> None:
    assert inside.dns_answer(packet, 7) == expected


def test_a_dns_query_is_encoded_in_wire_format() -> None:
    assert QUERY == b"\0\7\1\0\0\1\0\0\0\0\0\0" + NAME + b"\0\1\0\1"
    assert inside.dns_query("a.bc", 1)[12:-4] == b"\1a\2bc\0"


def test_knock_reports_a_port_as_open_or_closed() -> None:
    with socket.create_server(("127.0.0.1", 0)) as server:
        port = server.getsockname()[1]
        assert inside.knock("127.0.0.1", port) == "open"
    assert inside.knock("127.0.0.1", port) == "closed"


def test_each_inside_without_a_process_returns_a_result_for_every_item() -> None:
    assert inside.each_inside(None, len, ["a", "bb"]) == {"a": 1, "bb": 2}
    assert inside.each_inside(None, len, []) == {}


def test_entering_an_ended_process_raises_file_not_found() -> None:
    """The error is an OSError, not a BrokenThreadPool, which would end the node's whole checkup."""
    with subprocess.Popen(["true"]) as process:
        process.wait()
    with pytest.raises(FileNotFoundError):
        inside.each_inside(process.pid, len, ["a"])
