"""Services that stop.yml stopped: what they remember, and that a release finds no difference."""

from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.model.stopped import (
    can_stop,
    is_stopped,
    started,
    stopped,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import history


def spec(mode: dict[str, Any], **placement: Any) -> dict[str, Any]:
    """As an engine shows it (Docker 20.10)."""
    return {
        "Name": "shop_page",
        "Labels": {"com.docker.stack.namespace": "shop"},
        "TaskTemplate": {"ContainerSpec": {"Image": "page:1"}, "Placement": placement},
        "Mode": mode,
    }


SPECS = {
    "replicated": (spec({"Replicated": {"Replicas": 3}}), 3),
    "scaled to nothing by hand": (spec({"Replicated": {"Replicas": 0}}), 0),
    "global": (spec({"Global": {}}), None),
    "global, on some nodes": (spec({"Global": {}}, Constraints=["node.role == worker"]), None),
}


@pytest.mark.parametrize(("before", "replicas"), SPECS.values(), ids=SPECS)
def test_stopping_and_starting_a_service_restores_its_spec(
    before: dict[str, Any], replicas: int | None
) -> None:
    rests = stopped(before)
    assert (is_stopped(before), is_stopped(rests)) == (False, True)
    assert started(rests) == before
    assert (stopped(rests), started(before)) == (rests, before)  # typed twice
    if replicas is None:
        assert "node.id == stopped" in rests["TaskTemplate"]["Placement"]["Constraints"]
    else:
        assert rests["Mode"]["Replicated"]["Replicas"] == 0

    def seen(body: dict[str, Any]) -> dict[str, Any]:
        service = {"Spec": body, "Version": {"Index": 7}}
        return {**history.running_state([service], "shop")["page"], "stopped": None}

    assert seen(rests) == seen(before)
    assert seen(rests)["replicas"] == replicas


def test_a_job_is_not_stopped() -> None:
    assert not can_stop(spec({"ReplicatedJob": {"TotalCompletions": 1}}))
    assert can_stop(spec({"Global": {}}))
