"""Releases of the test's tiny stack that run in the background, under the probe."""

import json
import tempfile
from pathlib import Path

import pytest

from tests.machines.rollouts import Background


@pytest.fixture
def start(tiny, tmp_path, undo):
    """`start("rolling_update.yml", "tag=2").finish()` gives the run and its probe's report."""

    def start_one(playbook, *more):
        folder = Path(tempfile.mkdtemp(dir=tmp_path))
        run = Background(folder, playbook, *tiny.words(f"probe_dir={folder}/probe", *more))
        undo(run.kill)
        return run

    return start_one


class Gate:
    """A `before` hook that stops a release, with its lock, until the test lets it go on."""

    def __init__(self, folder):
        self.hooks = {"before": "gate.yml"}
        self._reached, self._open = folder / "reached", folder / "open"
        tell = {"path": str(self._reached), "line": "here", "create": True}
        tasks = [
            {"name": "Tell the test", "ansible.builtin.lineinfile": tell},
            {"name": "Wait for it", "ansible.builtin.wait_for": {"path": str(self._open)}},
        ]
        (folder / "gate.yml").write_text(json.dumps(tasks))

    def wait_for(self, release):
        release.wait_for(lambda *_: self._reached.exists())

    def open(self):
        self._open.touch()


@pytest.fixture
def gate(tiny):
    return Gate(tiny.folder)
