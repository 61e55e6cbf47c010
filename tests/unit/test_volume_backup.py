"""The role volume_backup finds its work from the facts alone, and rejects bad settings."""

import hashlib
import json

from tests.unit.stand_ins import OURS, Stage

GOOD = {"volume_backup_repository": "/srv/backups", "volume_backup_password": "x"}
HOOKS = [{"name": "shop_data", "service": "shop_db"}]


def planned(folder, hosts):
    """work_plan's output for these hosts, each of which is its own first node."""
    tasks = [
        {f"{OURS}.work_plan": {"roles": ["volume_backup"]}, "register": "plan", "run_once": True},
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
