"""Advice works as printed only if the command can turn its playbook into a subcommand."""

import re

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.subcommands import (
    subcommands,
)
from tests.unit.stand_ins import PROJECT

ADVICE = re.compile(r"ansible-playbook (?:playbooks/)?([a-z_]+\.yml)")


def test_every_playbook_that_the_library_advises_is_a_subcommand():
    files = (PROJECT / "plugins").rglob("*.py")
    advised = {name for file in files for name in ADVICE.findall(file.read_text())}
    assert len(advised) > 20
    assert advised - subcommands().keys() == set()
