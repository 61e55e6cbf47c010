"""Another tool's name for `node` or `service` must not let a run work on all of them."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.command_line import (
    check_synonyms,
)

NAMES = ["host", "hosts", "HOST", "limit", "server", "target", "target_hosts", "hostname", "vm"]
# What was typed, the words that the playbook reads and that were left out, whether it runs the
# user's own tasks, and whether it is rejected.
TYPED = {
    **{name: ({name: "w1"}, {"node"}, False, True) for name in NAMES},
    "a node that is misspelt too": ({"host": "w9"}, {"node"}, False, True),
    "a container": ({"container": "web"}, {"service"}, False, True),
    "beside node, or for a playbook without it": ({"host": "w1"}, {"force"}, False, False),
    "the user's own": ({"db_host": "w1"}, {"node"}, False, False),
    "for the user's tasks": ({"server": "ntp.example"}, {"node"}, True, False),
    "nodes, with the user's tasks": ({"host": "w1, m1"}, {"node"}, True, True),
}


@pytest.mark.parametrize(("typed", "unused", "own", "rejected"), TYPED.values(), ids=TYPED)
def test_a_synonym_of_node_or_service_is_rejected_as_extra_variable(typed, unused, own, rejected):
    found = check_synonyms(typed, unused, own, ["m1", "w1"])
    assert [(one.level, one.where) for one in found] == [("error", *typed)] * rejected
