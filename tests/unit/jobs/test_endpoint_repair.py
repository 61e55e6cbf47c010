"""The repair of lost endpoints, on a simulated swarm whose leader is n1."""

import copy
import time
from unittest.mock import Mock

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import lock
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import EngineError
from ansible_collections.monsterstack.swarm.plugins.module_utils.jobs import (
    endpoint_calls,
    endpoint_node,
    endpoint_repair,
    endpoint_report,
    endpoint_state,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.postgres import (
    quorum as postgres_quorum,
)

NODES = ("n1", "n2", "n3")
EARLIER = "2020-01-01T00:00:00Z"
VOLUME = {"ContainerSpec": {"Mounts": [{"Type": "volume", "Source": "data"}]}}
ON_FAILURE = {"RestartPolicy": {"Condition": "on-failure"}}
NEVER = {"RestartPolicy": {"Condition": "none"}}
PORT = {"EndpointSpec": {"Ports": [{"PublishMode": "ingress"}]}}
HOST_PORT = {"EndpointSpec": {"Ports": [{"PublishMode": "host"}]}}
START_FIRST = {"UpdateConfig": {"Order": "start-first"}}


class Swarm:
    """One global service. A task's ID is its node's name, with a + for each replacement."""

    def __init__(self):
        self.now = time.time()
        self.spec = {"Name": "web", "Mode": {"Global": {}}, "TaskTemplate": {"ContainerSpec": {}}}
        self.tasks = {node: node for node in NODES}
        self.lost = {"n2": NODES}  # the nodes that lack each task
        self.leader, self.update, self.refusal = "n1", "completed", ""
        self.has_quorum = self.restarts = True
        self.unhealthy = self.partitioned = self.unresponsive = self.anonymous = ()
        self.configs, self.stopped, self.orders = [], [], []
        self.meanwhile = lambda: None

    def sleep(self, seconds):
        self.now += seconds
        self.meanwhile()

    def get(self, path, filters=None):
        if path == "/configs":
            return [one for one in self.configs if filters["label"][0] in one["Spec"]["Labels"]]
        if path == "/services":
            service = {"ID": "s", "Spec": self.spec, "UpdateStatus": {"State": self.update}}
            return [] if filters else [{**service, "Version": {"Index": 1}}]
        if path == "/nodes":
            return [
                {
                    "ID": node,
                    "UpdatedAt": EARLIER,
                    "Description": {"Hostname": node},
                    "Status": {"State": "ready"},
                    "Spec": {"Availability": "active"},
                    "ManagerStatus": {"Leader": node == self.leader},
                }
                for node in NODES
            ]
        return [
            {
                "ID": task,
                "ServiceID": "s",
                "NodeID": node,
                "DesiredState": "running",
                "Status": {
                    "State": "running",
                    "Timestamp": EARLIER,
                    "ContainerStatus": {"ContainerID": task},
                },
                "NetworksAttachments": [
                    {"Network": {"ID": "net", "DriverState": {"Name": "overlay"}}}
                ],
            }
            for node, task in self.tasks.items()
        ]

    def post(self, path, body, **_query):
        if not self.has_quorum:
            raise EngineError(503, "no leader")
        if path.startswith("/configs"):
            self.configs[:1] = [{"ID": "c", "Version": {"Index": 1}, "Spec": body}]
        else:
            self.spec, self.tasks = body, {node: f"{task}+" for node, task in self.tasks.items()}

    def view(self, node):
        healthy = [self.tasks.get(node)] if node not in self.unhealthy else []
        listed = [task for task in self.tasks.values() if node not in self.lost.get(task, ())]
        peers = [one for one in NODES if (one in self.partitioned) == (node in self.partitioned)]
        return endpoint_node.View(
            node, node, healthy, {"net": listed}, {"net": peers}, self.refusal, self.anonymous
        )

    def call(self, _engine, _own, nodes, order=None):
        if order and not self.refusal:
            self.orders.append(order)
            self.stopped.append(self.tasks.pop(nodes[0].name))
            if self.restarts:
                self.tasks[nodes[0].name] = f"{order.container}+"
        return {one.name: self.view(one.name) for one in nodes if one.name not in self.unresponsive}

    def check(self, times=1):
        for _time in range(times):
            endpoint_repair.Check(self, "n1").run()
        record = endpoint_state.read_record(self)
        return [repair.outcome.value for repair in record.repairs + record.postponed]


@pytest.fixture
def swarm(monkeypatch, tmp_path):
    made = Swarm()
    monkeypatch.setattr(time, "time", lambda: made.now)
    monkeypatch.setattr(time, "sleep", made.sleep)
    monkeypatch.setattr(endpoint_calls, "call", made.call)
    monkeypatch.setattr(endpoint_node, "respond", lambda _engine: made.view("n1"))
    monkeypatch.setattr(endpoint_repair, "CHECKED", tmp_path / "checked")
    return made


TWO = {"n2": NODES, "n3": NODES}
CASES = {
    "nothing lost": ({"lost": {}}, {}, [], []),
    "lost everywhere": ({}, {}, ["n2"], ["repaired"]),
    "lost on one peer": ({"lost": {"n2": ["n3"]}}, {}, ["n2"], ["repaired"]),
    "two lost": ({"lost": TWO}, {}, ["n2", "n3"], ["repaired"] * 2),
    "a partition": ({"lost": {"n2": ["n1"]}, "partitioned": ["n1"]}, {}, [], []),
    "not healthy yet": ({"unhealthy": ["n2"]}, {}, [], []),
    "its node does not respond": ({"unresponsive": ["n2"]}, {}, [], []),
    "another leader": ({"leader": "n3"}, {}, [], []),
    "an update": ({"update": "updating"}, {}, [], ["postponed"]),
    "a paused update": ({"update": "paused"}, {}, [], ["postponed"]),
    "its node refuses": ({"refusal": "needed"}, {}, [], ["postponed"]),
    "no replacement": ({"lost": TWO, "restarts": False}, {}, ["n2"], ["failed", "postponed"]),
    "always lost again": (
        {"lost": {"n2" + "+" * count: NODES for count in range(9)}},
        {},
        ["n2", "n2+", "n2++"],
        [*["failed"] * 3, "postponed"],
    ),
    "data, with a majority": ({"lost": {"n2": ["n1"]}}, VOLUME, ["n2"], ["repaired"]),
    "data, without one": ({"lost": {"n2": ["n1"]}, "unhealthy": ["n3"]}, VOLUME, [], ["postponed"]),
    "data that serves no node": ({"unhealthy": ["n3"]}, VOLUME, ["n2"], ["repaired"]),
    "an anonymous volume": ({"anonymous": ["n2"]}, {}, [], ["postponed"]),
    "the last one that works": (
        {"lost": {"n1": NODES, "n2": ["n1"], "n3": NODES}, "unhealthy": ["n1", "n3"]},
        {},
        [],
        ["postponed"],
    ),
}


@pytest.mark.parametrize(("state", "template", "stopped", "outcomes"), CASES.values(), ids=CASES)
def test_only_lost_tasks_that_can_be_spared_are_stopped(swarm, state, template, stopped, outcomes):
    vars(swarm).update(state)
    swarm.spec["TaskTemplate"] |= template
    spec = copy.deepcopy(swarm.spec)
    assert (swarm.check(times=6), swarm.stopped, swarm.spec) == (outcomes, stopped, spec)


@pytest.mark.parametrize(
    ("container", "seconds"), [({}, "10"), ({"StopGracePeriod": 90 * 10**9}, "90")]
)
def test_a_task_is_stopped_with_its_grace_period(swarm, container, seconds):
    swarm.spec["TaskTemplate"]["ContainerSpec"] = container
    swarm.check()
    engine = Mock()
    endpoint_node._stop(engine, *swarm.orders, "n2")
    assert engine.raw.call_args.kwargs["query"] == {"t": seconds}


def test_no_task_is_stopped_if_its_endpoint_returns_by_itself(swarm):
    swarm.meanwhile = swarm.lost.clear
    assert (swarm.check(), swarm.stopped) == ([], [])


def test_a_release_that_begins_during_the_check_ends_it(swarm):
    held = {"ID": "l", "Spec": lock.new_config("shop", {}), "CreatedAt": "2999-01-01T00:00:00Z"}
    swarm.meanwhile = lambda: swarm.configs.append(held)
    assert (swarm.check(), swarm.stopped) == ([], [])


def test_a_leader_without_a_quorum_stops_nothing(swarm):
    swarm.has_quorum = False
    with pytest.raises(EngineError):
        swarm.check()
    assert swarm.stopped == []


def action(swarm):
    outcomes = swarm.check()
    is_updated = "ForceUpdate" in swarm.spec["TaskTemplate"]
    assert outcomes == ["repaired" if is_updated or swarm.stopped else "postponed"]
    return "stop" * len(swarm.stopped) + "update" * is_updated


def checked(*test):
    return {"ContainerSpec": {"Healthcheck": {"Test": list(test)}}}


POLICIES = {
    "an import": (NEVER, {}, ""),
    "an import that is retried": (ON_FAILURE, {}, ""),
    "a disabled health check": (ON_FAILURE | checked("NONE"), {}, ""),
    "a health check": (ON_FAILURE | checked("CMD", "true"), {}, "update"),
    "a port": (ON_FAILURE, PORT, "update"),
    "a route": (NEVER, {"Labels": {"traefik.enable": "true"}}, "update"),
    "a port and data": (ON_FAILURE | VOLUME, PORT, ""),
}


@pytest.mark.parametrize(("template", "spec", "expected"), POLICIES.values(), ids=POLICIES)
def test_only_a_server_that_swarm_would_not_restart_is_updated(swarm, template, spec, expected):
    swarm.spec |= spec
    swarm.spec["TaskTemplate"] |= template
    assert action(swarm) == expected


ONLY_REPLICAS = {
    "serves no node": (NODES, {}, "stop"),
    "serves two nodes": (["n3"], {}, ""),
    "serves two nodes, start-first": (["n3"], START_FIRST, "update"),
    "serves a port of its host": (NODES, HOST_PORT, ""),
    "serves a port of its host, start-first": (NODES, HOST_PORT | START_FIRST, ""),
}


@pytest.mark.parametrize(("lacking", "spec", "expected"), ONLY_REPLICAS.values(), ids=ONLY_REPLICAS)
def test_a_working_only_replica_is_never_stopped_first(swarm, lacking, spec, expected):
    swarm.tasks, swarm.lost = {"n2": "n2"}, {"n2": lacking}
    swarm.spec |= {"Mode": {"Replicated": {"Replicas": 1}}, **spec}
    assert action(swarm) == expected


def test_a_node_reports_the_tasks_with_anonymous_volumes():
    mounts = {"image": [{"Name": "0a" * 32}], "named": [{"Name": "db"}], "bind": [{}], "none": None}
    containers = [
        {"Labels": {endpoint_node.TASK_LABEL: task}, "Mounts": one} for task, one in mounts.items()
    ]
    info = {"Swarm": {"NodeID": "n1", "NodeAddr": "n1"}}
    engine = Mock(get=Mock(side_effect=[info, containers, []]))
    assert endpoint_node.respond(engine).with_anonymous_volume == ["image"]


@pytest.mark.parametrize(("constraints", "stopped"), [([], []), (["node.hostname == n2"], ["n2"])])
def test_a_task_is_not_moved_away_from_its_data(swarm, constraints, stopped):
    swarm.tasks, swarm.spec["Mode"] = {"n2": "n2"}, {"Replicated": {"Replicas": 1}}
    swarm.spec["TaskTemplate"] |= {**VOLUME, "Placement": {"Constraints": constraints}}
    swarm.check()
    assert swarm.stopped == stopped


def test_a_task_with_a_network_volume_may_move(swarm):
    swarm.tasks, swarm.spec["Mode"] = {"n2": "n2"}, {"Replicated": {"Replicas": 1}}
    options = {"DriverConfig": {"Options": {"type": "glusterfs"}}}
    mount = {"Type": "volume", "Source": "data", "VolumeOptions": options}
    swarm.spec["TaskTemplate"]["ContainerSpec"] = {"Mounts": [mount]}
    swarm.check()
    assert swarm.stopped == ["n2"]


def test_an_idle_tick_starts_no_check(swarm):
    assert endpoint_repair.is_due(swarm, "n1")
    swarm.check()
    assert not endpoint_repair.is_due(swarm, "n1")
    swarm.lost = {"n3": NODES}
    assert endpoint_repair.is_due(swarm, "n1")


def test_the_status_shows_repairs_and_postponed_ones(swarm):
    swarm.lost, swarm.restarts = TWO, False
    swarm.check(times=6)
    record = endpoint_state.read_record(swarm).to_json()
    status = {"endpoints": record, "tasks": [{"id": "n3", "state": "running"}]}
    assert [(one["repair"], one["level"]) for one in endpoint_report.events(status)] == [
        ("n2", "bad")
    ]
    assert [one.where for one in endpoint_report.postponed(status)] == ["service web"]


MEMBERS = {
    "p": {"role": "primary", "state": "running"},
    "s": {"role": "synchronous", "state": "streaming"},
    "r": {"role": "replica", "state": "running"},
}
DATABASES = {
    "the primary of three": ("member", "pss", "+++", True),
    "a replica of three": ("member", "sps", "+++", True),
    "the only replica that streams": ("member", "spr", "+++", False),
    "the primary while a node is down": ("member", "ps", "++-", False),
    "the only member": ("member", "p", "+", False),
    "one of three voters": ("etcd", "pss", "+++", True),
    "one of the last two voters": ("etcd", "ps", "++-", False),
    "the voter that does not respond": ("etcd", "pss", "-++", True),
    "no quorum": ("member", "", "", False),
}


@pytest.mark.parametrize(
    ("service", "members", "voters", "may_stop"), DATABASES.values(), ids=DATABASES
)
def test_a_postgresql_task_is_not_stopped_if_commits_depend_on_it(
    service, members, voters, may_stop
):
    status = {
        "strict": len(voters) > 1,
        "voters": {NODES[index]: mark == "+" for index, mark in enumerate(voters)},
        "members": [{"name": NODES[index], **MEMBERS[key]} for index, key in enumerate(members)],
    }
    assert (not postgres_quorum.explain_need(f"postgres_{service}", "n1", status)) is may_stop
