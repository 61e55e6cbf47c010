"""The run's context: what plays get from the inventory, the extra variables and the facts."""

import dataclasses

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.model.run import (
    folders,
    run_context,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.context import (
    Hosts,
    cluster_context,
    endpoint,
    primary_groups,
    to_wake,
    work_groups,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import pins
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.inputs import needs_login

GROUPS = {"managers": ["m1"], "workers": ["w1"], "all": ["m1", "w1", "nas"]}
INPUTS = {
    "name": "shop",
    "port": 80,
    "probe": {"path": "/"},
    "smoke": [],
    "routes": None,
    "open_host": "shop.example.com",
    "pins": {"shop.data": ["w1"]},
    "build": {},
    "backup": [],
}


def run(listed=1, probe_from="", **values):
    values = {"groups": GROUPS, **values}
    kept = folders(values, "/here", "/site/inventory/prod")
    return run_context(values, "/here", kept, "shop", listed, probe_from)


def hosts(plan=None, groups=None, variables=None, **facts):
    """m1 with these facts, and w1."""
    found = {
        name: {
            "ansible_host": f"203.0.113.{number}",
            "preflight_host": {
                "hostname": name.upper(),
                "swarm": {"node_addr": f"10.0.0.{number}"},
            },
            **(variables or {}),
        }
        for number, name in enumerate(("m1", "w1"), 1)
    }
    found["m1"]["preflight_host"] |= facts
    groups = {**GROUPS, "swarm_primary": ["m1"], **(groups or {})}
    return Hosts(found, groups, {"primary": "m1", "exists": True, **(plan or {})})


def part(context, expected):
    return {name: dataclasses.asdict(context)[name] for name in expected}


HOSTED = {"registry_mode": "external", "registry_host": "ghcr.io", "registry_path": "acme"}
RUNS = {
    "defaults": ({}, {"registry": "registry.swarm.internal:5443", "node_ports": [5443]}),
    "a hosted registry": (HOSTED, {"image_prefix": "ghcr.io/acme", "node_ports": []}),
    "texts of -e": (
        {"force": "true", "lock_wait": "30", "node": "w1, w2,", "fail_on_loss": "false"},
        {"force": True, "lock_wait": 30, "named_nodes": ["w1", "w2"], "fail_on_loss": False},
    ),
    "relative paths": (
        {"report": "r.json", "credentials_dir": "kept"},
        {"lint_report": "/here/r.json", "backup_key_file": "/here/kept/backup_key"},
    ),
    "the managers' probe_from": ({"probe_from": "manager"}, {"asked_by": "nodes"}),
    "several stacks": ({"listed": 2, "preflight_stacks": True}, {"several_stacks": True}),
    "one of them": (
        {"listed": 2, "preflight_stacks": True, "stack": "a"},
        {"several_stacks": False},
    ),
    "one address": ({"virtual_address": "192.0.2.9/24"}, {"virtual_addresses": ["192.0.2.9/24"]}),
}


@pytest.mark.parametrize(("values", "expected"), RUNS.values(), ids=RUNS)
def test_the_run_context_is_derived_from_the_variables(values, expected):
    assert part(run(**values), expected) == expected


@pytest.mark.parametrize(
    ("source", "name"), [("eu.ini", "eu"), ("hosts.yml", "prod"), ("", "prod")]
)
def test_credentials_and_backups_are_stored_beside_the_inventory(tmp_path, source, name):
    (tmp_path / source).touch()
    found = folders({"ansible_inventory_sources": [str(tmp_path / source)]}, "/here", "/site/prod")
    assert (found.credentials, found.backups) == (
        f"/site/credentials/{name}",
        f"/site/backups/{name}",
    )
    assert found.earlier_credentials == "/site/credentials/prod"


STOPPED = {"shop": {"services": {"web": {"stopped": True}}}}
NFS = {"shared_storage_type": "nfs", "shared_storage_servers": "w1"}
DEAD = {"hostname": "m9", "status": "down", "labels": {"monsterstack.registry": "true"}}
CLUSTERS = {
    "a silent node": (hosts({"silent": ["w1"]}), {"present": ["m1"], "by_hostname": {"M1": "m1"}}),
    "pins": (hosts(), {"pins": {"monsterstack.registry": ["m1"], "shop.data": ["w1"]}}),
    "a stopped stack": (hosts(stacks=STOPPED), {"stopped": ["shop"]}),
    "storage": (hosts(variables=NFS), {"storage_ports": {"m1": [], "w1": [2049]}}),
    "no zones": (hosts(), {"zones": False, "encryption": True, "builders": []}),
    "zones": (hosts(variables={"zone": "a"}), {"zones": True}),
    "no encryption": (hosts(variables={"swarm_encryption": "no"}), {"encryption": False}),
    "a group edge": (hosts(groups={"edge": ["w1"]}), {"edge_addresses": {"w1": "10.0.0.2"}}),
    "a dead registry": (hosts(swarm={"nodes": [DEAD]}), {"registry_down": ["m9"]}),
}


@pytest.mark.parametrize(("seen", "expected"), CLUSTERS.values(), ids=CLUSTERS)
def test_the_cluster_context_is_derived_from_the_inventory_and_facts(seen, expected):
    assert part(cluster_context(run(), {}, seen, {"shop": INPUTS}), expected) == expected


ROUTED = {"routes": {"web": {}}, "port": 0}
EDGE = {"edge": {"services": {}}}
CLOSED = {**EDGE, "": {"services": {"shop-maintenance": {}}}}
WAY = {"addresses": ["203.0.113.1"], "host": "shop.example.com", "ca": "CA", "verify": True}
# Each row: variables, hosts, what the stack has otherwise, and what follows.
ENDPOINTS = {
    "a port": ({}, hosts(), {}, {"probe_possible": True, "edge": None, "canary": {}}),
    "no probe": ({}, hosts(), {"probe": None}, {"probe_possible": False, "wanted_probe": {}}),
    "not wanted": ({"probe": "false"}, hosts(), {}, {"probe_possible": True, "wanted_probe": {}}),
    "a dry run": ({"ansible_check_mode": True}, hosts(), {}, {"probe_possible": False}),
    "stopped": ({}, hosts(stacks=STOPPED), {}, {"probe_possible": False}),
    "the edge": ({}, hosts(stacks=EDGE), ROUTED, {"probe_possible": True, "edge": WAY}),
    "no edge yet": ({}, hosts(), ROUTED, {"probe_possible": False, "edge_runs": False}),
    "a maintenance page": ({}, hosts(stacks=CLOSED), ROUTED, {"edge": None}),
    "a virtual IP": (
        {"virtual_address": "192.0.2.9/24"},
        hosts(stacks=EDGE),
        ROUTED,
        {"edge": {**WAY, "addresses": ["192.0.2.9"]}},
    ),
    "from a manager": (
        {"probe_from": "manager"},
        hosts(),
        {},
        {"addresses": {"m1": "10.0.0.1", "w1": "10.0.0.2"}},
    ),
}


@pytest.mark.parametrize(("values", "seen", "more", "expected"), ENDPOINTS.values(), ids=ENDPOINTS)
def test_the_probe_endpoint_follows_the_stack_the_edge_and_the_options(
    values, seen, more, expected
):
    found = endpoint(run(**values), values, seen, {**INPUTS, **more}, "CA")
    assert part(found, expected) == expected


def test_a_port_in_mode_host_is_probed_where_a_task_runs():
    found = endpoint(run(), {}, hosts(ports={"shop": {"80": ["W1"]}}), INPUTS, "")
    assert (found.host_mode, found.probe["addresses"]) == (True, ["203.0.113.2"])


def test_the_first_release_is_tested_through_the_edge_that_comes_with_it():
    seen = hosts(groups={"several_stacks": ["stack shop"]})
    assert endpoint(run(), {}, seen, {**INPUTS, **ROUTED}, "CA").smoke["edge"] == WAY


LOCK, WORK = ["has_work", "needs_lock"], ["has_work"]
SITE = {"preflight_lock": "changes"}
# Each row: variables, the plan, work_plan's result, locks in the cluster, the primary's groups.
MARKS = {
    "no lock": ({}, {}, {}, [], []),
    "always": ({"preflight_lock": "cluster"}, {}, {}, [], ["needs_lock"]),
    "nothing to do": (SITE, {}, {}, [], []),
    "a new cluster": (SITE, {"exists": False}, {}, [], WORK),
    "a node joins": (SITE, {"join_workers": ["w1"]}, {}, [], LOCK),
    "autolock changes": ({**SITE, "swarm_autolock": True}, {}, {}, [], LOCK),
    "autolock is on": ({**SITE, "swarm_autolock": True}, {"autolock": True}, {}, [], WORK),
    "the heartbeat": ({**SITE, "swarm_heartbeat_period": 9}, {"heartbeat": 5}, {}, [], LOCK),
    "an engine": (SITE, {}, {"work": {"docker_engine": ["w1"]}}, [], WORK),
    "the registry": (SITE, {}, {"lock": True}, [], LOCK),
    "timers alone": (SITE, {}, {"work": {"volume_backup": ["w1"]}}, [], []),
    "another run": (SITE, {}, {}, ["monsterstack.swarm.lock"], LOCK),
}


@pytest.mark.parametrize(("values", "plan", "work", "locks", "groups"), MARKS.values(), ids=MARKS)
def test_the_primary_is_marked_for_work_and_locking_only_when_needed(
    values, plan, work, locks, groups
):
    seen = hosts({"autolock": False, **plan}, swarm={"nodes": []}, locks=locks)
    cluster = dataclasses.replace(cluster_context(run(), {}, seen, {}), specs=[])
    assert primary_groups(values, seen, cluster, work) == ["swarm_primary", *groups]


def test_a_storage_server_that_is_no_node_gets_work_with_the_nodes():
    values = {"shared_storage_servers": ["nas", "192.0.2.5"]}
    assert not work_groups(values, hosts(), {})
    found = work_groups(values, hosts(), {"work": {"shared_storage": ["w1"], "swarm": ["m1"]}})
    assert found == {"w1": ["shared_storage_work"], "nas": ["shared_storage_work"]}


@pytest.mark.parametrize(
    ("wish", "running", "state", "wakes"),
    [
        ("preflight_start", False, "unknown", True),
        ("preflight_start", True, "locked", False),
        ("preflight_unlock", True, "locked", True),
        ("preflight_unlock", False, "unknown", False),
    ],
)
def test_stopped_or_locked_engines_are_woken_only_on_request(wish, running, state, wakes):
    seen = hosts(engine={"installed": True, "running": running}, swarm={"state": state})
    assert to_wake(run(), {wish: True}, seen) == (["m1"] if wakes else [])


LOGINS = {
    "public images": ({}, False),
    "a template": ({"files": []}, True),
    "a build": ({"build": {"web": {}}}, True),
    "a rollback": ({"recorded": {"number": 1}}, True),
    "a registry with a login": ({"images": {"web": "ghcr.io/acme/web:1"}}, True),
    "the own one, as it runs": ({"known": {"web": "registry.swarm.internal:5443/web:1"}}, True),
}


@pytest.mark.parametrize(("more", "needed"), LOGINS.values(), ids=LOGINS)
def test_a_registry_login_is_skipped_only_for_public_images(more, needed):
    inputs = {"files": ["a"], "build": {}, "recorded": {}, "images": {"db": "redis:8"}, "known": {}}
    assert needs_login({**inputs, **more}, ["ghcr.io"]) is needed


@pytest.mark.parametrize(
    ("text", "found"), [("pins: {shop.data: [", ["shop.data"]), ("", ["shop.data", "ssd"])]
)
def test_pins_are_guessed_when_the_definition_is_unreadable(text, found):
    bound = {"shop.data": "shop_db", "ssd": "shop_db", "blog.data": "blog_db"}
    assert pins.guessed("shop", {k: {"services": [v]} for k, v in bound.items()}, text) == found
