"""What the doctor says of a node's failure, and which images nodes keep for one."""

import json
import random

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import topology
from ansible_collections.monsterstack.swarm.plugins.module_utils.images import standby
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import modes
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import mounts
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output import node_loss
from stacks.map.swarmwatch import impact, model
from tests.unit.collection.test_wiring import play
from tests.unit.preflight.test_checks import info
from tests.unit.stand_ins import OURS, Stage


def node(name, state="ready", availability="active"):
    manager = name.startswith("m")
    return {
        "ID": name,
        "Spec": {"Role": "manager" if manager else "worker", "Availability": availability},
        "Status": {"State": state},
        "Description": {"Hostname": name, "Resources": {"MemoryBytes": 100}},
        "ManagerStatus": {"Reachability": "reachable"} if manager else None,
    }


def task(place, image="", service="web"):
    return {
        "ID": place,
        "NodeID": place,
        "ServiceID": service,
        "DesiredState": "running",
        "Status": {"State": "running"},
        "Spec": {"ContainerSpec": {"Image": image, "Env": ["A=t0ken"]}},
    }


def mounting(**options):
    mount = {
        "Type": "volume",
        "Source": "data",
        "VolumeOptions": {"DriverConfig": {"Options": options}},
    }
    return {"ContainerSpec": {"Mounts": [mount], "Env": ["A=t0ken"]}}


LOSSES = {
    "two replicas": (["w1", "w2"], {}, []),
    "one replica": (["w1"], {}, ["restarts"]),
    "on the only manager": (["m1"], {}, ["stops"]),
    "pinned": (["w1"], {"Placement": {"Constraints": ["node.hostname == w1"]}}, ["stops"]),
    "never restarted": (["w1"], {"RestartPolicy": {"Condition": "none"}}, ["stops"]),
    "too large": (["w1"], {"Resources": {"Reservations": {"MemoryBytes": 101}}}, ["stops"]),
    "local volume": (["w1"], mounting(), ["restarts_empty"]),
    "shared volume": (["w1"], mounting(type="cifs", o="password=t0ken"), ["restarts"]),
    "GlusterFS": (["w1"], mounting(type="glusterfs"), ["restarts"]),
    "SMB": (["w1"], mounting(type="smb3"), ["restarts"]),
}


@pytest.mark.parametrize(("places", "template", "outcomes"), LOSSES.values(), ids=LOSSES)
def test_each_outage_is_reported_with_a_remedy(places, template, outcomes):
    reduced = topology.extract(
        [node("m1"), node("w1"), node("w2"), node("w3", "down")],
        [{"ID": "web", "Spec": {"Name": "web", "TaskTemplate": template}}],
        [*map(task, places), task("w1", service="just removed")],
    )
    assert "t0ken" not in json.dumps(reduced)
    losses = node_loss.estimate(reduced, str)
    assert {loss.node: loss.loses_quorum for loss in losses} == {
        "m1": True,
        "w1": False,
        "w2": False,
    }
    outages = [(loss.node, outage) for loss in losses for outage in loss.outages]
    assert [(name, one.outcome) for name, one in outages] == [(places[0], one) for one in outcomes]
    assert all(one.remedy in " ".join(node_loss.lines(losses)) for _name, one in outages)


@pytest.mark.parametrize(
    ("service", "page"),
    [
        ("edge_proxy", "edge.md"),
        ("my_shop_edge-relay", "edge.md"),
        ("shop_proxy", "three-servers.md"),
        ("postgres_member", "postgres.md"),
    ],
)
def test_bundled_services_have_their_own_remedies(service, page):
    services = [{"ID": "web", "Spec": {"Name": service, "TaskTemplate": {}}}]
    reduced = topology.extract([node("m1"), node("w1")], services, [task("m1")])
    assert page in node_loss.estimate(reduced, str)[0].outages[0].remedy


@pytest.mark.parametrize(("storage", "moves"), [(mounting(), False), ({}, True)])
def test_a_second_node_is_advised_only_without_local_data(storage, moves):
    template = {"Placement": {"Constraints": ["node.hostname == w1"]}, **storage}
    services = [{"ID": "web", "Spec": {"Name": "shop_files", "TaskTemplate": template}}]
    reduced = topology.extract([node("m1"), node("w1")], services, [task("w1")])
    (outage,) = node_loss.estimate(reduced, str)[1].outages
    assert ("second node" in outage.remedy, "volume move" in outage.remedy) == (moves, not moves)


ALL, WELL = ["m1", "m2", "m3"], {"m1": True, "m2": True, "m3": True}
# The nodes with a running etcd, the voters, and the nodes whose failure stops the writes.
QUORUMS = {
    "three work": (ALL, WELL, []),
    "three run, without a report": (ALL, None, []),
    "one is rejected, without a report": (ALL[1:], None, ALL[1:]),
    "one runs and does not respond": (ALL, WELL | {"m1": False}, ALL[1:]),
    "a removed node still votes": (ALL, WELL | {"m0": False}, ALL),
}


@pytest.mark.parametrize(("places", "voters", "fatal"), QUORUMS.values(), ids=QUORUMS)
def test_postgres_stops_with_etcds_quorum(places, voters, fatal):
    template = {"Placement": {"Constraints": ["node.role == manager"]}}
    names = ["postgres_etcd", "postgres_member"]
    spec = {"Mode": {"Global": {}}, "TaskTemplate": template}
    services = [{"ID": name, "Spec": {"Name": name, **spec}} for name in names]
    tasks = [task(place, service=name) for place in places for name in names]
    reduced = topology.extract([*map(node, ALL), node("w1")], services, tasks)
    losses = node_loss.estimate(reduced, str, voters)
    stopping = {loss.node: [one.service for one in loss.outages] for loss in losses if loss.outages}
    assert stopping == dict.fromkeys(fatal, names)


def random_topology(seed):
    pick = random.Random(seed).choice
    names = ["m1", "m2", "m3", "w1", "w2"][pick([0, 0, 1, 2]) :]
    states, availabilities = ["ready", "ready", "unknown", "down"], ["active", "active", "drain"]
    nodes = [node(name, pick(states), pick(availabilities)) for name in names]
    nodes[0]["ManagerStatus"] = {
        "Reachability": pick(["reachable", "unreachable"]),
        "Addr": "192.0.2.1:2377",
    }
    for one in nodes:
        one["Description"]["Resources"]["NanoCPUs"] = 3 * 10**8
    rules = ["node.role == worker", "node.labels.a != b", "node.ip == 192.0.2.0/24", "node.x != y"]
    storage = [{}, mounting(), mounting(type="smb3"), mounting(o="bind", device="/mnt/shared/a")]
    storage += [
        {
            "ContainerSpec": {
                "Mounts": [{"Type": "bind", "Source": path, "ReadOnly": path == "/etc"}]
            }
        }
        for path in ("/etc", "/srv", "/mnt/shared", "/run/docker.sock")
    ]
    services, tasks = [], []
    for name in "dcba":
        reserved = {"MemoryBytes": pick([0, 50, 60]), "NanoCPUs": pick([0, 10**8, 2 * 10**8])}
        template = {
            "Placement": {"Constraints": pick([[], [pick(rules)]])},
            "RestartPolicy": {"Condition": pick(["any", "any", "on-failure", "none"])},
            "Resources": {"Reservations": reserved},
            **pick(storage),
        }
        mode = pick([{"Global": {}}, *({"Replicated": {"Replicas": n}} for n in (1, 2, 3))])
        services.append(
            {"ID": name, "Spec": {"Name": name, "Mode": mode, "TaskTemplate": template}}
        )
        for state in ("running", pick(["running", "starting"])):
            tasks.append(task(pick(names), service=name) | {"Status": {"State": state}})
    return topology.extract(nodes, services, tasks)


def test_the_map_and_the_collection_list_the_same_network_file_systems():
    assert model.NETWORK_TYPES == mounts.NETWORK_TYPES


def test_the_doctor_and_the_map_make_the_same_estimate():
    causes = set()
    for seed in range(300):
        reduced = random_topology(seed)
        nodes = {one["ID"]: model.read_node(one) for one in reduced["nodes"]}
        services = {one["ID"]: model.read_service(one) for one in reduced["services"]}
        tasks = tuple(map(model.read_task, reduced["tasks"]))
        on_map = impact.Impact(model.Cluster(0, nodes, services, tasks))
        losses = node_loss.estimate(reduced, str)
        assert [loss.node for loss in losses] == [one.id for one in nodes.values() if one.up]
        for loss in losses:
            effects = [
                one for one in on_map.effects(nodes[loss.node]) if one.outcome != "continues"
            ]
            outages = [impact.Effect(one.service, one.outcome, one.cause) for one in loss.outages]
            assert outages == effects, seed
            assert loss.loses_quorum == on_map.loses_quorum(nodes[loss.node]), seed
            causes |= {node_loss.Cause(one.cause) for one in loss.outages}
    assert causes == set(node_loss.Cause) - {node_loss.Cause.NO_MAJORITY}


def test_a_running_job_is_no_outage():
    spec = {"Name": "migrate", "Labels": {modes.RUNS_ONCE: "true"}, "TaskTemplate": {}}
    reduced = topology.extract([node("m1")], [{"ID": "web", "Spec": spec}], [task("m1")])
    assert [loss.outages for loss in node_loss.estimate(reduced, str)] == [[]]


def record(number, verdict="converged"):
    web = {"deploy": {"placement": {"constraints": ["node.role == worker"]}}}
    images = {"web": f"reg/web:{number}@d{number}", "adopted": "reg/unpinned:1"}
    return {
        "number": number,
        "verdict": verdict,
        "undo": number - 1,
        "images": images,
        "compose": {"services": {"web": web}},
    }


def test_standby_images_of_the_last_two_good_releases_go_to_eligible_nodes():
    records = [record(4, "rolled_back"), record(3), record(2), record(1)]
    nodes = [node("m1"), node("w1"), node("w2", availability="drain"), node("w3", "down")]
    assert standby.by_hostname(records, nodes, [task("w1", "reg/web:3@d3")]) == {
        "w1": ["reg/web@d2"],
        "w2": ["reg/web@d3", "reg/web@d2"],
    }
    assert standby.by_hostname([], nodes, []) == {}


@pytest.mark.extended
def test_only_missing_standby_images_are_pulled_and_a_failure_only_warns(tmp_path):
    image = "registry.swarm.internal:5443/web@d1"
    releases = {"portainer": {"standby": {name: [image, "redis@d2"] for name in ("a", "b")}}}
    outcome = {"verdict": "converged", "services": {}, "stack": "portainer", "deployed": False}
    summary = {
        "hosts": "m1",
        "gather_facts": False,
        "vars_files": ["vars/common.yml"],
        "vars": {"stack_record": {"outcome": outcome}, "images_sources_dir": ""},
        "tasks": [
            {"add_host": {"name": "m1", "groups": ["swarm_primary"]}},
            {"import_role": {"name": f"{OURS}.release", "tasks_from": "summary.yml"}},
        ],
    }
    facts = {
        "m1": {"hostname": "a", "digests": [image], "releases": releases},
        "w1": {"hostname": "b"},
    }
    answers = {f"{OURS}._registry_logins:pull_standby": [({}, {"problems": ["no route"]})]}
    done = Stage(tmp_path, answers).play(
        [summary, play("release.yml", "Pull the images that nodes may have to run")],
        hosts={name: {"preflight_host": info(name) | host} for name, host in facts.items()},
        stacks=["portainer"],
        registry_password="t0ken",
    )
    assert done.code == 0, done.output
    (call,) = done.of("_registry_logins:pull_standby")
    assert call["host"] == "w1"
    login = {"username": "swarm", "password": "t0ken"}
    assert call["args"] == {"call": "pull_standby", "images": [image], **login}
    assert "no route" in done.output
