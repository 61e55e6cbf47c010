"""The role volume_backup finds its work from the facts alone, and rejects bad settings."""

import hashlib
import json
import re

import pytest
import yaml

from tests.unit.backup.test_archives import DECIDED, INFO
from tests.unit.function_stand_ins import CLUSTER_PLAN, CREDENTIALS, VALIDATE
from tests.unit.playing import PROJECT
from tests.unit.stand_ins import OURS, Stage, role

GOOD = {"volume_backup_repository": "/srv/backups", "volume_backup_password": "x"}
HOOKS = [{"name": "shop_data", "service": "shop_db"}]


def planned(folder, hosts):
    """work_plan's output for these hosts, each of which is its own first node."""
    tasks = [
        {"plan_work": {"roles": ["volume_backup"]}, "register": "plan", "run_once": True},
        {f"{OURS}.say": {"lines": "work: {{ plan.work | to_json }}"}, "run_once": True},
    ]
    play = {"hosts": "all", "gather_facts": False, "tasks": tasks}
    return Stage(folder, {}).play([play], hosts=hosts, volume_backup_host_info={"files": {}})


def test_only_hosts_with_a_repository_or_with_leftovers_have_work(tmp_path):
    left = {"files": {"/etc/swarm-backup/config.json": hashlib.sha256(b"").hexdigest()}}
    hosts = {
        "m1": {},
        "w1": {**GOOD, "volume_backup_stacks": {"shop": HOOKS}},
        "w2": {"volume_backup_host_info": left},
    }
    done = planned(tmp_path, hosts)
    assert f"work: {json.dumps({'volume_backup': ['w1', 'w2']})}" in done.output, done.output


def test_settings_that_cannot_work_are_rejected(tmp_path):
    bad = {"password": "", "repository": "backups", "keep": {"daily": 0}, "schedule": 750}
    hosts = {f"m-{key}": {**GOOD, f"volume_backup_{key}": value} for key, value in bad.items()}
    done = planned(tmp_path, hosts)
    assert done.code == 2, done.output
    named = [
        line.partition(":")[0] for line in done.output.splitlines() if line.startswith("volume")
    ]
    assert named == [f"volume_backup_{key}" for key in bad]


@pytest.mark.extended
def test_a_dry_run_of_the_role_reports_its_changes(tmp_path):
    info = {"files": {}, "commands": {"restic": False}, "os": {"package_manager": "apt"}}
    stage = Stage(tmp_path, {f"{OURS}._volume_backup": [({}, {})]})
    given = {"volume_backup_host_info": info, "volume_backup_stacks": {"shop": HOOKS, "blog": []}}
    done = stage.play(role("volume_backup", **GOOD, **given), "--check")
    assert done.code == 0, done.output
    installed, scheduled = done.of("_volume_backup")
    assert json.loads(installed["args"]["config"])["max_age"] == 26 * 3600
    assert scheduled["args"]["jobs"] == ["backup", "drill", "prune"]
    assert re.findall(r"changed: .*item=(shop|blog)", done.output) == ["shop"]


def test_a_node_without_a_repository_loses_its_timers_and_the_password(tmp_path):
    """In a dry run, because the role's other paths are this computer's own."""
    folder = tmp_path / "swarm-backup"
    folder.mkdir()
    (folder / "config.json").write_text('{"password": "x"}')
    stage = Stage(tmp_path, {f"{OURS}._volume_backup": [({}, {})]})
    plays = role("volume_backup", volume_backup_host_info={"files": {f"{folder}/config.json": ""}})
    done = stage.play(plays, "--check", "-e", f"__volume_backup_folder={folder}")
    assert done.code == 0, done.output
    assert [call["args"]["call"] for call in done.of("_volume_backup")] == ["stop"]
    assert f"changed: [m1] => (item={folder})" in done.output


def test_systemd_finishes_a_killed_backup():
    """tests/volume_backup/test_program.py shows that `finish` runs the `after` commands."""
    unit = (PROJECT / "roles/volume_backup/templates/swarm-backup@.service.j2").read_text()
    assert "ExecStopPost={{ __volume_backup_program }} finish" in unit.splitlines()


@pytest.mark.extended
def test_restore_drills_are_on_by_default_and_announced_on_existing_nodes(tmp_path):
    new = {"files": {}, "commands": {"restic": True}, "os": {"package_manager": "apt"}}
    old = {"volume_backup_host_info": {**new, "stopped_units": ["swarm-backup@drill.timer"]}}
    hosts = {
        "m1": old,
        "w1": {**old, "volume_backup_drill_schedule": ""},
        "w2": {"volume_backup_host_info": new},
    }
    stage = Stage(tmp_path, {f"{OURS}._volume_backup": [({}, {})]})
    (play,) = role("volume_backup", **GOOD)
    done = stage.play([{**play, "hosts": "all"}], "--check", hosts=hosts)
    assert done.code == 0, done.output
    assert re.findall(r"NOTE (\w+): .*Sun 05:00", done.output) == ["m1"]
    timers = [one["args"]["jobs"] for one in done.of("_volume_backup") if one["args"].get("jobs")]
    assert sorted("drill" in one for one in timers) == [False, True, True]


def test_site_yml_warns_about_data_that_no_backup_covers(tmp_path):
    plays = yaml.safe_load((PROJECT / "playbooks/site.yml").read_text())
    (play,) = (one for one in plays if one["name"] == "Data without a backup")
    gap = {"name": "/srv/uploads", "problem": "it is in no backup", "remedy": "Include it."}
    stage = Stage(tmp_path, {f"{OURS}._volume_backup": [({}, {"gaps": [gap]})]})
    reached = {**GOOD, "preflight_host": {"engine": {}}}
    hosts = {"m1": {}, "w1": reached, "w2": reached, "w3": {**GOOD, "preflight_host": {}}}
    done = stage.play([{**play, "become": False}], hosts=hosts)
    assert done.code == 0, done.output
    assert re.findall("WARNING (.*): /srv/uploads", done.output) == ["w1, w2"]


def restored(folder, staged):
    stacks = {"monsterstack": {"services": {"redis": {}}}}
    volume = {"stacks": ["monsterstack"], "services": ["monsterstack_redis"], "interrupted": []}
    volume |= {"running": ["id"], "eligible": ["id"], "driver": "local", "remote": False}
    snapshot = {"id": "a" * 64, "volume": "data", "host": "m1", "time": 1, "used": 1}
    snapshot["stack"] = "monsterstack"
    listed = {"volumes": {"data": {**volume, "create": None}}, "snapshots": [snapshot]}
    listed |= {"founded": 0, "active": {}}
    answers = {
        "_host_info": [({}, {**INFO, "hostname": "m1", "stacks": stacks})],
        "_stack_lock": [({}, {"others_worked": False})],
        "_volume_backup_info": [({}, listed)],
        "_database_password": [({"call": "describe"}, {"volumes": "{}"})],
        "_volume_restore": [
            ({"call": call}, staged if call == "stage" else {"volumes": {}})
            for call in ("find", "stage", "replace", "discard")
        ],
        "_volume_services": [({}, {"changed": True, "services": volume["services"]})],
        "stack_verdict": [({"services": ["redis"]}, {"summary": "converged"})],
    }
    stand_ins = {f"{OURS}.{name}": rows for name, rows in answers.items()}
    stand_ins |= {VALIDATE: [({}, {})], CREDENTIALS: [({}, {"folder": str(folder), "kept": {}})]}
    stage = Stage(folder, {**stand_ins, CLUSTER_PLAN: [({}, DECIDED)]})
    done = stage.play("volume_restore.yml", hosts={"m1": {"ansible_host": "192.0.2.1"}})
    steps = done.of("_stack_lock", "_volume_restore", "_volume_services")
    return done, [call["args"].get("call") or call["args"]["state"] for call in steps]


def test_services_stop_only_once_the_backup_is_on_their_node(tmp_path):
    done, order = restored(tmp_path / "good", {})
    assert done.code == 0, done.output
    assert order == ["taken", "find", "stage", "stop", "replace", "discard", "start", "released"]
    done, order = restored(tmp_path / "bad", {"failed": True, "msg": "wrong password"})
    assert (done.code, order) == (2, ["taken", "find", "stage", "discard"]), done.output
