"""Jobs before a release: what they are made of, when they run, and after what."""

import copy
import json
from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.nodes import drain
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import history
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import (
    jobs,
    sequence,
    staging,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout import snapshot
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.compose_values import (
    ComposeError,
)

APP, DB = "app:2@sha256:" + "a" * 64, "db:17@sha256:" + "b" * 64

# As `docker stack config` prints it.
GIVEN: dict[str, Any] = {
    "services": {
        "web": {
            "image": APP,
            "deploy": {"replicas": 3},
            "networks": {"net": None},
            "secrets": [{"source": "password"}],
        },
        "db": {"image": DB, "networks": {"net": None}},
        "cache": {"image": DB, "depends_on": ["db"]},
        "migrate": {
            "image": APP,
            "command": ["migrate", "$HOME"],
            "environment": {"X": "1"},
            "networks": {"net": None},
            "secrets": [{"source": "password"}],
            "ports": [{"target": 80, "published": 8080}],
            "healthcheck": {"test": ["CMD", "curl", "localhost"]},
            "restart": "always",
            "deploy": {
                "replicas": 0,
                "resources": {"limits": {"memory": "128M"}},
                "placement": {"constraints": ["node.role == worker"]},
                "update_config": {"order": "start-first"},
                "restart_policy": {"condition": "any"},
            },
        },
    },
    "networks": {"net": {"driver": "overlay"}, "front": {"external": True, "name": "edge"}},
    "secrets": {"password": {"name": "shop_password_1", "external": True}},
}


def given(**more: Any) -> dict[str, Any]:
    """GIVEN with other keys of the service migrate."""
    document = copy.deepcopy(GIVEN)
    document["services"]["migrate"] |= more
    return document


def test_a_before_service_becomes_a_replicated_job() -> None:
    document, made = jobs.split(GIVEN, ["migrate"])
    assert sorted(document["services"]) == ["cache", "db", "web"]
    assert made["migrate"] == {
        "image": APP,
        "command": ["migrate", "$HOME"],
        "environment": {"X": "1"},
        "networks": {"net": None},
        "secrets": [{"source": "password"}],
        "healthcheck": {"disable": True},
        "deploy": {
            # Swarm refuses a job with an update_config.
            "mode": "replicated-job",
            "restart_policy": {"condition": "none"},
            "resources": {"limits": {"memory": "128M"}},
            "placement": {"constraints": ["node.role == worker"]},
        },
    }


def test_an_unknown_service_in_before_is_rejected() -> None:
    with pytest.raises(ComposeError, match=r"before: migrat is not a service of this release \("):
        jobs.split(GIVEN, ["migrat"])


# Each row: the keys of migrate, the services of the last good release, and those of each step.
STEPS: dict[str, tuple[dict[str, Any], set[str], list[list[str]]]] = {
    "a later release": ({}, {"web", "db", "cache"}, [["migrate"]]),
    "a first one, with what it needs": ({"depends_on": ["db"]}, set(), [["db"], ["migrate"]]),
    "and what that needs": ({"depends_on": ["cache"]}, set(), [["cache", "db"], ["migrate"]]),
    "a first one, of which nothing is said": ({}, set(), [["cache", "db"], ["migrate"]]),
    "what it needs is new": ({"depends_on": ["cache"]}, {"web", "db"}, [["cache"], ["migrate"]]),
    "something else is new": ({}, {"web", "db"}, [["migrate"]]),
}


@pytest.mark.parametrize(("more", "released", "expected"), STEPS.values(), ids=STEPS)
def test_new_dependencies_start_before_the_job(
    more: dict[str, Any], released: set[str], expected: list[list[str]]
) -> None:
    made = jobs.split(given(**more), ["migrate"])[1]
    work = sequence.Work(new=frozenset({"web", "db", "cache"} - released))
    steps = jobs.steps("shop", given(**more), made, True, work)
    assert [step["services"] for step in steps] == expected
    assert [step["job"] for step in steps] == [one == ["migrate"] for one in expected]
    text = json.loads(steps[-1]["text"])
    assert list(text["services"]) == ["migrate"]
    # Docker's client puts variables in again.
    assert text["services"]["migrate"]["command"] == ["migrate", "$$HOME"]


def test_two_jobs_run_in_order_and_their_dependencies_start_once() -> None:
    both = given()
    both["services"]["seed"] = {"image": APP, "depends_on": ["migrate", "db"]}
    made = jobs.split(both, ["migrate", "seed"])[1]
    work = sequence.Work(new=frozenset({"web", "db", "cache"}))
    steps = jobs.steps("shop", both, made, True, work)
    assert [step["services"] for step in steps] == [["cache", "db"], ["migrate"], ["seed"]]
    assert jobs.lines(steps) == [
        "migrate: runs once, before the services change",
        "seed: runs once, before the services change",
    ]
    # What a first release has made by then.
    assert [step["made"] for step in steps] == [
        ["service shop_cache", "service shop_db", "network shop_default", "network shop_net"],
    ] * 3


# Each row: what becomes of the global proxy and of the service beside it, and the steps.
NEW_FIRST = {
    "a new service, another proxy": ("changed", "new", [["acme"]]),
    "a new service alone": ("unchanged", "new", []),
    "another proxy alone": ("changed", "unchanged", []),
    "all of it is new": ("new", "new", []),
}


@pytest.mark.parametrize(("proxy", "acme", "expected"), NEW_FIRST.values(), ids=NEW_FIRST)
def test_new_services_begin_before_a_global_one_changes(
    proxy: str, acme: str, expected: list[list[str]]
) -> None:
    services = {"proxy": {"image": "proxy:2", "deploy": {"mode": "global"}}, "acme": {"image": APP}}
    entries = {"proxy": {"action": proxy}, "acme": {"action": acme}}
    steps = jobs.new_first("edge", {"services": services}, entries)
    assert [step["services"] for step in steps] == expected
    for step in steps:
        assert list(json.loads(step["text"])["services"]) == ["acme"]
        assert (step["job"], step["made"]) == (False, ["service edge_acme"])


def test_new_services_start_after_the_job_steps_and_only_once() -> None:
    # A job's own step has begun db; acme is new beside it, and the global proxy changes.
    services = {
        "proxy": {"image": "proxy:2", "deploy": {"mode": "global"}},
        "acme": {"image": APP},
        "db": {"image": "db"},
    }
    entries = {"proxy": {"action": "changed"}, "acme": {"action": "new"}, "db": {"action": "new"}}
    before = [{"services": ["db"], "made": ["service shop_db"]}]
    steps = jobs.new_first("shop", {"services": services}, entries, before)
    assert [step["services"] for step in steps] == [["db"], ["acme"]]
    assert steps[-1]["made"] == ["service shop_db", "service shop_acme"]


def recorded(document: dict[str, Any], verdict: str = "converged") -> dict[str, Any]:
    return {"verdict": verdict, "compose": jobs.split(document, ["migrate"])[0]}


def other(*path: str, value: Any) -> dict[str, Any]:
    """GIVEN with one value replaced."""
    document = copy.deepcopy(GIVEN)
    place = document
    for key in path[:-1]:
        place = place[key]
    place[path[-1]] = value
    return document


OLDER = other("services", "web", "image", value="app:1")
# Each row: what is remembered, whether GIVEN is a new release.
RELEASES: dict[str, tuple[list[dict[str, Any]], bool]] = {
    "the first": ([], True),
    "the same again": ([recorded(GIVEN)], False),
    "the same, which was bad": ([recorded(GIVEN, "failed")], True),
    "another image": ([recorded(other("services", "web", "image", value="app:1"))], True),
    "another environment": (
        [recorded(other("services", "web", "environment", value={"X": "2"}))],
        True,
    ),
    "a scaling": ([recorded(other("services", "web", "deploy", "replicas", value=9))], False),
    "a renewed secret": (
        [recorded(other("secrets", "password", "name", value="shop_password_2"))],
        False,
    ),
    "a rollback": (
        [recorded(other("services", "web", "image", value="app:3")), recorded(GIVEN)],
        False,
    ),
    "forward again after a rollback, since which its job may have been undone": (
        [recorded(OLDER), recorded(GIVEN), recorded(OLDER)],
        True,
    ),
    "back again after that": (
        [recorded(OLDER), recorded(GIVEN), recorded(OLDER), recorded(GIVEN)],
        False,
    ),
    "recorded when the job was a service": ([{"verdict": "converged", "compose": GIVEN}], False),
    "recorded by an early version, without its file": (
        [{"verdict": "converged", "compose": None}],
        True,
    ),
}


@pytest.mark.parametrize(("records", "new"), RELEASES.values(), ids=RELEASES)
def test_a_release_is_new_unless_it_repeats_scales_or_rolls_back(
    records: list[dict[str, Any]], new: bool
) -> None:
    document, made = jobs.split(GIVEN, ["migrate"])
    assert jobs.is_new(document, made, records) == new


@pytest.mark.parametrize(("labels", "new"), [({jobs.CHECKS_SECRETS: "true"}, True), ({}, False)])
def test_a_job_that_checks_secrets_runs_for_a_new_value(labels, new) -> None:
    document, made = jobs.split(given(deploy={"labels": labels}), ["migrate"])
    records = [{"verdict": "converged", "compose": document}]
    assert not jobs.is_new(document, made, records)
    rotated = {**document, "secrets": {"password": {"name": "shop_password_2", "external": True}}}
    assert jobs.is_new(rotated, made, records) == new


@pytest.mark.parametrize(("labels", "marked"), [({jobs.READ_ONLY: "true"}, True), ({}, False)])
def test_only_the_step_of_a_labelled_job_is_read_only(labels, marked):
    whole = given(deploy={"labels": labels})
    work = sequence.Work(new=frozenset({"web", "db", "cache"}))
    steps = jobs.steps("shop", whole, jobs.split(whole, ["migrate"])[1], True, work)
    assert [step["read_only"] for step in steps] == [False, marked]


class Manager:
    """An engine with a service and a job whose images somebody has set by hand."""

    def __init__(self) -> None:
        self.log: list[str] = []

    def get(self, path: str, **_query: Any) -> Any:
        found = [
            {
                "ID": name,
                "Version": {"Index": 1},
                "Spec": {
                    "Name": f"shop_{name}",
                    "Mode": {mode: {}},
                    "TaskTemplate": {"ContainerSpec": {"Image": "by:hand"}},
                },
            }
            for name, mode in (("web", "Replicated"), ("migrate", "ReplicatedJob"))
        ]
        named = [one for one in found if path == f"/services/{one['ID']}"]
        return named[0] if named else found

    def post(self, path: str, *_body: Any, **_query: Any) -> None:
        self.log.append(f"POST {path}")

    def delete(self, path: str) -> None:
        self.log.append(f"DELETE {path}")


def test_no_job_starts_with_an_image_that_was_set_by_hand() -> None:
    """Any update starts a job again, and the deployment would end it halfway."""
    engine: Any = Manager()
    assert staging.relabel(engine, "shop", ["web", "migrate"], False) is True
    assert engine.log == ["POST /services/web/update", "DELETE /services/migrate"]


def test_a_job_runs_as_an_ordinary_service_and_still_counts_as_a_job():
    document, made = jobs.split(GIVEN, ["migrate"])
    (step,) = jobs.steps("shop", GIVEN, made, True, sequence.Work(new=frozenset()))
    deploy = json.loads(step["text"])["services"]["migrate"]["deploy"]
    assert (deploy["mode"], deploy["restart_policy"]) == ("replicated", {"condition": "none"})
    spec = {"Name": "shop_migrate", "Labels": deploy["labels"], "Mode": {"Replicated": {}}}
    service = {"Spec": {**spec, "TaskTemplate": {}}, "Version": {"Index": 1}}
    assert not snapshot.has_failed({"Status": {"State": "complete"}}, service)
    assert drain.mode_of(service) == "ReplicatedJob"
    assert jobs.unrecorded(history.running_state([service], "shop"), document, None) == ["migrate"]
