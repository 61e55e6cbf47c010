"""The daily commands, in the project that owns the cluster."""

import uuid

import pytest

from tests.machines.cluster import until
from tests.machines.command import started, warnings_in

pytestmark = [pytest.mark.machines, pytest.mark.xdist_group("m2")]

STEP = "sleep 4321"


def test_a_deploy_ships_an_edit_without_a_warning_and_a_second_one_changes_nothing(owner):
    owner.write("page.txt", text := uuid.uuid4().hex)
    run = owner.succeed("deploy")
    assert run.verdicts == {"web": "converged", "edge-relay": "converged"}
    assert f"{owner.stack} is live at https://{owner.domain}/" in run.output
    assert (owner.page(), warnings_in(run.everything)) == (text, [])
    assert owner.change_nothing("deploy").changed == 0


def test_status_and_the_doctor_get_what_clients_get(owner, undo):
    def statuses(run):
        url = f"https://{owner.domain}/"
        return [route["status"] for route in run.result["routes"] if route["url"] == url]

    assert statuses(owner.succeed("status")) == [200]
    # A label marks this file as disposable, so later releases may delete it.
    undo(owner.inside, "web", "sh -c 'echo 200 >status.txt'")
    owner.inside("web", "sh -c 'echo 500 >status.txt'")
    run = owner.run("doctor")
    assert (run.code, "[route-response]" in run.errors) == (2, True), run.output
    assert statuses(run) == [500]


@pytest.mark.parametrize("command", ["logs", "stats"])
def test_a_misspelt_service_is_an_error(owner, command):
    assert [owner.run(command, name).code for name in ("web", "wbe")] == [0, 2]


def test_ctrl_c_ends_the_build_on_the_server(owner, undo):
    def is_building():
        return STEP in owner.node.run("cat /proc/[0-9]*/cmdline 2>/dev/null | tr '\\0' ' '; true")

    tasks = owner.tasks()
    undo(owner.write, "Dockerfile", owner.read("Dockerfile"))
    owner.edit("Dockerfile", "CMD", f"RUN {STEP}\nCMD")
    with started(owner.folder, "deploy"):
        until(is_building, 120, "the build's step begins")
    until(lambda: not is_building(), 30, "the build's step ends")
    assert owner.tasks() == tasks


@pytest.mark.parametrize(("words", "answers"), [("backup", "n"), ("maintenance restart", "yn")])
def test_a_terminal_can_cancel_the_downtime(owner, words, answers):
    """The command itself asks before any maintenance, so that has two questions."""
    tasks = owner.tasks()
    code, output = owner.in_terminal(*words.split(), answers=answers)
    assert code == 2, output
    assert "owner_web" in output.rpartition("[y/N]")[0]
    assert owner.tasks() == tasks
