"""Log streams as engines send them, and what people read of them."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import logs
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.frames import demultiplex

# Recorded from Docker 20.10: the engine itself writes what is no UTF-8 as U+FFFD.
FIRST = b"2026-12-18T16:25:41.012509243Z out 45 \xc3\xa9\n"
SECOND = b"2026-12-18T16:25:41.012833106Z bin \xef\xbf\xbd\0\x1b[31m red\n"
CUT = b"2026-12-18T16:24:53.238749667Z " + b"x" * 16384  # a longer line goes on in the next frame
TERMINAL = b"2026-12-18T16:25:37.067489995Z tty 38\r\n"


def test_demultiplex_strips_frame_headers_and_passes_tty_output() -> None:
    framed = b"\1\0\0\0\0\0\0\3ab\n" + b"\2\0\0\0\0\0\0\2c\n"
    assert demultiplex(framed) == "ab\nc\n"
    assert demultiplex(framed[:-1]) == "ab\nc"
    assert demultiplex(b"terminal\n") == "terminal\n"
    assert demultiplex(b"") == ""


def test_log_lines_are_split_into_a_timestamp_and_printable_text() -> None:
    lines = [logs.parse_line(data, "web.1") or {} for data in (FIRST, SECOND, CUT, TERMINAL)]
    texts = [line["text"] for line in lines]
    assert texts == ["out 45 é", "bin \ufffd\\x00 red", "x" * 16384, "tty 38"]
    assert lines[0]["when"] == "2026-12-18T16:25:41.012509243Z"


def test_the_local_time_of_an_older_engine_becomes_utc() -> None:
    line = logs.parse_line(b"2026-12-18T17:25:41.5+01:00 text\n", "web.1")
    assert line == {"when": "2026-12-18T16:25:41.5Z", "task": "web.1", "text": "text"}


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


def test_the_newest_lines_are_in_time_order_and_those_of_one_moment_as_written() -> None:
    written = [("1", "first"), ("3", "z"), ("3", "a"), ("2", "second")]
    newest = logs.newest(({"when": when, "text": text} for when, text in written), 3)
    assert [line["text"] for line in newest] == ["second", "z", "a"]
