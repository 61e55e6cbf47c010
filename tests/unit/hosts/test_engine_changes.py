"""What is to be done with an engine: by work_plan, and by the tasks changes.yml of its role."""

import json
import re
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.unit.machines import machine
from tests.unit.playing import PROJECT, ansible_playbook
from tests.unit.stand_ins import OURS as COLLECTION
from tests.unit.stand_ins import Stage, role

OURS = {"/etc/sysctl.d/90-monsterstack-swarm.conf": "0" * 64}
INPUTS = {
    "docker_engine_firewall": "false",  # as an inventory in the form of INI files gives it
    "docker_engine_firewall_data_port": 4789,
    "docker_engine_changes_group": "turn",
    "docker_engine_idle_timeout": "0",
}
# Each row: the cluster that the engine is in, files of ours on the host, more inputs of the role,
# and what is planned for the host. Each turn is work too.
ENGINES: dict[str, tuple[str | None, dict[str, str], dict[str, Any], list[str]]] = {
    "made_by_hand": ("c1", {}, {}, ["kept"]),
    "taken_over": ("c1", {}, {"docker_engine_take_over": True}, ["turn"]),
    "other_things_missing": ("c1", {}, {"docker_engine_firewall": "true"}, ["kept", "work"]),
    "idle_timeout_missing": ("c1", {}, {"docker_engine_idle_timeout": 3600}, ["kept", "work"]),
    "ours": ("c1", OURS, {}, ["turn"]),
    "in_no_swarm": (None, {}, {}, ["work"]),
    # Docker Compose runs there: a restart would end what nobody starts again.
    "has_containers": (None, {}, {}, ["kept"]),
}


# In a dry run the role itself shows what would change, unless a run is about restarts alone.
DRY = {"ours": ["work"]}


@pytest.mark.parametrize("dry", [False, True], ids=["done", "dry run"])
@pytest.mark.extended
def test_running_engines_set_up_by_others_keep_their_settings_by_default(
    dry: bool, tmp_path: Path
) -> None:
    """An engine restart restarts all its tasks, so an adopted swarm keeps its engine settings."""
    hosts = {}
    for name, (cluster, files, inputs, _groups) in ENGINES.items():
        facts = machine(
            "m1",
            cluster,
            daemon_json="{}",
            files=files,
            commands={"nft": True},
            python_libraries={"docker": True},
            firewall={"loaded": False, "enabled": False},
            ssh={"ports": [22]},
        )
        facts["engine"]["containers"] = 2 if name == "has_containers" else 0
        hosts[name] = {"docker_engine_host": facts, **INPUTS, **inputs}
    changes = {"name": "monsterstack.swarm.docker_engine", "tasks_from": "changes.yml"}
    said = "planned={{ plan | combine({'grouped': groups.turn | default([])}) | to_json }}"
    play = {
        "hosts": "all",
        "gather_facts": False,
        "tasks": [
            {
                "plan_work": {"roles": ["docker_engine"]},
                "register": "plan",
                "run_once": True,
            },
            {"ansible.builtin.import_role": changes},
            {f"{COLLECTION}.say": {"lines": said}, "run_once": True},
        ],
    }
    (tmp_path / "play.json").write_text(json.dumps([play]))
    (tmp_path / "hosts.json").write_text(json.dumps({"all": {"hosts": hosts}}))
    words = ["-c", "local", *(["--check"] if dry else [])]
    done = ansible_playbook("-i", tmp_path / "hosts.json", *words, tmp_path / "play.json")
    assert done.returncode == 0, done.stdout
    (plan,) = map(json.loads, re.findall("^planned=(.*)$", done.stdout, re.M))
    (kept,) = re.findall("The engines of (.*) keep their existing settings", done.stdout)
    work = set(plan["work"]["docker_engine"])
    assert set(plan["grouped"]) == set(plan["turns"]) <= work
    assert plan["lock"] is True
    kinds = {"kept": kept.split(", "), "turn": plan["turns"], "work": work - set(plan["turns"])}
    found = {name: [kind for kind, of in kinds.items() if name in of] for name in ENGINES}
    wanted = {name: groups for name, (*_given, groups) in ENGINES.items()}
    assert found == wanted | (DRY if dry else {})


@pytest.mark.extended
def test_invalid_engine_settings_are_rejected_for_the_affected_host(tmp_path: Path) -> None:
    facts = machine("m1", None, daemon_json="{}", files={}, python_libraries={"docker": True})
    hosts = {"m1": {}, "w1": {"docker_engine_config": {"live-restore": "{{ true }}"}}}
    task = {
        "plan_work": {"roles": ["docker_engine"]},
        "vars": {"docker_engine_host": facts},
        "run_once": True,
    }
    play = {"hosts": "all", "gather_facts": False, "tasks": [task]}
    done = Stage(tmp_path, {}).play([play], hosts=hosts)
    assert done.code == 2, done.output
    assert re.findall(r"^(\w+): .*live-restore is on", done.output, re.M) == ["w1"], done.output


@pytest.mark.extended
def test_planning_engine_changes_needs_no_firewall_inputs(tmp_path: Path) -> None:
    """maintenance.yml and the role node_turn give none."""
    facts = machine(
        "m1",
        "c1",
        daemon_json="{}",
        files=OURS,
        commands={"nft": True},
        python_libraries={"docker": True},
        firewall={"loaded": True, "enabled": True},
        ssh={"ports": [22]},
    )
    plays = role("docker_engine", "changes.yml", docker_engine_host=facts)
    done = Stage(tmp_path, {}).play(plays, docker_engine_firewall=True)
    assert done.code == 0, done.output
    assert "restarted] ***" in done.output
    assert "ok: [m1]" in done.output.partition("restarted] ***")[2], done.output


# Each row: the options, a tag that somebody gave all of site.yml, whether the engine is planned.
TAGS: dict[str, tuple[list[str], list[str], bool]] = {
    "its own": (["--tags=docker_engine"], [], True),
    "another part": (["--tags=registry"], [], False),
    "skipped": (["--skip-tags=docker_engine"], [], False),
    "that of the importer": (["--tags=cluster"], ["cluster"], True),
}


@pytest.mark.parametrize(("options", "inherited", "planned"), TAGS.values(), ids=TAGS)
@pytest.mark.extended
def test_a_role_is_planned_only_if_the_tags_select_it(
    tmp_path: Path, options: list[str], inherited: list[str], planned: bool
) -> None:
    """Without a plan it would restart the engines without draining them."""
    facts = machine("m1", "c1", daemon_json="{}", files=OURS, python_libraries={"docker": True})
    tasks = [
        {"plan_work": {"roles": ["docker_engine"]}, "register": "plan"},
        {f"{COLLECTION}.say": {"lines": "turns={{ plan.turns | length }}"}},
    ]
    block = {"block": tasks, "tags": ["always"], "vars": {"docker_engine_host": facts}}
    play = {"hosts": "m1", "gather_facts": False, "tags": inherited, "tasks": [block]}
    done = Stage(tmp_path, {}).play([play], *options)
    assert f"turns={int(planned)}" in done.output, done.output


def replaced(task: dict[str, Any]) -> dict[str, Any]:
    """A task, or a block of them, that leaves this computer's own engine and files alone."""
    found = {
        key: [replaced(one) for one in value] if key in ("block", "rescue") else value
        for key, value in task.items()
    }
    if found.get(f"{COLLECTION}._engine") == {"call": "restart"}:
        del found[f"{COLLECTION}._engine"]
        found["ansible.builtin.command"] = "{{ 'false' if inventory_hostname == 'm2' else 'true' }}"
    for module in ("copy", "file"):
        if found.pop(f"ansible.builtin.{module}", None):
            found["ansible.builtin.debug"] = {"msg": "put back on {{ inventory_hostname }}."}
    return found


@pytest.mark.extended
def test_only_the_host_whose_engine_fails_to_start_is_rolled_back(tmp_path: Path) -> None:
    """A failure under any_errors_fatal sends every host of the block into its rescue."""
    tasks = yaml.safe_load((PROJECT / "roles/docker_engine/tasks/configure.yml").read_text())
    first = next(number for number, task in enumerate(tasks) if "block" in task)
    facts = machine("m1", None, daemon_json=None, settings_unread=False)
    given = {
        "docker_engine_host": facts,
        "__docker_engine_written": {
            "changed_files": ["/etc/docker/daemon.json"],
            "backups": {"/etc/docker/daemon.json": "/etc/docker/old"},
        },
    }
    play = {
        "hosts": "all",
        "gather_facts": False,
        "any_errors_fatal": True,
        "tasks": [replaced(task) for task in tasks[first:]],
    }
    stage = Stage(tmp_path, {f"{COLLECTION}._engine": [({"call": "wake"}, {"running": True})]})
    done = stage.play([play], hosts={"m1": given, "m2": given, "m3": given})
    text = " ".join(done.output.split())
    assert done.code == 2, text
    assert set(re.findall(r"put back on (\w+)\.", text)) == {"m2"}
    assert [call["host"] for call in done.of("_engine")] == ["m2"]
    assert re.findall(r"(\w+): the engine does not start", text) == ["m2"]
