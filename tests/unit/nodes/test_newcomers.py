"""What a node gets before it joins a cluster that is in use, and when it admits clients."""

import json
import socket

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.hosts.ports_service import (
    CLIENTS_REFUSED_FILE,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.nodes import newcomers
from tests.unit.stand_ins import OURS, PROJECT, Stage

PLAN = {"primary": "m2", "already": ["m2"], "join_managers": [], "join_workers": [], "promote": []}
JOINS = {"join_managers": ["m1"], "join_workers": ["w1"]}
IN_USE = {"job_timer": True, "stacks": {"edge": {}}}
REPLACING = {**IN_USE, "replacement": {"is_back": False}}
CLOSED = {"m1": {"files": {CLIENTS_REFUSED_FILE: ""}}}
EDGE, M1 = ["m1", "m2"], ["m1"]
# The plan, the facts, the clients' nodes, whether it is a further run, and the three groups.
CASES = {
    "nothing joins": ({}, {"m2": IN_USE}, EDGE, False, [[], [], []]),
    "a new cluster": ({**JOINS, "already": []}, {}, EDGE, False, [[], [], []]),
    "a cluster without releases": (JOINS, {"m2": {"job_timer": None}}, EDGE, False, [[], [], []]),
    "a manager and a worker": (JOINS, {"m2": IN_USE}, EDGE, False, [M1, M1, M1]),
    "a promotion": ({"promote": M1}, {"m2": IN_USE}, EDGE, False, [M1, [], []]),
    "workers as the edge": (JOINS, {"m2": IN_USE}, ["w1", "m2"], False, [M1, ["w1"], ["w1"]]),
    "the only node of the edge": (JOINS, {"m2": IN_USE}, M1, False, [M1, [], []]),
    "the join of a replacement": (JOINS, {"m2": REPLACING}, EDGE, True, [M1, M1, []]),
    "after an interruption": ({}, {"m2": REPLACING, **CLOSED}, EDGE, False, [[], [], M1]),
}


@pytest.mark.parametrize(
    ("plan", "facts", "entrances", "is_further_run", "hosts"), CASES.values(), ids=CASES
)
def test_only_newcomers_of_a_cluster_in_use_are_prepared(
    plan, facts, entrances, is_further_run, hosts
):
    assert list(newcomers.groups(PLAN | plan, facts, entrances, is_further_run).values()) == hosts


@pytest.mark.extended
def test_a_manager_has_its_watch_and_refuses_clients_before_it_joins(tmp_path):
    plays = yaml.safe_load((PROJECT / "playbooks/site.yml").read_text())
    timer, setup, admission = (
        play
        for play in plays
        if any(name in play.get("hosts", "") for name in ("new_man", "has_work", "admits_"))
    )
    (swarm,) = (role for role in setup["roles"] if role["role"] == f"{OURS}.swarm")
    join = {
        "ansible.builtin.import_role": {"name": f"{OURS}.swarm", "tasks_from": "join.yml"},
        "vars": {key: swarm[key] for key in ("swarm_plan", "swarm_edge_only_from")},
    }
    groups = [newcomers.NEW_MANAGERS, newcomers.STARTS_EDGE, newcomers.ADMITS_CLIENTS]
    grouping = {"ansible.builtin.add_host": {"name": "m1", "groups": groups}}
    ours = ("_files", "_ports", "_new_proxy_wait")
    answers = {f"{OURS}.{name}": [({}, {})] for name in ours}
    tokens = {"swarm_facts": {"JoinTokens": {"Manager": "m", "Worker": "w"}}}
    answers["community.docker.docker_swarm_info"] = [({}, tokens)]
    answers["community.docker.docker_swarm"] = [({}, {})]
    common = {"gather_facts": False, "vars_files": ["vars/common.yml"]}
    with socket.create_server(("127.0.0.1", 0)) as manager:
        address = f"127.0.0.1:{manager.getsockname()[1]}"
        given = {
            "preflight_plan": PLAN | {"join_managers": M1, "primary_address": address},
            "__cluster": {"all_addresses": ["10.0.0.2"]},
        }
        done = Stage(tmp_path, answers).play(
            [
                {**common, "hosts": "m2", "tasks": [grouping]},
                timer,
                {**common, "hosts": "managers", "tasks": [join]},
                admission,
            ],
            *("--skip-tags=stack", "-e", json.dumps(given)),
            hosts={"m1": {}, "m2": {}},
            preflight_host={"hostname": "m1", "job_timer": None, "files": {}},
            notifications=[{"heartbeat": "http://127.0.0.1:9/beat"}],
            registry_password="secret of the registry",
        )
    assert done.code == 0, done.output
    calls = [call for call in done.calls if call["host"] == "m1"]
    *before, closed, joined, waited, opened = calls
    assert any(call["args"].get("path", "").endswith("/receivers.json") for call in before)
    assert any("swarm-jobs.timer" in str(call["args"].get("commands")) for call in before)
    assert closed["args"] == {"call": "refuse_clients", "nodes": ["10.0.0.2"]}
    assert (joined["args"]["state"], opened["args"]) == ("join", {"call": "admit_clients"})
    assert waited["args"] == {"call": "wait", "hostname": "m1"}
    assert [call["host"] for call in done.of("_ports", "_files")].count("m2") == 0
