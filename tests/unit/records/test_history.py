"""Records of releases, drift, and the plan of a deployment."""

import base64
import copy
import json
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import transient
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import history as release
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import listing
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.migration import (
    migrated,
    read_migrated,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.stored import (
    RELEASE_LABEL,
    Record,
    current_record,
    read_records,
    retired,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import deployable
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.changes import (
    entries_of,
    lines,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout import time_limits, timing
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import compose

WHEN = "2026-01-01T00:00:00Z"
A, B = "sha256:" + "a" * 64, "sha256:" + "b" * 64

COMPOSE: dict[str, Any] = {
    "services": {
        "web": {
            "image": f"reg:5000/web:1@{A}",
            "environment": {"X": "1"},
            "networks": {"net": None},
            "secrets": [{"source": "db", "target": "db"}],
            "deploy": {"replicas": 3},
        }
    },
    "networks": {"net": {"driver": "overlay"}, "other": {}},
    "secrets": {"db": {"name": "shop_db_1", "external": True}},
}


def service(image: str = f"reg:5000/web:1@{A}", replicas: int = 3, **more: Any) -> dict[str, Any]:
    return {
        "Version": {"Index": 5},
        "Spec": {
            "Name": "shop_web",
            "Labels": {"com.docker.stack.image": image, **more.get("labels", {})},
            "Mode": {"Replicated": {"Replicas": replicas}},
            "TaskTemplate": {
                "ContainerSpec": {"Image": image, "Env": more.get("env", ["X=1"])},
                "ForceUpdate": more.get("force", 0),
            },
        },
    }


def changed(*path: str, value: Any) -> dict[str, Any]:
    """COMPOSE with one thing replaced."""
    document = copy.deepcopy(COMPOSE)
    place = document
    for key in path[:-1]:
        place = place[key]
    place[path[-1]] = value
    return document


def record(**more: Any) -> Record:
    running = release.running_state([service()], "shop")
    given: dict[str, Any] = {"tag": "1", "verdict": "converged", "who": "ann", "when": WHEN}
    made = release.make_record(1, "shop", running, COMPOSE, None, secrets=["shop_db_1"], **given)
    return {**made, **more}


def of_format_1(records: list[Record]) -> list[Record]:
    """Return the records as they are read if an earlier version has written them."""
    new_keys = ("format", "undo")
    return migrated([{k: v for k, v in made.items() if k not in new_keys} for made in records])


SPECS = {
    "image": (service(image=f"reg:5000/web:2@{B}"), True),
    "replicas": (service(replicas=9), True),
    "a forced restart": (service(force=3), True),
    "environment": (service(env=["X=2"]), False),
    "a label": (service(labels={"a": "b"}), False),
}


@pytest.mark.parametrize(("other", "same"), SPECS.values(), ids=SPECS)
def test_the_spec_hash_ignores_image_replicas_and_forced_restarts(
    other: dict[str, Any], same: bool
) -> None:
    before = json.dumps(other)
    assert (release.spec_hash(other["Spec"]) == release.spec_hash(service()["Spec"])) == same
    assert json.dumps(other) == before


HASHES = {
    "image": (changed("services", "web", "image", value="web:2"), True),
    "replicas": (changed("services", "web", "deploy", "replicas", value=9), True),
    "a network that it does not use": (changed("networks", "other", value={"x": 1}), True),
    "what Swarm ignores": (changed("services", "web", "tmpfs", value=["/tmp"]), True),
    "environment": (changed("services", "web", "environment", "X", value="2"), False),
    "its network": (changed("networks", "net", "driver", value="bridge"), False),
    "a rotated secret": (changed("secrets", "db", "name", value="shop_db_2"), False),
}


@pytest.mark.parametrize(("document", "same"), HASHES.values(), ids=HASHES)
def test_the_config_hash_ignores_image_replicas_and_unused_settings(
    document: dict[str, Any], same: bool
) -> None:
    assert (release.config_hashes(document) == release.config_hashes(COMPOSE)) == same


IMAGES = {
    "the same": (f"r/web:1@{A}", f"r/web:1@{A}", True),
    "another digest": (f"r/web:1@{B}", f"r/web:1@{A}", False),
    "another tag of one digest": (f"r/web:2@{A}", f"r/web:1@{A}", False),
    "no digest asked for": ("r/web:1", f"r/web:1@{A}", True),
    "another tag": ("r/web:2", f"r/web:1@{A}", False),
    "another name": ("r/api:1", f"r/web:1@{A}", False),
    "latest": ("redis", "redis:latest", True),
    "Docker Hub named": (f"docker.io/library/redis:8@{A}", f"redis:8@{A}", True),
}


@pytest.mark.parametrize(("wanted", "running", "same"), IMAGES.values(), ids=IMAGES)
def test_same_image_compares_name_tag_and_any_requested_digest(
    wanted: str, running: str, same: bool
) -> None:
    assert release.same_image(wanted, running) == same


DRIFT: dict[str, tuple[dict[str, Any], list[str]]] = {
    "none": (service(), []),
    "restarted by hand": (service(force=1), []),
    "image": (service(image=f"reg:5000/web:2@{B}"), ["image"]),
    "scaled": (service(replicas=5), ["replicas"]),
    "environment": (service(env=[]), ["spec"]),
}


@pytest.mark.parametrize(("running", "expected"), DRIFT.values(), ids=DRIFT)
def test_drift_names_the_parts_that_differ_from_the_record(
    running: dict[str, Any], expected: list[str]
) -> None:
    state = release.running_state([running], "shop")
    assert release.drift("web", state["web"], record()) == expected
    assert release.drift("web", state["web"], None) == []


NEW_IMAGE = changed("services", "web", "image", value=f"reg:5000/web:2@{B}")
PLANS: dict[str, tuple[dict[str, Any], list[dict[str, Any]], Any, str, list[str], str]] = {
    "new": (COMPOSE, [], None, "new", [], f"web: new (web:1@{A[:19]})"),
    "unchanged": (COMPOSE, [service()], record(), "unchanged", [], ""),
    "image": (
        NEW_IMAGE,
        [service()],
        record(),
        "changed",
        ["image"],
        f"web: changed (image web:1@{A[:19]} -> web:2@{B[:19]})",
    ),
    "replicas": (
        changed("services", "web", "deploy", "replicas", value=6),
        [service()],
        record(),
        "changed",
        ["replicas"],
        "web: changed (replicas 3 -> 6)",
    ),
    "config": (
        changed("services", "web", "environment", "X", value="2"),
        [service()],
        record(),
        "changed",
        ["config"],
        "web: changed (environment X)",
    ),
    "drift": (
        COMPOSE,
        [service(env=[])],
        record(),
        "changed",
        ["drift"],
        "web: changed (does not run as the last good release left it)",
    ),
    "an interrupted update": (
        COMPOSE,
        [service(image=f"reg:5000/web:2@{B}")],
        record(),
        "changed",
        ["image", "drift"],
        f"web: changed (image web:2@{B[:19]} -> web:1@{A[:19]}, the update to web:2@{B[:19]} was "
        "interrupted, or made by hand)",
    ),
    "recorded by an earlier version": (
        COMPOSE,
        [service()],
        *of_format_1(
            [
                record(
                    compose=changed("services", "web", "tmpfs", value=["/tmp"]),
                    config_hashes={"web": "by other rules"},
                )
            ]
        ),
        "unchanged",
        [],
        "",
    ),
    "never recorded": (
        COMPOSE,
        [service()],
        None,
        "changed",
        ["config"],
        "web: changed (configuration)",
    ),
}


@pytest.mark.parametrize(
    ("document", "services", "last", "action", "reasons", "line"), PLANS.values(), ids=PLANS
)
def test_the_plan_gives_each_service_its_action_and_reasons(
    document: dict[str, Any],
    services: list[dict[str, Any]],
    last: Any,
    action: str,
    reasons: list[str],
    line: str,
) -> None:
    entries = entries_of(document, release.running_state(services, "shop"), last)
    assert (entries["web"]["action"], entries["web"]["reasons"]) == (action, reasons)
    assert lines(entries) == ([line] if line else [])


def test_a_service_missing_from_the_file_is_planned_as_removed() -> None:
    other = {"services": {"api": {"image": "api:1"}}}
    entries = entries_of(other, release.running_state([service()], "shop"), record())
    assert {name: entry["action"] for name, entry in entries.items()} == {
        "api": "new",
        "web": "removed",
    }


def test_a_global_service_never_has_a_replica_change() -> None:
    running = service()
    running["Spec"]["Mode"] = {"Global": {}}
    document = changed("services", "web", "deploy", value={"mode": "global"})
    state = release.running_state([running], "shop")
    assert state["web"]["replicas"] is None
    assert "replicas" not in entries_of(document, state, record())["web"]["reasons"]


def test_a_record_stores_the_running_state_and_inherits_the_other_fields() -> None:
    running = release.running_state([service(replicas=6)], "shop")
    given: dict[str, Any] = {"tag": None, "verdict": "converged", "who": "bob", "when": "later"}
    made = release.make_record(2, "shop", running, None, record(), secrets=None, **given)
    assert made["replicas"] == {"web": 6}
    assert (made["tag"], made["secrets"], made["compose"]) == ("1", ["shop_db_1"], COMPOSE)
    assert made["config_hashes"] == release.config_hashes(COMPOSE)
    assert release.known_as(made, [record()]) is None


FAILED = {"verdict": "rolled_back", "number": 2}
KNOWN: dict[str, tuple[Record, list[Record], int | None]] = {
    "the first": (record(), [], None),
    "the same by another at another time": (
        record(number=2, who="bob", when="later"),
        [record()],
        1,
    ),
    "verdict": (record(verdict="rolled_back"), [record()], None),
    "tag": (record(tag="2"), [record()], None),
    "secrets": (record(secrets=["shop_db_2"]), [record()], None),
    "again after a failed attempt": (record(number=3), [record(**FAILED), record()], 1),
    "failed again": (record(**FAILED), [record(**FAILED), record()], 2),
}


@pytest.mark.parametrize(("new", "records", "number"), KNOWN.values(), ids=KNOWN)
def test_known_as_finds_an_identical_earlier_record(
    new: Record, records: list[Record], number: int | None
) -> None:
    assert (release.known_as(new, records) or {}).get("number") == number


def test_records_are_read_newest_first_and_the_current_one_converged() -> None:
    def config(number: int, verdict: str) -> dict[str, Any]:
        data = json.dumps(record(number=number, verdict=verdict)).encode()
        labels = {RELEASE_LABEL: str(number)}
        return {"Spec": {"Labels": labels, "Data": base64.b64encode(data).decode()}}

    foreign = {"Spec": {"Labels": {}, "Data": "eA=="}}
    records = read_records(
        [config(2, "converged"), foreign, config(10, "rolled_back"), config(9, "converged")]
    )
    assert [entry["number"] for entry in records] == [10, 9, 2]
    assert (current_record(records) or {})["number"] == 9
    assert current_record([]) is None


PRUNE: dict[str, tuple[list[tuple[int, str]], int, list[int]]] = {
    "few": ([(2, "converged"), (1, "converged")], 10, []),
    "too many": ([(3, "converged"), (2, "converged"), (1, "converged")], 2, [1]),
    "the current one stays": ([(3, "failed"), (2, "failed"), (1, "converged")], 1, [2]),
}


@pytest.mark.parametrize(("given", "keep", "expected"), PRUNE.values(), ids=PRUNE)
def test_pruning_removes_the_oldest_records_but_never_the_current_one(
    given: list[tuple[int, str]], keep: int, expected: list[int]
) -> None:
    records = [record(number=number, verdict=verdict) for number, verdict in given]
    assert release.to_prune(records, keep) == expected


OLD, OLDER = (f"reg:5443/shop/web@sha256:{letter * 64}" for letter in "cd")
# Each row: what the last record remembers, the images that are forgotten, those that are named,
# what is left of them.
RETIRED: dict[str, tuple[list[str], list[str], list[str], list[str]]] = {
    "nothing": ([], [], [OLD], []),
    "forgotten now": ([], [OLD.replace("@", ":1.0@")], [OLDER], [OLD]),
    "forgotten before": ([OLDER], [OLD], [], [OLD, OLDER]),
    "named by another release, with another tag": (
        [],
        [OLD, OLDER],
        [OLD.replace("@", ":2@")],
        [OLDER],
    ),
    "in use under another name": ([], [OLD], [f"preview/web@{OLD.partition('@')[2]}"], []),
    "released again": ([OLD, OLDER], [], [OLD], [OLDER]),
    "no digest": ([], ["redis:8.0"], [], []),
    "as the engine lists it": (
        [],
        [f"docker.io/library/redis:8@{OLD.partition('@')[2]}"],
        [],
        [f"redis@{OLD.partition('@')[2]}"],
    ),
}


@pytest.mark.parametrize(("before", "old", "named", "left"), RETIRED.values(), ids=RETIRED)
def test_only_images_that_no_release_references_are_retired(
    before: list[str], old: list[str], named: list[str], left: list[str]
) -> None:
    forgotten = [record(images={"web": image}) for image in old]
    assert retired(record(retired=before), forgotten, named) == left


def test_a_public_record_has_no_compose_file() -> None:
    assert "compose" not in (release.public(record()) or {})
    assert release.public(None) is None


TAGGED = {**record(), "number": 1, "tag": "1", "images": {"web": f"reg:5000/web:1@{A}"}}


def history(*rows: tuple[str, str]) -> list[Record]:
    """Records, oldest first given as (tag, verdict), newest first returned."""
    records = [
        {**TAGGED, "number": n, "tag": tag, "verdict": verdict, "images": {"web": f"web:{tag}@{A}"}}
        for n, (tag, verdict) in enumerate(rows, 1)
    ]
    return records[::-1]


GOOD, BAD = "converged", "rolled_back"
PREVIOUS: dict[str, tuple[list[tuple[str, str]], int | None]] = {
    "none at all": ([], None),
    "only one": ([("1", GOOD)], None),
    "the one before": ([("1", GOOD), ("2", GOOD)], 1),
    "not a bad one": ([("1", GOOD), ("2", BAD), ("3", GOOD)], 1),
    "not what is newer than the current": ([("1", GOOD), ("2", GOOD), ("3", BAD)], 1),
    "past a scaling of the same images": ([("1", GOOD), ("2", GOOD), ("2", GOOD)], 1),
    "after a rollback nothing good is behind": ([("1", GOOD), ("2", GOOD), ("1", GOOD)], None),
    "two steps back": ([("1", GOOD), ("2", GOOD), ("3", GOOD), ("2", GOOD)], 1),
    "all the way back": (
        [("1", GOOD), ("2", GOOD), ("3", GOOD), ("2", GOOD), ("1", GOOD)],
        None,
    ),
    "on from where it went back to": ([("1", GOOD), ("2", GOOD), ("1", GOOD), ("3", GOOD)], 3),
    "what was rolled back from, by its number": (
        [("1", GOOD), ("2", GOOD), ("1", GOOD), ("2", GOOD)],
        3,
    ),
    "past what was left on the way": (
        [("1", GOOD), ("2", GOOD), ("3", GOOD), ("2", GOOD), ("1", GOOD), ("3", GOOD)],
        5,
    ),
    "a failed attempt after a rollback": (
        [("1", GOOD), ("2", GOOD), ("1", GOOD), ("3", BAD)],
        None,
    ),
    "nothing good": ([("1", BAD), ("2", BAD)], None),
}


def written(records):
    """Store the records in turn. A tag that an earlier release has is a rollback to that one."""
    stored = []
    for record in reversed(records):
        previous = release.previous_record(stored)
        restores = previous["number"] if previous and previous["tag"] == record["tag"] else 0
        stored.insert(0, release.placed(record, stored, restores))
    return stored


@pytest.mark.parametrize("told", [False, True], ids=["by their images", "as recorded"])
@pytest.mark.parametrize(("rows", "number"), PREVIOUS.values(), ids=PREVIOUS)
def test_a_rollback_targets_the_previous_good_release(
    rows: list[tuple[str, str]], number: int | None, told: bool
) -> None:
    records = written(history(*rows)) if told else of_format_1(history(*rows))
    found = release.previous_record(records)
    assert (found["number"] if found else None) == number


def test_a_release_that_changed_only_a_config_can_be_rolled_back() -> None:
    """Releases with the same images but different configs are separate rollback targets."""
    records = history(("1", GOOD), ("1", GOOD))
    for number, record in enumerate(records):
        record["compose"] = {
            "services": {"web": {"image": "web:1", "configs": [{"source": "feeds"}]}},
            "configs": {"feeds": {"name": f"shop_feeds_{number}"}},
        }
    assert (release.previous_record(of_format_1(records)) or {}).get("number") == 1


def test_pruning_old_records_does_not_make_a_rollback_go_forward() -> None:
    records = written(history(("1", GOOD), ("2", GOOD), ("1", GOOD)))
    assert release.previous_record(records[:2]) is None


def test_pruning_after_repeated_scaling_keeps_the_rollback_target() -> None:
    scaled = [("3", GOOD)] * 4
    records = written(history(("1", GOOD), ("2", GOOD), ("x", BAD), *scaled))
    assert release.to_prune(records, 3) == [4, 3, 1]


def test_the_history_lists_the_newest_first_and_marks_the_current_release() -> None:
    newest, current, _oldest = listing.lines(history(("1", GOOD), ("2", GOOD), ("3", BAD)))
    assert newest.startswith(f"  3: 3, rolled_back, {WHEN} by ann: web 3@sha256:")
    assert current.startswith("* 2: 2, converged")


def test_a_failed_release_records_the_intended_images() -> None:
    document = changed("services", "web", "image", value=f"reg:5000/web:2@{B}")
    running = release.running_state([service()], "shop")
    given: dict[str, Any] = {"tag": "2", "who": "", "when": "", "secrets": []}
    bad = release.make_record(2, "shop", running, document, None, verdict=BAD, **given)
    assert bad["images"] == {"web": f"reg:5000/web:2@{B}"}
    good = release.make_record(2, "shop", running, document, None, verdict=GOOD, **given)
    assert good["images"] == {"web": f"reg:5000/web:1@{A}"}


SCALES: dict[str, tuple[dict[str, Any], dict[str, int], dict[str, Any]]] = {
    "nothing": ({}, {}, {}),
    "asked": ({}, {"web": 6}, {"web": {"replicas": 6, "instead_of": 3}}),
    "kept": (
        {"web": {"replicas": 6, "instead_of": 3}},
        {},
        {"web": {"replicas": 6, "instead_of": 3}},
    ),
    "asked anew": (
        {"web": {"replicas": 6, "instead_of": 3}},
        {"web": 4},
        {"web": {"replicas": 4, "instead_of": 3}},
    ),
    "asked back to the inventory's": ({"web": {"replicas": 6, "instead_of": 3}}, {"web": 3}, {}),
    "the inventory has said something newer": ({"web": {"replicas": 6, "instead_of": 2}}, {}, {}),
    "a service that is gone": ({"old": {"replicas": 6, "instead_of": 3}}, {}, {}),
    "no replicas to scale": ({}, {"db": 2}, {}),
}


@pytest.mark.parametrize(("recorded", "asked", "wanted"), SCALES.values(), ids=SCALES)
def test_a_manual_scale_is_kept_until_the_inventory_changes(
    recorded: dict[str, Any], asked: dict[str, int], wanted: dict[str, Any]
) -> None:
    settings = {"port": 80, "web": {"replicas": 3}, "db": {"memory": 1}}
    assert release.kept_scale(settings, recorded, asked) == wanted


def test_the_scale_is_recorded_and_inherited_by_the_next_record() -> None:
    running = release.running_state([service()], "shop")
    given: dict[str, Any] = {"tag": "1", "verdict": GOOD, "who": "", "when": "", "secrets": []}
    scale = {"web": {"replicas": 6, "instead_of": 3}}
    first = release.make_record(1, "shop", running, COMPOSE, None, scale=scale, **given)
    assert first["scale"] == scale
    assert release.make_record(2, "shop", running, None, first, **given)["scale"] == scale
    assert release.make_record(2, "shop", running, None, first, scale={}, **given)["scale"] == {}


def test_the_compose_version_key_is_never_recorded_or_deployed() -> None:
    old = {"version": "3.8", **COMPOSE}
    running = release.running_state([service()], "shop")
    given: dict[str, Any] = {"tag": "1", "verdict": GOOD, "who": "", "when": "", "secrets": []}
    made = release.make_record(1, "shop", running, old, None, **given)
    lent = release.make_record(2, "shop", running, None, {**made, "compose": old}, **given)
    overlay = {"services": {"web": {"deploy": {"update_config": {"parallelism": 2}}}}}
    for document in (
        made["compose"],
        lent["compose"],
        deployable.redeployable(old),
        compose.load(deployable.handed_over(old, overlay)),
    ):
        assert "version" not in document
    assert made["compose_sha256"] == lent["compose_sha256"]


def test_an_update_config_overlay_is_merged_into_the_whole_file() -> None:
    document = changed("services", "web", "environment", "X", value="$HOME 1e3")
    usual = {"parallelism": 2, "delay": "1s", "order": "start-first"}
    document["services"]["web"]["deploy"]["update_config"] = usual
    overlay = {"services": {"web": {"deploy": {"update_config": {**usual, "delay": "45s"}}}}}
    found = compose.load(deployable.handed_over(document, overlay))
    deploy = found["services"]["web"]["deploy"]
    assert deploy == {"replicas": 3, "update_config": {**usual, "delay": "45s"}}
    assert found["services"]["web"]["environment"]["X"] == "$$HOME 1e3"


def test_the_restart_timeout_follows_the_healthcheck_and_update_settings() -> None:
    second = 10**9
    check = {"StartPeriod": 60 * second, "Interval": 10 * second, "Retries": 3, "Timeout": second}
    body = {
        "Mode": {"Replicated": {"Replicas": 14}},
        "TaskTemplate": {"ContainerSpec": {"Healthcheck": check, "StopGracePeriod": 5 * second}},
        "UpdateConfig": {"Parallelism": 2, "Delay": 3 * second, "Monitor": 30 * second},
    }
    lot = 5 + 60 + 30 + 1 + 5 + 3
    assert time_limits.restart_seconds([{"Spec": body}]) == 7 * lot + 30 + time_limits.SPARE_SECONDS
    body["Mode"] = {"Global": {}}
    assert (
        time_limits.restart_seconds([{"Spec": body}], 4) == 2 * lot + 30 + time_limits.SPARE_SECONDS
    )
    assert (
        time_limits.restart_seconds([{"Spec": {"TaskTemplate": {}}}]) == time_limits.LEAST_SECONDS
    )


def test_only_changed_jobs_are_deployed() -> None:
    job = {"image": "job:1", "deploy": {"mode": "replicated-job"}}
    document = {**COMPOSE, "services": {**COMPOSE["services"], "old": job, "new": job}}
    entries = {"old": {"action": "unchanged"}, "new": {"action": "changed"}}
    assert set(deployable.without_jobs(document, entries)["services"]) == {
        *COMPOSE["services"],
        "new",
    }
    assert set(deployable.without_jobs(document)["services"]) == {*COMPOSE["services"]}
    # What waits for its node is left alone: Swarm would forget it.
    assert set(deployable.without_jobs(document, entries, ["web"])["services"]) == {"new"}
    alone = {**COMPOSE, "services": {"old": job}}
    assert deployable.without_jobs(alone, entries) == alone
    assert deployable.jobs_in(document) == ["old", "new"]


def test_a_removed_service_is_not_in_the_release_record() -> None:
    extra = service()
    extra["Spec"]["Name"] = "shop_old"
    running = release.running_state([service(), extra], "shop")
    given: dict[str, Any] = {"tag": "1", "verdict": GOOD, "who": "", "when": "", "secrets": []}
    made = release.make_record(1, "shop", running, COMPOSE, None, **given)
    for key in ("images", "replicas", "spec_hashes", "config_hashes"):
        assert list(made[key]) == ["web"], key


HEALTH = {"test": ["CMD", "x"], "interval": "5s", "timeout": "3s", "retries": 4}
DEFAULT_PACE = {"parallelism": 1, "delay": "15s", "monitor": "40s", "order": "start-first"}


def deployed(replicas: int = 3, health: Any = None, **update: Any) -> dict[str, Any]:
    body: dict[str, Any] = {"image": "web:2"}
    body["deploy"] = {"replicas": replicas, "update_config": {**DEFAULT_PACE, **update}}
    body["healthcheck"] = {**HEALTH, "start_period": "60s"} if health is None else health
    return {"services": {"web": body}}


SLOW = {**DEFAULT_PACE, "delay": "90s"}
# Until a task is healthy at the latest: 5 + 60 + 5 x 4 + 3 = 88 s, 5 without a health check.
NEEDED: dict[str, tuple[dict[str, Any], str, dict[str, Any] | None, float]] = {
    "12 replicas at MonsterStack's pace": (deployed(12), "changed", None, 12 * 103 + 40),
    "4 at once": (deployed(12, parallelism=4), "changed", None, 3 * 103 + 40),
    "all at once": (deployed(12, parallelism=0, delay="90s"), "changed", None, 178 + 40),
    "old tasks stop first": (deployed(6, order="stop-first"), "changed", None, 6 * 113 + 40),
    "no health check": (deployed(12, health={}), "changed", None, 12 * 20 + 40),
    "a canary's pause": (deployed(6), "changed", SLOW, 6 * 178 + 40),
    "new": (deployed(12), "new", None, 300 - 120),
    "untouched": (deployed(12), "unchanged", None, 300 - 120),
    "small": (deployed(1), "changed", None, 300 - 120),
}


@pytest.mark.parametrize(("document", "action", "pace", "least"), NEEDED.values(), ids=NEEDED)
def test_the_release_timeout_follows_the_replicas_and_update_settings(
    document: dict[str, Any], action: str, pace: dict[str, Any] | None, least: float
) -> None:
    overlay = {"services": {"web": {"deploy": {"update_config": pace}}}} if pace else None
    found = timing.seconds_needed(document, {"web": {"action": action}}, overlay)
    assert found == least + time_limits.SPARE_SECONDS


def test_the_timeout_of_a_global_service_grows_with_the_node_count() -> None:
    document = deployed()
    deploy = document["services"]["web"]["deploy"]
    deploy["mode"] = "global"
    del deploy["replicas"]
    entries = {"web": {"action": "changed"}}
    assert timing.seconds_needed(document, entries, nodes=7) == 7 * 103 + 40 + 120


def test_redeployable_escapes_dollars_and_applies_secrets_and_replicas() -> None:
    document = changed("services", "web", "healthcheck", value={"test": ["CMD-SHELL", "a $(b) $c"]})
    result = deployable.redeployable(document, {"db": "shop_db_2", "new": "shop_new_1"}, {"web": 6})
    assert result["services"]["web"]["healthcheck"]["test"] == ["CMD-SHELL", "a $$(b) $$c"]
    assert result["secrets"] == {"db": {"name": "shop_db_2", "external": True}}
    assert result["services"]["web"]["deploy"]["replicas"] == 6
    assert document["services"]["web"]["deploy"]["replicas"] == 3
    assert deployable.redeployable(COMPOSE) == COMPOSE


def test_adding_a_replica_count_does_not_change_the_config_hash() -> None:
    """A rollback adds `deploy.replicas` to a service that has no `deploy` key. The next site.yml
    must not report that service as changed."""
    document = changed("services", "web", value={"image": "web:1"})
    again = deployable.redeployable(document, replicas={"web": 1})
    assert again["services"]["web"]["deploy"] == {"replicas": 1}
    assert release.config_hashes(again) == release.config_hashes(document)


@pytest.mark.parametrize(
    ("path", "value", "watched"),
    [
        (("services", "web", "image"), f"reg:5000/web:2@{B}", True),
        (("services", "web", "environment"), {"X": "2"}, True),
        (("services", "web", "deploy", "replicas"), 4, False),
        (("services", "web", "image"), f"reg:5000/web:1@{A}", False),
    ],
    ids=["another image", "another configuration", "only more of them", "nothing"],
)
def test_a_canary_overlay_is_made_only_for_an_image_or_config_change(
    path: tuple[str, ...], value: Any, watched: bool
) -> None:
    document = changed(*path, value=value)
    usual = {"parallelism": 2, "delay": "1s", "failure_action": "rollback", "order": "start-first"}
    document["services"]["web"]["deploy"]["update_config"] = usual
    before = changed("services", "web", "deploy", value={"replicas": 3, "update_config": usual})
    known = {**record(), "compose": before, "config_hashes": release.config_hashes(before)}
    running = release.running_state([service()], "shop")
    overlay = timing.pace(document, entries_of(document, running, known), canary_seconds=45)
    if not watched:
        assert overlay is None
        return
    assert overlay is not None
    config = overlay["services"]["web"]["deploy"]["update_config"]
    assert config == {**usual, "parallelism": 1, "delay": "45s"}


def test_a_service_with_one_replica_gets_no_canary() -> None:
    document = changed("services", "web", "image", value=f"reg:5000/web:2@{B}")
    document["services"]["web"]["deploy"]["replicas"] = 1
    running = release.running_state([service(replicas=1)], "shop")
    plan = entries_of(document, running, record())
    assert timing.pace(document, plan, canary_seconds=45) is None


PACES: dict[str, tuple[dict[str, Any], dict[str, Any] | None]] = {
    "the usual": ({}, None),
    "several at once": ({"serial": 2}, {"order": "start-first", "parallelism": 2}),
    "a canary goes alone": (
        {"serial": 2, "canary_seconds": 9},
        {"order": "start-first", "parallelism": 1, "delay": "9s"},
    ),
}


@pytest.mark.parametrize(("asked", "expected"), PACES.values(), ids=PACES)
def test_serial_sets_the_parallelism_unless_there_is_a_canary(
    asked: dict[str, Any], expected: dict[str, Any] | None
) -> None:
    document = changed("services", "web", "image", value=f"reg:5000/web:2@{B}")
    document["services"]["web"]["deploy"]["update_config"] = {"order": "start-first"}
    running = release.running_state([service()], "shop")
    overlay = timing.pace(document, entries_of(document, running, record()), **asked)
    found = overlay and overlay["services"]["web"]["deploy"]["update_config"]
    assert found == expected


def test_the_canary_of_a_global_service_updates_one_node_at_a_time() -> None:
    """The other nodes must not get new tasks while the first task is being watched."""
    document = changed("services", "web", "image", value=f"reg:5000/web:2@{B}")
    document["services"]["web"]["deploy"] = {"mode": "global"}
    entries = {"web": {"action": "changed", "reasons": ["image"], "replicas_to": None}}
    overlay = timing.pace(document, entries, canary_seconds=9)
    assert overlay
    update = overlay["services"]["web"]["deploy"]["update_config"]
    assert update == {"parallelism": 1, "delay": "9s"}
    again = deployable.redeployable(document, replicas={"web": 3})
    assert "replicas" not in again["services"]["web"]["deploy"], "Docker's client refuses that"


RECORDED = json.loads((Path(__file__).parents[1] / "recorded" / "releases.json").read_text())


def recorded(stack: str) -> tuple[list[Record], dict[str, dict[str, Any]]]:
    """A stack as a cluster of release 0.1.0's first code had it: its releases and what ran."""
    label = "com.docker.stack.namespace"
    configs = [c for c in RECORDED["configs"] if c["Spec"]["Labels"].get(label) == stack]
    services = [s for s in RECORDED["services"] if s["Spec"]["Labels"].get(label) == stack]
    return read_migrated(configs), release.running_state(services, stack)


@pytest.mark.parametrize(("stack", "numbers"), [("monsterstack", [1]), ("tiny", [4, 3, 2, 1])])
def test_releases_of_earlier_versions_are_read(stack: str, numbers: list[int]) -> None:
    records, running = recorded(stack)
    assert [record["number"] for record in records] == numbers
    current = current_record(records)
    assert current is not None
    assert current["number"] == numbers[0]
    again = deployable.redeployable(current["compose"])
    assert "version" not in again
    # Taken over as it is: nothing is deployed, nothing drifts.
    entries = entries_of(current["compose"], running, current)
    assert {entry["action"] for entry in entries.values()} == {"unchanged"}
    assert not any(release.drift(name, one, current) for name, one in running.items())
    given: dict[str, Any] = {"tag": None, "secrets": None, "verdict": GOOD, "who": "", "when": ""}
    made = release.make_record(
        numbers[0] + 1,
        stack,
        running,
        current["compose"],
        current,
        **given,
    )
    assert release.known_as(release.placed(made, records), records) == current


# What `docker stack deploy` prints, and whether it is worth another try.
REFUSALS: dict[str, tuple[str, bool]] = {
    "no leader": ("rpc error: code = Unknown desc = The swarm does not have a leader.", True),
    "the leader has gone": ("rpc error: code = Unavailable desc = transport is closing", True),
    "a slow manager": ("rpc error: code = DeadlineExceeded desc = context deadline", True),
    "another one wrote": ("rpc error: code = Unknown desc = update out of sequence", True),
    "below 4 MiB": (
        "rpc error: code = InvalidArgument desc = invalid memory value 2097152: Must be at least "
        "4MiB",
        False,
    ),
    "a mount twice": ("code = InvalidArgument desc = ContainerSpec: duplicate mount point", False),
    "no such network": ('network "x" is declared as external, but could not be found', False),
}


@pytest.mark.parametrize(("text", "passes"), REFUSALS.values(), ids=REFUSALS)
def test_only_temporary_swarm_errors_count_as_transient(text: str, passes: bool) -> None:
    assert transient.is_transient({"failed": True, "rc": 1, "stderr": text}) == passes


def test_the_record_of_a_file_that_docker_rejected_blocks_no_later_release() -> None:
    """The record of a failed release can hold an invalid file. The corrected release must still be
    recorded."""
    document = deployed()
    document["services"]["web"]["deploy"]["mode"] = "global"  # beside its replicas
    bad = {**record(), "number": 1, "verdict": "failed", "compose": document}
    assert release.known_as({**record(), "number": 2}, [bad]) is None
