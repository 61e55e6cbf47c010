"""ReleasePlan and ReleaseOutcome: what a release has to do, and how it ended."""

import json
from dataclasses import fields, replace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.model.codec import decode, encode
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.comparison import (
    Comparison,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.config import (
    ReleaseRequest,
    StackConfig,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.outcome import (
    DOCTOR,
    RETRY,
    FollowUp,
    ReleaseOutcome,
    TaskResults,
    hook_failure,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.plan import (
    LintResult,
    ReleasePlan,
    file_head,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.route_result import (
    DebugPage,
    RouteResult,
    State,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.route_verdict import (
    judged as judged_route,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.verdict import Verdict

TOKEN, OLD = "shop_token_0123456789ab", "shop_token_ba9876543210"
RUNNING = {
    "current": {"number": 1, "tag": "1", "images": {}},
    "secrets": [TOKEN],
    "versions": {"web": 7},
    "running": {"web": {"replicas": 2, "stopped": False}},
}
WEB = {"image": "web:2", "ports": [{"published": 80, "target": 80}], "environment": {"A": "s3cret"}}
NEW_IMAGE = {"action": "changed", "reasons": ["image"], "changes": []}
SCALED = {"action": "changed", "reasons": ["replicas"], "changes": []}
NEW_VALUE = {"action": "changed", "reasons": ["config"], "changes": ["environment A"]}
CHANGED = {
    "deploy_needed": True,
    "compose": {"services": {"web": WEB, "db": {"image": "db:1"}}},
    "plan": {"web": NEW_IMAGE, "old": {"action": "removed"}},
    "plan_lines": ["web: changed"],
    "registries": ["docker.io"],
    "services": ["db", "web"],
    "ill": {"db": "db: pending, 0/1"},
    "pace": None,
    "handed_over": None,
    "settled": None,
    "seconds_needed": 400,
    "first_seconds": 130,
}
SAME = {"deploy_needed": False, "plan": {}, "settled": {"verdict": "converged"}}
PACED = {"pace": {"services": {}}, "handed_over": "{}"}
CLEAN = {"errors": [], "room": []}
BOTH = ["objects", "files"]
QUESTION = {"node": "n1", "volumes": ["shop_data"]}
STEP = {"services": ["migrate"], "job": True, "made": ["service shop_db"], "changed": []}
STEP |= {"text": "services: {}"}
PLANNED_STEP = {**STEP, "number": 1}
SMOKE = {"addresses": ["192.0.2.1"], "port": 80}


COMPARISON = decode(Comparison, CHANGED)


def requested(asked):
    """Each key of `asked` is a field of the request or of its configuration."""
    assert asked.keys() <= {field.name for field in fields(ReleaseRequest) + fields(StackConfig)}
    usual = {"state": RUNNING, "folder": "/f", "secret_names": {"token": TOKEN}}
    config = {"name": "shop", "release_tag": "2", **asked}
    return decode(ReleaseRequest, {**usual, **asked, "config": config})


def planned(asked=None, compared=None, lint=None):
    """The plan after the lint, or with lint=False before it."""
    request, comparison = requested(asked or {}), replace(COMPARISON, **(compared or {}))
    first = ReleasePlan.of(request, comparison)
    if lint is False or not first.inspect.lints:
        return first
    return ReleasePlan.of(request, comparison, LintResult(**CLEAN | (lint or {})))


def running(**more):
    return {"state": {**RUNNING, **more}}


# Each row: the request, the comparison, the lint, and what the plan must say.
PLANS = {
    "ordinary": (
        {},
        {},
        {},
        {"deploys": True, "staged": BOTH, "prepares": False, "clears": False, "timeout": 400}
        | {"file": "/f/compose.yml", "leaving": ["old"], "registry_auth": False},
    ),
    "an edit": (
        {},
        {"plan": {"web": NEW_IMAGE, "db": {"action": "unchanged"}}},
        {},
        {"in_place": True, "parts": BOTH, "staged": [], "postponed": [], "prepares": False},
    ),
    "a value": ({}, {"plan": {"web": NEW_VALUE}}, {}, {"in_place": True}),
    "replicas": ({}, {"plan": {"web": SCALED}}, {}, {"in_place": True}),
    "replicas that were set by hand": (
        {},
        {"plan": {"web": SCALED | {"reasons": ["replicas", "drift"]}}},
        {},
        {"in_place": False},
    ),
    "an edit with a job": (
        {},
        {"plan": {"web": NEW_IMAGE}, "steps": [STEP]},
        {},
        {"runs_steps": True, "prepares": False, "staged": [], "parts": BOTH},
    ),
    "a port": ({}, {"plan": {"web": NEW_VALUE | {"changes": ["ports"]}}}, {}, {"in_place": False}),
    "a new service": ({}, {"plan": {"web": {"action": "new"}}}, {}, {"in_place": False}),
    "a dry edit": ({"dry": True}, {"plan": {"web": NEW_IMAGE}}, {}, {"in_place": False}),
    "no-op": ({}, SAME, {}, {"settled": True, "staged": [], "prunes": False, "lines": []}),
    "only a secret is missing": (
        running(secrets=[]),
        SAME,
        {},
        {"settled": False, "deploys": False, "staged": BOTH},
    ),
    "an old secret": (running(secrets=[TOKEN, OLD]), SAME, {}, {"settled": False, "prunes": True}),
    "a secret of shop_eu": (
        running(secrets=[TOKEN, "shop_eu_a_0123456789ab"], own_secrets=[TOKEN]),
        SAME,
        {},
        {"settled": True},
    ),
    "check mode": (
        {"dry": True, "smoke": SMOKE, "hooks": {"before": "h"}},
        {"steps": [STEP]},
        {},
        {"changes": True, "deploys": False, "staged": [], "prepares": False, "prunes": False}
        | {"services": ["web"], "smoke": {}, "steps": []},
    ),
    "lint alone": ({"purpose": "lint"}, {}, {}, {"deploys": False, "staged": [], "postponed": []}),
    "evaluate": ({"purpose": "evaluate", "pipeline": 3}, {}, {}, {"staged": [], "pipeline": 0}),
    "nothing is staged before the lint": ({}, {}, False, {"lints": True, "staged": []}),
    "volumes to inspect": (
        {"nodes": {"n1": "m1"}},
        {"data_questions": [QUESTION, {"node": "far"}]},
        False,
        {"questions": [QUESTION], "inspects": True, "prepares": True},
    ),
    "an image that a release would build": (
        {"lint": True, "built": ["web:2"]},
        SAME,
        False,
        {"references": ["db:1"]},
    ),
    "a hook before": ({"hooks": {"before": "h"}}, {}, {}, {"staged": [], "postponed": BOTH}),
    "a hook after keeps the lock": (
        {"hooks": {"after": "h"}, "locked": True},
        {},
        {},
        {"staged": BOTH, "prepares": True, "unlocks": False},
    ),
    "no hook without a change": (
        {"hooks": {"after": "h"}, "locked": True},
        SAME,
        {},
        {"hooks": {}, "unlocks": True},
    ),
    "a job": (
        {},
        {"steps": [STEP]},
        {},
        {"staged": ["objects"], "postponed": ["files"], "steps": [PLANNED_STEP]},
    ),
    "a pin": ({}, {}, {"prepare": {"labels": {"a": "n1"}}}, {"prepares": True}),
    "a harmless obstacle": (
        {},
        {"obstacles": {"harmless": True}},
        {},
        {"prepares": True, "clears": False},
    ),
    "an obstacle": (
        {},
        {"obstacles": {"harmless": False}},
        {},
        {"prepares": False, "clears": True},
    ),
    "a canary": (
        {"canary_seconds": 30},
        PACED,
        {},
        {"canary_timeout": 160, "paced": True, "file": "/f/rollout.json"},
    ),
    "a login": ({"registries": ["docker.io"]}, {}, {}, {"registry_auth": True}),
    "a login everywhere": ({"registries": ["*"]}, {}, {}, {"registry_auth": True}),
    "forced, with an error that the lint has kept": (
        {"force": True},
        {},
        {"errors": ["bad"]},
        {"deploys": False, "rejections": ["bad"]},
    ),
    "forced": (
        {"force": True, "keep_images": True},
        {},
        {},
        {
            "deploys": True,
            "lines": ["Plan for release 2 of the stack shop:", "web: changed"],
        },
    ),
}


@pytest.mark.parametrize(("asked", "compared", "lint", "wanted"), PLANS.values(), ids=PLANS)
def test_the_plan_selects_the_steps_of_a_release_and_hides_secrets(asked, compared, lint, wanted):
    plan = encode(planned(asked, compared, lint))
    for phase in ("inspect", "prepare", "deploy", "verify", "finish"):
        plan |= plan.pop(phase)
    assert {key: plan[key] for key in wanted} == wanted
    assert plan["rejections"] == wanted.get("rejections", [])
    assert "s3cret" not in str(plan)


CANARY = {"canary_seconds": 30}
REJECTIONS = {
    "a lint error": ({}, {}, {"errors": ["no room"]}, "no room"),
    "an obstacle, even forced": ({"force": True}, {"rejections": ["recreate"]}, {}, "recreate"),
    "another image": ({"keep_images": True}, {}, {}, "web: what runs is not the image"),
    "a canary of one task": (CANARY, {}, {}, "no first one"),
    "a canary of the running tag": (
        CANARY | running(current={"number": 1, "tag": "2"}),
        PACED,
        {},
        "2 runs already",
    ),
    "stopped meanwhile": (
        {"locked": True} | running(running={"web": {"stopped": True}}),
        SAME,
        {},
        "was stopped",
    ),
    "the canary of a first release": (CANARY | running(current=None), PACED, {}, ""),
    "a canary of nothing": (CANARY | running(current={"number": 1, "tag": "2"}), SAME, {}, ""),
    "the running tag without a canary": (running(current={"number": 1, "tag": "2"}), {}, {}, ""),
}


@pytest.mark.parametrize(("asked", "compared", "lint", "why"), REJECTIONS.values(), ids=REJECTIONS)
def test_a_rejected_plan_changes_nothing(asked, compared, lint, why):
    plan = planned(asked, compared, lint)
    assert [why in line for line in plan.rejections] == ([True] if why else [])
    assert not why or not (plan.deploys or plan.prepare.staged or plan.prepare.postponed)


@pytest.mark.parametrize(("recorded", "port", "asked"), [(1, 80, 80), (1, 81, 0), (0, 81, 81)])
def test_the_smoke_test_of_a_recorded_release_ignores_a_port_added_later(recorded, port, asked):
    assert (
        planned({"recorded": recorded, "smoke": {**SMOKE, "port": port}}).verify.smoke["port"]
        == asked
    )


def test_the_file_header_is_the_same_as_in_earlier_versions():
    """It is part of the hash by which a no-op run knows the file."""
    assert file_head("shop", "2") == (
        "# Written by monsterstack.swarm: edits are lost with its next run.\n"
        "# The release 2 of the stack shop. By hand, on a manager:\n"
        "#   docker stack deploy --with-registry-auth --resolve-image never -c THIS_FILE shop\n"
    )


JUDGED = {"verdict": "converged", "report": ["web: a line"], "ill_before": [], "services": {}}
REJECTED = {"failed": True, "rc": 1, "stderr": 'cannot use "A=s3cret"'}
WRONG = {"failed": True, "wrong": True, "findings": ["n1: status 500"]}
UNREACHED = {**WRONG, "wrong": False}
SMOKES, WATCHES = ({"smoke": SMOKE}, {}), (CANARY, PACED)


def ended(plan, deployed=(), canary=(), judged=(), smoke=()):
    results = dict(deployed), dict(canary), {**JUDGED, **dict(judged)}, dict(smoke)
    return ReleaseOutcome.of(plan, COMPARISON, TaskResults(*results))


def seen(word):
    return {"canary": {"verdict": word, "why": "so it was"}}


# Each row: the plan, the results; the verdict, the next step, a rollback, a part of the failure.
FAILED, PENDING = {"judged": {"verdict": "failed"}}, {"judged": {"verdict": "pending"}}
OUTCOMES = {
    "good": ((), {}, "converged", "", False, ""),
    "pending": ((), PENDING, "pending", "failure", True, "web: a line"),
    "rejected": ((), {"deployed": REJECTED}, "failed", "failure", True, "rejected by Swarm"),
    "lost": ((), {"deployed": {"failed": True}}, "failed", "failure", True, "not deployed"),
    "a bad first one": ((running(current=None),), FAILED, "failed", "failure", False, "failed"),
    "bad before": (({}, SAME), FAILED, "failed", "failure", False, "failed"),
    "bad in check mode": (({"dry": True},), FAILED, "failed", "", False, ""),
    "a good canary": (WATCHES, seen("good"), "converged", "usual_pace", False, ""),
    "an unseen canary": (WATCHES, seen("waiting"), "rolled_back", "failure", True, "so it was"),
    "wrong responses": (SMOKES, {"smoke": WRONG}, "failed", "failure", True, "status 500"),
    "a node is cut off": (SMOKES, {"smoke": UNREACHED}, "converged", "failure", False, "n1"),
    "unhealthy beside it": (
        (),
        {"judged": {"ill_before": ["db"]}},
        *("converged", "failure", False, "db: pending"),
    ),
    "a leftover job": (
        ({}, {"unrecorded_jobs": ["old"]}),
        {},
        *("converged", "leftover_jobs", False, ""),
    ),
    "results of an earlier release": (
        ({}, SAME),
        {"deployed": REJECTED, "smoke": WRONG, **seen("bad")},
        *("converged", "", False, ""),
    ),
}


@pytest.mark.parametrize("row", OUTCOMES.values(), ids=OUTCOMES)
def test_task_results_decide_the_verdict_the_next_step_and_the_rollback(row):
    given, results, *wanted, why = row
    plan = planned(*given)
    outcome = ended(plan, **results)
    assert [outcome.verdict, outcome.next_step(plan), outcome.rolls_back(plan)] == wanted
    assert bool(outcome.failure) == bool(why)
    assert why in " ".join(outcome.failure)
    assert "s3cret" not in str(outcome)


DEBUG_PAGE = RouteResult("shop", "web", "https://shop.test/", State.OK, debug_page=DebugPage.DJANGO)


@pytest.mark.parametrize(
    ("given", "is_return", "verdict", "rolls_back", "withheld"),
    [
        ((running(current=None),), False, "failed", False, ["web"]),
        ((), False, "failed", True, []),
        ((running(current=None),), True, "converged", False, []),
    ],
    ids=["a first release", "a later one", "a recovery"],
)
def test_a_debug_page_leaves_the_edge_except_in_a_recovery(
    given, is_return, verdict, rolls_back, withheld
):
    plan, route = planned(*given), judged_route(DEBUG_PAGE, False, True, is_return=is_return)
    outcome = ended(plan, judged={"routes": [encode(route)]})
    assert (outcome.verdict, outcome.rolls_back(plan)) == (verdict, rolls_back)
    assert outcome.withheld(plan) == withheld
    assert "DEBUG" in " ".join(outcome.remarks if is_return else outcome.failure)


def test_a_release_that_stays_with_500_prints_the_log():
    route = judged_route(
        replace(DEBUG_PAGE, state=State.SERVER_ERROR, status=500, debug_page=None), False, True
    )
    outcome = ended(planned(), judged={"routes": [encode(route)]})
    assert (outcome.verdict, outcome.failure[-1]) == ("converged", "web: a line")


def test_a_finished_job_is_not_listed_as_a_running_service():
    outcome = ReleaseOutcome.of(
        planned(), COMPARISON, TaskResults(convergence=JUDGED, early={"migrate": {}})
    )
    assert (outcome.services, outcome.early) == ({}, {"migrate": {}})


def test_each_follow_up_step_runs_once():
    plan = planned({}, {**PACED, "unrecorded_jobs": ["old"]})
    steps = [
        ended(plan).next_step(plan, FollowUp(after))
        for after in ("", "usual_pace", "leftover_jobs")
    ]
    assert steps == ["usual_pace", "leftover_jobs", ""]


BACK = {"verdict": "converged", "summary": []}
ENDINGS = {
    "rolled back": ((), BACK, "converged", RETRY),
    "the old one is bad too": ((), {**BACK, "verdict": "pending"}, "pending", DOCTOR),
    "the rollback fails": ((), REJECTED, None, "rollback.yml -e stack=shop -e release=1"),
    "a first release": ((running(current=None),), BACK, None, RETRY),
    "nothing was deployed": (({}, SAME), BACK, None, DOCTOR),
}


@pytest.mark.parametrize(("given", "restored", "verdict", "remedy"), ENDINGS.values(), ids=ENDINGS)
def test_a_failure_ends_with_its_remedy(given, restored, verdict, remedy):
    plan, last = planned(*given), {"jobs_again": [], "release": CHANGED}
    outcome = ended(plan, **FAILED).explained(plan, ["out of memory"], last, restored)
    assert encode(outcome)["rollback"] == (
        verdict and {"number": 1, "tag": "1", "verdict": verdict}
    )
    assert outcome.failure[-1].endswith(remedy)
    assert outcome.failure.count("out of memory") == outcome.failure.count("web: a line") == 1
    assert "s3cret" not in str(outcome)


@pytest.mark.parametrize(("current", "left"), [(RUNNING["current"], False), (None, True)])
def test_a_failed_job_fails_the_release_without_a_rollback(current, left):
    plan = planned(running(current=current))
    outcome = ReleaseOutcome.of_step(plan, COMPARISON, STEP, REJECTED, [TOKEN], {})
    assert (outcome.verdict, outcome.rolls_back(plan)) == ("failed", False)
    assert (TOKEN in str(outcome.failure)) == left
    assert "s3cret" not in str(outcome)


def test_a_hook_failure_after_a_rollback_reports_that_the_release_failed():
    lines = hook_failure(
        planned({"hooks": {"after": "h"}}), "after", "Tell", "", Verdict.ROLLED_BACK
    )
    assert lines[-1] == "Release 2 had failed before the hook ran (rolled back)."


def test_every_value_of_a_release_survives_json():
    plan = planned()
    outcome = ended(plan, **FAILED).explained(plan, [], {"jobs_again": []}, BACK)
    for value in (plan, outcome, requested({"purpose": "lint"}), COMPARISON):
        data = json.loads(json.dumps(encode(value)))
        # An enum equals its text, so the representations are compared.
        assert repr(encode(value)) == repr(data)
        assert repr(decode(type(value), data)) == repr(value)


@pytest.mark.parametrize(
    ("asked", "provides"),
    [
        ({}, False),
        ({"is_update": True}, True),
        ({"is_update": True, "dry": True}, True),
        ({"is_update": True, "recorded": 1}, False),
        ({"is_update": True, "databases": {}}, False),
    ],
)
def test_only_an_update_creates_the_databases_of_an_unchanged_stack(asked, provides):
    plan = planned({"databases": {"main": {}}, **asked}, SAME)
    assert (plan.prepare.prepares, plan.prepare.databases) == (provides, provides)
    assert not plan.deploys


@pytest.mark.parametrize(
    ("compared", "lint", "expected"),
    [
        pytest.param({"plan": {"web": NEW_IMAGE}}, {}, False, id="with the deployment"),
        pytest.param({"plan": {"web": NEW_IMAGE}, "steps": [STEP]}, {}, False, id="with its job"),
        pytest.param({"steps": [STEP]}, {}, True, id="before a job of before.yml"),
        pytest.param({}, {}, True, id="before docker_stack"),
        pytest.param(SAME, {}, True, id="without a deployment"),
        pytest.param({}, False, False, id="not before the lint"),
        pytest.param({}, {"errors": ["no room"]}, False, id="not if it is rejected"),
    ],
)
def test_new_images_are_pushed_after_the_lint_and_before_their_use(compared, lint, expected):
    assert planned({}, compared, lint).pushes_first is expected
