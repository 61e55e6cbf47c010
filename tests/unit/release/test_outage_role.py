"""The role `stack` with lowered replica counts, while a node is down."""

import json

import pytest

from tests.unit.function_stand_ins import COMPARE, OUTAGE, RECORD
from tests.unit.release.test_role import BAD, GOOD, LAST, PLAN, SERVICE, released
from tests.unit.stand_ins import OURS

STACK = {"services": {"web": {"image": "web:2", "deploy": {"replicas": 3}}}}
HOLDS = {"web": {"replicas": 1, "stop_first": False}}
WEB = SERVICE | {"verdict": "converged", "seconds": 1.0}
CONVERGED = GOOD | {"seconds": 1.0, "services": {"web": WEB}}
WORK = ("_stack:hold", "docker_stack", "stack_verdict", COMPARE, RECORD, "_stack_release")


def release(tmp_path, *verdicts):
    answers = {
        f"{OURS}._stack:hold": [({"holds": HOLDS}, {}), ({}, {"versions": {"web": 9}})],
        f"{OURS}.stack_verdict": [({}, verdict) for verdict in verdicts],
        f"{OURS}._stack_release": [({"release": 1}, LAST | {"handed_over": json.dumps(STACK)})],
        COMPARE: [({}, PLAN | {"compose": STACK})],
        OUTAGE: [({}, HOLDS)],
    }
    return released(tmp_path, answers)


def deployed_replicas(done):
    texts = [call["seen"]["compose"][1] for call in done.deployments]
    return [json.loads(text)["services"]["web"]["deploy"]["replicas"] for text in texts]


@pytest.mark.extended
def test_a_good_release_is_recorded_after_the_counts_are_restored(tmp_path):
    done = release(tmp_path, CONVERGED)
    assert done.code == 0, done.output
    assert done.order(*WORK) == [COMPARE, *WORK[:3], "_stack:hold", "stack_verdict", RECORD]
    assert done.of(RECORD)[-1]["args"]["compose"] == STACK
    assert deployed_replicas(done) == [1]


@pytest.mark.extended
def test_a_bad_release_is_rolled_back_before_the_counts_are_restored(tmp_path):
    done = release(tmp_path, BAD, CONVERGED)
    assert done.code == 2, done.output
    assert done.order(*WORK)[-4:] == [*WORK[1:3], "_stack:hold", "stack_verdict"]
    assert deployed_replicas(done) == [1, 1]


@pytest.mark.extended
def test_a_failure_after_restoring_the_counts_fails_the_run_without_rollback(tmp_path):
    done = release(
        tmp_path, CONVERGED, CONVERGED | {"services": {"web": WEB | {"verdict": "failed"}}}
    )
    assert done.code == 2, done.output
    assert done.of(RECORD)[-1]["args"]["verdict"] == "converged"
    assert deployed_replicas(done) == [1]
