"""What a release decides, and when: its own tasks run here, on what the cluster said."""

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.unit.function_stand_ins import CLUSTER_PLAN, CREDENTIALS, READ, VALIDATE
from tests.unit.mock_engine import task_of
from tests.unit.playing import PROJECT, ansible_playbook
from tests.unit.release.test_role import INSIDE
from tests.unit.stand_ins import OURS, Answers, Stage

Task = dict[str, Any]


def tasks_of(playbook: str) -> Iterator[Task]:
    """The tasks of a playbook in the order in which they run, without those that it imports; the
    role guard with the work that it brackets after it."""
    for play in yaml.safe_load((PROJECT / "playbooks" / playbook).read_text()):
        for role in play.get("roles", []):
            yield {"name": role["role"], **role}
            if isinstance(work := role.get("guard_work"), str):
                file = work.replace("{{ playbook_dir }}", str(PROJECT / "playbooks"))
                yield from yaml.safe_load(Path(file).read_text())
        yield from play.get("tasks", [])


def takes_the_lock(task: Task) -> bool:
    """For all that comes after it."""
    guarded = task.get("guard_stack") == "{{ __stack }}" and task.get("guard_keep") is True
    return guarded or task.get("monsterstack.swarm._stack_lock", {}).get("state") == "taken"


def test_new_secret_values_are_generated_under_the_stacks_lock() -> None:
    tasks = list(tasks_of("rotate_secrets.yml"))
    lock = next((number for number, task in enumerate(tasks) if takes_the_lock(task)), len(tasks))
    using = [number for number, task in enumerate(tasks) if "renewed_secrets." in json.dumps(task)]
    assert using
    assert lock <= min(using), [tasks[number]["name"] for number in using]


# Each row: the words, and what is said of the release that they lead to.
ROLLBACKS = {
    "the one before": ([], "rolling back to release 1 (1.0, on Monday)"),
    "none of that number": (["-e", "release=7"], "The stack monsterstack has no release 7."),
}


@pytest.mark.parametrize(("words", "said"), ROLLBACKS.values(), ids=ROLLBACKS)
def test_a_rollback_selects_its_release_under_the_stacks_lock(
    tmp_path: Path, words: list[str], said: str
) -> None:
    """Only the answer of the lock has the releases here."""
    first = {"number": 1, "tag": "1.0", "when": "on Monday", "verdict": "converged"}
    running = {"current": {"tag": "2.0"}, "previous": first, "releases": [first], "secrets": []}
    info = {"engine": {"installed": True, "running": True}, "swarm": {"state": "active"}}
    answers: Answers = {
        VALIDATE: [({}, {})],
        f"{OURS}._host_info": [({}, {**info, "addresses": [], "stacks": {}})],
        CLUSTER_PLAN: [({}, {"exists": True, "primary": "m1", "cluster_id": "c"})],
        CREDENTIALS: [({}, {"folder": str(tmp_path), "kept": {}})],
        f"{OURS}._stack_lock": [({}, running)],
        "community.docker.docker_login": [({}, {})],
        "community.docker.docker_stack": [({}, {})],
        **INSIDE,
        READ: [({}, {"raises": "enough"})],
    }
    hosts = {"m1": {"ansible_host": "192.0.2.1"}}
    done = Stage(tmp_path / "stage", answers).play(
        "rollback.yml", "-e", "probe=false", *words, hosts=hosts
    )
    assert done.code == 2, done.output
    assert done.output.count(said) == 1, done.output
    assert [call["args"]["state"] for call in done.of("_stack_lock")] == ["taken", "released"]
    assert ("enough" in done.output) == (not words), done.output


def test_a_compose_file_is_written_privately_and_never_printed(tmp_path: Path) -> None:
    """A compose file can contain passwords, so `--diff` shows neither its old nor its new text."""
    file = tmp_path / "stacks/shop/compose.yml"
    given = {"path": str(file), "text": "PASSWORD: new"}
    task = task_of("_files", "write_private", given)
    play = {"hosts": "all", "gather_facts": False, "tasks": [task]}
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    words = ("-i", "localhost,", "-c", "local", "--diff", "-v", tmp_path / "play.yml")
    for dry, became in ((True, None), (False, "PASSWORD: new"), (False, "PASSWORD: new")):
        done = ansible_playbook(*words, *(["--check"] if dry else []), timeout=90)
        assert done.returncode == 0, done.stdout
        assert "PASSWORD" not in done.stdout
        assert (file.read_text() if file.exists() else None) == became
    assert "changed=0" in done.stdout, "the second one"
    assert (file.stat().st_mode & 0o777, file.parent.stat().st_mode & 0o777) == (0o600, 0o755)
    file.chmod(0o644)
    assert "changed=1" in ansible_playbook(*words, timeout=90).stdout
    assert file.stat().st_mode & 0o777 == 0o600
