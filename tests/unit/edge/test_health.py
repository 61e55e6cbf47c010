"""What tells keepalived whether a node answers visitors, with real servers beside it."""

import importlib.util
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest

FILE = Path(__file__).resolve().parents[3] / "roles/virtual_address/files/edge_health.py"
LONG = 30.0  # seconds; only a failing test waits so long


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
    ended = threading.Event()

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            ended.wait(next(waits, seconds if then is None else then))
            self.send_response(status)
            self.end_headers()

        def log_message(self, *_args: object) -> None:
            """Quiet."""

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}/ping"
        ended.set()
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
@pytest.mark.extended
def test_a_node_is_unhealthy_only_if_its_own_proxy_hangs(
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
    """A hung proxy on a node with spare CPU time releases the virtual IP without the long wait."""
    spare = iter([False])
    monkeypatch.setattr(program, "had_time", lambda _before: next(spare, True))
    monkeypatch.setattr(program, "QUICK", LONG)
    # The long wait would get this proxy's response, and find it healthy.
    monkeypatch.setattr(program, "AGAIN_BUSY", 2 * LONG)
    with node(LONG) as mine, node(0.0) as others:
        assert not program.is_healthy("edge.invalid", mine, [others])


def test_spare_cpu_time_is_computed_from_the_idle_ticks(
    program: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    idle, every = program.processor_ticks()
    assert 0 < idle < every
    monkeypatch.setattr(program, "processor_ticks", lambda: (104, 1140))
    assert not program.had_time((100, 1100))
    assert program.had_time((99, 1100))


@pytest.mark.parametrize("seconds", [1.0, 3.0])
@pytest.mark.waits
def test_a_node_stays_healthy_through_one_slow_response(
    program: Any, monkeypatch: pytest.MonkeyPatch, seconds: float
) -> None:
    """A proxy can stall for a second, for example during a push to a registry on its node. The
    virtual IP stays, because each failover loses requests."""
    for limit in ("AGAIN", "AGAIN_BUSY", "QUICK"):
        monkeypatch.setattr(program, limit, LONG)
    with node(seconds, then=0.0) as mine, node(0.0) as others:
        assert program.is_healthy("edge.invalid", mine, [others])


def test_a_stopping_or_missing_proxy_is_unhealthy_at_once(
    program: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    answers = program.answers
    asked = Mock(side_effect=lambda url, host, *_seconds: answers(url, host, LONG))
    monkeypatch.setattr(program, "answers", asked)
    with node(0.0, 503) as stopping:
        assert not program.is_healthy("edge.invalid", stopping, [])
    assert not program.is_healthy("edge.invalid", stopping, [])
    assert asked.call_count == 2, "neither is asked a second time"
