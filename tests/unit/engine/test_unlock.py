"""A locked manager gets its key, and the engine may take long to say what became of it."""

import time
from collections.abc import Iterator
from types import SimpleNamespace
from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import waiting
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import EngineError
from ansible_collections.monsterstack.swarm.plugins.modules import _swarm_unlock

SILENT = EngineError(0, "no response within 30 s")


class Locked:
    """An engine that is in these states, one after the other; the last one stays."""

    def __init__(self, answer: EngineError | None, states: list[str]) -> None:
        self.answer = answer
        self.states: Iterator[str] = iter(states)
        self.state = next(self.states)

    def get(self, _path: str) -> dict[str, Any]:
        state, self.state = self.state, next(self.states, self.state)
        return {"Swarm": {"LocalNodeState": state, "NodeAddr": "192.0.2.1"}}

    def post(self, path: str, body: dict[str, str]) -> None:
        assert (path, body) == ("/swarm/unlock", {"UnlockKey": "SWMKEY-1"})
        if self.answer:
            raise self.answer


# Each row: the engine's answer, the states that it is in after it, and which one is told.
UNLOCKS: dict[str, tuple[EngineError | None, list[str], str]] = {
    "at once": (None, ["active"], "active"),
    # An engine that is reported as pending gets no check of its network.
    "when a quorum is back": (SILENT, ["pending", "pending", "active"], "active"),
    "just when the answer was given up": (SILENT, ["active"], "active"),
    "never": (SILENT, ["pending"], "pending"),
}


@pytest.mark.parametrize(("answer", "states", "told"), UNLOCKS.values(), ids=UNLOCKS)
def test_an_unlocked_manager_is_waited_for(
    monkeypatch: pytest.MonkeyPatch, answer: EngineError | None, states: list[str], told: str
) -> None:
    now = iter(range(1000))
    clock = SimpleNamespace(monotonic=lambda: next(now), sleep=lambda _seconds: None)
    monkeypatch.setattr(_swarm_unlock, "time", clock)
    monkeypatch.setattr(waiting, "time", clock)
    engine: Any = Locked(answer, states)
    assert _swarm_unlock.try_keys(engine, ["SWMKEY-1\n"]) == told


def test_an_engine_error_during_unlock_is_raised_without_waiting() -> None:
    engine: Any = Locked(EngineError(500, "disk full"), ["pending"])
    began = time.monotonic()
    with pytest.raises(EngineError, match="disk full"):
        _swarm_unlock.try_keys(engine, ["SWMKEY-1"])
    assert time.monotonic() - began < 5


def test_the_next_key_is_tried_after_an_invalid_one() -> None:
    """The controller's folder can hold an outdated key while the inventory has the right one."""

    class Choosy(Locked):
        def post(self, _path: str, body: dict[str, str]) -> None:
            tried.append(body["UnlockKey"])
            if body["UnlockKey"] != "SWMKEY-2":
                raise EngineError(400, "swarm could not be unlocked: invalid key provided")

    tried: list[str] = []
    engine: Any = Choosy(None, ["active"])
    keys = ["SWMKEY-1", "SWMKEY-2", "SWMKEY-3"]
    assert _swarm_unlock.try_keys(engine, keys) == "active"
    assert tried == keys[:2]
