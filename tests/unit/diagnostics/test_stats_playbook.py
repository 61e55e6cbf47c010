"""stats.yml, with a stand-in for the module that asks the engines."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.tests.unit.diagnostics.test_stats import task
from tests.unit.stand_ins import OURS, Answers, Stage


@pytest.mark.extended
def test_a_failing_node_is_reported_and_the_other_nodes_are_shown(tmp_path: Path) -> None:
    answers: Answers = {
        f"{OURS}._task_stats_info": [
            ({}, {"tasks": [task()]}),
            ({}, {"failed": True, "msg": "the engine is silent"}),
        ]
    }
    hosts = {name: {"ansible_host": f"192.0.2.{n}"} for n, name in enumerate(("m1", "w1"), 1)}
    # One fork, so that m1 gets the first answer.
    stage = Stage(tmp_path, answers)
    done = stage.play("stats.yml", "--forks=1", hosts=hosts, stacks=["monsterstack", "edge"])
    assert done.code == 2, done.output
    report = json.loads((tmp_path / "artifacts/stats.json").read_text(encoding="utf-8"))
    assert report == {"tasks": [task(node="m1", near_limit=[])], "missing": ["w1"]}
