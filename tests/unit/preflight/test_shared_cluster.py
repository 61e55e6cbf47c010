"""Projects share a cluster: one owns its settings, and each its own stacks and host names."""

from dataclasses import asdict, replace
from functools import partial

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.edge.state import EdgeState
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.owners import (
    CLUSTER,
    read_owners,
    store_owners,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.nodes.plan import make_plan
from ansible_collections.monsterstack.swarm.plugins.module_utils.nodes.plan_types import Wishes
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.nodes import (
    Wanted,
    check_nodes,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.projects import (
    Ownership,
    Request,
    check_owners,
    new_records,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.plays import job_hosts
from tests.unit.nodes.test_plan import M1, M2, M3, W1, host
from tests.unit.preflight.test_checks import seen, stack
from tests.unit.release import test_recordings as recordings
from tests.unit.stand_ins import OURS, Stage

RUNNING = ["registry", "edge", "shop", "blog"]
ROUTED = {"shop": ["shop.test", "*.shop.test"], "blog": ["blog.test"]}
SHARED = Ownership(
    {CLUSTER: "a", "blog": "b", "old": "b", "gone": "b"}, RUNNING, ["old"], True, ROUTED
)
EARLIER = Ownership({}, RUNNING, (), True, ROUTED)
BY_HAND = Ownership({}, ["shop"])
INTERRUPTED = Ownership({}, ["registry"], (), True)


def apply(project, *stacks, **more):
    return Request(project, [*stacks, "edge"], changes_cluster=True, releases=True, **more)


def deploy(project, stack, *hosts, **more):
    return Request(project, [stack], hosts, releases=True, **more)


ACCEPTED = {
    "an earlier project on its cluster": (EARLIER, apply("", "shop"), {}),
    "its new stack": (EARLIER, deploy("", "wiki", "shop.test"), {}),
    "a guest of an earlier project": (EARLIER, deploy("b", "wiki", "wiki.test"), {"wiki": "b"}),
    "a swarm made by hand": (BY_HAND, apply("a", "shop"), {CLUSTER: "a", "shop": "a"}),
    "an interrupted first run": (INTERRUPTED, apply("a", "shop"), {CLUSTER: "a", "shop": "a"}),
    "the owner": (SHARED, apply("a", "shop"), {"shop": "a"}),
    "a guest's second run": (SHARED, deploy("b", "blog", "blog.test"), {}),
    "a guest without a name": (SHARED, deploy("", "wiki"), {"wiki": ""}),
    "a name that is free again": (SHARED, deploy("a", "gone"), {"gone": "a"}),
    "a path of its own host": (SHARED, deploy("a", "api", "shop.test"), {"api": "a"}),
    "stopping records nothing": (SHARED, Request("a", ["shop"]), {}),
    "a moved stack": (SHARED, deploy("b", "shop", "shop.test", takes_over=True), {"shop": "b"}),
    "a new owner leaves the others' stacks": (
        SHARED,
        apply("b", "blog", takes_over=True),
        {CLUSTER: "b", "shop": "a"},
    ),
    "an earlier project gets a name": (
        EARLIER,
        apply("a", "shop", "blog", takes_over=True),
        {CLUSTER: "a", "shop": "a", "blog": "a"},
    ),
}
REJECTED = {
    "a guest's apply": (SHARED, apply("b", "blog"), "cluster"),
    "on an earlier project's cluster": (EARLIER, apply("b", "wiki"), "cluster"),
    "from a project without a name": (SHARED, apply("", "wiki"), "cluster"),
    "a guest's edge": (SHARED, deploy("b", "edge", takes_over=True), "cluster"),
    "a guest's node maintenance": (SHARED, Request("b", changes_cluster=True), "cluster"),
    "the owner's stack": (SHARED, deploy("b", "shop"), "stack shop"),
    "an earlier project's stack": (EARLIER, deploy("b", "shop"), "stack shop"),
    "the teardown of a guest's stack": (SHARED, Request("a", ["blog"]), "stack blog"),
    "a name with volumes left": (SHARED, deploy("a", "old"), "stack old"),
    "a host": (SHARED, deploy("b", "wiki", "SHOP.test"), "SHOP.test"),
    "a host under a wildcard": (SHARED, deploy("b", "wiki", "a.shop.test"), "a.shop.test"),
    "a wildcard over a host": (SHARED, deploy("a", "wiki", "*.test"), "*.test"),
}


@pytest.mark.parametrize(("state", "asked", "records"), ACCEPTED.values(), ids=ACCEPTED)
def test_a_project_may_use_free_or_own_stacks_and_host_names(state, asked, records):
    assert (check_owners(state, asked), new_records(state, asked)) == ([], records)


@pytest.mark.parametrize(("state", "asked", "where"), REJECTED.values(), ids=REJECTED)
def test_another_projects_cluster_stack_or_host_name_is_rejected(state, asked, where):
    assert [found.where for found in check_owners(state, asked)] == [where]


class Manager:
    def __init__(self):
        self.configs = {}

    def get(self, _path, **_query):
        return list(self.configs.values())

    def post(self, path, spec, **_query):
        name = spec["Name"]
        assert (path == "/configs/create") == (name not in self.configs)
        self.configs[name] = {"ID": name, "Spec": spec, "Version": {"Index": 1}}


def test_records_are_stored_once_and_the_first_project_wins():
    manager, first = Manager(), {CLUSTER: "a", "shop": ""}
    assert store_owners(manager, first, {})
    assert not store_owners(manager, first, {})
    with pytest.raises(ValueError, match="shop"):
        store_owners(manager, {"blog": "b", "shop": "b"}, {})
    assert read_owners(manager.configs.values()) == first
    assert store_owners(manager, {"shop": "b"}, first)
    assert read_owners(manager.configs.values()) == {CLUSTER: "a", "shop": "b"}


def test_a_guest_project_does_not_change_the_owners_job_timer():
    host = {"swarm_repair_endpoints": True, "preflight_host": {"engine": {}, "job_timer": True}}
    groups = {"managers": ["m1"], "swarm_primary": ["m1"]}
    assert job_hosts({"m1": host}, groups) == ["m1"]
    assert job_hosts({"m1": host}, {**groups, "guest_project": ["m1"]}) == []


def swarm_of(*nodes):
    return {"state": "active", "node_id": M1["id"], "nodes": list(nodes)}


@pytest.mark.parametrize(
    ("nodes", "availability", "constraint"),
    [([M1, W1], None, "node.hostname == w1"), ([M1], "drain", "node.role == manager")],
    ids=["a new node", "a reactivated node"],
)
def test_an_outdated_inventory_does_not_limit_a_guests_placement(nodes, availability, constraint):
    hosts = [replace(seen("m1", swarm=swarm_of(*nodes)), availability=availability)]
    document = stack(web={"deploy": {"placement": {"constraints": [constraint]}}})
    assert check_nodes(hosts, Wanted("blog", document))
    assert not check_nodes(hosts, Wanted("blog", document, guest=True))


def test_a_guest_gets_one_notice_for_all_new_nodes():
    plan = make_plan([host("m1", "A", [M1, M2, M3])], Wishes(guest=True))
    (notice,) = plan.notices
    assert (plan.errors, "m2, m3" in notice, "add.yml" in notice) == ([], True, True)


def as_guest(tmp_path, monkeypatch, running, *command, **more):
    """Run a playbook for the stack shop of the project b, in the cluster of the project a."""
    edge = asdict(EdgeState(is_complete=True))
    stacks = {name: {"services": {}} for name in running}
    facts = partial(recordings.info, edge=edge, stacks=stacks, owners={CLUSTER: "a"}, **more)
    monkeypatch.setattr(recordings, "info", facts)

    def stage(folder, answers):
        return Stage(folder, {**answers, f"{OURS}._swarm:record_owners": [({}, {})]})

    monkeypatch.setattr(recordings, "Stage", stage)
    return recordings.release(tmp_path, *command, project_name="b")


def test_a_guests_deploy_records_its_stack_before_the_lock(tmp_path, monkeypatch):
    # The owner has added PostgreSQL and two managers, which the guest's inventory lacks.
    nodes = [{**node, "labels": {"postgres": "true"}} for node in (M1, M2, M3)]
    grown = {"swarm": swarm_of(*nodes), "volumes": ["postgres_pgcluster"]}
    done = as_guest(tmp_path, monkeypatch, ["blog", "postgres"], *recordings.UPDATE, **grown)
    assert done.code == 0, done.output
    assert done.order("_swarm:record_owners", "_stack_lock")[0] == "_swarm:record_owners"
    assert done.of("_swarm:record_owners")[0]["args"]["wanted"] == {"shop": "b"}


@pytest.mark.parametrize(
    ("running", "command"),
    [
        (["blog"], ["site.yml", "-e", "force=true"]),
        (["shop"], ["stop.yml"]),
    ],
)
def test_a_guest_is_rejected_before_any_change(tmp_path, monkeypatch, running, command):
    done = as_guest(tmp_path, monkeypatch, running, *command)
    assert (done.code, "[project-owner]" in done.output) == (2, True), done.output
    assert [call["module"] for call in done.calls] == [f"{OURS}._host_info"]
