"""What the doctor, the status and add-backups say of a repository's site and of a forced dump."""

import json

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import node_program, report
from ansible_collections.monsterstack.swarm.plugins.modules import _volume_backup

GOOD = {"succeeded": 100, "started": 90, "hours": 1}


@pytest.fixture
def state(tmp_path, monkeypatch):
    """The folder of a node whose last backup and drill have succeeded."""
    monkeypatch.setattr(node_program, "STATE", tmp_path)
    monkeypatch.setattr(node_program, "CONFIG", tmp_path)
    monkeypatch.setattr(node_program, "running_timers", lambda: ["backup"])
    monkeypatch.setattr(node_program, "left_out", list)
    for job in ("backup", "drill"):
        (tmp_path / f"{job}.status").write_text(json.dumps(GOOD))
    return tmp_path


def hosts():
    return {"m1": {"time_epoch": 100, "backups": node_program.look()}}


@pytest.mark.parametrize(
    ("site", "levels"),
    [
        ("elsewhere", []),
        ("own", ["error"]),
        ("attached", ["warning"]),
        ("unknown", ["warning"]),
        pytest.param(None, ["warning"], id="an earlier program"),
    ],
)
def test_only_a_repository_elsewhere_limits_a_loss_to_an_hour(state, site, levels):
    if site:
        (state / "site").write_text(site)
    assert [finding.level for finding in report.check_unprotected(hosts(), [])] == levels
    declined = report.check_unprotected(hosts(), [], is_declined=True)
    assert [finding.level for finding in declined] == ["notice"] * len(levels)
    assert ("the last hour" in _volume_backup.prove(check_mode=False).report[-1]) == (not levels)


def test_the_doctor_names_only_the_node_that_has_the_repository():
    sites = {"m1": "elsewhere", "m2": "own"}
    facts = {name: {"backups": {"site": site}} for name, site in sites.items()}
    assert [finding.where for finding in report.check_unprotected(facts, [])] == ["m2"]


@pytest.mark.parametrize(("sites", "level"), [(["", "own"], "warn"), (["own", ""], "good")])
def test_the_status_marks_a_newest_backup_on_the_same_server(sites, level):
    snapshots = [{"volume": "db", "time": n, "site": site} for n, site in enumerate(sites)]
    listed = {"snapshots": snapshots, "volumes": {"db": {"stacks": ["shop"]}}}
    (row,) = report.ages({**listed, "exclude": [], "max_age": 60}, 2)
    assert (row["level"], "same server" in row["age"]) == (level, level == "warn")


DUMPS = {
    "it gave way and finished": ({"repeats": 2}, []),
    "forced": ({"repeats": 3, "was_forced": True}, ["ran to its end after 3 tries"]),
    "unwatched": ({"was_unwatched": True}, ["could not give way"]),
    "before the last backup": ({"was_forced": True, "time": 80}, []),
}


@pytest.mark.parametrize(("dump", "texts"), DUMPS.values(), ids=DUMPS)
def test_the_doctor_warns_of_a_dump_that_could_not_give_way(state, dump, texts):
    usual = {"time": 95, "repeats": 0, "was_forced": False, "was_unwatched": False}
    (state / "dumps.json").write_text(json.dumps({"shop_db": usual | dump}))
    warnings = [found for found in report.check_nodes(hosts()) if found.level == "warning"]
    assert all(text in found.problem for found, text in zip(warnings, texts, strict=True))
