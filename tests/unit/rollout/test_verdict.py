"""One row per rule of the verdict, on snapshots as the engine's interface returns them."""

from datetime import UTC, datetime
from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import epoch
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout import verdict
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.task_logs import Log
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.verdict import (
    Result,
    Snapshot,
    Verdict,
    Watch,
    describe,
    settled,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.verdict_report import (
    ServiceReport,
)

NOW = 1_800_000_000.0


def at(seconds: float) -> str:
    """A time so many seconds before NOW, as the engine writes it."""
    moment = datetime.fromtimestamp(NOW - seconds, UTC)
    return moment.strftime("%Y-%m-%dT%H:%M:%S.%f") + "789Z"


def service(update: str | None = None, **more: Any) -> dict[str, Any]:
    mode = more.get("mode", {"Replicated": {"Replicas": more.get("replicas", 2)}})
    template: dict[str, Any] = {
        "ContainerSpec": {"Image": "web:2@sha256:" + "a" * 64},
        "Placement": {"Constraints": more.get("constraints")},
    }
    if more.get("health"):
        template["ContainerSpec"]["Healthcheck"] = {"Test": ["CMD", "true"], "Interval": 10**9}
    if "restart" in more:
        template["RestartPolicy"] = {"Condition": more["restart"], "MaxAttempts": more.get("tries")}
    found: dict[str, Any] = {
        "ID": "svc",
        "Version": {"Index": 7},
        "Spec": {"Name": "shop_web", "Mode": mode, "TaskTemplate": template},
    }
    if update:
        found["UpdateStatus"] = {
            "State": update,
            "StartedAt": at(60),
            "Message": more.get("message", f"message of {update}"),
        }
    if "iteration" in more:
        found["JobStatus"] = {"JobIteration": {"Index": more["iteration"]}}
    return found


def task(name: str, state: str = "running", **more: Any) -> dict[str, Any]:
    """`age` is seconds since the state, `created` since the creation."""
    ended = state in ("failed", "rejected", "complete", "shutdown")
    age = more.get("age", 30)
    found: dict[str, Any] = {
        "ID": name,
        "ServiceID": "svc",
        "Slot": more.get("slot", 1),
        "NodeID": more.get("node", "n1"),
        "DesiredState": more.get("desired", "shutdown" if ended else "running"),
        "CreatedAt": at(more.get("created", age + 5)),
        "Status": {"State": state, "Timestamp": at(age), "Err": more.get("err")},
    }
    if state not in ("pending", "rejected"):
        found["Status"]["ContainerStatus"] = {"ContainerID": "c", "ExitCode": more.get("exit")}
    if "iteration" in more:
        found["JobIteration"] = {"Index": more["iteration"]}
    return found


def node(node_id: str, state: str = "ready", availability: str = "active") -> dict[str, Any]:
    return {
        "ID": node_id,
        "Spec": {"Role": "worker", "Availability": availability, "Labels": {}},
        "Description": {"Hostname": f"host-{node_id}"},
        "Status": {"State": state},
    }


NODES = [node("n1"), node("n2")]
GOOD = [task("a", slot=1), task("b", slot=2, node="n2")]
OLD = [task("old1", slot=1, age=900), task("old2", slot=2, age=900)]


def look(
    tasks: list[dict[str, Any]],
    old: list[dict[str, Any]] | None = None,
    nodes: list[dict[str, Any]] | None = None,
    before: int = 3,
    started: float = 20,
    services: list[dict[str, Any]] | None = None,
    wanted: list[str] | None = None,
    **more: Any,
) -> dict[str, Result]:
    """`tasks` are of the present spec, `old` are not; `started`: seconds before NOW."""
    watch = Watch("shop", {"web": before}, wanted=wanted, started=NOW - started)
    snapshot = Snapshot(
        services=[service(**more)] if services is None else services,
        tasks=[*tasks, *(old or [])],
        current=frozenset(t["ID"] for t in tasks),
        nodes=NODES if nodes is None else nodes,
        now=NOW,
    )
    return watch.evaluate(snapshot)


GLOBAL: dict[str, Any] = {"Global": {}}
JOB = {"ReplicatedJob": {"MaxConcurrent": 1, "TotalCompletions": 2}}
DONE = [task("a", "complete", slot=1, iteration=3), task("b", "complete", slot=2, iteration=3)]
RETRIED = {"mode": {"ReplicatedJob": {}}, "restart": "on-failure", "tries": 1}
CRASHES = [task(f"f{i}", "failed", age=9 - i, created=10 - i, err="exit (1)") for i in range(5)]

# Each row: arguments of look(), then verdict, whether it is final, tasks that count, a piece of
# the message.
RULES: dict[str, tuple[dict[str, Any], str, bool, int, str]] = {
    "new service, all run": ({"tasks": GOOD}, "converged", True, 2, "all tasks run"),
    # The monitor is Swarm's default of 5 s here.
    "completed, but a task of it ended, and its successor is young": (
        {
            "tasks": [
                *GOOD[:1],
                task("u", "complete", slot=2, age=4, exit=0, created=30),
                task("b", slot=2, age=4),
            ],
            "health": True,
            "update": "completed",
        },
        "pending",
        False,
        2,
        "and some of this release ended before",
    ),
    "completed, a task of it ended, and its successor holds": (
        {
            "tasks": [
                *GOOD[:1],
                task("u", "complete", slot=2, age=7, exit=0, created=30),
                task("b", slot=2, age=6),
            ],
            "health": True,
            "update": "completed",
        },
        "converged",
        True,
        2,
        "all tasks run",
    ),
    "completed, and what ended before it began is not a doubt": (
        {
            "tasks": [
                *GOOD[:1],
                task("u", "complete", slot=2, age=70, exit=0, created=90),
                task("b", slot=2, age=1),
            ],
            "health": True,
            "update": "completed",
        },
        "converged",
        True,
        2,
        "all tasks run",
    ),
    "new service, not for long": (
        {"tasks": [GOOD[0], task("b", slot=2, age=1)]},
        "pending",
        False,
        2,
        "not for long yet",
    ),
    "a node's clock is ahead by an hour": (
        {"tasks": [GOOD[0], task("b", slot=2, age=-3600)]},
        "converged",
        True,
        2,
        "",
    ),
    "the update is completed: Swarm has monitored it": (
        {"tasks": [GOOD[0], task("b", slot=2, age=1)], "update": "completed", "health": True},
        "converged",
        True,
        2,
        "",
    ),
    "all run but the update is still monitored": (
        {"tasks": GOOD, "update": "updating"},
        "pending",
        False,
        2,
        "is being updated",
    ),
    "no update status yet, only old tasks run": (
        {"tasks": [], "old": OLD},
        "pending",
        False,
        0,
        "2 of the release before it still run",
    ),
    "no update status, new tasks run beside old ones": (
        {"tasks": GOOD, "old": OLD},
        "pending",
        False,
        2,
        "2 of the release before it still run",
    ),
    "old tasks that are to stop do not count": (
        {"tasks": GOOD, "old": [task("o", slot=1, desired="shutdown")]},
        "converged",
        True,
        2,
        "",
    ),
    "rolled back": (
        {"tasks": GOOD, "update": "rollback_completed"},
        "rolled_back",
        True,
        2,
        "message of rollback_completed",
    ),
    "rollback under way": (
        {"tasks": GOOD, "update": "rollback_started"},
        "rolled_back",
        False,
        2,
        "is being rolled back",
    ),
    "rollback stopped": (
        {"tasks": GOOD[:1], "update": "rollback_paused"},
        "paused",
        True,
        1,
        "the rollback itself stopped",
    ),
    "paused": (
        {"tasks": GOOD[:1], "old": OLD[1:], "update": "paused"},
        "paused",
        True,
        1,
        "message of paused",
    ),
    "stale pause of a service that was not updated": (
        {"tasks": GOOD[:1], "old": OLD[1:], "update": "paused", "before": 7},
        "converged",
        True,
        2,
        "an earlier update is paused",
    ),
    "stale rollback of a service that was not updated": (
        {"tasks": GOOD, "update": "rollback_completed", "before": 7},
        "converged",
        True,
        2,
        "an earlier update is rollback completed",
    ),
    "unchanged, but an update is under way": (
        {"tasks": GOOD[:1], "old": OLD[1:], "update": "updating", "before": 7},
        "pending",
        False,
        1,
        "is not done yet",
    ),
    "unchanged, but a rollback is under way": (
        {"tasks": GOOD[:1], "old": OLD[1:], "update": "rollback_started", "before": 7},
        "rolled_back",
        False,
        1,
        "is being rolled back",
    ),
    "unchanged, but a task is missing": (
        {"tasks": GOOD[:1], "before": 7},
        "pending",
        False,
        1,
        "not all tasks run yet",
    ),
    "fits nowhere": (
        {
            "tasks": [
                GOOD[0],
                task("b", "pending", slot=2, node="", err="no suitable node (2 nodes full)"),
            ]
        },
        "pending",
        False,
        1,
        "waits for a suitable node: no suitable node",
    ),
    "failed before, now fits nowhere": (
        {
            "tasks": [
                GOOD[0],
                task("f", "failed", slot=2, age=50, created=60),
                task("b", "pending", slot=2, node="", age=5, err="no suitable node"),
            ]
        },
        "pending",
        False,
        1,
        "waits for a suitable node",
    ),
    "starting": (
        {"tasks": [GOOD[0], task("b", "starting", slot=2)]},
        "pending",
        False,
        1,
        "others are starting",
    ),
    "fails and starts again": (
        {"tasks": [GOOD[0], CRASHES[4] | {"Slot": 2}, task("b", "starting", slot=2, age=1)]},
        "failed",
        False,
        1,
        "its tasks fail",
    ),
    "fails again and again": (
        {"tasks": [task("a", "starting", age=0), *CRASHES]},
        "failed",
        True,
        0,
        "keep failing",
    ),
    "failures of long ago are no reason to give up": (
        {"tasks": [task("a", "starting", age=0), *CRASHES], "started": 3},
        "failed",
        False,
        0,
        "its tasks fail",
    ),
    "failed in the past, runs now": ({"tasks": [*GOOD, *CRASHES]}, "converged", True, 2, ""),
    "exited with 0 under on-failure": (
        {"tasks": [GOOD[0], task("b", "complete", slot=2, created=700)], "restart": "on-failure"},
        "failed",
        True,
        1,
        "'on-failure' never starts it again",
    ),
    # A script that creates buckets, as a service that is not to start again.
    "work that has ended": (
        {
            "tasks": [task("a", "complete", slot=1), task("b", "complete", slot=2)],
            "restart": "none",
        },
        "converged",
        True,
        0,
        "its work has ended",
    ),
    "work that has ended, for which Swarm paused its update": (
        {
            "tasks": [task("a", "complete", slot=1), task("b", "complete", slot=2)],
            "restart": "none",
            "update": "paused",
        },
        "converged",
        True,
        0,
        "its work has ended",
    ),
    "work that has ended, for which Swarm takes its update back": (
        {
            "tasks": [task("a", "complete", slot=1), task("b", "complete", slot=2)],
            "restart": "none",
            "update": "rollback_started",
        },
        "rolled_back",
        False,
        0,
        "is being rolled back",
    ),
    "work that has ended in part": (
        {"tasks": [task("a", "complete", slot=1), GOOD[1]], "restart": "none"},
        "failed",
        False,
        1,
        "",
    ),
    "a server that ended after days": (
        {
            "tasks": [
                task("a", "complete", slot=1, created=90000),
                task("b", "complete", slot=2, created=90000),
            ],
            "restart": "none",
        },
        "failed",
        True,
        0,
        "'none' never starts it again",
    ),
    "work that has ended under on-failure": (
        {"tasks": [task("a", "complete")], "replicas": 1, "restart": "on-failure"},
        *("converged", True, 0, "its work has ended"),
    ),
    "a server with a health check that ended under on-failure": (
        {"tasks": [task("a", "complete")], "replicas": 1, "restart": "on-failure", "health": True},
        *("failed", True, 0, "'on-failure' never starts it again"),
    ),
    "a job that may try again": (
        {"tasks": [task("a", "failed", exit=1)], **RETRIED},
        *("failed", False, 0, ""),
    ),
    "a job that has used up its attempts": (
        {"tasks": [task("a", "failed", exit=1, age=50), task("b", "failed", exit=1)], **RETRIED},
        *("failed", True, 0, "2 times"),
    ),
    "a server that ended when it was asked to": (
        {
            "tasks": [
                task("a", "complete", slot=1, created=700),
                task("b", "complete", slot=2, created=700),
            ],
            "restart": "on-failure",
        },
        "failed",
        True,
        0,
        "'on-failure' never starts it again",
    ),
    "a server with a health check that has ended": (
        {
            "tasks": [task("a", "complete", slot=1), task("b", "complete", slot=2)],
            "restart": "none",
            "health": True,
        },
        "failed",
        True,
        0,
        "'none' never starts it again",
    ),
    "exited with 0 under any": (
        {"tasks": [GOOD[0], task("b", "complete", slot=2)], "restart": "any", "health": True},
        "failed",
        False,
        1,
        "its tasks fail",
    ),
    "exited with 0 during an update: Swarm decides": (
        {
            "tasks": [GOOD[0], task("b", "complete", slot=2)],
            "restart": "on-failure",
            "update": "updating",
        },
        "failed",
        False,
        1,
        "",
    ),
    "failed under none": (
        {"tasks": [GOOD[0], task("b", "failed", slot=2)], "restart": "none"},
        "failed",
        True,
        1,
        "'none' never starts it again",
    ),
    "an update that waits for a task on a lost node": (
        {
            "tasks": [GOOD[0], task("b", "assigned", slot=2, node="n2")],
            "old": [task("old2", slot=2, age=900)],
            "nodes": [node("n1"), node("n2", "down")],
            "update": "updating",
        },
        "pending",
        False,
        1,
        "it has tasks on host-n2, which the swarm does not reach",
    ),
    "a lost node's tasks do not count": (
        {"tasks": GOOD, "nodes": [node("n1"), node("n2", "down")]},
        "pending",
        False,
        1,
        "",
    ),
    "more tasks than asked for": ({"tasks": GOOD, "replicas": 1}, "pending", False, 2, ""),
    "zero replicas": ({"tasks": [], "replicas": 0}, "converged", True, 0, ""),
    "global": (
        {"tasks": [task("a", slot=0), task("b", slot=0, node="n2")], "mode": GLOBAL},
        "converged",
        True,
        2,
        "",
    ),
    "global, one node has none": (
        {"tasks": [task("a", slot=0)], "mode": GLOBAL},
        "pending",
        False,
        1,
        "",
    ),
    "global, a drained and a down node need none": (
        {
            "tasks": [task("a", slot=0)],
            "mode": GLOBAL,
            "nodes": [node("n1"), node("n2", availability="drain"), node("n3", "down")],
        },
        "converged",
        True,
        1,
        "",
    ),
    "global, a paused node keeps its task": (
        {
            "tasks": [task("a", slot=0), task("b", slot=0, node="n2")],
            "mode": GLOBAL,
            "nodes": [node("n1"), node("n2", availability="pause")],
        },
        "converged",
        True,
        2,
        "",
    ),
    "global with a constraint": (
        {
            "tasks": [task("a", slot=0)],
            "mode": GLOBAL,
            "constraints": ["node.hostname == host-n1"],
        },
        "converged",
        True,
        1,
        "",
    ),
    "job that completed one slot twice": (
        {"tasks": [DONE[0], task("b", "complete", iteration=3)], "mode": JOB, "iteration": 3},
        "pending",
        False,
        1,
        "",
    ),
    "job done": ({"tasks": DONE, "mode": JOB, "iteration": 3}, "converged", True, 2, ""),
    "job of an earlier run": (
        {"tasks": DONE, "mode": JOB, "iteration": 4},
        "pending",
        False,
        0,
        "",
    ),
    "job half done": (
        {
            "tasks": [DONE[0], task("b", slot=2, iteration=3)],
            "mode": JOB,
            "iteration": 3,
            "restart": "none",
        },
        "pending",
        False,
        1,
        "",
    ),
    "job failed": (
        {
            "tasks": [DONE[0], task("b", "failed", slot=2, iteration=3, exit=1)],
            "mode": JOB,
            "iteration": 3,
            "restart": "none",
        },
        "failed",
        True,
        1,
        "never starts it again",
    ),
    "not deployed at all": (
        {"tasks": [], "services": [], "wanted": ["web"]},
        "failed",
        True,
        0,
        "there is no such service",
    ),
}


@pytest.mark.parametrize(("given", "word", "final", "running", "piece"), RULES.values(), ids=RULES)
def test_each_service_state_yields_the_expected_verdict(
    given: dict[str, Any], word: str, final: bool, running: int, piece: str
) -> None:
    result = look(**given)["web"]
    assert (result.verdict, result.final, result.running) == (word, final, running)
    assert piece in result.message


def test_the_log_of_a_job_is_that_of_its_last_task() -> None:
    tasks = [{**DONE[0], "CreatedAt": at(10)}, {**DONE[1], "CreatedAt": at(20)}]
    assert look(tasks, mode=JOB, iteration=3)["web"].done_task == "a"
    assert look(GOOD)["web"].done_task is None


GLOBAL_JOB: dict[str, Any] = {"GlobalJob": {}}
BOTH = [task("a", slot=0), task("b", slot=0, node="n2")]
PAUSED = [node("n1"), node("n2", availability="pause")]
PUT_BACK = task("bad", "complete", age=20, created=25)
SSD = ["node.labels.ssd == true", "node.role == worker"]
# Each row: arguments of look(), then verdict, running and desired places, a piece of the message.
PLACES_COUNTED: dict[str, tuple[dict[str, Any], str, tuple[int, int], str]] = {
    "a paused node's task makes up for none": (
        {"tasks": BOTH[1:], "mode": GLOBAL, "nodes": PAUSED},
        "pending",
        (1, 2),
        "not all tasks run yet",
    ),
    "two on one node are one": (
        {"tasks": [BOTH[0], task("c", slot=0)], "mode": GLOBAL},
        "pending",
        (1, 2),
        "",
    ),
    "a paused node without a task needs none": (
        {"tasks": BOTH[:1], "mode": GLOBAL, "nodes": PAUSED},
        "converged",
        (1, 1),
        "",
    ),
    "a paused node keeps the task of the release before": (
        {"tasks": BOTH[:1], "old": [OLD[0] | {"NodeID": "n2"}], "mode": GLOBAL, "nodes": PAUSED},
        "converged",
        (1, 1),
        "all tasks run; the task of the release before stays on host-n2 (paused)",
    ),
    "an active node has the release before": (
        {"tasks": BOTH[:1], "old": [OLD[0] | {"NodeID": "n2"}], "mode": GLOBAL},
        "pending",
        (1, 2),
        "1 of the release before it still run",
    ),
    "a replicated service leaves a paused node": (
        {"tasks": GOOD, "old": [OLD[0] | {"NodeID": "n2"}], "nodes": PAUSED},
        "pending",
        (2, 2),
        "1 of the release before it still run",
    ),
    "no node meets the constraints": (
        {"tasks": [], "mode": GLOBAL, "constraints": SSD},
        "pending",
        (0, 0),
        "waits for a suitable node: no node that takes tasks meets node.labels.ssd == true and "
        "node.role == worker",
    ),
    "a constraint that Swarm does not know": (
        {"tasks": [], "mode": GLOBAL, "constraints": ["node.lables.ssd == true"]},
        "pending",
        (0, 0),
        "no node that takes tasks meets node.lables.ssd == true",
    ),
    "every node is away": (
        {"tasks": [], "mode": GLOBAL, "nodes": [node("n1", "down"), PAUSED[1]]},
        "pending",
        (0, 0),
        "waits for a suitable node: no node takes tasks",
    ),
    "a job that no node may do": (
        {"tasks": [], "mode": GLOBAL_JOB, "constraints": SSD, "iteration": 3},
        "pending",
        (0, 0),
        "waits for a suitable node",
    ),
    "a job, done on a node that was drained since": (
        {
            "tasks": [task("a", "complete", slot=0, iteration=3)],
            "mode": GLOBAL_JOB,
            "iteration": 3,
            "nodes": [node("n1", availability="drain")],
        },
        "converged",
        (1, 1),
        "",
    ),
    "a job, done there, makes up for none": (
        {
            "tasks": [task("a", "complete", slot=0, iteration=3)],
            "mode": GLOBAL_JOB,
            "iteration": 3,
            "nodes": [node("n1", availability="drain"), node("n2")],
        },
        "pending",
        (1, 2),
        "",
    ),
    # As rkll8 and exewv on the lab: the bad task ended while its successor started.
    "Swarm keeps a second one": (
        {"tasks": [*GOOD, task("c")], "before": 7, "old": [PUT_BACK]},
        "converged",
        (2, 2),
        "all tasks run",
    ),
    "a newer task of the release that was put back": (
        {"tasks": GOOD[:1], "before": 7, "old": [PUT_BACK]},
        "pending",
        (1, 2),
        "not all tasks run yet",
    ),
    "two of one slot are one": ({"tasks": [GOOD[0], task("c")]}, "pending", (1, 2), ""),
    "more than asked for": (
        {"tasks": GOOD, "replicas": 1},
        "pending",
        (2, 1),
        "has more running tasks than desired",
    ),
}


@pytest.mark.parametrize(
    ("given", "word", "places", "piece"), PLACES_COUNTED.values(), ids=PLACES_COUNTED
)
def test_the_verdict_counts_slots_and_nodes_instead_of_tasks(
    given: dict[str, Any], word: str, places: tuple[int, int], piece: str
) -> None:
    result = look(**given)["web"]
    assert (result.verdict, (result.running, result.desired)) == (word, places)
    assert piece in result.message


def test_a_global_service_without_an_eligible_node_is_final_after_30_seconds() -> None:
    watch = Watch("shop", {"web": 7}, started=NOW - 60)
    one = service(mode=GLOBAL, constraints=SSD)
    finals = [
        watch.evaluate(Snapshot([one], [], frozenset(), NODES, NOW - 60 + at))["web"].final
        for at in (0, 29, 30)
    ]
    assert finals == [False, False, True]


def test_a_converged_result_reports_its_nodes_digest_and_duration() -> None:
    result = look(GOOD)["web"]
    assert result.nodes == ("host-n1", "host-n2")
    assert ServiceReport(result, 0, Log()).to_json()["digest"] == "sha256:" + "a" * 64
    assert (result.desired, result.last_error, result.failed_task) == (2, None, None)
    assert describe("web", result, 12.4) == (
        "web: converged, 2/2 on host-n1, host-n2, 2@sha256:aaaaaaaaaaaa, after 12 s"
    )


def test_the_reason_for_a_rollback_is_kept_after_it_completes() -> None:
    named = "abcdefghijklmnopqrstuvwxy"
    reason = f"update rolled back due to failure or early termination of task {named}"
    culprit = task(named, "failed", age=10, err="task: non-zero exit (1)", node="n2")
    watch = Watch("shop", started=NOW - 60)
    for state, message in (("rollback_started", reason), ("rollback_completed", "completed")):
        result = watch.evaluate(
            Snapshot(
                services=[service(state, message=message)],
                tasks=[*GOOD, culprit, task("later", "failed", age=1, err="another")],
                current=frozenset({"a", "b"}),
                nodes=NODES,
                now=NOW,
            )
        )["web"]
    assert (result.verdict, result.final, result.message) == ("rolled_back", True, reason)
    assert result.failed_task == named
    assert result.last_error == "task: non-zero exit (1) (on host-n2)"


ERRORS: dict[str, tuple[dict[str, Any], str | None]] = {
    "the engine's words": (
        task("f", "failed", err="task: non-zero exit (1)"),
        "exit (1) (on host-n1)",
    ),
    "rejected": (task("f", "rejected", err="No such image: web:9"), "No such image: web:9"),
    "silent exit": (task("f", "complete", exit=0), "ended by itself with exit code 0"),
    "exit code only": (task("f", "failed", exit=137), "exit code 137"),
}


@pytest.mark.parametrize(("failed", "text"), ERRORS.values(), ids=ERRORS)
def test_last_error_gives_the_engine_message_or_the_exit_code(
    failed: dict[str, Any], text: str
) -> None:
    server = {**service(), "Endpoint": {"Ports": [{"TargetPort": 80}]}}
    result = look([GOOD[0], failed | {"Slot": 2}], services=[server])["web"]
    assert text in (result.last_error or "")


CHECKED = {"Test": ["CMD", "check"], "Interval": 5 * 10**9, "Retries": 3}
EXITS: dict[str, tuple[float, dict[str, Any] | None, str]] = {
    "at once": (2, CHECKED, "the process ended by itself with exit code 0"),
    "late enough to have been unhealthy": (
        20,
        CHECKED,
        "exit code 0 after 20 s: its health check failed and Swarm stopped it, "
        "or the process ended by itself",
    ),
    "late, without a health check": (20, None, "the process ended by itself with exit code 0"),
    "late, the check is off": (
        20,
        {"Test": ["NONE"]},
        "the process ended by itself with exit code 0",
    ),
}


@pytest.mark.parametrize(("lived", "check", "text"), EXITS.values(), ids=EXITS)
def test_a_late_exit_with_code_0_is_attributed_to_a_possible_health_failure(
    lived: float, check: dict[str, Any] | None, text: str
) -> None:
    found = service("rollback_completed")
    found["Spec"]["TaskTemplate"]["ContainerSpec"]["Healthcheck"] = check
    failed = task("f", "complete", exit=0, age=10, created=10 + lived)
    result = look([], [failed, *OLD], services=[found])["web"]
    assert result.last_error == f"{text} (on host-n1)"


def test_an_ended_task_names_its_container_only_if_its_node_is_reachable() -> None:
    """Its container and its node, which may be asked only while the swarm reaches it."""
    failed = task("f", "failed", exit=137, slot=2)
    failed["Status"]["ContainerStatus"]["ContainerID"] = "4c00"
    assert look([GOOD[0], failed])["web"].ended == ("4c00", "host-n1")
    failed["NodeID"] = "away"
    assert look([GOOD[0], failed])["web"].ended is None


def test_a_task_that_never_ran_is_not_chosen_for_its_log() -> None:
    waiting = task("b", "pending", slot=2, node="", err="no suitable node")
    assert look([GOOD[0], waiting])["web"].failed_task is None


def test_a_failure_before_the_update_is_not_reported_as_its_error() -> None:
    before = task("f", "failed", age=500, created=600, err="of the release before")
    result = look(GOOD, old=[before], update="rollback_completed")["web"]
    assert result.last_error is None


def test_results_cover_the_requested_services_or_else_all() -> None:
    assert list(look(GOOD, wanted=["web", "api"])) == ["web", "api"]
    assert list(look(GOOD)) == ["web"]


def test_the_duration_stops_growing_once_the_verdict_is_final() -> None:
    watch = Watch("shop", started=NOW - 40)

    def snapshot(now: float, tasks: list[dict[str, Any]]) -> Snapshot:
        return Snapshot([service()], tasks, frozenset(t["ID"] for t in tasks), NODES, now)

    watch.evaluate(snapshot(NOW - 30, GOOD[:1]))
    watch.evaluate(snapshot(NOW - 10, GOOD))
    watch.evaluate(snapshot(NOW, GOOD))
    assert watch.seconds("web") == 30.0
    watch.evaluate(snapshot(NOW, GOOD[:1]))
    assert watch.seconds("web") == 40.0


HOMELESS = task("b", "pending", slot=2, node="", err="no suitable node (1 node not available)")
# Which services were updated, web's second task at each look, whether the last look is the last.
PLACES: dict[str, tuple[set[str], list[dict[str, Any]], bool]] = {
    "none": (set(), [HOMELESS] * 3, True),
    "it": ({"web"}, [HOMELESS] * 3, False),
    "another, whose old tasks give their room back": ({"db"}, [HOMELESS] * 3, False),
    "not for long": (set(), [HOMELESS] * 2, False),
    "now and then": (set(), [HOMELESS, GOOD[1], HOMELESS], False),
    "it has a place and starts": (set(), [task("b", "preparing", slot=2)] * 3, False),
}


@pytest.mark.parametrize(("updated", "seconds", "final"), PLACES.values(), ids=PLACES)
def test_an_unschedulable_task_ends_the_wait_only_if_nothing_was_updated(
    updated: set[str], seconds: list[dict[str, Any]], final: bool
) -> None:
    web, db = service(), {**service(), "ID": "other"}
    db["Spec"] = {**db["Spec"], "Name": "shop_db"}
    before = {name: 6 if name in updated else 7 for name in ("web", "db")}
    watch = Watch("shop", before=before, wanted=["web"], started=NOW - 60)
    for at, second in enumerate(seconds):
        tasks = [GOOD[0], second]
        current = frozenset(one["ID"] for one in tasks)
        snapshot = Snapshot([web, db], tasks, current, NODES, NOW - 60 + 16 * at)
        found = watch.evaluate(snapshot)["web"]
    assert (found.verdict, found.final) == ("pending", final)


@pytest.mark.parametrize(
    ("words", "worst"),
    [
        (["converged", "converged"], "converged"),
        (["converged", "pending", "paused"], "paused"),
        (["rolled_back", "failed"], "failed"),
        (["paused", "rolled_back"], "rolled_back"),
        ([], "converged"),
    ],
    ids=["good", "paused", "failed", "rolled back", "no services"],
)
def test_the_overall_verdict_is_the_worst_service_verdict(words: list[str], worst: str) -> None:
    assert Verdict.worst(map(Verdict, words)) == worst


# What a manager has of it (Docker 20.10): whether it was the kernel, for memory, is not in it.
KILLED = {
    "with a limit": ("task: non-zero exit (137)", 2**27, ", killed; its memory limit is 128 MiB ("),
    "without one": ("task: non-zero exit (137)", 0, "exit (137), killed (on"),
    "for its health": ("task: non-zero exit (137): unhealthy", 2**27, "(137): unhealthy (on"),
    "by itself": ("task: non-zero exit (1)", 2**27, "exit (1) (on"),
}


@pytest.mark.parametrize(("error", "limit", "text"), KILLED.values(), ids=KILLED)
def test_the_error_of_a_killed_task_names_its_memory_limit(
    error: str, limit: int, text: str
) -> None:
    failed = task("a", "failed", err=error)
    failed["Spec"] = {"Resources": {"Limits": {"MemoryBytes": limit}} if limit else {}}
    seen = Snapshot([service(replicas=1)], [failed], frozenset({"a"}), [node("n1")], NOW)
    assert text in (Watch("s", started=NOW).evaluate(seen).popitem()[1].last_error or "")


def test_epoch_parses_engine_timestamps_and_returns_zero_for_unset_ones() -> None:
    assert epoch("2026-11-22T21:00:00.123456789Z") == pytest.approx(1795381200.123456)
    assert epoch("2026-11-22T21:00:00Z") == 1795381200
    assert epoch("0001-01-01T00:00:00Z") == 0
    assert epoch("") == 0


def test_every_verdict_has_a_rule() -> None:
    assert {row[1] for row in RULES.values()} == set(Verdict)


STORIES: dict[str, tuple[dict[str, Any], list[str]]] = {
    "good": (
        {
            "tasks": [
                task("a", age=50, created=56),
                task("b", slot=2, node="n2", age=30, created=37),
            ]
        },
        [
            "   0.0 s  web: the update begins",
            "  10.0 s  web.1 runs on host-n1, 6.0 s after its creation",
            "  30.0 s  web.2 runs on host-n2, 7.0 s after its creation",
        ],
    ),
    "bad": (
        {"tasks": [task("a", "failed", age=40, created=50, err="exit (1)"), *OLD]},
        ["   0.0 s  web: the update begins", "  20.0 s  web.1 ended on host-n1: exit (1)"],
    ),
    "waits": (
        {"tasks": [task("a", "pending", node="", age=40, created=50, err="no room")]},
        ["   0.0 s  web: the update begins", "  20.0 s  web.1 is pending: no room"],
    ),
    "not touched": ({"tasks": [task("a", age=50, created=56)], "before": {"web": 7}}, []),
}


@pytest.mark.parametrize(("given", "expected"), STORIES.values(), ids=STORIES)
def test_the_timeline_lists_the_task_events_of_an_update(
    given: dict[str, Any], expected: list[str]
) -> None:
    snapshot = Snapshot([service("completed")], given["tasks"], frozenset(), NODES, NOW)
    watch = Watch("shop", given.get("before", {"web": 3}))
    assert watch.timeline(snapshot) == expected


def test_an_update_already_in_progress_is_followed_to_its_end() -> None:
    watch = Watch("shop", {"web": 7})
    tasks = [GOOD[0], OLD[1]]

    def look_at(update: str) -> Result:
        snapshot = Snapshot([service(update)], tasks, frozenset({"a"}), NODES, NOW)
        return watch.evaluate(snapshot)["web"]

    assert look_at("updating").verdict == "pending"
    assert look_at("paused").verdict == "paused"


# Each row: tasks of the present spec, the version index before, whether one look is enough.
SETTLED: dict[str, tuple[list[dict[str, Any]], int, bool]] = {
    "all run": (GOOD, 7, True),
    "one is missing": (GOOD[:1], 7, False),
    "one is young, and its service was updated": (
        [GOOD[0], task("b", slot=2, age=1, created=1)],
        6,
        False,
    ),
    "none runs": ([], 7, False),
}


@pytest.mark.parametrize(("tasks", "before", "enough"), SETTLED.values(), ids=SETTLED)
def test_one_snapshot_suffices_only_if_all_tasks_run_stably(
    tasks: list[dict[str, Any]], before: int, enough: bool
) -> None:
    ids = frozenset(one["ID"] for one in tasks)
    watch = Watch("shop", {"web": before}, started=NOW)
    outcome = settled(watch, Snapshot([service()], tasks, ids, NODES, NOW))
    assert (outcome is not None) == enough
    if outcome:
        assert (outcome["verdict"], outcome["timeline"]) == ("converged", [])
        assert outcome["services"]["web"]["running"] == 2


# Without a health check nothing but time says that a task is well; Swarm's monitor is 5 s unless a
# service names another.
BLIND: dict[str, tuple[float, float | None, dict[str, Any], str]] = {
    "it would have died after 8 s": (7, None, {}, "pending"),
    "it has lived longer than that": (11, None, {}, "converged"),
    "the monitor is not over": (20, 30, {}, "pending"),
    "the monitor is over": (31, 30, {}, "converged"),
    "completed, says Swarm, after its 5 s": (7, None, {"update": "completed"}, "pending"),
    "with a health check": (4, 30, {"health": True}, "converged"),
}


@pytest.mark.parametrize(("age", "monitor", "more", "word"), BLIND.values(), ids=BLIND)
def test_without_a_health_check_tasks_must_outlive_the_monitor_period(
    age: float, monitor: float | None, more: dict[str, Any], word: str
) -> None:
    found = service(**more)
    if monitor:
        found["Spec"]["UpdateConfig"] = {"Monitor": int(monitor * 1e9)}
    tasks = [task("a", slot=1, age=age), task("b", slot=2, age=age)]
    assert look(tasks, services=[found])["web"].verdict == word


WAITS: dict[str, tuple[float, float, str, bool]] = {
    "five failures in 24 s, for a database that needs 40": (24, 90, "failed", False),
    "it has had its time": (91, 90, "failed", True),
    "no patience": (24, 0, "failed", True),
}


@pytest.mark.parametrize(("since", "patience", "word", "final"), WAITS.values(), ids=WAITS)
def test_repeated_failures_are_final_only_after_the_grace_period(
    since: float, patience: float, word: str, final: bool
) -> None:
    watch = Watch("shop", {}, started=NOW - since, patience=patience)
    tasks = [GOOD[0], *(one | {"Slot": 2} for one in CRASHES)]
    snapshot = Snapshot([service()], tasks, frozenset(t["ID"] for t in tasks), NODES, NOW)
    result = watch.evaluate(snapshot)["web"]
    assert (result.verdict, result.final) == (word, final)


@pytest.mark.parametrize(
    ("failed_again", "word", "final"), [(False, "failed", False), (True, "failed", True)]
)
def test_early_failures_do_not_end_the_wait_for_a_task_that_is_starting(
    failed_again: bool, word: str, final: bool
) -> None:
    """Pulls fail while the registry is down. A slow pull that starts afterwards still gets its
    time."""
    watch = Watch("shop", {}, started=NOW - 30, patience=90)
    early = [GOOD[0], *(one | {"Slot": 2} for one in CRASHES)]
    late = [*early, task("pulling", "preparing", slot=2, age=-100)]
    late += [task("again", "rejected", slot=2, age=-90)] if failed_again else []
    for tasks, now in ((early, NOW), (late, NOW + 120)):
        snapshot = Snapshot([service()], tasks, frozenset(t["ID"] for t in tasks), NODES, now)
        result = watch.evaluate(snapshot)["web"]
    assert (result.verdict, result.final) == (word, final)


def crashing(*ages: float) -> list[dict[str, Any]]:
    return [task(f"e{age}", "failed", slot=2, age=age, created=age + 3) for age in ages]


ILL: dict[str, tuple[list[dict[str, Any]], str | None]] = {
    "all is well": (GOOD, None),
    "a task is missing": (GOOD[:1], "web: pending, 1/2"),
    "no place for one": (
        [GOOD[0], task("b", "pending", slot=2, node="", err="no suitable node")],
        "no suitable node",
    ),
    "it runs just now": ([*GOOD, *crashing(60, 120)], "keep exiting"),
    "it ended once": ([*GOOD, *crashing(60)], None),
    "that was long ago": ([*GOOD, *crashing(700, 800)], None),
}


@pytest.mark.parametrize(("tasks", "piece"), ILL.values(), ids=ILL)
def test_services_that_are_unhealthy_before_a_release_are_listed(
    tasks: list[dict[str, Any]], piece: str | None
) -> None:
    snapshot = Snapshot([service()], tasks, frozenset(t["ID"] for t in tasks), NODES, NOW)
    found = verdict.unhealthy_services("shop", ["web", "not there"], snapshot)
    assert list(found) == (["web"] if piece else [])
    assert (piece or "") in found.get("web", "")


WAITING: dict[str, tuple[list[dict[str, Any]], list[str]]] = {
    "its node is down": ([GOOD[0], task("b", "pending", slot=2, node="")], ["web"]),
    "before the delay of its restart": (
        [task("b", "pending", slot=2, node="", desired="ready")],
        ["web"],
    ),
    "that was before it was scaled down": ([task("b", "pending", desired="shutdown")], []),
    "it ends again and again": ([*GOOD, *crashing(60, 120)], []),
    "it has one too many": ([*GOOD, task("c")], []),
}


@pytest.mark.parametrize(("tasks", "expected"), WAITING.values(), ids=WAITING)
def test_only_services_with_a_task_waiting_for_a_node_are_unscheduled(
    tasks: list[dict[str, Any]], expected: list[str]
) -> None:
    """An update would make Swarm forget the task; for all others it may end what is left over."""
    snapshot = Snapshot([service()], tasks, frozenset(t["ID"] for t in tasks), NODES, NOW)
    assert verdict.unscheduled_services("shop", snapshot) == expected


def test_the_stack_verdict_ignores_services_that_were_already_unhealthy() -> None:
    results = {
        "web": Result(Verdict.CONVERGED, True, 2, 2, "all tasks run"),
        "sick": Result(Verdict.FAILED, False, 2, 0, "its tasks fail"),
        "recovered": Result(Verdict.CONVERGED, True, 1, 1, "all tasks run"),
    }
    watch, snapshot = Watch("shop", wanted=list(results)), Snapshot([], [], frozenset(), [], NOW)
    watch.evaluate(snapshot)
    made = watch.report(results, snapshot, {}, 1.0, ["sick", "recovered"]).to_json()
    assert (made["verdict"], made["ill_before"]) == ("converged", ["sick"])
    assert made["services"]["sick"]["verdict"] == "failed"
    assert watch.report(results, snapshot, {}).verdict is Verdict.FAILED
    assert type(made["verdict"]) is type(made["services"]["web"]["verdict"]) is str


@pytest.mark.parametrize(
    ("error", "on", "unpulled"),
    [
        pytest.param("No such image: web:9", "n1", ("f", "host-n1"), id="no image"),
        pytest.param("No such image: web:9", "away", None, id="its node is not reached"),
        pytest.param("invalid mount config", "n1", None, id="another cause"),
    ],
)
def test_a_task_without_its_image_is_named_with_its_node(
    error: str, on: str, unpulled: tuple[str, str] | None
) -> None:
    result = look([GOOD[0], task("f", "rejected", err=error, slot=2, node=on)])["web"]
    assert (result.unpulled, result.ended) == (unpulled, None)


# Each row: the age of the only task, the update's state, the replicas, and the pause.
PAUSES: dict[str, tuple[float, str, int, float]] = {
    "long before the end": (1, "completed", 1, 1.0),
    "just before our 10 s end": (9.7, "completed", 1, 0.3),
    "just before Swarm's 5 s end": (4.6, "updating", 1, 0.4),
    "Swarm is a little late": (5.1, "updating", 1, 0.1),
    "Swarm is very late": (30, "updating", 1, 1.0),
    "a task is missing": (9.7, "completed", 2, 1.0),
}


@pytest.mark.parametrize(("age", "update", "replicas", "pause"), PAUSES.values(), ids=PAUSES)
def test_the_next_snapshot_is_taken_when_monitoring_ends(
    age: float, update: str, replicas: int, pause: float
) -> None:
    results = look([task("a", age=age)], update=update, replicas=replicas)
    assert verdict.next_pause(results.values(), NOW) == pytest.approx(pause, abs=0.001)


@pytest.mark.parametrize(("age", "is_reported"), [(600, False), (1, True)])
def test_a_started_service_is_not_blamed_for_failures_before_its_stop(age, is_reported):
    started = service(replicas=1) | {"CreatedAt": at(900), "UpdatedAt": at(10)}
    tasks = [task("a", "failed", age=age, err="exit"), task("b", "starting", age=0)]
    seen, watch = (
        Snapshot([started], tasks, frozenset("ab"), NODES, NOW),
        Watch("shop", started=NOW),
    )
    results = watch.evaluate(seen)
    assert bool(results["web"].last_error) == is_reported
    assert bool(watch.crashed_tasks(results, seen)) == is_reported
    assert (results["web"].verdict == "failed") == is_reported


@pytest.mark.parametrize(
    ("updated", "state", "verdict"),
    [("db", "down", "converged"), ("web", "down", "pending"), ("db", "ready", "pending")],
)
def test_an_unchanged_service_whose_node_dies_does_not_hold_the_release(
    updated: str, state: str, verdict: str
) -> None:
    web, db = service(), {**service(), "ID": "other"}
    db["Spec"] = {**db["Spec"], "Name": "shop_db"}
    before = {name: 6 if name == updated else 7 for name in ("web", "db")}
    tasks = [HOMELESS, {**HOMELESS, "ID": "a", "Slot": 1}]
    nodes = [{**one, "Status": {"State": state}} for one in NODES]
    snapshot = Snapshot([web, db], tasks, frozenset("ab"), nodes, NOW)
    watch = Watch("shop", before=before, wanted=["web"], started=NOW - 60)
    report = watch.report(watch.evaluate(snapshot), snapshot, {}).to_json()
    excused = ["web"] if verdict == "converged" else []
    assert (report["verdict"], report["ill_before"]) == (verdict, excused)
