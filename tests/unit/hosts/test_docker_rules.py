"""A node that has lost Docker's firewall rules is named once, and no other node is."""

import json
import os
import re
from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import doctor
from ansible_collections.monsterstack.swarm.plugins.module_utils.hosts import docker_rules
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight import refusals, servers
from ansible_collections.monsterstack.swarm.tests.unit.diagnostics.test_doctor import NET, Cluster
from ansible_collections.monsterstack.swarm.tests.unit.machines import machine

LINES = json.loads((Path(__file__).parents[1] / "recorded/service_forms.json").read_text())[
    "iptables"
]
WHOLE = "\n".join(LINES)


def without(pattern):
    return "\n".join(line for line in LINES if not re.match(pattern, line))


# What the host's iptables-save prints, what iptables-legacy-save prints, and whether they are lost.
SAVED = {
    "all there": (WHOLE, "", False),
    "as Docker 28 has them": (without("-A FORWARD") + "\n-A FORWARD -j DOCKER-FORWARD", "", False),
    "in the other backend": ("", WHOLE, False),
    "a table that only nft reads": ("# Table `nat' is incompatible, use 'nft' tool.", "", False),
    "no permission": (None, None, False),
    "nft flush ruleset": ("", "", True),
    "all tables flushed": (without("-A"), without("-A"), True),
    "only nat flushed": (without("-A PREROUTING"), "", True),
    "filter flushed, then a new port": (
        without("-A FORWARD") + "\n-A FORWARD -j DOCKER-USER\n-A FORWARD -j DOCKER-INGRESS",
        "",
        True,
    ),
}


@pytest.mark.parametrize(("own", "legacy", "lost"), SAVED.values(), ids=SAVED)
def test_rules_are_read_from_both_backends(own, legacy, lost, tmp_path, monkeypatch):
    for name, text in zip(docker_rules.PROGRAMS, (own, own, legacy), strict=True):
        body = "exit 4" if text is None else f"cat <<'END'\n{text}\nEND"
        (tmp_path / name).write_text(f"#!/bin/sh\n{body}\n")
        (tmp_path / name).chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    monkeypatch.setattr(docker_rules.socket, "if_nameindex", lambda: [(3, "docker_gwbridge")])
    assert docker_rules.are_lost(machine("w1", "c1")["engine"]) is lost


UNKNOWN = {
    "stopped": ({"running": False}, "docker0"),
    "no bridge yet": ({}, "eth0"),
    "iptables off": ({"daemon_json": {"iptables": False}}, "docker0"),
    "iptables as a flag": ({"flags": ["iptables"]}, "docker0"),
    "another settings file": ({"flags": ["config-file"]}, "docker0"),
    "settings changed since its start": ({"settings_unread": True}, "docker0"),
    "the nftables backend": ({"firewall_backend": "nftables+firewalld"}, "docker0"),
}


@pytest.mark.parametrize(("change", "interface"), UNKNOWN.values(), ids=UNKNOWN)
def test_no_iptables_rules_are_expected_if_docker_may_not_manage_them(change, interface):
    engine = machine("w1", "c1")["engine"]
    assert docker_rules.expected(engine, ["docker0"])
    assert not docker_rules.expected(engine | change, [interface])


def flushed(*names):
    cluster = Cluster()
    for name in names:
        cluster.infos[name]["docker_rules_lost"] = True
        cluster.checkups[name]["published"]["80"] = "silent"
        cluster.checkups[name]["registries"]["registry:5443"]["error"] = "timed out"
    cluster.checkups["w1"]["networks"][NET]["reached"]["10.0.1.4"] = "silent"
    cluster.checkups["w2"]["networks"][NET]["reached"]["10.0.1.3"] = "silent"
    shown = {"host": "shop.example", "not_after": None, "error": "timed out", "refused": ""}
    cluster.status["certificates"] = [{**shown, "node": name} for name in names]
    return cluster.case()


@pytest.mark.parametrize("names", [["w2"], ["m1", "w1"]], ids=["one node", "two nodes"])
def test_the_doctor_names_the_cause_and_no_symptom(names):
    (found,) = [one for one in doctor.diagnose(flushed(*names)) if one.where != "raft"]
    assert (found.level, found.where) == ("error", ", ".join(names))
    typed = dict(re.findall(r"-e (\w+)=(\S+)", found.remedy))
    assert typed["node"].split(",") == names
    assert (Path(__file__).parents[3] / f"roles/node_turn/tasks/do/{typed['do']}.yml").is_file()
    assert typed["do"] in refusals.WORKS


def test_lost_iptables_rules_are_only_a_warning_in_preflight():
    assert [one.level for one in servers.check_rules(flushed("w2").hosts)] == ["warning"]
