"""A command that stops the only engine says so, and asks in a terminal."""

import pytest

from tests.machines.terminal import in_terminal

pytestmark = pytest.mark.machines


@pytest.mark.parametrize("words", ["backup", "restart web", "maintenance restart"])
def test_a_terminal_can_cancel_the_downtime(notes, words):
    tasks = notes.tasks()
    # The command itself asks before any maintenance.
    answers = ["y", "n"] if "maintenance" in words else ["n"]
    code, output = in_terminal(notes.folder, words.split(), answers)
    assert code == 2, output
    assert "notes_web" in output.rpartition("[y/N]")[0]
    assert notes.tasks() == tasks


def test_a_script_gets_its_archive_without_a_question(notes):
    run = notes.succeed("backup")
    assert run.output.index("Downtime") < run.output.index("stopping the Docker Engine")
    assert list(notes.folder.glob("backups/**/*.cluster"))
    notes.assert_intact(seconds=400)
