"""Retries after a write that timed out and still succeeded."""

from unittest.mock import Mock

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import transient
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import EngineError

TIMEOUT = EngineError(500, "rpc error: code = DeadlineExceeded desc = context deadline exceeded")
TAKEN = EngineError(409, "config shop_release_2 already exists")
GONE = EngineError(404, "config shop_release_1 not found")
INVALID = EngineError(400, "invalid name")


@pytest.fixture(autouse=True)
def _no_pause(monkeypatch):
    monkeypatch.setattr(transient, "PAUSE", 0)


@pytest.mark.parametrize("late", [TAKEN, GONE])
def test_a_conflict_or_404_after_a_timeout_is_retried(late):
    assert transient.retried(Mock(side_effect=[TIMEOUT, late, "done"])) == "done"


@pytest.mark.parametrize(
    "errors", [[TAKEN], [GONE], [TIMEOUT, INVALID], [TIMEOUT, *[TAKEN] * transient.RETRIES]]
)
def test_a_first_conflict_and_a_lasting_error_are_raised(errors):
    with pytest.raises(EngineError) as raised:
        transient.retried(Mock(side_effect=[*errors, "done"]))
    assert raised.value is errors[-1]


@pytest.mark.parametrize(("attempts", "retries"), [(1, False), (2, True)])
@pytest.mark.parametrize("what", ["service shop_web", "network with name shop_default"])
def test_a_deployments_name_conflict_is_transient_only_on_a_retry(what, attempts, retries):
    result = {"failed": True, "rc": 1, "stderr": f"{what} already exists", "attempts": attempts}
    assert transient.is_transient(result) == retries
