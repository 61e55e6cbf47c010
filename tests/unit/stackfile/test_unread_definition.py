"""An invalid definition.yml keeps nobody from an emergency, and drops no protection of data."""

import pytest

from ansible_collections.monsterstack.swarm.tests.unit.preflight.test_checks import info
from tests.unit.function_stand_ins import CLUSTER_PLAN, CREDENTIALS
from tests.unit.stand_ins import OURS, Stage

TOKEN = "shop_token_0123456789ab"
BOUND = {"shop.data": {"services": ["shop_db"], "volumes": ["shop_data"]}}
FIRST = {"number": 1, "tag": "1.0", "when": "on Monday", "tag_from": {"value": "1.0", "files": "a"}}
CURRENT = {"number": 2, "tag": "2.0", "secrets": [TOKEN], "tag_from": {"value": "2", "files": "2"}}
RUNNING = {"current": CURRENT, "previous": FIRST, "releases": [FIRST], "secrets": [TOKEN]}
NO_YAML = "stack_definition: {pins: {shop.data: ["


def play(tmp_path, plays, definition, *words):
    shop = tmp_path / "stacks/shop"
    shop.mkdir(parents=True)
    (shop / "compose.yml").write_text("services: {db: {image: 'db:1'}}")
    (shop / "definition.yml").write_text(definition)
    facts = info("m1", secrets=[TOKEN], bound_labels=BOUND, files={})
    facts["stacks"] = {"shop": {"services": {"db": {"secrets": [TOKEN], "ports": []}}}}
    answers = {
        f"{OURS}._host_info": [({}, facts)],
        CLUSTER_PLAN: [({}, {"exists": True, "primary": "m1", "cluster_id": "c"})],
        CREDENTIALS: [({}, {"folder": str(tmp_path), "kept": {}})],
        f"{OURS}._stack_lock": [({}, {})],
        f"{OURS}._stack_absent": [({}, {"removed": [], "left": [], "tag": None})],
        "community.docker.docker_swarm_service": [({}, {})],
        "community.docker.docker_swarm": [({}, {})],
    }
    words = " ".join((f"stacks_dir={shop.parent} stack=shop", *words))
    hosts = {"m1": {"ansible_host": "127.0.0.1"}}
    stage = Stage(tmp_path / "stage", answers)
    return stage.play(plays, "-e", words, hosts=hosts, stack_dir=str(tmp_path / "manager"))


def test_a_teardown_with_an_invalid_definition_keeps_pins_and_secrets(tmp_path):
    done = play(tmp_path, "teardown.yml", NO_YAML, "confirm=shop")
    assert done.code == 0, done.output
    assert "shop.data" in done.of(CLUSTER_PLAN)[0]["args"]["pins"]
    assert done.of("_stack_absent")[0]["args"]["keep_secrets"] is True


def test_removing_the_swarm_is_rejected_with_an_invalid_definition(tmp_path):
    done = play(tmp_path, "teardown.yml", NO_YAML, "confirm=shop swarm=true")
    assert done.code == 2, done.output
    assert not done.order("_stack_lock", "_stack_absent", "docker_swarm")


@pytest.mark.parametrize("key", ["pins", "derived_secrets"])
def test_a_rollback_takes_secrets_and_tag_from_the_record(tmp_path, key):
    wishes = {"preflight_from_record": True, "preflight_release": True}
    again = {"name": f"{OURS}.preflight", "tasks_from": "inputs.yml"}
    kept = "{{ lookup('monsterstack.swarm._context', 'kept_secrets') }}"
    shown = {"values": "{{ __stack_secrets }}", "kept": kept}
    release = {
        "hosts": "swarm_primary",
        "gather_facts": False,
        "vars_files": ["vars/common.yml"],
        "vars": {"release_recorded": True, "guard_running": RUNNING},
        "tasks": [
            {"ansible.builtin.import_role": again},
            {f"{OURS}._stack_lock": {**shown, "tag": "{{ __inputs.tag_from }}"}},
        ],
    }
    plays = [{"ansible.builtin.import_playbook": "preflight.yml", "vars": wishes}, release]
    done = play(tmp_path, plays, f"stack_definition: {{{key}: {{a: '{{{{ nope }}}}'}}}}")
    assert done.code == 0, done.output
    assert done.of("_stack_lock")[0]["args"] == {
        "values": {},
        "kept": {"token": TOKEN},
        "tag": {"value": "1.0", "files": "2"},
    }
