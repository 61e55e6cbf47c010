"""Each receiver hears once of a problem that lasts, and once of its end."""

import json
import time

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.model import stopped
from ansible_collections.monsterstack.swarm.plugins.module_utils.results.notifications import (
    Receiver,
    request,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.route_result import (
    RouteResult,
    State,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.watch import problems
from ansible_collections.monsterstack.swarm.plugins.module_utils.watch.incidents import (
    Observation,
    Problem,
    advanced,
)

FIRST, SECOND = Receiver("webhook", "https://a.test/1"), Receiver("ntfy", "https://b.test/2")
LOOKS = {
    "x": Observation({"key": Problem("down", "", patience=120)}),
    ".": Observation(),
    "?": Observation(unknown=frozenset({"key"})),
}
NOW = 1_800_000_000


def messages(looks, unreachable=()):
    """Return (minute, kind, succeeded) of each message. SECOND is down in `unreachable` minutes."""
    incidents, sent = {}, []
    for minute, look in enumerate(looks):

        def send(receiver, event, minute=minute):
            is_taken = receiver is FIRST or minute not in unreachable
            sent.extend([(minute, receiver.kind, event["succeeded"])] * is_taken)
            return is_taken

        incidents = advanced(incidents, LOOKS[look], [FIRST, SECOND], send, 60 * minute)
    assert not incidents
    return sent


@pytest.mark.parametrize(
    ("looks", "expected"),
    [
        ("xx.xx.", []),
        ("xxxxx..", [(2, False), (5, True)]),
        ("xxx??.", [(2, False), (5, True)]),
        ("xxx.xxx.", [(2, False), (3, True), (6, False), (7, True)]),
    ],
    ids=["brief", "lasting", "unchecked is not resolved", "twice"],
)
def test_a_lasting_problem_is_told_once_with_its_end(looks, expected):
    assert [(at, ended) for at, kind, ended in messages(looks) if kind == "webhook"] == expected


def test_a_receiver_that_is_down_gets_its_messages_later():
    sent = messages("xxxx...", unreachable={2, 4})
    assert sent == [
        (2, "webhook", False),
        (3, "ntfy", False),
        (4, "webhook", True),
        (5, "ntfy", True),
    ]


def test_only_failures_includes_the_end_of_a_problem_and_a_heartbeat_gets_no_message():
    event = {"title": "Resolved", "text": "", "succeeded": True, "problem": "key", "url": None}
    assert json.loads(request(Receiver("webhook", "u", only_failures=True), event)[1]) == event
    assert request(Receiver("heartbeat", "u"), event) is None


@pytest.mark.parametrize(
    ("jobs", "titles"),
    [
        ({}, []),
        ({"backup": {"succeeded": NOW - 60, "max_age": 3600}}, []),
        ({"backup": {"configured": NOW - 60, "max_age": 3600}}, []),
        ({"backup": {"configured": NOW - 9000, "max_age": 3600}}, ["m1: the backup is overdue"]),
        (
            {"backup": {"succeeded": 1, "max_age": 1, "errors": ["a row's secret"]}},
            ["m1: the backup has failed"],
        ),
        ({"drill": {"errors": ["a row's secret"]}}, ["m1: the drill has failed"]),
    ],
    ids=["no backups", "fresh", "new", "never", "failed", "drill"],
)
def test_a_nodes_backups_are_reported_without_their_errors(jobs, titles):
    seen = problems.of_backups("m1", jobs, NOW)
    assert [problem.title for problem in seen.problems.values()] == titles
    assert "secret" not in repr(seen)


def test_only_the_primarys_node_reports_postgres():
    members = [{"name": "m1", "role": "primary"}, {"name": "m2", "role": "synchronous"}]
    status = {"archive": {"waiting_bytes": 0}, "has_repository": True, "members": members}
    report = {"status": status, "findings": [{"rule": "postgres-drill"}]}
    assert list(problems.of_postgres("m1", report).problems) == ["postgres-drill"]
    assert problems.of_postgres("m2", report) == Observation(unknown={"postgres-drill"})


def task(state, age, node="n1", number=1):
    at = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(NOW - age))
    status = {"State": state, "Timestamp": at}
    return {"ServiceID": "s", "NodeID": node, "Slot": number, "CreatedAt": at, "Status": status}


def spec(replicas=1, condition="any", **labels):
    return {
        "Name": "shop_db",
        "Labels": {"com.docker.stack.namespace": "shop", **labels},
        "Mode": {"Replicated": {"Replicas": replicas}},
        "TaskTemplate": {"RestartPolicy": {"Condition": condition}},
    }


@pytest.mark.parametrize(
    ("service", "tasks", "is_down"),
    [
        (spec(), [task("running", 60)], False),
        (spec(2), [task("running", 60), task("failed", 5, number=2)], False),
        (spec(), [task("failed", 9), task("running", 3)], True),
        (spec(), [task("running", 600, node="dead")], True),
        (spec(), [task("pending", 600)], True),
        (spec(condition="none"), [task("complete", 600)], False),
        (spec(0), [task("shutdown", 600)], False),
        (stopped.stopped(spec()), [], False),
        (stopped.stopped(spec(**{stopped.RESTORING: "n1"})), [], True),
    ],
    ids=["up", "half", "crashing", "lost", "pending", "script", "zero", "stopped", "restoring"],
)
def test_a_service_is_down_without_a_stable_task(service, tasks, is_down):
    nodes = [
        {"ID": "n1", "Status": {"State": "ready"}},
        {"ID": "dead", "Status": {"State": "down"}},
    ]
    services = [{"ID": "s", "Spec": service}]
    assert bool(problems.of_services(services, tasks, nodes, [], NOW).problems) == is_down
    assert not problems.of_services(services, tasks, nodes, ["shop"], NOW).problems


def test_a_route_that_cannot_be_checked_is_neither_down_nor_resolved():
    seen = problems.of_routes([RouteResult("shop", "web", state.value, state) for state in State])
    down = {"server_error", "redirect_loop", "unreachable", "no_route", "edge_down"}
    assert seen.problems.keys() == {f"route/{name}" for name in down}
    assert seen.unknown == {"route/unchecked"}
