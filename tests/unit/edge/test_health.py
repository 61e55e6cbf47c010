"""What tells keepalived whether a node answers visitors, with real servers beside it."""

from __future__ import annotations

import importlib.util
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import pytest

FILE = Path(__file__).resolve().parents[3] / "roles/virtual_address/files/edge_health.py"


@pytest.fixture(scope="module")
def program() -> Any:
    spec = importlib.util.spec_from_file_location("edge_health", FILE)
    assert spec
    assert spec.loader
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


@contextmanager
def node(seconds: float, status: int = 200, then: float | None = None) -> Iterator[str]:
    """The URL of a proxy that takes so long to answer; `then` to all requests after the first."""
    waits = iter([seconds])

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            time.sleep(next(waits, seconds if then is None else then))
            self.send_response(status)
            self.end_headers()

        def log_message(self, *_args: object) -> None:
            """Quiet."""

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}/ping"
        server.shutdown()


# Each row: seconds until this node answers, and another; whether the processors here had time to
# spare meanwhile; whether this node counts as healthy.
CASES = {
    "both answer": (0.0, 0.0, True, True),
    "this one hangs": (2.0, 0.0, True, False),
    "this one is busy": (1.5, 0.0, False, True),
    "this one is busy and hangs": (4.0, 0.0, False, False),
    "all are busy": (2.0, 2.0, True, True),
}


@pytest.mark.parametrize(("own", "other", "spare", "healthy"), CASES.values(), ids=CASES)
@pytest.mark.waits
def test_who_gives_the_address_up(
    program: Any,
    monkeypatch: pytest.MonkeyPatch,
    own: float,
    other: float,
    spare: bool,
    healthy: bool,
) -> None:
    monkeypatch.setattr(program, "had_time", lambda _before: spare)
    with node(own) as mine, node(other) as others:
        assert program.is_healthy("edge.invalid", mine, [others]) is healthy


@pytest.mark.waits
def test_a_short_burst_of_work_does_not_excuse_a_hung_proxy(
    program: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Seen: a proxy was stopped on a node with time to spare, and kept the address for 3 s."""
    spare = iter([False])
    monkeypatch.setattr(program, "had_time", lambda _before: next(spare, True))
    with node(4.0) as mine, node(0.0) as others:
        begun = time.monotonic()
        assert not program.is_healthy("edge.invalid", mine, [others])
        assert time.monotonic() - begun < program.PATIENCE + program.AGAIN_BUSY


def test_whether_the_processors_had_time(program: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    idle, every = program.processor_ticks()
    assert 0 < idle < every
    monkeypatch.setattr(program, "processor_ticks", lambda: (104, 1140))
    assert not program.had_time((100, 1100))
    assert program.had_time((99, 1100))


@pytest.mark.parametrize("seconds", [1.0, 3.0])
@pytest.mark.waits
def test_a_machine_that_stood_still_for_a_moment_keeps_it(program: Any, seconds: float) -> None:
    """Seen: while an image was pushed to a registry beside it a proxy was silent for a second. The
    address moved four times within four seconds, and 60 answers were lost."""
    with node(seconds, then=0.0) as mine, node(0.0) as others:
        assert program.is_healthy("edge.invalid", mine, [others])


def test_a_proxy_that_stops_or_is_gone_gives_it_up_at_once(program: Any) -> None:
    with node(0.0, 503) as stopping:
        begun = time.monotonic()
        assert not program.is_healthy("edge.invalid", stopping, [])
    assert not program.is_healthy("edge.invalid", stopping, [])
    assert time.monotonic() - begun < program.PATIENCE + 1
