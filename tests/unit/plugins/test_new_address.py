"""The only manager keeps its swarm and its data when its address changes."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.checks.hosts import (
    _check_swarm_address,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.plan import make_plan
from ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.plan_types import (
    Wishes,
    inventory_hosts,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.recovery import (
    plan_recovery,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.hosts import (
    inventory_host,
    node_addresses,
)
from tests.unit.plugins.test_cluster import M1, M2, M3, W1, host

OLD, NEW = "192.0.2.1", "192.0.2.9"


def moved(nodes=(M1,), given=NEW, **swarm):
    info = host("m1", "A", list(nodes)).info
    info = {**info, "addresses": [{"address": NEW, "interface": "eth0"}]}
    info["swarm"] = {**info["swarm"], "node_addr": OLD, **swarm}
    return {"ansible_host": given, "survey_host": info}


def hosts(manager, **workers):
    others = {name: {"survey_host": one.info} for name, one in workers.items()}
    groups = {"managers": ["m1"], "workers": list(workers)}
    variables = {"groups": groups, "hostvars": {"m1": manager, **others}}
    return inventory_hosts(variables, dict.fromkeys(groups))


@pytest.mark.parametrize(
    ("variables", "address"),
    [
        (moved(), NEW),
        (moved(given="shop.example.com"), NEW),
        (moved(given=OLD), OLD),
        (moved(nodes=(M1, M2, M3)), OLD),
    ],
    ids=["an address", "a name", "behind NAT", "one of three managers"],
)
def test_only_the_only_manager_is_checked_at_its_new_address(variables, address):
    assert node_addresses({"m1": variables}, ["m1"]) == {"m1": address}
    assert plan_recovery(hosts(variables), "m1").force is (address == NEW)


@pytest.mark.parametrize("nodes", [(M1,), (M1, W1)], ids=["alone", "with a worker"])
def test_the_advice_never_takes_the_only_manager_out(nodes):
    (found,) = _check_swarm_address(inventory_host("m1", "managers", moved(nodes)), alone=True)
    assert found.level == "warning"
    assert "recover_quorum.yml -e survivor=m1" in found.remedy
    assert "remove" not in found.remedy


def test_the_workers_join_again_and_a_locked_manager_is_left_alone():
    plan = plan_recovery(hosts(moved((M1, W1)), w1=host("w1", "A")), "m1")
    assert (plan.errors, plan.force, plan.rejoin) == ([], True, ["w1"])
    locked = plan_recovery(hosts(moved(autolock=True)), "m1")
    assert (len(locked.errors), locked.force) == (1, False)


def test_no_node_joins_at_the_former_address():
    assert not make_plan(hosts(moved()), Wishes(joins=True)).errors
    (error,) = make_plan(hosts(moved(), w1=host("w1")), Wishes(joins=True)).errors
    assert "recover_quorum.yml" in error
