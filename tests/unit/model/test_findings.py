"""Findings as JSON, and the text helpers that checks and reports share."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.model import text
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.findings import (
    Finding,
    Level,
)


@pytest.mark.parametrize("level", Level)
def test_a_finding_reaches_ansible_as_plain_strings(level):
    finding = Finding(level, "m1", "problem", "remedy", "rule", "detail")
    data = finding.to_json()
    assert {type(value) for value in data.values()} == {str}
    assert Finding.from_json(data) == finding
    assert Finding.from_json(data).level is level


SUGGESTIONS = {
    "a typo": ("replcas", 0.6, "Did you mean replicas?"),
    "below the cutoff": ("replcas", 0.95, ""),
    "nothing similar": ("zone", 0.6, ""),
    "a number as YAML key": (8081, 0.6, "Did you mean 8080?"),
}


@pytest.mark.parametrize(("name", "cutoff", "expected"), SUGGESTIONS.values(), ids=SUGGESTIONS)
def test_did_you_mean_suggests_only_a_similar_name(name, cutoff, expected):
    assert text.did_you_mean(name, ["replicas", 8080], cutoff) == expected


def test_table_columns_are_aligned():
    rows = [("TASK", "CPU", "NOTE"), ("web.10", "5", "")]
    assert text.table_lines(rows, right_aligned=[1]) == ["TASK    CPU  NOTE", "web.10    5"]
