"""Playbooks that only look: what they print is said once, and how they end, on invented answers."""

import json
import re
from pathlib import Path
from typing import Any

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import cis
from ansible_collections.monsterstack.swarm.tests.unit import status_sample
from ansible_collections.monsterstack.swarm.tests.unit.diagnostics.test_cis import change, facts
from ansible_collections.monsterstack.swarm.tests.unit.diagnostics.test_doctor import (
    ADDRESSES,
    Cluster,
)
from tests.unit.stand_ins import OURS, PROJECT, Answers, Played, Stage

SILENT = {"answers": False, "error": "the engine is silent"}


def run(
    tmp_path: Path, playbook: str, answers: Answers, *words: str, hosts: tuple[str, ...] = ("m1",)
) -> Played:
    """A playbook on nodes whose modules answer so."""
    addresses = {name: {"ansible_host": f"192.0.2.{n}"} for n, name in enumerate(hosts, 1)}
    return Stage(tmp_path, answers).play(playbook, *words, hosts=addresses)


# The same cluster with the stack that a playbook is about if nobody names one.
RUNS = json.loads(json.dumps(status_sample.well()).replace('"shop"', '"monsterstack"'))
GONE = {**RUNS, "services": []}
# Each row: what the manager tells, the exit code, and lines that stand there once.
RELEASES: dict[str, tuple[dict[str, Any], int, list[str]]] = {
    "some": (RUNS, 0, [r"\* \d+: \S+, converged, .*"]),
    "none runs": (
        GONE,
        0,
        [r"\* \d+: .*", "None of them runs: the stack monsterstack has no services now[.]"],
    ),
    "none": (
        {**GONE, "releases": {}}, 0, ["The stack monsterstack was never released[.]"]
    ),
    "no manager answers": (
        SILENT, 2, [r"no manager reports a swarm \(m1: the engine is silent\).*"]
    ),
}  # fmt: skip


@pytest.mark.parametrize(("status", "code", "lines"), RELEASES.values(), ids=RELEASES)
@pytest.mark.extended
def test_releases_yml_lists_the_history_or_explains_why_there_is_none(
    tmp_path: Path, status: dict[str, Any], code: int, lines: list[str]
) -> None:
    done = run(tmp_path, "releases.yml", {f"{OURS}._swarm_info": [({}, status)]})
    assert done.code == code, done.output
    for line in lines:
        assert len(re.findall(f"^{line}$", done.output, re.M)) == 1, done.output


@pytest.mark.extended
def test_status_yml_prints_the_health_and_writes_an_html_page(tmp_path: Path) -> None:
    page = tmp_path / "pages/status.html"
    answers: Answers = {f"{OURS}._swarm_info": [({}, RUNS)]}
    done = run(tmp_path, "status.yml", answers, "-e", f"page={page}")
    assert done.code == 0, done.output
    assert done.output.count(f"\nAs an HTML page: {page}\n") == 1
    assert "sees it: healthy" in done.output
    assert "</html>" in page.read_text()


@pytest.mark.extended
def test_status_checks_only_third_party_images_for_updates(tmp_path: Path) -> None:
    redis = next(one for one in RUNS["services"] if one["name"] == "redis")
    there = {"name": redis["image"], "tag": redis["tag"], "digest": "sha256:" + "ab" * 32}
    answers: Answers = {
        f"{OURS}._swarm_info": [({}, RUNS)],
        f"{OURS}._image_info": [({}, {"images": [there]})],
    }
    hosts: dict[str, dict[str, Any]] = {"m1": {}, "m2": {}}
    words = ["-e", "newer=true", "-e", f"page={tmp_path}/status.html"]
    own = {"registry_host": "registry.example.org"}
    done = Stage(tmp_path, answers).play("status.yml", *words, hosts=hosts, **own)
    assert done.code == 0, done.output
    (call,) = done.of("_image_info")
    assert call["args"]["references"] == [f"{redis['image']}:{redis['tag']}"]
    assert done.output.count("newer available") == 1, done.output


HELD: dict[str, Any] = {"locks": [{}], "lines": ["shop_lock (stack): ann@desk, for 3 s"]}
DOWN = {"failed": True, "msg": "the engine is silent"}


@pytest.mark.parametrize("frees", [False, True], ids=["shown", "freed"])
def test_locks_are_listed_and_freed_through_a_manager_that_responds(
    tmp_path: Path, frees: bool
) -> None:
    answers: Answers = {
        f"{OURS}._stack_lock": [({"state": "read"}, DOWN), ({"state": "read"}, HELD), ({}, {})]
    }
    words = ["-e", "release_lock=shop_lock"] if frees else []
    done = run(tmp_path, "locks.yml", answers, "--forks=1", *words, hosts=("m1", "m2"))
    assert done.code == 0, done.output
    assert done.output.count(HELD["lines"][0]) == 1, done.output
    asked = [(call["host"], call["args"]["state"]) for call in done.of("_stack_lock")]
    assert asked == [("m1", "read"), ("m2", "read"), *([("m2", "freed")] if frees else [])]


def test_text_from_hosts_is_never_evaluated_as_a_template(tmp_path: Path) -> None:
    """An answer, a label and a log may hold braces; Ansible would run what stands in them."""
    bad = "{{ lookup('ansible.builtin.pipe', 'touch " + str(tmp_path / "ran") + "') }}{% raw %}"
    line = {"when": "2026-12-18T16:25:41.012345678", "task": "web.1", "text": f"log {bad}"}
    logs = {"lines": [line], "has_containers": True, "notes": [f"note {bad}"]}
    locks = {"locks": [{}], "lines": [f"owner {bad}"]}
    status = json.loads(json.dumps(RUNS).replace('"w1"', json.dumps(f"node {bad}")))
    answers: dict[str, Answers] = {
        "logs.yml": {f"{OURS}._containers": [({}, logs)]},
        "locks.yml": {f"{OURS}._stack_lock": [({}, locks)]},
        "status.yml": {f"{OURS}._swarm_info": [({}, status)]},
    }
    for playbook, answer in answers.items():
        done = run(tmp_path / playbook, playbook, answer)
        assert done.code == 0, done.output
        assert bad in done.output, done.output
    assert not (tmp_path / "ran").exists()


FREEING = """
from ansible.module_utils.basic import AnsibleModule

names = ("name", "state", "force", "owner")
module = AnsibleModule({name: {"type": "raw"} for name in names}, supports_check_mode=True)
if module.params["state"] == "read":
    module.exit_json(locks=[], lines=[])
module.exit_json(changed=True, lines=["freed " + str(module.params["name"])])
"""


def test_a_freed_lock_is_reported_once(tmp_path: Path) -> None:
    stage = Stage(tmp_path, {}, {"_stack_lock": FREEING})
    done = stage.play("locks.yml", "-e", "release_lock=shop_lock")
    assert done.code == 0, done.output
    assert done.output.count("\nNobody has a lock.\n") == 1, done.output
    assert done.output.count("\nfreed shop_lock\n") == 1, done.output


@pytest.mark.parametrize("fails", [False, True], ids=["all pass", "one fails"])
@pytest.mark.extended
def test_the_audit_prints_its_table_and_fails_on_a_failed_check(
    tmp_path: Path, fails: bool
) -> None:
    seen = change("engine_ports", [2375]) if fails else facts()
    table = tmp_path / "tables/cis.md"
    answers: Answers = {f"{OURS}._cis_checks": [({}, {"checks": cis.evaluate(seen)})]}
    done = run(tmp_path, "audit.yml", answers, "-e", f"table={table}")
    assert done.code == (2 if fails else 0), done.output
    assert table.read_text() in done.output
    assert len(re.findall(r"^\d+ exception, .* on m1$", done.output, re.M)) == 1, done.output
    assert done.output.count("\n2.7 ") == (1 if fails else 0)


@pytest.mark.parametrize("works", [True, False], ids=["well", "a manager is silent"])
@pytest.mark.extended
def test_the_doctor_prints_each_finding_once(tmp_path: Path, works: bool) -> None:
    seen = Cluster()
    if not works:
        seen.infos["m1"]["engine"] |= {"running": False, "problem": "failed", "remedy": "Mend it."}
    hosts = {
        name: {
            "ansible_host": ADDRESSES[name],
            "preflight_host": info,
            # Two of them worked in the background.
            "__node_checkup" if name == "m1" else "__node_checkup_late": seen.checkups[name],
        }
        for name, info in seen.infos.items()
    }
    node = {"ID": seen.infos["w1"]["swarm"]["node_id"], "Spec": {}}
    topology = {"nodes": [node], "services": [], "tasks": []}
    hosts["m1"]["__swarm_status"] = seen.status | {"topology": topology}
    hosts["w1"]["__pending_patches"] = {"pending": {"security": ["ssl"], "lists_days": 0}}
    # Of the inventory's mistakes others speak, and they hide nothing here.
    hosts["m1"]["node_labels"] = {"rack": "{{ nobody_said }}"}
    report = tmp_path / "reports/doctor.json"
    plays = yaml.safe_load((PROJECT / "playbooks/doctor.yml").read_text())
    done = Stage(tmp_path, {}).play([plays[-1]], "-e", f"report={report}", hosts=hosts)
    found = json.loads(report.read_text())
    errors = found["counts"]["error"]
    assert bool(errors) == (not works), found
    assert found["node_loss"] == [{"node": "w1", "loses_quorum": False, "outages": []}]
    assert done.output.count("\nIf w1 dies") == 1, done.output
    assert [one["where"] for one in found["findings"] if one["check"] == "host-updates"] == ["w1"]
    assert done.code == (0 if works else 2), done.output
    assert done.output.count("3 of 3 nodes checked, 6 paths between them") == 1, done.output
    for one in found["findings"]:
        line = f"\n{one['level'].upper()} {one['where']}: {one['problem']}"
        assert done.output.count(line) == 1, done.output
    assert (f"the remedies are above, and in {report}." in done.output) == bool(errors)
