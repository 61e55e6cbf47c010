"""The only manager keeps its swarm and its data when its address changes."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup.archive_restore import (
    Archive,
    _address_notices,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.hosts import (
    inventory_host,
    node_addresses,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.nodes.plan import make_plan
from ansible_collections.monsterstack.swarm.plugins.module_utils.nodes.plan_types import (
    Wishes,
    inventory_hosts,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.hosts import (
    _check_swarm_address,
)
from tests.unit.nodes.test_plan import M1, M2, M3, W1, host

OLD, NEW = "192.0.2.1", "192.0.2.9"


def moved(nodes=(M1,), given=NEW):
    info = host("m1", "A", list(nodes)).info
    info = {**info, "addresses": [{"address": NEW, "interface": "eth0"}]}
    info["swarm"] = {**info["swarm"], "node_addr": OLD}
    return {"ansible_host": given, "preflight_host": info}


def hosts(manager, **workers):
    others = {name: {"preflight_host": one.info} for name, one in workers.items()}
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


@pytest.mark.parametrize("nodes", [(M1,), (M1, W1)], ids=["alone", "with a worker"])
def test_the_advice_never_takes_the_only_manager_out(nodes):
    (found,) = _check_swarm_address(inventory_host("m1", "managers", moved(nodes)), alone=True)
    assert found.level == "warning"
    assert "docs/nodes.md" in found.remedy
    assert "remove" not in found.remedy


def test_no_node_joins_at_the_former_address():
    assert not make_plan(hosts(moved()), Wishes(joins=True)).errors
    (error,) = make_plan(hosts(moved(), w1=host("w1")), Wishes(joins=True)).errors
    assert "former address" in error


@pytest.mark.parametrize(("told", "errors"), [([OLD], 1), ([NEW], 0), ([OLD, NEW], 0), ([], 0)])
def test_no_node_joins_a_manager_that_was_restored_at_a_new_address(told, errors):
    manager = moved()
    swarm = manager["preflight_host"]["swarm"]
    swarm |= {"node_addr": NEW, "managers": [f"{one}:2377" for one in told]}
    assert len(make_plan(hosts(manager, w1=host("w1")), Wishes(joins=True)).errors) == errors


@pytest.mark.parametrize(("saved", "notices"), [(OLD, 1), (NEW, 0), ("127.0.0.1", 0)])
def test_a_restore_announces_that_the_manager_has_a_new_address(saved, notices):
    archive = Archive("a", "0", {"nodes": [{"hostname": "m1", "addr": saved}]}, "a")
    assert len(_address_notices(archive, hosts(moved())[0])) == notices
