"""The shared waiting loop, on a clock that only its pauses advance."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import waiting


class Clock:
    now = 0.0

    def monotonic(self):
        return self.now

    def sleep(self, seconds):
        assert seconds >= 0
        self.now += seconds


@pytest.fixture
def clock(monkeypatch):
    monkeypatch.setattr(waiting, "time", Clock())
    return waiting.time


@pytest.mark.parametrize(
    ("timeout", "interval", "work", "starts"),
    [
        pytest.param(0, 1, 0, [0], id="no time"),
        pytest.param(1, 0.3, 0, [0, 0.05, 0.15, 0.35, 0.65, 0.95, 1], id="growing pauses"),
        pytest.param(0.05, 0.02, 0, [0, 0.02, 0.04, 0.05], id="short interval"),
        pytest.param(1, 1, 5, [0, 5], id="attempt outlasts the timeout"),
    ],
)
def test_only_the_attempt_at_the_timeout_is_the_last(clock, timeout, interval, work, starts):
    seen = []
    for last in waiting.attempts(timeout, interval):
        seen.append((round(clock.now, 3), last))
        clock.now += work
    assert seen == [(start, start == starts[-1]) for start in starts]


@pytest.mark.parametrize(("ready_at", "met", "end"), [(0, True, 0), (2, True, 2), (3, False, 2)])
def test_a_wait_ends_with_its_condition_or_its_timeout(clock, ready_at, met, end):
    assert waiting.wait_until(lambda: clock.now >= ready_at, 2, 1) is met
    assert clock.now == end
