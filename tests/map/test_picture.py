"""What the map says about a cluster: tasks, data, the loss of a node, events."""

import json

import pytest

from stacks.map.swarmwatch import events, impact, model
from stacks.map.swarmwatch.picture import picture
from tests.map import standin

FRONTEND = "monsterstack_frontend"


def node(poller, name):
    return next(one for one in picture(poller.poll().cluster)["nodes"] if one["name"] == name)


@pytest.mark.parametrize(
    ("constraint", "allowed"),
    [
        ("node.role==worker", True),
        ("node.role == Manager", False),
        ("Node.Hostname != W2", False),
        ("node.labels.monsterstack.redis == true", True),
        ("node.labels.Zone == b", False),
        ("node.labels.missing != true", True),
        ("engine.labels.missing == true", False),
        ("node.platform.os == linux", True),
        ("node.ip == 192.0.2.0/24", True),
        ("node.ip != 192.0.2.14", False),
        ("node.ip == nonsense", False),
        ("node.colour != red", False),
    ],
)
def test_constraints(swarm, constraint, allowed):
    assert impact.allows(model.read_node(swarm.nodes["w2"]), constraint) == allowed


NFS = {
    "Type": "volume",
    "Source": "d",
    "VolumeOptions": {"DriverConfig": {"Options": {"type": "nfs"}}},
}
SHARED = {**NFS, "VolumeOptions": {"DriverConfig": {"Options": {"device": "/mnt/shared/s/d"}}}}
LOSSES = {
    "a shared volume": ("w1", {"Mounts": [SHARED]}, "restarts"),
    "a replica elsewhere": ("w1 w2", {}, "continues"),
    "all replicas here": ("w1 w1", {}, "restarts"),
    "pinned": ("w1", {"Placement": {"Constraints": ["node.hostname == w1"]}}, "stops"),
    "never restarted": ("w1", {"RestartPolicy": {"Condition": "none"}}, "stops"),
    "no room": ("w1", {"Resources": {"Reservations": {"NanoCPUs": 2 * 10**9}}}, "stops"),
    "a local volume": ("w1", {"Mounts": [{"Type": "volume", "Source": "d"}]}, "restarts_empty"),
    "a folder": ("w1", {"Mounts": [{"Type": "bind", "Source": "/srv"}]}, "restarts_empty"),
    "read-only": (
        "w1",
        {"Mounts": [{"Type": "bind", "Source": "/", "ReadOnly": True}]},
        "restarts",
    ),
    "an NFS volume": ("w1", {"Mounts": [NFS]}, "restarts"),
}


@pytest.mark.parametrize(("on", "change", "outcome"), LOSSES.values(), ids=LOSSES)
def test_what_happens_if_a_node_dies(swarm, poller, on, change, outcome):
    template = swarm.service("shop_web", on)["Spec"]["TaskTemplate"]
    (template["ContainerSpec"] if "Mounts" in change else template).update(change)
    outcomes = {one["service"]: one["outcome"] for one in node(poller, "w1")["impact"]}
    assert outcomes["shop_web"] == outcome


def test_without_a_quorum_nothing_moves(swarm, poller):
    swarm.service("shop_web", "m1")
    first = node(poller, "m1")
    assert (first["loses_quorum"], first["impact"][0]["outcome"]) == (False, "restarts")
    swarm.power_off("m2")
    second = node(poller, "m1")
    assert (second["loses_quorum"], second["impact"][0]["outcome"]) == (True, "stops")
    assert not node(poller, "w1")["loses_quorum"]


def test_pinned_data_is_shown_without_a_task(swarm, poller):
    swarm.tasks.clear()
    data = {"kind": "volume", "name": "monsterstack_redis_data", "service": "monsterstack_redis"}
    assert (node(poller, "w2")["data"], node(poller, "w1")["data"]) == ([data], [])


def test_a_restart_with_the_same_image_has_old_and_new_tasks(swarm, poller):
    swarm.update(FRONTEND, "1.0")
    swarm.task(FRONTEND, "w1", 1, "preparing")
    tasks = [task for task in node(poller, "w1")["tasks"] if task["service"] == FRONTEND]
    assert [(task["state"], task["old"]) for task in tasks] == [
        ("running", True),
        ("starting", False),
    ]


@pytest.mark.parametrize(
    ("mode", "labels", "level"),
    [
        ("Global", {}, "bad"),
        ("Global", {model.STOPPED: "global"}, "good"),
        ("GlobalJob", {}, "good"),
    ],
    ids=["fits no node", "stopped", "job"],
)
def test_a_service_without_tasks(swarm, poller, mode, labels, level):
    swarm.service("shop_agent", "", mode=mode)["Spec"]["Labels"] |= labels
    assert picture(poller.poll().cluster)["level"] == level


def test_changes_between_two_polls(swarm, poller):
    before = poller.poll().cluster
    swarm.power_off("w1")
    swarm.node("w4")
    swarm.nodes["w2"]["Spec"]["Availability"] = "drain"
    swarm.services[FRONTEND]["Spec"]["Mode"]["Replicated"]["Replicas"] = 5
    del swarm.services["edge_pages"]
    assert {(one.subject, one.what) for one in events.changes(before, poller.poll().cluster)} == {
        ("w1", "down"),
        ("w4", "joined"),
        ("w2", "drain"),
        (FRONTEND, "scaled"),
        ("edge_pages", "removed"),
    }


def test_no_environment_command_or_label_is_served(swarm, poller):
    error = f'exec: "serve --password={standin.SECRET}": executable file not found in $PATH'
    swarm.end(swarm.wanted(FRONTEND)[0], "failed", error)
    served = picture(poller.poll().cluster)
    assert (served["events"][0]["subject"], served["events"][0]["level"]) == (FRONTEND, "bad")
    for private in (standin.SECRET, "REDIS_DOMAIN", "healthcheck.py"):
        assert private in json.dumps(swarm.services)
        assert private not in json.dumps(served)
