"""site.yml changes the registry's service, logins and secrets only with the cluster's lock.

The preflight's plan and the role's own task run here as a dry run, on what host_info said.
"""

import json
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.unit.function_stand_ins import CLUSTER_PLAN, CREDENTIALS, VALIDATE, WORK
from tests.unit.playing import PROJECT, ansible_playbook
from tests.unit.stand_ins import OURS, Answers, Played, Stage

ROLE = PROJECT / "roles/registry"
LOGIN = {
    "registry_host": "registry.example.org",
    "registry_port": 443,
    "registry_user": "deploy",
    "registry_password": "not-a-real-one",
    "secret_key": "0123456789abcdef" * 4,
}


# The role's own task for the lock; before it the plan by which the preflight of site.yml takes it.
LOCK_TASKS = [
    {"plan_work": {"roles": ["registry"]}, "register": "preflight_work"},
    {"ansible.builtin.debug": {"msg": "planned={{ preflight_work.lock }}"}},
    {"ansible.builtin.import_role": {"name": f"{OURS}.registry", "tasks_from": "lock.yml"}},
]


def locks(tmp_path: Path, secrets: str, facts: dict[str, Any], **inputs: Any) -> bool:
    """Whether the lock is asked for; `secrets` and what is in `facts` may be templates."""
    given = {"secrets": secrets, "files": {}, "hosts_templates": {}, "hosts": {}, "stacks": {}}
    info = {**given, "swarm": {"control_available": True}, **facts}
    play = {
        "hosts": "managers",
        "gather_facts": False,
        "module_defaults": {f"group/{OURS}.engine": {"docker_host": f"unix://{tmp_path}/s"}},
        # The role's own expressions, for what a run before this one has left.
        "vars_files": [str(ROLE / "vars/main.yml"), str(PROJECT / "playbooks/vars/common.yml")],
        "vars": {
            "stack_definition": {},
            "stacks_dir": str(PROJECT / "stacks"),
            "ansible_connection": "local",
            "registry_credentials_dir": str(tmp_path / "credentials"),
            "registry_secret_key": LOGIN["secret_key"],
            "registry_mode": "external",
            "registry_manager": "m1",
            "registry_nodes": ["m1"],
            "registry_host_info": "{{ preflight_host }}",
            "preflight_plan": {"primary": "m1", "exists": True},
            "preflight_host": info,
        },
        "tasks": LOCK_TASKS,
    }
    source = tmp_path / "inventory/mine/hosts.json"
    source.parent.mkdir(parents=True)
    source.write_text(json.dumps({"managers": {"hosts": {"m1": {}}}}))
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    words = ["-e", json.dumps({**LOGIN, **inputs})]
    done = ansible_playbook("-i", source, tmp_path / "play.yml", "--check", *words, timeout=90)
    assert "Lock | Lock the cluster" in done.stdout, done.stdout
    skipped = "skipping: [m1]" in done.stdout
    # Whether an engine is here, and what it says, is not asked for: a template that fails is.
    assert skipped or "the locks of the cluster: " in done.stdout or done.returncode == 0, (
        done.stdout
    )
    assert f"planned={not skipped}" in done.stdout, done.stdout
    return not skipped


# The notes of this login: all services have it; all but `web`.
NOTE = "({'login': (__registry_login_parts + %s) | to_json | hash('sha256')}"
NOTE += " | monsterstack.swarm._secret_names('registry', registry_secret_key)).values() | list"
WHOLE, WAITED = ("{{ " + NOTE % waits + " }}" for waits in ("[]", "['web']"))


def stacks(*, image: str = "registry.example.org:443/shop/web:1", **more: Any) -> dict[str, Any]:
    """Facts: a service of a stack, and the registry that this project made before."""
    web = {"image": image, "mode": "replicated", "secrets": [], "under_way": False, **more}
    held = {**web, "image": "registry:2", "secrets": ["registry_key_0123456789ab"]}
    held["under_way"] = False
    return {"stacks": {"shop": {"services": {"web": web}}, "registry": {"services": {"old": held}}}}


# Each row: the secrets that Swarm has, further facts, inputs, whether the lock is wanted.
ROWS: dict[str, tuple[str, dict[str, Any], dict[str, Any], bool]] = {
    "nothing to do": (WHOLE, {}, {}, False),
    "another login": ("{{ [] }}", {}, {}, True),
    "a secret of an earlier one": (
        "{{ " + NOTE % "[]" + " + ['registry_login_0123456789ab'] }}",
        {},
        {},
        True,
    ),
    "a secret that the registry of before mounts": (
        "{{ " + NOTE % "[]" + " + ['registry_key_0123456789ab'] }}",
        stacks(),
        {},
        False,
    ),
    "another of its secrets, which nobody mounts": (
        "{{ " + NOTE % "[]" + " + ['registry_key_0123456789ab', 'registry_key_ba9876543210'] }}",
        stacks(),
        {},
        True,
    ),
    "noted but for a service whose update has stopped": (WAITED, stacks(under_way=True), {}, False),
    "that update has ended": (WAITED, stacks(), {}, True),
    "all had it before that update": (WHOLE, stacks(under_way=True), {}, False),
    "an update that has nothing of this registry": (
        WHOLE,
        stacks(under_way=True, image="docker.io/library/redis:8"),
        {},
        False,
    ),
    "a registry to be made": (WHOLE, {}, {"registry_mode": "managed"}, True),
    "no cluster yet": ("{{ [] }}", {"swarm": {"control_available": False}}, {}, False),
}


@pytest.mark.parametrize(("secrets", "facts", "inputs", "wanted"), ROWS.values(), ids=ROWS)
def test_the_cluster_lock_is_taken_only_if_the_registry_needs_a_change(
    tmp_path: Path, secrets: str, facts: dict[str, Any], inputs: dict[str, Any], wanted: bool
) -> None:
    assert locks(tmp_path, secrets, facts, **inputs) is wanted


# After waiting for the lock

INFO: dict[str, Any] = {
    "secrets": [],
    "files": {},
    "hosts_templates": {},
    "hosts": {},
    "stacks": {},
    "locks": [],
    "addresses": [],
    "engine": {"installed": True, "running": True},
    "swarm": {"control_available": True, "state": "active", "nodes": []},
}
PLAN = {
    "exists": True,
    "cluster_id": "c",
    "primary": "m1",
    "leader": "m1",
    "already": ["m1", "w1"],
    "silent": [],
    "autolock": False,
}
# What needs the lock, as work_plan says it.
REASONS: dict[str, dict[str, Any]] = {
    "the registry": {"work": {"registry": ["m1"]}, "turns": [], "lock": True},
    "engines": {"work": {"docker_engine": ["m1", "w1"]}, "turns": ["m1", "w1"], "lock": True},
}
TURNS = {
    "hosts": "localhost",
    "gather_facts": False,
    "tasks": [
        {
            "ansible.builtin.debug": {
                "msg": "turns: {{ groups.in_turn | default(['none']) | join('+') }}."
            },
            "tags": ["always"],
        }
    ],
}


def surveyed(tmp_path: Path, answers: Answers, *options: str, **variables: Any) -> Played:
    """The preflight of site.yml from its first look at the hosts on, and whose turn it is then."""
    site, preflight, in_turn = (
        yaml.safe_load((PROJECT / "playbooks" / name).read_text())
        for name in ("site.yml", "preflight.yml", "in_turn.yml")
    )
    usual: Answers = {
        f"{OURS}._host_info": [({}, INFO)],
        VALIDATE: [({}, {})],
        CLUSTER_PLAN: [({}, PLAN)],
        CREDENTIALS: [({}, {"folder": str(tmp_path), "kept": {}})],
        f"{OURS}._stack_lock": [({}, {})],
    }
    plays = [{**play, "vars": site[0]["vars"]} for play in preflight[-2:]]
    return Stage(tmp_path, {**usual, **answers}).play(
        [*plays, in_turn[0], TURNS],
        "--forks=1",  # m1 is looked at first
        *options,
        hosts={"m1": {}, "w1": {}},
        credentials_dir=str(tmp_path / "credentials"),
        registry_mode="external",
        **LOGIN,
        **variables,
    )


# Each row: what stack_lock says, and whether what was seen before it still counts.
LOCKS: dict[str, tuple[dict[str, Any], bool]] = {
    "free": ({"others_worked": False}, True),
    "after another run": ({"others_worked": True}, False),
}


@pytest.mark.parametrize(("locked", "counts"), LOCKS.values(), ids=LOCKS)
@pytest.mark.parametrize("reason", REASONS)
@pytest.mark.extended
def test_facts_are_gathered_again_if_another_run_held_the_lock(
    tmp_path: Path, reason: str, locked: dict[str, Any], counts: bool
) -> None:
    """The other run has done the work meanwhile, so no node is drained for it."""
    nothing: dict[str, Any] = {"work": {}, "turns": [], "lock": False}
    answers: Answers = {
        f"{OURS}._stack_lock": [({}, locked)],
        WORK: [({}, REASONS[reason]), ({}, nothing)],
    }
    done = surveyed(tmp_path, answers)
    assert done.code == 0, done.output
    look = ["_host_info", "_host_info", CLUSTER_PLAN, WORK]
    assert done.order(*look, "_stack_lock") == [*look, "_stack_lock", *([] if counts else look)]
    # site.yml labels nodes and unlocks managers: the plan is made for that.
    assert all(call["args"]["labels"] is True for call in done.of(CLUSTER_PLAN))
    turns = "m1+w1" if counts and reason == "engines" else "none"
    assert f"turns: {turns}." in done.output, done.output


SILENT = {
    **INFO,
    "engine": {
        "installed": True,
        "running": False,
        "problem": "its engine has failed",
        "remedy": "Mend it.",
    },
}


@pytest.mark.parametrize("reason", REASONS)
@pytest.mark.extended
def test_an_engine_that_fails_after_the_lock_excludes_only_its_host(
    tmp_path: Path, reason: str
) -> None:
    answers: Answers = {
        f"{OURS}._stack_lock": [({}, {"others_worked": True})],
        f"{OURS}._host_info": [({}, INFO), ({}, INFO), ({}, INFO), ({}, SILENT)],
        WORK: [({}, REASONS[reason])],
    }
    done = surveyed(tmp_path, answers)
    assert "w1 is left out: its engine has failed. Mend it." in done.output, done.output
    assert done.code == 2
    assert [call["host"] for call in done.of(CLUSTER_PLAN)] == ["m1", "m1"], done.output
    assert f"turns: {'m1' if reason == 'engines' else 'none'}." in done.output, done.output


@pytest.mark.parametrize("reason", REASONS)
def test_the_run_stops_if_the_cluster_lock_cannot_be_taken(tmp_path: Path, reason: str) -> None:
    answers: Answers = {
        f"{OURS}._stack_lock": [({}, {"failed": True, "msg": "the cluster is locked by ann"})],
        WORK: [({}, REASONS[reason])],
    }
    done = surveyed(tmp_path, answers)
    assert "the cluster is locked by ann" in done.output, done.output
    assert "turns: " not in done.output, done.output


@pytest.mark.parametrize("state", ["active", "locked"])
def test_a_lock_failure_stops_the_run_even_with_an_unreachable_host(
    tmp_path: Path, state: str
) -> None:
    """Else the hosts that stand for several stacks would go on and release them."""
    first = {**INFO, "swarm": {**INFO["swarm"], "state": state}}
    answers: Answers = {
        f"{OURS}._host_info": [({}, first), ({}, {"unreachable": True, "msg": "off"}), ({}, INFO)],
        f"{OURS}._swarm_unlock": [({}, {"state": "active", "gossip": True})],
        f"{OURS}._stack_lock": [({}, {"failed": True, "msg": "the cluster is locked by ann"})],
        WORK: [({}, REASONS["the registry"])],
    }
    done = surveyed(tmp_path, answers, swarm_unlock_key="SWMKEY-1-not-a-real-one")
    assert "the cluster is locked by ann" in done.output, done.output
    assert "turns: " not in done.output, done.output


@pytest.mark.parametrize("options", [(), ("--tags", "docker_engine")], ids=["all", "a part"])
@pytest.mark.extended
def test_a_locked_manager_is_unlocked_whichever_tags_are_selected(
    tmp_path: Path, options: tuple[str, ...]
) -> None:
    locked = {**INFO, "swarm": {"control_available": False, "state": "locked"}}
    answers: Answers = {
        f"{OURS}._host_info": [({}, locked), ({}, INFO)],
        f"{OURS}._swarm_unlock": [({}, {"changed": True, "state": "active", "gossip": True})],
        WORK: [({}, REASONS["the registry"])],
    }
    done = surveyed(tmp_path, answers, *options, swarm_unlock_key="SWMKEY-1-not-a-real-one")
    assert done.code == 0, done.output
    of_m1 = [call["module"].rpartition(".")[2] for call in done.calls if call["host"] == "m1"]
    assert of_m1[:3] == ["_host_info", "_swarm_unlock", "_host_info"]
    assert len(done.of(CLUSTER_PLAN)) == len(done.of("_stack_lock")) == 1, done.output


@pytest.mark.extended
def test_a_locked_manager_without_its_key_fails_the_run_and_names_the_file(tmp_path: Path) -> None:
    locked = {**INFO, "swarm": {"control_available": False, "state": "locked"}}
    answers: Answers = {
        f"{OURS}._host_info": [({}, locked), ({}, INFO)],
        f"{OURS}._swarm_unlock": [({}, {"state": "active", "gossip": True})],
        WORK: [({}, REASONS["the registry"])],
    }
    done = surveyed(tmp_path, answers)
    assert done.code == 2, done.output
    assert f"its key is not in {tmp_path}/credentials/swarm_unlock_key" in done.output
    assert done.of("_swarm_unlock") == [], done.output
