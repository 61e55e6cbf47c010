"""Output calls a server by its name in the inventory, not by its host name."""

import json

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import doctor
from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.status_names import (
    with_inventory_names,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import progress as wire
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.node_names import (
    KnownHost,
    inventory_names,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout import (
    convergence,
    ended,
    verdict_report,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.snapshot import Snapshot
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output import progress
from ansible_collections.monsterstack.swarm.tests.unit import status_sample
from ansible_collections.monsterstack.swarm.tests.unit.diagnostics.test_doctor import Cluster
from tests.unit.stand_ins import OURS, Stage


def node(hostname, addr="10.0.0.1", status="ready"):
    return {"id": f"id-{hostname}", "hostname": hostname, "addr": addr, "status": status}


AT_1 = KnownHost("w1", addresses=["10.0.0.1"])
CASES = {
    "by ID": ([node("vps")], [KnownHost("m1", "id-vps")], {"vps": "m1"}),
    "by host name": ([node("vps")], [KnownHost("m1", hostname="vps")], {"vps": "m1"}),
    "by address": ([node("vps")], [AT_1], {"vps": "w1"}),
    "unknown": ([node("vps", "10.0.0.9")], [AT_1], {}),
    "the ID wins over the address": (
        [node("vps")],
        [AT_1, KnownHost("m1", "id-vps")],
        {"vps": "m1"},
    ),
    "two hosts behind one address": (
        [node("vps")],
        [AT_1, KnownHost("w2", addresses=["10.0.0.1"])],
        {},
    ),
    "a dead node at the same address": (
        [node("old", status="down"), node("new")],
        [AT_1],
        {"new": "w1"},
    ),
    "swapped names": (
        [node("m1"), node("m2")],
        [KnownHost("m1", "id-m2"), KnownHost("m2", "id-m1")],
        {"m1": "m2", "m2": "m1"},
    ),
}


@pytest.mark.parametrize(("nodes", "hosts", "names"), CASES.values(), ids=CASES)
def test_a_node_gets_the_name_of_the_one_host_that_matches(nodes, hosts, names):
    assert inventory_names(nodes, hosts) == names


def test_every_part_of_the_status_gets_the_inventory_name():
    run = "failed on vps"
    status = {
        "nodes": [node("vps")],
        "certificates": [{"node": "vps"}],
        "endpoints": {key: [{"node": "vps"}] for key in ("repairs", "postponed")}
        | {"unchecked": ["vps"]},
        "jobs": [{"last": run, "runs": [{"node": "vps"}], "findings": [{"problem": run}]}],
    }
    before = json.dumps(status)
    shown = with_inventory_names(status, [AT_1])
    assert shown["nodes"][0]["hostname"] == shown["certificates"][0]["node"] == "w1"
    assert "vps" not in json.dumps(shown["endpoints"])
    assert shown["jobs"][0]["last"] == shown["jobs"][0]["findings"][0]["problem"] == "failed on w1"
    assert json.dumps(status) == before


def test_the_doctor_names_differing_engines_by_the_inventory():
    cluster = Cluster()
    for number, entry in enumerate(cluster.status["nodes"]):
        entry.update(hostname=f"vps-{number}", engine_version=f"2{number}.0")
    (finding,) = [one for one in doctor.diagnose(cluster.case()) if one.where == "engines"]
    assert ("m1" in finding.problem, "vps" in finding.problem) == (True, False)


def test_a_module_gets_the_inventory_names_for_its_messages(monkeypatch):
    hostvars = {"m1": {"preflight_host": {"hostname": "vps"}}, "w1": {}}
    task_vars = {"groups": {"managers": ["m1"], "workers": ["w1"]}, "hostvars": hostvars}
    monkeypatch.setenv(wire.NAMES_VARIABLE, progress.node_names(task_vars)[wire.NAMES_VARIABLE])
    nodes = [{"ID": name[0], "Description": {"Hostname": name}} for name in ("vps", "other")]
    snapshot = Snapshot([], [], frozenset(), nodes, 0)
    assert snapshot.shown_names == {"v": "m1", "o": "other"}
    assert snapshot.node_names == {"v": "vps", "o": "other"}  # results keep the host names
    result = convergence.Result(convergence.Verdict.CONVERGED, True, 1, 1, "", nodes=("vps",))
    assert " on m1:" in verdict_report.describe("web", result, None)


def test_the_cause_of_a_failed_task_has_the_inventory_name():
    killed = {
        "container": {"State": {"OOMKilled": True}},
        "item": {"service": "web", "node": "vps"},
    }
    (line,) = ended.explain([killed], {"vps": "m1"})
    assert line.startswith("web on m1:")


@pytest.mark.extended
def test_status_yml_prints_no_host_name_of_a_known_node(tmp_path):
    status = status_sample.well() | {"node_id": ""}  # all managers give this one response
    hosts = {one["hostname"]: {"ansible_host": one["addr"]} for one in status["nodes"]}
    hosts["w1"]["swarm_advertise_address"] = "{{ ansible_facts.eth1.ipv4.address }}"
    for entry in status["nodes"]:
        entry["hostname"] = f"vps-{entry['hostname'][::-1]}"
    stage = Stage(tmp_path, {f"{OURS}._swarm_info": [({}, status)]})
    done = stage.play("status.yml", "-e", f"page={tmp_path}/status.html", hosts=hosts)
    assert done.code == 0, done.output
    assert [name for name in hosts if f"\n{name} " not in done.output] == []
    assert "vps-" not in done.output + (tmp_path / "status.html").read_text()
