"""The role `stack` where Swarm cannot update in place, quotes a password, or loses a node."""

import pytest

from tests.unit.function_stand_ins import COMPARE, CREATE, DEPLOY, PRUNE, RECORD, REMOVE
from tests.unit.release.test_role import (
    BAD,
    GOOD,
    LAST,
    PLAN,
    REMOVE_JOB,
    SERVICE,
    SMOKE,
    released,
    written,
)
from tests.unit.stand_ins import OURS

CLEAR = "_stack_obstacles:clear"
WORK = {"services": ["web"], "ports": {}, "networks": [], "harmless": False}


def test_a_service_is_not_recreated_without_the_recreate_option(tmp_path):
    plan = {"obstacles": WORK, "rejections": ["web must be recreated"]}
    done = released(tmp_path, {f"{OURS}.{CLEAR}": [({}, {})]}, plan=plan)
    assert done.code == 2, done.output
    assert done.order(CLEAR, CREATE, PRUNE, DEPLOY, "docker_stack") == []


def test_a_rejected_release_is_rolled_back_and_prints_no_secret(tmp_path):
    """Its logs are on a node that SSH does not reach, which must not end the run unfinished."""
    compose = {"services": {"web": {"image": "web:2", "environment": {"SALT": "s3cret-s3cret"}}}}
    error = {"failed": True, "rc": 1, "stderr": 'cannot use "SALT=s3cret-s3cret"'}
    bad = {**BAD, "ended": [{"service": "web", "container": "4c00", "node": "far"}]}
    answers = {
        COMPARE: [({"recreate": ["web"]}, {**PLAN, "compose": compose, "obstacles": WORK})],
        f"{OURS}._stack_release": [
            ({"release": 1, "recreate": ["web"]}, {**LAST, "obstacles": WORK})
        ],
        f"{OURS}.{CLEAR}": [({"obstacles": WORK}, {})],
        f"{OURS}.stack_verdict": [({}, bad), ({}, GOOD)],
        "community.docker.docker_stack": [({}, error), ({}, {})],
    }
    far = {"ansible_connection": "ssh", "ansible_ssh_extra_args": "-o ProxyCommand=false"}
    done = released(
        tmp_path,
        answers,
        stack_recreate=["web"],
        stack_nodes={"far": "w1"},
        hosts={"m1": {}, "w1": far},
    )
    assert done.code == 2, done.output
    assert done.order(CLEAR, "docker_stack") == [CLEAR, "docker_stack"] * 2
    assert "cannot use" in done.output
    assert "s3cret" not in done.output
    assert "unreachable=0" in done.output


@pytest.mark.extended
def test_a_retried_deploy_removes_old_jobs_and_tests_only_nodes_with_the_port(tmp_path):
    gone = {"failed": True, "rc": 1, "stderr": "The swarm does not have a leader."}
    answers = {
        "community.docker.docker_stack": [({}, gone), ({}, {})],
        f"{OURS}.stack_verdict": [({}, {**GOOD, "ports": {"80": ["two"]}})],
    }
    done = released(
        tmp_path,
        answers,
        plan={"unrecorded_jobs": ["old"]},
        stack_smoke={**SMOKE, "addresses": ["192.0.2.1", "192.0.2.2"], "nodes": ["m1", "w1"]},
        stack_nodes={"one": "m1", "two": "w1"},
    )
    assert done.code == 0, done.output
    assert "changed: [m1]" in done.output.split("Deploy the stack]")[1].split("TASK")[0]
    assert done.of("_http_smoke")[0]["args"]["addresses"] == ["192.0.2.2"]
    assert done.order(REMOVE_JOB, REMOVE, "docker_swarm_service")[0] == REMOVE_JOB


def test_a_node_that_ssh_does_not_reach_fails_the_inspection(tmp_path):
    """As an unreachable host it would end the run before `always` releases the lock."""
    question = {"node": "far", "volumes": ["shop_data"], "paths": [], "writes": []}
    far = {"ansible_connection": "ssh", "ansible_ssh_extra_args": "-o ProxyCommand=false"}
    done = released(
        tmp_path,
        plan={"data_questions": [question]},
        stack_nodes={"far": "w1"},
        hosts={"m1": {}, "w1": far},
    )
    assert done.code == 2, done.output
    assert "w1: its volumes cannot be inspected" in done.output
    assert "unreachable=0" in done.output
    assert not done.deployments


@pytest.mark.extended
def test_all_follow_ups_run_in_order_and_the_release_is_recorded_once(tmp_path):
    narrowed = {**SERVICE, "nodes": ["a", "a"], "desired": 2, "start_first": True}
    moved = {"services": {"web": {"nodes": ["a", "b"]}}, "problems": []}
    answers = {
        f"{OURS}.stack_verdict": [({}, {**GOOD, "services": {"web": narrowed}})],
        f"{OURS}._service_spread:restore_spread": [({}, moved)],
    }
    plan = {
        "spread": {"web": {"nodes": 2, "zones": 1, "zone_of": {"a": "", "b": ""}}},
        "pace": {"services": {}},
        "lasting": "{}",
        "unrecorded_jobs": ["old"],
    }
    done = released(tmp_path, answers, plan=plan)
    assert done.code == 0, done.output
    order = ["_service_spread:restore_spread", "docker_stack", RECORD, REMOVE_JOB, PRUNE]
    assert done.order(COMPARE, *order) == [COMPARE, "docker_stack", *order]
    assert [release["number"] for release in written(tmp_path)] == [2]
