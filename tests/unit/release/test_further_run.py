"""A further run gets the options of the run that starts it."""

import subprocess
import sys
from unittest.mock import MagicMock

import pytest

from ansible_collections.monsterstack.swarm.plugins.plugin_utils import _compat
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release import further_run


@pytest.mark.parametrize(
    "program", [["ansible-playbook"], ["ansible/__main__.py", "playbook"]], ids=["first", "nested"]
)
def test_only_the_options_are_passed_on(monkeypatch, program):
    start = MagicMock()
    monkeypatch.setattr(subprocess, "Popen", start)
    monkeypatch.setattr(sys, "argv", [*program, "site.yml", "-i", "hosts"])
    monkeypatch.setattr(_compat, "cli_option", lambda _name: ["site.yml"])
    further_run.run("status", print)
    (command,) = start.call_args.args
    assert command[4:] == ["playbook", "monsterstack.swarm.status", "-i", "hosts", "-e", "{}"]
