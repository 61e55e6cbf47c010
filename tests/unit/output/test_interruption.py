"""What a run prints when it ends before a release has its verdict."""

import signal

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.model.codec import encode
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.interruption import (
    OpenReleases,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.subcommands import (
    Invocation,
)
from tests.unit import stand_ins
from tests.unit.release.test_outcome import planned
from tests.unit.release.test_role import released, written

UNJUDGED = "Release 2 of the stack shop was interrupted before its verdict."
RETURN = "monsterstack rollback 1 --stack shop"


def commands(playbook, typed, *finishes, has_begun=True, recorded=0):
    releases = OpenReleases(playbook, typed)
    plan = {"work": encode(planned()), "request": {"config": {"recorded": recorded}}}
    releases.note_result("m1", "_release_plan", {}, plan)
    releases.note_start("m1", "docker_stack" if has_begun else "_stack_data")
    for after, result in finishes:
        releases.note_result("m1", "_release_finish", {"after": after}, {"outcome": {}, **result})
    return [line.partition("run: ")[2] for line in releases.take_lines()[1:]]


@pytest.fixture
def _as_command(monkeypatch):
    for name, value in Invocation().environment().items():
        monkeypatch.setenv(name, value)


@pytest.mark.usefixtures("_as_command")
@pytest.mark.parametrize(
    ("playbook", "typed", "command"),
    [
        ("rolling_update.yml", {"tag": "2", "ansible_password": "x"}, "deploy --tag 2"),
        ("site.yml", {}, "apply"),
        ("site.yml", {"other_variables": ["own"]}, "apply"),
        ("scale.yml", {"web": "3"}, "scale web=3"),
        ("restore.yml", {"archive": "a.tar"}, "apply"),
    ],
)
def test_the_command_that_finishes_a_release_has_its_options(playbook, typed, command):
    assert commands(playbook, typed) == [f"monsterstack {command}", RETURN]


def test_a_further_run_leaves_the_repetition_to_the_users_command(monkeypatch):
    monkeypatch.setenv("MONSTERSTACK_FURTHER_RUN", "1")
    assert commands("site.yml", {})[0] == "the same command again"


@pytest.mark.usefixtures("_as_command")
def test_an_interrupted_rollback_is_finished_by_its_number():
    failed = ("verify", {"rolls_back": True, "next": "failure"})
    assert commands("rolling_update.yml", {}, failed) == [RETURN]
    assert commands("rollback.yml", {"release": "previous"}, recorded=1) == [RETURN]


def test_a_release_that_has_ended_or_not_begun_is_not_named():
    failed = {"rolls_back": True, "next": "failure"}
    assert commands("site.yml", {}, has_begun=False) == []
    assert commands("site.yml", {}, ("verify", {"next": ""})) == []
    assert commands("site.yml", {}, ("verify", failed), ("rollback", failed)) == []


def test_releases_side_by_side_get_one_message():
    releases = OpenReleases("site.yml", {})
    for stack in ("shop", "edge"):
        work = encode(planned()) | {"stack": stack}
        plan = {"work": work, "request": {"config": {"recorded": 0}}}
        releases.note_result(stack, "_release_plan", {}, plan)
        releases.note_start(stack, "docker_stack")
    first, finish, *returns = releases.take_lines()
    assert first.startswith(f"{UNJUDGED} So was release 2 of the stack edge.")
    assert finish == "To finish it, run: ansible-playbook site.yml"
    assert [line.partition("stack=")[2][:4] for line in returns] == ["shop", "edge"]


def test_a_lost_connection_names_the_unjudged_release(tmp_path):
    lost = {"unreachable": True, "msg": "Connection closed"}
    done = released(tmp_path, {f"{stand_ins.OURS}.stack_verdict": [({}, lost)]})
    assert done.code == 4, done.output
    assert done.output.count(UNJUDGED) == 1, done.output
    assert written(tmp_path) == []


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM])
def test_a_signal_names_the_unjudged_release(tmp_path, monkeypatch, number):
    interrupt = f"""        if self._task.action.endswith("stack_verdict"):
            os.kill(os.getppid(), {int(number)})
            __import__("time").sleep(30)
        folder, args ="""
    stand_in = stand_ins.STAND_IN.replace("        folder, args =", interrupt)
    monkeypatch.setattr(stand_ins, "STAND_IN", stand_in)
    done = released(tmp_path)
    assert done.code in (99, -signal.SIGTERM), done.output
    assert done.output.count(UNJUDGED) == 1, done.output
