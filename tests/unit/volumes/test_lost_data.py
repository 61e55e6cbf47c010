"""What a dead node alone had, where it goes, and what the user is told."""

from dataclasses import replace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.replacement_record import (
    DeadNode,
    LostData,
    Replacement,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import stopped
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes import (
    lost_data,
    lost_report,
)
from tests.unit.nodes.dead_swarm import (
    PIN,
    REGISTRY_PIN,
    dead,
    files,
    folder,
    node,
    on,
    registry,
    service,
    volume,
)

OTHERS = [node("m2", "postgres"), node("m3", "postgres")]
NODES = [dead(PIN, REGISTRY_PIN, "postgres", "gpu"), *OTHERS]
UPLOADS = LostData("shop", "shop_uploads", ["shop_files"])
ON_M1 = ["node.hostname == m1"]
NFS = {"DriverConfig": {"Options": {"type": "nfs", "device": ":/export"}}}


def held(listed):
    return {**listed, "Spec": lost_data.held(listed["Spec"])}


LOSSES = {
    "a pinned volume": ([files()], {"shop_uploads": ["shop_files"]}),
    "after an interruption": ([held(files())], {"shop_uploads": ["shop_files"]}),
    "a reader too": (
        [files(), service("blog_web", [volume("shop_uploads", ReadOnly=True)], [on(PIN)])],
        {"shop_uploads": ["blog_web", "shop_files"]},
    ),
    "a folder, by host name": (
        [service("shop_db", [folder("/srv/db/")], ON_M1)],
        {"/srv/db": ["shop_db"]},
    ),
    "a global service on one node": (
        [held(service("shop_db", [volume("db")], [on("gpu")], mode={"Global": {}}))],
        {"db": ["shop_db"]},
    ),
    "a folder that is only read": ([service("a_b", [folder("/srv", ReadOnly=True)], ON_M1)], {}),
    "a socket": ([service("a_b", [folder("/var/run/docker.sock")], ON_M1)], {}),
    "shared storage": ([service("a_b", [volume("v", VolumeOptions=NFS)], ON_M1)], {}),
    "a cache": (
        [service("a_b", [volume("v")], ON_M1, labels={"monsterstack.swarm.movable": "v"})],
        {},
    ),
    "a copy on each node": ([service("a_b", [volume("v")], [on("postgres")])], {}),
    "no node at all": ([service("a_b", [volume("v")], [on("nowhere")])], {}),
    "the registry": ([registry()], {}),
}


@pytest.mark.parametrize(("services", "lost"), LOSSES.values(), ids=LOSSES)
def test_only_data_that_no_other_node_can_have_is_lost(services, lost):
    loss = lost_data.loss_of(["old"], services, NODES)
    assert {item.name: item.services for item in loss.data} == lost
    assert loss.lacks_images == (services == [registry()])


def test_a_volume_that_is_still_on_the_disk_is_not_lost():
    assert not lost_data.loss_of(["old"], [files()], NODES, kept=["shop_uploads"]).data


def test_data_is_tied_to_a_node_only_without_a_pin():
    named = service("shop_db", [volume("db"), folder("/srv")], ON_M1)
    free = service("shop_web", [volume("cache")], ["node.role == manager"])
    assert lost_data.tied_data([named, free, files()], NODES) == {"old": ["/srv", "db"]}


def test_a_service_starts_as_it_was_unless_the_user_had_stopped_it():
    spec = files()["Spec"]
    assert lost_data.held(spec)["Mode"] == {"Replicated": {"Replicas": 0}}
    assert lost_data.let_go(lost_data.held(spec)) == spec
    assert lost_data.let_go(lost_data.held(stopped.stopped(spec))) == stopped.stopped(spec)


RECORD = Replacement([DeadNode("m1", "old", "10.0.0.1")], data=[UPLOADS], pins=[PIN, "gpu"])
BUSY = node("m2", "monsterstack.volume.other")
NEEDS_GPU = held(service("shop_files", [volume("shop_uploads")], [on(PIN), on("gpu")]))
# Each row: the service, the nodes, the node that gets the pin, and the one that gets the data.
HOMES = {
    "its successor": (held(files()), [node("m1", PIN), dead(PIN), *OTHERS], None, "m1"),
    "another node": (held(files()), OTHERS, "id-m2", "m2"),
    "the one with fewer pins": (held(files()), [BUSY, node("m3")], "id-m3", "m3"),
    "no node that is down": (held(files()), [BUSY, node("m3", state="down")], "id-m2", "m2"),
    "one that meets the constraints": (NEEDS_GPU, [node("m2"), node("m3", "gpu")], "id-m3", "m3"),
    "none that does": (NEEDS_GPU, OTHERS, None, None),
    "not under a running service": (files(), [node("m1", PIN), *OTHERS], None, None),
}


@pytest.mark.parametrize(("user", "nodes", "pinned", "target"), HOMES.values(), ids=HOMES)
def test_data_goes_to_a_node_that_may_run_its_services(user, nodes, pinned, target):
    homes = lost_data.homes_of(RECORD, [user], nodes)
    assert (homes.pins.get(PIN), homes.onto.get("shop_uploads")) == (pinned, target)
    assert homes.waiting == (["shop_files"] if user is NEEDS_GPU and not target else [])
    assert set(homes.pins) <= {PIN}


def test_services_that_share_a_volume_get_one_node():
    other = "monsterstack.volume.shop_cache"
    worker = service(
        "shop_worker", [volume("shop_uploads"), volume("shop_cache")], [on(PIN), on(other), on("a")]
    )
    data = [
        replace(UPLOADS, services=["shop_files", "shop_worker"]),
        LostData("shop", "shop_cache", ["shop_worker"]),
    ]
    record = replace(RECORD, data=data, pins=[PIN, other])
    homes = lost_data.homes_of(record, [held(files()), held(worker)], [node("m2"), node("m3", "a")])
    assert homes.pins == {PIN: "id-m3", other: "id-m3"}
    assert homes.onto == {"shop_uploads": "m3", "shop_cache": "m3"}


def test_a_further_loss_joins_an_unfinished_record_and_replaces_a_finished_one():
    loss = Replacement([DeadNode("m2", "id-m2")], began=9, lacks_images=True)
    both = RECORD.extended(loss)
    assert (both.began, both.data, both.lacks_images) == (0, [UPLOADS], True)
    assert both.command.endswith("node_remove.yml -e node=m1,m2 -e dead=true")
    assert replace(RECORD, is_back=True).extended(loss) == loss


def test_data_whose_backups_cannot_be_listed_waits_until_they_can():
    record = replace(RECORD, data=lost_data.postponed([UPLOADS]))
    homes = lost_data.homes_of(record, [held(files())], [node("m1", PIN)])
    assert (homes.waiting, homes.starting, homes.onto) == (["shop_files"], [], {})
    assert lost_data.with_backups(record.undecided, []) == [UPLOADS]


def test_the_record_of_version_2_0_has_no_undecided_data():
    stored = {"stack": "a", "name": "a_b", "services": [], "is_folder": False, "has_backup": True}
    assert Replacement.of({"data": [stored], "is_back": False}).undecided == []


def test_data_without_a_snapshot_is_named_as_a_danger():
    data = [UPLOADS, LostData("shop", "/srv", ["shop_db"]), LostData("shop", "logs", ["shop_web"])]
    snapshots = [
        {"volume": "shop_uploads", "stack": "shop"},
        {"volume": "/srv/db.sqlite3", "stack": "shop"},
    ]
    danger = lost_report.danger(lost_data.with_backups(data, snapshots))
    assert danger == ["shop_web would start without logs: it has no backup."]
    assert lost_report.danger([UPLOADS], "timed out")[-1] == "timed out"


REPLACED = replace(RECORD, nodes=[DeadNode("m1", "old", "10.0.0.1", is_replaced=True)])
DNS = {
    "a new address": (REPLACED, ("203.0.113.9", "10.0.0.9"), "to 203.0.113.9. The old server was"),
    "the same address": (REPLACED, ("203.0.113.1", "10.0.0.1"), "must be 203.0.113.1"),
    "a removal": (RECORD, ("203.0.113.1", "10.0.0.1"), "for m1 (203.0.113.1), delete it"),
}


@pytest.mark.parametrize(("record", "addresses", "text"), DNS.values(), ids=DNS)
def test_the_report_names_the_dns_record(record, addresses, text):
    (line,) = lost_report.dns(record, ["shop.test"], {"m1": addresses})
    assert "shop.test" in line
    assert text in line
    assert not lost_report.dns(record, [], {"m1": addresses})
