"""Ansible drops a repeated warning only if its text is the same."""

from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import runner as lint
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.findings import warning
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.preflight.validation import Outcome


def test_preflight_and_lint_format_a_finding_identically():
    findings = [warning("service web", "no capacity", "Add a node.", "place-update")]
    expected = ["service web: no capacity. Add a node. [place-update]"]
    assert Outcome(findings).warnings == expected
    assert lint.outcome(findings)["warnings"] == expected


def test_a_warning_without_a_rule_has_no_rule_suffix():
    findings = [warning("w1", "little memory", "Add some.")]
    assert Outcome(findings).warnings == ["w1: little memory. Add some."]
