"""What the look at the hosts tells of a stack: a run with nothing to do asks nothing more."""

import copy
import time
from collections.abc import Iterable
from datetime import UTC, datetime
from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import EngineError
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import history
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import services
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import objects
from tests.unit.records.test_history import record, service
from tests.unit.rollout.test_verdict import node

TEXT = "services: {web: {image: 'web:1'}}\n"


class Manager:
    """An engine whose stack has one service with three tasks that have run for a minute."""

    def __init__(self, spoil: str = "") -> None:
        since = datetime.fromtimestamp(time.time() - 60, UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
        self.silent = spoil == "silent"
        self.tasks = [
            {
                "ID": f"t{slot}",
                "ServiceID": "web",
                "Slot": slot,
                "NodeID": "n1",
                "DesiredState": "running",
                "CreatedAt": since,
                "Status": {"State": "running", "Timestamp": since},
            }
            for slot in (1, 2, 3)
        ]
        if spoil == "a task that waits":
            self.tasks[0]["Status"] = {"State": "pending", "Timestamp": since}

    def get(self, path: str, **_query: Any) -> Any:
        if self.silent:
            raise EngineError(500, "no leader")
        there = {"/tasks": self.tasks, "/services": [{"ID": "web", **service()}]}
        there["/secrets"] = [{"Spec": {"Name": "shop_db_0123456789ab"}}]
        # The second has begun to join, and has said nothing of itself yet (moby#39411).
        joining = {**node("n2"), "Description": {"Platform": {}}, "Status": {"State": "unknown"}}
        return {**there, "/nodes": [node("n1"), joining]}[path]


SECRETS = ("shop_db_1", "other_db_0123456789ab")


def standing(
    spoil: str = "", secrets: Iterable[str] = SECRETS, **more: Any
) -> dict[str, Any] | None:
    known = record(**{"given_sha256": history.given_sha256(TEXT), **more})
    there = service(replicas=4) if spoil == "by hand" else service()
    engine: Any = Manager(spoil)
    running = history.running_state([there], "shop")
    return services.standing(engine, "shop", [known], running, secrets)


def test_an_unchanged_healthy_stack_needs_no_deployment() -> None:
    found = standing()
    assert found is not None
    assert found["given_sha256"] == history.given_sha256(TEXT)
    assert (found["deploy_needed"], found["services"]) == (False, ["web"])
    assert found["settled"]["verdict"] == "converged"


@pytest.mark.parametrize("spoil", ["by hand", "a task that waits", "silent"])
def test_drift_a_pending_task_or_an_engine_error_forces_a_full_comparison(spoil: str) -> None:
    assert standing(spoil) is None


@pytest.mark.parametrize("secrets", [[], [*SECRETS, "shop_db_0123456789ab"]])
def test_missing_or_leftover_secrets_force_a_full_comparison(secrets: list[str]) -> None:
    assert standing(secrets=secrets) is None


def test_secrets_of_a_stack_with_a_longer_name_are_not_left_over() -> None:
    assert standing(secrets=[*SECRETS, "shop_eu_db_0123456789ab"]) is not None
    secrets = [
        {
            "Spec": {
                "Name": f"{stack}_db_0123456789ab",
                "Labels": objects.labels(stack, "secret", "db"),
            }
        }
        for stack in ("shop", "shop_eu")
    ]
    assert history.summary([record()], {}, secrets)["own_secrets"] == ["shop_db_0123456789ab"]


def test_a_record_without_a_source_hash_forces_a_full_comparison() -> None:
    assert standing(given_sha256=None) is None
    earlier = record()
    del earlier["given_sha256"]
    engine: Any = Manager()
    running = history.running_state([service()], "shop")
    assert services.standing(engine, "shop", [earlier], running, SECRETS) is None
    # Nor is it another release only because it says so.
    new = {**record(given_sha256="x"), "number": 2}
    assert history.known_as(new, [copy.deepcopy(earlier)]) == earlier


def test_the_source_hash_includes_the_jobs_in_any_order() -> None:
    assert history.given_sha256(TEXT, ["b", "a"]) == history.given_sha256(TEXT, ["a", "b"])
    assert history.given_sha256(TEXT, ["a"]) != history.given_sha256(TEXT)
