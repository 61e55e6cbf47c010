"""Log streams as engines send them, and what people read of them."""

from __future__ import annotations

import struct
from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.filter._merged_logs import merged_logs
from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import logs
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.frames import (
    demultiplex,
    frames,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.subcommands import (
    Invocation,
)


def frame(stream: int, text: bytes) -> bytes:
    return struct.pack("!BxxxL", stream, len(text)) + text


# Recorded from Docker 20.10: the engine itself writes what is no UTF-8 as U+FFFD.
FIRST = b"2026-12-18T16:25:41.012509243Z out 45 \xc3\xa9\n"
SECOND = b"2026-12-18T16:25:41.012833106Z bin \xef\xbf\xbd\0\x1b[31m red\n"
CUT = b"2026-12-18T16:24:53.238749667Z " + b"x" * 16384  # a longer line goes on in the next frame
TERMINAL = b"2026-12-18T16:25:37.067489995Z tty 38\r\n2026-12-18T16:25:39.069438874Z tty 39\r\n"
FRAMED = frame(1, FIRST) + frame(2, SECOND) + frame(1, CUT)

PIECES = {"at once": 10**6, "in pieces": 7, "byte by byte": 1}


@pytest.mark.parametrize("size", PIECES.values(), ids=PIECES)
def test_frames_are_reassembled_from_chunks_of_any_size(size: int) -> None:
    def pieces(data: bytes) -> list[bytes]:
        return [data[at : at + size] for at in range(0, len(data), size)]

    assert list(frames(pieces(FRAMED))) == [(1, FIRST), (2, SECOND), (1, CUT)]
    lines = TERMINAL.splitlines(keepends=True)
    assert list(frames(pieces(TERMINAL))) == [(1, line) for line in lines]


def test_demultiplex_strips_frame_headers_and_passes_tty_output() -> None:
    framed = b"\1\0\0\0\0\0\0\3ab\n" + b"\2\0\0\0\0\0\0\2c\n"
    assert demultiplex(framed) == "ab\nc\n"
    assert demultiplex(framed[:-1]) == "ab\nc"
    assert demultiplex(b"terminal\n") == "terminal\n"
    assert demultiplex(b"") == ""


def test_log_lines_are_split_into_a_timestamp_and_printable_text() -> None:
    found = list(logs.read_lines([FRAMED], "web.1")) + list(logs.read_lines([TERMINAL], "term.1"))
    texts = [line["text"] for line in found]
    assert texts == ["out 45 é", "bin \ufffd\\x00 red", "x" * 16384, "tty 38", "tty 39"]
    assert found[0]["when"] == "2026-12-18T16:25:41.012509243Z"


def test_a_log_read_error_of_the_engine_is_shown_as_a_line() -> None:
    """A damaged log shows the engine's error, so that it does not seem to end there."""
    local = b"2026-12-18T17:25:41.5+01:00 from an older engine\n"
    broken = b"Error grabbing logs: invalid character\n"
    found = list(logs.read_lines([frame(1, local) + frame(3, broken)], "web.1"))
    assert [(line["when"], line["text"]) for line in found] == [
        ("2026-12-18T16:25:41.5Z", "from an older engine"),
        ("2026-12-18T16:25:41.5Z", "(the engine: Error grabbing logs: invalid character)"),
    ]


PLAIN = {
    "colours": (b"\x1b[1;32mINFO\x1b[0m ready", "INFO ready"),
    "a title for the terminal": (b"\x1b]0;owned\x07x", "x"),
    "another cursor": (b"a\x1b[2J\x1b[1;1Hb", "ab"),
    "a line that writes over itself": (b"10%\r20%\n", "10%\\r20%"),
    "tabs stay": (b"a\tb", "a\tb"),
    "bytes": (b"\xff\xfe\x07", "\ufffd\ufffd\\x07"),
}


@pytest.mark.parametrize(("data", "text"), PLAIN.values(), ids=PLAIN)
def test_terminal_control_sequences_are_removed_or_escaped(data: bytes, text: str) -> None:
    assert logs.plain(data) == text


LABELS = {
    "replicated": ("s_web.2.btzz06ww8ex6l0ho856hl24qu", "web.2"),
    "global": ("s_web.pyeq0un4o8t0kii3ts1vw1i6v.btzz06ww8ex6l0ho856hl24qu", "web"),
}


@pytest.mark.parametrize(("task", "name"), LABELS.values(), ids=LABELS)
def test_a_task_name_is_shortened_to_its_service_and_slot(task: str, name: str) -> None:
    labels = {"com.docker.swarm.service.name": "s_web", "com.docker.swarm.task.name": task}
    assert logs.task_name("s", labels) == name


def told(*lines: tuple[str, str, str], notes: tuple[str, ...] = ()) -> dict[str, Any]:
    return {
        "lines": [{"when": when, "task": task, "text": text} for when, task, text in lines],
        "services": sorted({task.partition(".")[0] for _when, task, _text in lines}),
        "notes": list(notes),
    }


W1 = told(
    ("2026-12-18T16:25:41.000000001Z", "web.1", "first"),
    # One moment: they stay as they were written.
    ("2026-12-18T16:25:43.000000000Z", "web.1", "z"),
    ("2026-12-18T16:25:43.000000000Z", "web.1", "a"),
)
W2 = told(("2026-12-18T16:25:42.000000000Z", "redis.1", "second"), notes=("not all was read",))
MERGED: dict[str, tuple[dict[str, Any], int, str, list[str]]] = {
    "by time": (
        {"w1": W1, "w2": W2},
        3,
        "",
        [
            "2026-12-18T16:25:42.000Z redis.1 w2 | second",
            "2026-12-18T16:25:43.000Z web.1 w1   | z",
            "2026-12-18T16:25:43.000Z web.1 w1   | a",
            "w2: not all was read",
        ],
    ),
    "nothing": (
        {"w1": {**W1, "lines": []}},
        9,
        "web",
        ["Nothing matches in the logs of web."],
    ),
    "no such service": (
        {"w1": {**W1, "lines": []}, "w2": None},
        9,
        "wbe",
        [
            "No node has a container of wbe. They have web. Did you mean web?",
            "For a scheduled job: ansible-playbook playbooks/jobs.yml -e do=logs -e job=NAME",
            "Skipped, because they do not respond: w2.",
        ],
    ),
}


@pytest.mark.parametrize(("nodes", "count", "service", "lines"), MERGED.values(), ids=MERGED)
def test_logs_of_all_nodes_are_merged_by_time_or_explained_if_empty(
    nodes: dict[str, Any], count: int, service: str, lines: list[str]
) -> None:
    assert logs.merged(nodes, count, service) == lines


def test_advice_is_rewritten_for_the_cli_and_log_lines_are_not(monkeypatch):
    for name, value in Invocation().environment().items():
        monkeypatch.setenv(name, value)
    line = {**W1["lines"][0], "text": logs.JOB_ADVICE}
    hosts = {"w1": {logs.REGISTERED: {**W1, "lines": [line]}}}
    assert any(
        row.endswith("monsterstack jobs logs NAME") for row in merged_logs(hosts, hosts, 9, "wbe")
    )
    assert merged_logs(hosts, hosts)[0].endswith(f"| {logs.JOB_ADVICE}")
