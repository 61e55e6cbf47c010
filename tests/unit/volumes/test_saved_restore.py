"""The restore of the files that tasks had outside their volumes."""

from dataclasses import replace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup.restores import (
    Node,
    Request,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.backup.snapshot_choice import (
    Source,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes import saved_restore

DAY = 86400
NODES = [Node("m1", "m1", "1", {}), Node("w1", "w1", "2", {})]
REQUEST = Request("shop", "now", "container-data", cluster="own", founded=10 * DAY)


def snapshot(name, host, day, cluster="own"):
    return Source(name * 8, "shop.container-data", host, day * DAY, 0, cluster=cluster)


CHOICES = {
    "the last of each node": (
        [snapshot("a", "w1", 11), snapshot("b", "w1", 12), snapshot("c", "gone", 11)],
        {"w1": "b", "m1": "c"},
    ),
    "a new cluster": ([snapshot("a", "m1", 9, "lost"), snapshot("b", "m1", 11)], {"m1": "ab"}),
    "an old cluster": ([snapshot("a", "m1", 9, "lost"), snapshot("b", "m1", 30)], {"m1": "b"}),
}


@pytest.mark.parametrize(("sources", "expected"), CHOICES.values(), ids=CHOICES)
def test_snapshots_come_back_as_saved_copies_and_nothing_stops(sources, expected):
    plan = saved_restore.plan(REQUEST, {}, NODES, sources)
    chosen = {host: "".join(new["source"][0] for new in own) for host, own in plan.hosts.items()}
    assert (chosen, plan.stop, plan.errors) == (expected, [], [])
    assert plan.hosts["m1"][0]["create"]["Labels"] == {"monsterstack.swarm.saved": "shop"}


def test_a_repeated_restore_changes_nothing():
    node = replace(NODES[0], volumes={"shop.container-data.aaaaaaaa": {"restored": {"time": 1}}})
    plan = saved_restore.plan(REQUEST, {}, [node], [snapshot("a", "m1", 11)])
    assert (plan.hosts, plan.errors) == ({}, [])


def test_a_missing_backup_is_an_error():
    assert "no such backup" in saved_restore.plan(REQUEST, {}, NODES, []).errors[0]


def test_the_restore_of_a_whole_stack_names_that_backup():
    plan = saved_restore.plan(replace(REQUEST, volume=""), {}, NODES, [snapshot("a", "m1", 11)])
    assert plan.errors[-1].endswith("-e stack=shop -e volume=container-data")
