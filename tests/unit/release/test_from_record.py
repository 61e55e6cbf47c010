"""An error in a stack's files keeps nobody from rolling the stack back or stopping it."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.release.from_record import (
    from_record,
)
from ansible_collections.monsterstack.swarm.tests.unit.preflight.test_checks import info
from tests.unit.function_stand_ins import CLUSTER_PLAN, COMPARE, CREDENTIALS, READ, RECORD
from tests.unit.release.test_role import GOOD, INSIDE, PLAN
from tests.unit.stand_ins import OURS, Stage

TOKEN = "shop_api_token_0123456789ab"
SCALE = {"web": {"replicas": 5, "instead_of": 2}}
FIRST = {"number": 1, "tag": "1.0", "when": "on Monday", "verdict": "converged", "images": {}}
RUNNING = {
    "current": {"number": 2, "tag": "2.0", "secrets": [TOKEN], "scale": SCALE},
    "previous": FIRST,
    "releases": [FIRST],
    "secrets": [TOKEN],
    "versions": {},
    "running": {},
}


def play(tmp_path, playbook, files):
    shop = tmp_path / "stacks/shop"
    shop.mkdir(parents=True)
    for name, text in files.items():
        (shop / name).write_text(text)
    plan = {**PLAN, "plan": {"web": {"action": "changed"}}, "registries": []}
    answers = {
        **INSIDE,
        COMPARE: [({}, plan)],
        f"{OURS}._host_info": [({}, info("m1", files={}))],
        CLUSTER_PLAN: [({}, {"exists": True, "primary": "m1", "cluster_id": "c"})],
        CREDENTIALS: [({}, {"folder": str(tmp_path), "kept": {}})],
        f"{OURS}._stack_lock": [({}, RUNNING)],
        f"{OURS}._service_spread:stop": [({}, {})],
        f"{OURS}.stack_verdict": [({}, {**GOOD, "services": {}})],
        f"{OURS}._files:write_private": [({}, {})],
        f"{OURS}._stack_release": [({}, plan)],
        **{
            f"community.docker.docker_{name}": [({}, {})]
            for name in ("login", "stack", "network", "network_info", "swarm_service")
        },
    }
    words = ["-e", f"stacks_dir={shop.parent} stack=shop"]
    # The stand-in has no systemd for the timer of the repair.
    hosts = {"m1": {"ansible_host": "127.0.0.1", "swarm_repair_endpoints": False}}
    hosts["m1"]["stack_dir"] = str(tmp_path / "manager")
    return Stage(tmp_path / "stage", answers).play(playbook, *words, hosts=hosts)


def test_a_rollback_keeps_the_recorded_secrets_and_scale(tmp_path):
    files = {
        "stack.yml": "services: {web: [",
        "definition.yml": "stack_definition: {probe: {path: /}, smoke: [{name: page, path: /}]}",
    }
    done = play(tmp_path, "rollback.yml", files)
    assert done.code == 0, done.output
    assert done.output.count("uses the cluster's record") == 1, done.output
    read, recorded = (call["args"] for call in done.of(READ, RECORD))
    assert (read["release"], read["secret_names"]) == (1, {"api_token": TOKEN})
    assert (recorded["secrets"], recorded["scale"]) == ([TOKEN], SCALE)
    assert len(done.deployments) == 1


@pytest.mark.extended
def test_a_stack_with_a_broken_template_can_be_stopped(tmp_path):
    files = {"compose.yml.j2": "services: {% if %}", "definition.yml": "stack_definition: {tag: a}"}
    done = play(tmp_path, "stop.yml", files)
    assert done.code == 0, done.output
    assert done.output.count("uses the cluster's record") == 1, done.output
    assert len(done.of("_service_spread:stop")) == 1


def test_an_adopted_secret_keeps_its_name_and_a_removed_one_is_left_out():
    running = {
        "current": {"secrets": ["token", "shop_gone_0123456789ab"]},
        "adopted": {TOKEN: "token"},
        "secrets": ["token"],
    }
    assert from_record("shop", running)["recorded_secrets"] == {"api_token": "token"}
