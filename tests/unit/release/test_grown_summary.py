"""After site.yml has added nodes, the summary of an unchanged stack has today's replicas."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.records.history import given_sha256
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.calls.release_summary import (
    RECOUNTED,
    with_recount,
)
from tests.unit.function_stand_ins import COMPARE
from tests.unit.release import test_recordings as recordings
from tests.unit.stand_ins import OURS, Stage, role

BEFORE = {**recordings.WEB, "running": 1, "desired": 1, "nodes": ["m1"], "eligible_nodes": 1}
GROWN = {**BEFORE, "running": 3, "desired": 3, "nodes": ["m1", "m2", "m3"], "eligible_nodes": 3}
STARTING = {**BEFORE, "verdict": "pending", "desired": 3, "message": "2 tasks are starting"}
COUNTS = {
    "no change of the nodes": ([], BEFORE),
    "the same tasks": ([{"item": "shop", "skipped": True}], BEFORE),
    "another stack": ([{"item": "blog", "services": {"web": GROWN}}], BEFORE),
    "new tasks": ([{"item": "shop", "services": {"web": GROWN, "job": GROWN}}], GROWN),
    "slow ones": (
        [{"item": "shop", "services": {"web": STARTING}}],
        {**STARTING, "verdict": "converged"},
    ),
}


@pytest.mark.parametrize(("results", "expected"), COUNTS.values(), ids=COUNTS)
def test_a_recount_replaces_the_replica_counts_from_preflight(results, expected):
    outcome = {"stack": "shop", "services": {"web": BEFORE}}
    found = with_recount(outcome, [{}, {RECOUNTED: {"results": results}}])
    assert found["services"] == {"web": expected}


@pytest.mark.extended
def test_the_summary_shows_the_tasks_on_new_nodes(tmp_path, monkeypatch):
    files = {"stack.yml": "services: {web: {image: 'web:1'}}"}
    first = recordings.release(
        tmp_path / "first", recordings.AS_SITE, files=files, compared=recordings.UNCHANGED
    )
    standing = {**recordings.UNCHANGED, "stands": True, "services": ["web"], "seconds_needed": 1}
    standing["given_sha256"] = given_sha256(first.of(COMPARE)[0]["args"]["compose_text"])
    monkeypatch.setitem(recordings.RUNNING, "standing", standing)

    def grown_stage(folder, answers):
        ((_any, facts),) = answers[f"{OURS}._host_info"]
        answers[f"{OURS}._host_info"] = [({}, facts), ({}, {"releases": {"shop": {}}})]
        answers[f"{OURS}.stack_verdict"].insert(0, ({"fail": False}, {"services": {"web": GROWN}}))
        return Stage(folder, answers)

    monkeypatch.setattr(recordings, "Stage", grown_stage)
    preflight, release = recordings.AS_SITE
    plays = [preflight, *role("preflight", "changed_nodes.yml"), release]
    done = recordings.release(tmp_path / "grown", plays, files=files)
    assert done.code == 0, done.output
    assert "web 3/3" in done.output
