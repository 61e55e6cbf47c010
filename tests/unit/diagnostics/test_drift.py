"""What was changed by hand since a release is named, and what the playbooks change is not."""

import base64
import copy
import json
import shutil
import time
from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import restores
from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import (
    doctor,
    drift,
    status_page,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import lock
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import IMAGE_LABEL
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import stopped
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import history
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.stored import read_records
from ansible_collections.monsterstack.swarm.plugins.module_utils.results.run_result import RunResult
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import mounts, relay
from ansible_collections.monsterstack.swarm.tests.unit import status_sample
from ansible_collections.monsterstack.swarm.tests.unit.diagnostics.test_doctor import NOW, Cluster
from ansible_collections.monsterstack.swarm.tests.unit.edge import test_isolation

HERE = Path(__file__).parents[1]
RECORDED = json.loads((HERE / "recorded/releases.json").read_text())
WRITTEN = json.loads((HERE / "recorded/deployed.json").read_text())
EARLIER_VERSION = json.loads((HERE.parent / "specimens/format-1/cluster.json").read_text())
STACK, NETWORK = "monsterstack", "monsterstack_monster_network"
BEFORE, FAILED, AFTER = (f"2026-11-26T{hour}:00:00.5Z" for hour in (21, 22, 23))
SECRET = "hunter2"
PIN = mounts.pin_constraint("monsterstack_redis_data")


class Stack:
    """A recorded stack, and what Docker's client writes for its release."""

    def __init__(self):
        self.services = {
            one["Spec"]["Name"].removeprefix(f"{STACK}_"): copy.deepcopy(one)
            | {"CreatedAt": BEFORE, "UpdatedAt": AFTER}
            for one in RECORDED["services"]
            if one["Spec"]["Name"].startswith(STACK)
        }
        self.records = [r for r in read_records(RECORDED["configs"]) if r["stack"] == STACK]
        self.wanted = {spec["Name"]: spec for name, spec in WRITTEN.items() if name != "_"}
        self.rehearsals = 0

    def found(self):
        def rehearse(_record):
            self.rehearsals += 1
            return self.wanted

        networks = {"tmuvoc9mqlds9mzyrryfjmrc9": NETWORK}
        return drift.find(list(self.services.values()), self.records, networks, rehearse)

    def set(self, path, value, service="redis"):
        place = self.services[service]["Spec"]
        *parents, key = path.replace("~", "TaskTemplate/ContainerSpec").split("/")
        for part in parents:
            place = place.setdefault(part, {})
        place[key] = value

    def through(self, function):
        self.services["redis"]["Spec"] = function(self.services["redis"]["Spec"])

    def add(self, created=AFTER, **spec):
        new = copy.deepcopy(self.services["redis"]) | {"CreatedAt": created}
        new["Spec"] |= {"Name": f"{STACK}_extra", **spec}
        self.services["extra"] = new

    def deploy(self, image):
        self.set("~/Image", image)
        self.set(f"Labels/{IMAGE_LABEL}", image)

    def fail_release(self, updated):
        """Records what runs as a bad release."""
        state = history.running_state(self.services.values(), STACK)
        given = {"tag": "2", "secrets": None, "verdict": "paused", "who": "", "when": FAILED}
        self.records.insert(0, history.make_record(2, STACK, state, None, self.records[0], **given))
        self.services["redis"]["UpdatedAt"] = updated


CHANGES = {
    "image": ("~/Image", "redis:9"),
    "deploy.replicas": ("Mode/Replicated/Replicas", 0),
    "environment TOKEN": ("~/Env", [f"TOKEN={SECRET}"]),
    "command": ("~/Args", ["redis-server", "--requirepass", SECRET]),
    "volumes /data": ("~/Mounts", []),
    "ports 6379:6379/tcp": ("EndpointSpec/Ports", [{"PublishedPort": 6379, "TargetPort": 6379}]),
    "deploy.labels users": ("Labels/users", SECRET),
    "labels note": ("~/Labels/note", SECRET),
    "deploy.resources.limits.memory": ("TaskTemplate/Resources/Limits/MemoryBytes", 2**30),
    "deploy.placement.constraints": ("TaskTemplate/Placement/Constraints", [PIN]),
}


@pytest.mark.parametrize("key", CHANGES)
def test_a_change_by_hand_is_named_without_secret_values(key):
    stack = Stack()
    stack.set(*CHANGES[key])
    (found,) = (one.as_data() for one in stack.found())
    assert (found["service"], found["kind"], found["release"]) == ("redis", "changed", 1)
    assert found["keys"] == [key]
    assert SECRET not in json.dumps(found)
    assert ("scale.yml" in found["remedy"]) == (key == "deploy.replicas")


def test_all_changes_are_found_with_one_client_dry_run():
    stack = Stack()
    for change in CHANGES.values():
        stack.set(*change)
    stack.set("~/User", "root", "frontend")
    found = {one.service: set(one.keys) for one in stack.found()}
    assert found == {"frontend": {"user"}, "redis": set(CHANGES)}
    assert stack.rehearsals == 1


def stop(stack):
    stack.through(stopped.stopped)


def restoring(stack):
    stack.through(lambda spec: restores.resumed(restores.paused(spec, ["a"]), ["a", "b"]))
    assert restores.is_paused(stack.services["redis"])


def new_pin(stack):
    stack.through(lambda spec: stopped.constrained(spec, [*stopped.constraints(spec), PIN]))


def bad_release(updated):
    return lambda stack: (stack.deploy("redis:9"), stack.fail_release(updated))


NO_DRIFT = {
    "as released": lambda _stack: None,
    "restarted or rebalanced": lambda stack: stack.set("TaskTemplate/ForceUpdate", 3),
    "stopped": stop,
    "stopped for a restore": lambda stack: stack.through(lambda s: restores.paused(s, ["a"])),
    "starting after a restore": restoring,
    "the same settings in another form": lambda stack: stack.set("~/DNSConfig", {}),
    "a pin that a rollback kept": new_pin,
    "a bad release that stayed": bad_release(FAILED),
    "a release's job": lambda stack: stack.add(Mode={"ReplicatedJob": {}}),
    "a service that the release left": lambda stack: stack.add(created=BEFORE),
    "the maintenance page": lambda stack: stack.add(Labels={}),
    "no good release": lambda stack: (
        stack.set("~/User", "root"),
        stack.records[0].update(verdict="failed"),
    ),
}


@pytest.mark.parametrize("happen", NO_DRIFT.values(), ids=NO_DRIFT)
def test_changes_made_by_the_playbooks_are_not_drift(happen):
    stack = Stack()
    happen(stack)
    assert stack.found() == []


def test_an_unchanged_stack_needs_no_client():
    stack = Stack()
    stop(stack)
    assert (stack.found(), stack.rehearsals) == ([], 0)


BY_HAND = {"com.docker.stack.namespace": STACK}
# Each row: what happens, then the service, its kind, its keys and Drift.deployed.
OTHERS = {
    "removed": (lambda stack: stack.services.pop("redis"), ("redis", "removed", [], False)),
    "created": (lambda stack: stack.add(Labels=BY_HAND), ("extra", "added", [], False)),
    "a job created": (
        lambda stack: stack.add(Labels=BY_HAND, Mode={"ReplicatedJob": {}}),
        ("extra", "added", [], False),
    ),
    "deployed with the others": (Stack.add, ("extra", "added", [], True)),
    "another image deployed": (
        lambda stack: stack.deploy("redis:9"),
        ("redis", "changed", ["image"], True),
    ),
    "a bad release again": (bad_release(AFTER), ("redis", "changed", ["image"], True)),
    "scaled while stopped": (
        lambda stack: (stop(stack), stack.set("Mode/Replicated/Replicas", 1)),
        ("redis", "changed", ["deploy.replicas"], False),
    ),
    "the client fails": (
        lambda stack: (stack.wanted.clear(), stack.set("~/User", "root")),
        ("redis", "changed", ["settings"], False),
    ),
}


@pytest.mark.parametrize(("happen", "expected"), OTHERS.values(), ids=OTHERS)
def test_removed_added_and_redeployed_services_are_drift(happen, expected):
    stack = Stack()
    happen(stack)
    (found,) = stack.found()
    assert (found.service, found.kind.value, found.keys, found.deployed) == expected


def test_every_service_of_a_deleted_stack_is_reported_as_removed():
    stack = Stack()
    stack.services.clear()
    assert [one.kind for one in stack.found()] == [drift.Kind.REMOVED] * 3


def test_the_remedy_for_drift_in_a_stopped_stack_names_start_yml():
    stack = Stack()
    stop(stack)
    stack.set("~/User", "root", "frontend")
    assert "start.yml" in stack.found()[0].remedy


def test_the_remedy_for_an_unfinished_volume_keep_repeats_it():
    stack = Stack()
    stack.through(lambda spec: stopped.constrained(spec, [stopped.HALTED]))
    assert all("volume_keep.yml" in drift.remedy for drift in stack.found())
    assert "did not finish" in stack.found()[0].problem


def test_the_relay_that_a_rollback_keeps_is_no_drift():
    old = test_isolation.stack(web=test_isolation.routed("web"))

    def services(document):
        return [
            {
                "Version": {"Index": 1},
                "CreatedAt": AFTER,
                "Spec": {
                    "Name": f"shop_{name}",
                    "Labels": relay.labels_of(body)
                    | {"com.docker.stack.namespace": "shop", IMAGE_LABEL: body["image"]},
                    "TaskTemplate": {"ContainerSpec": {"Image": body["image"]}},
                },
            }
            for name, body in document["services"].items()
        ]

    def rehearse(record):
        return {one["Spec"]["Name"]: one["Spec"] for one in services(record["compose"])}

    given = {"tag": "1", "secrets": [], "verdict": "converged", "who": "", "when": BEFORE}
    state = history.running_state(services(old), "shop")
    records = [history.make_record(1, "shop", state, old, None, **given)]
    running = services(test_isolation.isolate(old).document)
    assert len(running) == 2
    assert drift.find(running, records, {}, rehearse) == []
    running[0]["Spec"]["Labels"]["note"] = "a"
    assert [one.keys for one in drift.find(running, records, {}, rehearse)] == [
        ["deploy.labels note"]
    ]


class Swarm:
    """An engine that has the cluster of an earlier version, without its lock."""

    def __init__(self):
        kept = copy.deepcopy(EARLIER_VERSION)
        (redis,) = (one for one in kept["services"] if one["Spec"]["Name"].endswith("_redis"))
        self.container = redis["Spec"]["TaskTemplate"]["ContainerSpec"]
        network = redis["Spec"]["TaskTemplate"]["Networks"][0]["Target"]
        self.lists = {
            "services": kept["services"],
            "secrets": kept["secrets"],
            "configs": [one for one in kept["configs"] if "_release_" in one["Spec"]["Name"]],
            "networks": [{"Id": network, "Name": NETWORK, "Scope": "swarm"}],
            "info": {"Swarm": {"ControlAvailable": True, "LocalNodeState": "active"}},
        }

    def get(self, path, filters=None):
        found = self.lists[path.strip("/")]
        for label in (filters or {}).get("label", ()):
            found = [one for one in found if label.partition("=")[0] in one["Spec"]["Labels"]]
        return found

    def forward(self, _method, path):
        body = self.lists.get(path.partition("?")[0].rpartition("/")[2], {})
        headers = {"content-type": "application/json", "api-version": "1.45"}
        return json.dumps(body).encode(), headers


def test_a_stack_of_an_earlier_version_has_no_drift():
    assert drift.look(Swarm(), None) == []


@pytest.mark.skipif(not shutil.which("docker"), reason="there is no Docker client here")
def test_the_real_client_compares_a_record_of_an_earlier_version():
    swarm = Swarm()
    swarm.container["DNSConfig"] = {}
    assert drift.look(swarm, shutil.which("docker")) == []
    gone = swarm.container["Secrets"].pop()
    swarm.lists["secrets"] = [
        one for one in swarm.lists["secrets"] if one["Spec"]["Name"] != gone["SecretName"]
    ]
    (found,) = drift.look(swarm, shutil.which("docker"))
    assert found.keys == [f"secrets {gone['File']['Name']}"]


@pytest.mark.parametrize(
    ("locked", "age", "count"), [(STACK, 0, 0), (STACK, 10**5, 1), ("other", 0, 1), (None, 0, 1)]
)
def test_a_release_that_is_under_way_is_no_drift(locked, age, count):
    swarm = Swarm()
    swarm.container["Image"] = "redis:9"
    when = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - age))
    spec = lock.new_config(locked, {}) | {"Data": base64.b64encode(b"{}").decode()}
    times = {"CreatedAt": when, "UpdatedAt": when}
    swarm.lists["configs"].append({"ID": "a", "Version": {"Index": 1}, "Spec": spec, **times})
    drifts = drift.look(swarm, None)
    assert ["repeat the release" in one.remedy for one in drifts] == [locked == STACK] * count


def test_drift_appears_in_doctor_status_and_result_json():
    stack = Stack()
    stack.set(*CHANGES["environment TOKEN"])
    entries = [one.as_data() for one in stack.found()]

    cluster = Cluster()
    cluster.status["drift"] = entries
    found = [one for one in doctor.diagnose(cluster.case()) if one.where != "raft"]
    assert [(one.level, one.where, one.rule) for one in found] == [
        ("warning", "service monsterstack_redis", "service-drift")
    ]

    view = status_page.make_view(status_sample.well() | {"drift": entries}, "m1", NOW)
    assert (view["level"], view["drift"]) == ("warn", entries)
    template = (HERE.parents[1] / "playbooks/templates/status.html.j2").read_text("utf-8")
    for text in (status_page.table(view), status_page.render(view, template)):
        assert "environment TOKEN" in text

    result = RunResult("status.yml", "")
    assert "drift" not in result.document(1, False, [], [])
    result.take("_swarm_info", "m1", {}, {"answers": True, "drift": entries})
    result.take("_swarm_info", "m2", {}, {"answers": False})
    assert result.document(1, False, [], [])["drift"] == entries
