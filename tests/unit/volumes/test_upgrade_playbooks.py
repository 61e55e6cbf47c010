"""An upgrade's clients start only after a server that matches the data."""

import json

import pytest

from tests.unit.backup.test_archives import DECIDED, INFO
from tests.unit.function_stand_ins import CLUSTER_PLAN, CREDENTIALS, VALIDATE
from tests.unit.stand_ins import OURS, Stage

pytestmark = pytest.mark.extended

VOLUMES = [{"name": "shop_db", "source": "PostgreSQL 18", "aside": "shop_db.before"}]
STEPS = ("_database_upgrade", "_volume_restore", "_volume_services", "_service_spread")
CHECK, RELEASE = (f"_controller:further_releases.{verb}_upgraded" for verb in ("check", "release"))
WAY_BACK = ["find_way_back", "stop shop_db", "take_back", "settle", "start shop_db"]
COPY = ["stop shop_web", "stage", "stop shop_db", "mark", "replace", "switch"]


def play(folder, playbook, variables="", responds=True, has_old_data=True, services=None):
    located = {"hostname": "m1", "clients": ["shop_web"], "is_interrupted": False}
    stacks = {"shop": {"services": services}} if services else {}
    answers = {
        "_host_info": {**INFO, "hostname": "m1", "stacks": stacks},
        "_stack_lock": {"others_worked": False},
        "_volume_restore": {"has_old_data": has_old_data},
        "stack_verdict": {"summary": []},
        **{name: {} for name in (CHECK, RELEASE, "_controller:container_data.protect", *STEPS[2:])},
    }
    rows = {f"{OURS}.{name}": [({}, answer)] for name, answer in answers.items()}
    rows |= {VALIDATE: [({}, {})], CREDENTIALS: [({}, {"folder": str(folder), "kept": {}})]}
    rows[CLUSTER_PLAN] = [({}, DECIDED)]
    by_call = {
        "locate": located,
        "plan": {"volumes": VOLUMES, "lines": []},
        "find_way_back": {"volumes": VOLUMES, "hostname": "m1"},
        "await_server": {} if responds else {"failed": True, "msg": "it has exited"},
        **{call: {} for call in ("mark", "switch", "unmark", "settle")},
    }
    rows[f"{OURS}._database_upgrade"] = [({"call": key}, one) for key, one in by_call.items()]
    stage = Stage(folder, rows)
    (folder / "shop").mkdir()
    (folder / "shop/compose.yml").write_text(json.dumps({"services": {"db": {"image": "db:1"}}}))
    given = f"stack=shop stacks_dir={folder} registry_mode=none {variables}"
    return stage.play(playbook, "-e", given, hosts={"m1": {"ansible_host": "192.0.2.1"}})


def steps(done):
    calls = [call["args"] for call in done.of(*STEPS)]
    words = [" ".join([one["call"], *(one.get("services") or ())]) for one in calls]
    return [one for one in words if one not in ("locate", "plan", "discard")]


def test_the_clients_start_once_the_new_server_responds(tmp_path):
    done = play(tmp_path, "upgrade_database.yml", "service=db")
    assert done.code == 0, done.output
    assert steps(done) == [*COPY, "await_server", "unmark", "start shop_web shop_db"]


@pytest.mark.parametrize("has_old_data", [True, False])
def test_a_server_that_does_not_respond_leads_back(tmp_path, has_old_data):
    done = play(tmp_path, "upgrade_database.yml", "service=db", False, has_old_data)
    assert steps(done) == [*COPY, "await_server", *WAY_BACK, "start shop_web shop_db"], done.output
    assert done.code == 2
    assert ("runs on the old version again" in done.output) == has_old_data
    assert ("may have accepted writes" in done.output) != has_old_data
    assert done.order(CHECK, RELEASE) == [CHECK]


def test_a_start_after_an_interruption_takes_the_way_back_first(tmp_path):
    database = {"stopped": True, "upgrading": True, "ports": [], "volumes": [], "secrets": []}
    done = play(tmp_path, "start.yml", services={"db": database})
    assert steps(done) == [*WAY_BACK, "start"], done.output
    assert done.of("_database_upgrade")[0]["args"]["service"] == "db"
