"""The role `stack`: in which order a release is handed over, judged, written down and put back."""

import json
from dataclasses import asdict
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.records import history
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.keep_model import (
    Merge,
    Part,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.keep_plan import transfers
from tests.unit.function_stand_ins import (
    COMPARE,
    CREATE,
    DEPLOY,
    IS_LOGGED_IN,
    LINT,
    LOOK_UP,
    OUTAGE,
    PRUNE,
    READ,
    RECORD,
    REMOVE,
    WAIT,
)
from tests.unit.stand_ins import OURS, Answers, Played, Stage, role

PLAN = {
    "deploy_needed": True,
    "compose": {"services": {"web": {"image": "web:2"}}},
    "text": "services: {web: {image: 'web:2'}}\n",
    "compose_sha256": "x",
    "given_sha256": "y",
    "plan": {"web": {"action": "changed"}, "old": {"action": "removed"}},
    "plan_lines": ["web: another image"],
    "pace": None,
    "handed_over": None,
    "lasting": None,
    "services": ["web"],
    "ill": {"sick": "sick: pending, 0/1"},
    "seconds_needed": 1396,
    "first_seconds": 130,
    "settled": None,
}
LAST = {
    "jobs_again": ["count"],
    "release": {"number": 1},
    "redeployable": {"services": {"web": {"image": "web:1"}}},
    "redeployable_text": '{"services": {"web": {"image": "web:1"}}}\n',
    "handed_over": '{"services": {"web": {"image": "web:1"}}}\n',
    "seconds_needed": 400,
    "services": ["web"],
    "versions": {"web": 8},
}
GOOD = {"verdict": "converged", "report": [], "summary": [], "timeline": [], "ill_before": []}
SERVICE = dict.fromkeys(
    ("verdict", "running", "desired", "image", "seconds", "message", "last_error")
)
SMOKE = {"addresses": ["192.0.2.1"], "port": 80, "checks": [{"path": "/"}]}
WORK = (COMPARE, DEPLOY, "docker_stack", "stack_verdict", "_http_smoke", RECORD, "_stack_release")
REMOVE_JOB = "_stack_obstacles:remove_job"
# The functions' answers in a good release.
INSIDE: Answers = {
    COMPARE: [({}, PLAN)],
    READ: [({"release": 1}, LAST)],
    LINT: [({}, {"errors": [], "findings": [], "room": [], "summary": "ok"})],
    LOOK_UP: [({}, {"images": []})],
    IS_LOGGED_IN: [({}, {"is_stored": False})],
    WAIT: [({}, GOOD)],
    RECORD: [({}, {"number": 2, "retired": []})],
    **{name: [({}, {})] for name in (OUTAGE, CREATE, DEPLOY, REMOVE, PRUNE)},
}
# Where the first good release is put back: it is read, handed over and judged.
PUT_BACK = ["_stack_release", "docker_stack", "stack_verdict"]


def released(tmp_path: Path, answers: Answers | None = None, **given: Any) -> Played:
    """A run of the role; `plan` changes the answer of its comparison."""
    (tmp_path / "compose.yml.j2").write_text("services: {web: {image: 'web:2'}}\n")
    plan = {**PLAN, **given.pop("plan", {})}
    hosts = given.pop("hosts", None)
    usual: Answers = {
        **INSIDE,
        COMPARE: [({}, plan)],
        "monsterstack.swarm._stack_release": [({"release": 1}, LAST), ({"call": "relabel"}, {})],
        "monsterstack.swarm.stack_verdict": [({}, GOOD)],
        "monsterstack.swarm._http_smoke": [({}, {"results": []})],
        "monsterstack.swarm._availability_probe": [({}, {"verdict": "good", "why": "seen"})],
        f"{OURS}.{REMOVE_JOB}": [({}, {"lines": []})],
        "community.docker.docker_stack": [({}, {})],
        "community.docker.docker_swarm_service": [({"state": "absent"}, {})],
    }
    stage = Stage(tmp_path / "stage", {**usual, **(answers or {})})
    variables = {
        "stack_name": "shop",
        "stack_template": str(tmp_path / "compose.yml.j2"),
        "stack_release_tag": "2",
        "stack_secret_key": "k",
        "stack_who": "ann",
        "stack_dir": str(tmp_path / "stacks"),
        "stack_host_info": {"files": {}},
        "stack_running": {
            "current": {"number": 1, "tag": "1"},
            "secrets": [],
            "versions": {"web": 7, "old": 3},
        },
        "stack_smoke": SMOKE,
        "__stack_pause": 0,  # no leader is waited for here
        **given,
    }
    return stage.play(role("stack", **variables), hosts=hosts)


def written(tmp_path: Path) -> list[dict[str, Any]]:
    """The releases of result.json."""
    return json.loads((tmp_path / "stage/artifacts/staged/result.json").read_text())["releases"]


def recorded(done: Played) -> list[str]:
    """The verdicts that were written down."""
    return [call["args"]["verdict"] for call in done.of(RECORD)]


def test_a_good_release_is_recorded_before_old_services_are_removed(tmp_path: Path) -> None:
    done = released(tmp_path)
    assert done.code == 0, done.output
    # A visitor's answer comes before the record; what the release takes out goes at the end.
    expected = [COMPARE, "docker_stack", "stack_verdict", "_http_smoke", RECORD]
    assert done.order(*WORK, REMOVE, "docker_swarm_service") == [*expected, REMOVE]
    assert done.of(REMOVE)[0]["args"] == {"name": "shop_old"}
    assert recorded(done) == ["converged"]
    judged = done.of("stack_verdict")[0]["args"]
    assert judged.get("services") == ["web"], "what is taken out is not judged"
    assert judged.get("ill_before") == ["sick"]
    assert int(judged["timeout"]) == 1396, "as long as its plan needs"
    assert int(judged.get("patience", 0)) == 90
    # An environment may hold what is not for every user of the manager.
    assert [call["seen"]["compose"][0] for call in done.of("docker_stack")] == ["0o600"]


@pytest.mark.extended
def test_a_release_renders_its_template_once(tmp_path: Path) -> None:
    """A second rendering could give another file than the one that was linted."""
    count, template = tmp_path / "count", tmp_path / "counted.j2"
    template.write_text(f"{{{{ lookup('ansible.builtin.pipe', 'echo >>{count}') }}}}services:\n")
    done = released(tmp_path, stack_template=str(template))
    assert done.code == 0, done.output
    assert len(count.read_text()) == 1


def test_a_release_evaluates_a_secret_at_most_twice(tmp_path: Path) -> None:
    """To check the role's inputs, and for the plan."""
    count = tmp_path / "count"
    value = f"{{{{ lookup('ansible.builtin.pipe', 'echo >>{count}; echo sesame') }}}}"
    done = released(tmp_path, stack_secrets={"door": value})
    assert done.code == 0, done.output
    assert 0 < len(count.read_text()) <= 2


def test_an_unchanged_stack_is_evaluated_without_a_module_call(tmp_path: Path) -> None:
    """host_info has told it all, if the file is the one that the release was made from."""
    settled = {**GOOD, "services": {}}
    standing = {**PLAN, "deploy_needed": False, "stands": True, "settled": settled}
    standing["given_sha256"] = history.given_sha256(PLAN["text"])
    running = {"current": {"number": 1, "tag": "1"}, "secrets": [], "standing": standing}
    done = released(tmp_path, file="judge.yml", stack_running=running, stack_smoke={})
    assert done.code == 0, done.output
    assert not done.of(COMPARE, READ, RECORD, "_stack_release")
    assert [(one["number"], one["verdict"]) for one in written(tmp_path)] == [(1, "converged")]
    assert "skipped=0" in done.output


@pytest.mark.extended
def test_a_new_configured_count_is_compared_although_the_file_is_the_same(tmp_path: Path) -> None:
    standing = {**PLAN, "deploy_needed": False, "stands": True, "settled": {**GOOD, "services": {}}}
    standing["given_sha256"] = history.given_sha256(PLAN["text"])
    running = {"current": {"number": 1, "tag": "1"}, "secrets": [], "standing": standing}
    done = released(tmp_path, file="judge.yml", stack_running=running, stack_recounted=["web"])
    assert done.code == 0, done.output
    assert [call["args"]["recounted"] for call in done.of(COMPARE)] == [["web"]]


STEP = {
    "services": ["db"],
    "job": False,
    "seconds": 300,
    "text": "{db}",
    "made": ["service shop_db"],
    "changed": [],
    "optional": False,
}
JOB = {**STEP, "services": ["migrate"], "job": True, "seconds": 3600, "text": "{migrate}"}
LOG = ["migrate: converged, 1/1", "    migrate | 3 tables made"]
HANDED = (*WORK, WAIT, REMOVE, REMOVE_JOB, "docker_swarm_service")


@pytest.mark.parametrize("failing", ["", "migrate"])
@pytest.mark.extended
def test_services_are_updated_only_after_their_job_succeeds(tmp_path: Path, failing: str) -> None:
    log: dict[str, Any] = {"verdict": "converged", "report": LOG, "services": {"migrate": SERVICE}}
    if failing:
        log |= {"verdict": "failed", "summary": ["the stack shop is failed"]}
    answers: Answers = {WAIT: [({"job": True}, log), ({}, GOOD)]}
    plan = {"steps": [STEP, JOB], "text": '{"services": {"web": {}}}'}
    done = released(tmp_path, answers, plan=plan, stack_before=["migrate"])
    assert done.code == (2 if failing else 0), done.output
    before = [COMPARE, DEPLOY, WAIT, DEPLOY, WAIT, REMOVE]
    after = ["docker_stack", "stack_verdict", "_http_smoke", RECORD, REMOVE]
    assert done.order(*HANDED) == before + ([RECORD] if failing else after)
    texts = [call["seen"]["compose"][1] for call in done.deployments]
    assert texts[:2] == ["{db}", "{migrate}"]
    assert texts[2:] == ([] if failing else [plan["text"]])
    modes = [call["seen"]["compose"][0] for call in done.deployments]
    assert modes == ["pipe", "pipe", *([] if failing else ["0o600"])]
    left = [file.name for file in tmp_path.glob("stacks/shop/*")]
    assert left == ([] if failing else ["compose.yml"])
    assert int(done.of(WAIT)[1]["args"]["timeout"]) == 3600
    assert "migrate | 3 tables made" in done.output
    (release,) = written(tmp_path)
    ending = ("failed" if failing else "converged", 2)
    assert (release["verdict"], release["number"], list(release["services"])) == (
        *ending,
        ["migrate"],
    )
    for words in ("No other service was changed.", "left for the next run: service shop_db."):
        assert (words in done.output) == bool(failing)


@pytest.mark.parametrize("verdict", ["converged", "failed"])
@pytest.mark.extended
def test_an_edit_runs_its_job_in_the_call_that_deploys(tmp_path: Path, verdict: str) -> None:
    job = {"verdict": verdict, "report": LOG, "services": {"migrate": SERVICE}}
    waits = [({"job": True}, job), ({"job": False}, {**GOOD, "services": {"db": SERVICE}})]
    edit = {"action": "changed", "reasons": ["image"], "changes": []}
    plan = {"steps": [STEP, JOB], "plan": {"web": edit}}
    done = released(tmp_path, {WAIT: waits}, plan=plan)
    is_good = verdict == "converged"
    assert done.code == (0 if is_good else 2), done.output
    assert "Prepare |" not in done.output
    texts = [call["seen"]["compose"][1] for call in done.deployments]
    assert texts == ["{db}", "{migrate}", *[PLAN["text"]] * is_good]
    assert not done.of("docker_stack")
    assert (tmp_path / "stacks/shop/compose.yml").exists() == is_good
    assert "migrate | 3 tables made" in done.output
    assert ("the job migrate did not complete" in done.output) != is_good
    (release,) = written(tmp_path)
    assert (release["verdict"], set(release["services"])) == (verdict, {"db", "migrate"})


@pytest.mark.parametrize("failing", ["", "the job", "the wait"])
@pytest.mark.extended
def test_a_job_runs_between_the_hold_of_a_dump_and_its_end(tmp_path: Path, failing: str) -> None:
    job = {"verdict": "failed" if failing else "converged", "report": LOG, "services": {}}
    held = {"failed": failing == "the wait", "msg": "it still runs"}
    answers: Answers = {
        WAIT: [({}, job)],
        f"{OURS}._dump_hold": [({"services": ["shop_db"]}, held), ({"services": None}, {})],
    }
    plan = {
        "steps": [JOB],
        "plan": {"web": {"action": "changed", "reasons": ["image"], "changes": []}},
    }
    dumped = [{"host": "m1", "service": "shop_db", "stack": "shop", "networks": []}]
    done = released(tmp_path, answers, plan=plan, stack_dumped=dumped)
    assert done.code == (2 if failing else 0), done.output
    between = [] if failing == "the wait" else [DEPLOY, WAIT]
    after = [] if failing else [DEPLOY]
    assert done.order("_dump_hold", DEPLOY, WAIT) == ["_dump_hold", *between, "_dump_hold", *after]
    assert [call["args"].get("services") for call in done.of("_dump_hold")] == [["shop_db"], None]


@pytest.mark.extended
def test_kept_data_is_copied_after_the_stop_and_before_the_job(tmp_path: Path) -> None:
    parts = [Part("t1", "m1", "c1", "", "/data"), Part("t2", "localhost", "c2", "", "/data")]
    merge = Merge("shop_data", "m1", parts, ["volume", "t1", "t2"])
    kept = {"service": "", "services": ["web"], "copies": [asdict(merge)]}
    sent = list(map(asdict, transfers([merge])))
    placed = {"merges": kept["copies"], "nodes": ["m1"], "transfers": sent}
    answers: Answers = {
        f"{OURS}._volume_keep": [({"call": "place"}, placed), ({}, {})],
        f"{OURS}._volume_copy": [({}, {"installer": "", "address": "10.0.0.2"})],
        "community.docker.docker_network": [({}, {})],
    }
    done = released(tmp_path, answers, plan={"steps": [JOB]}, stack_kept=kept)
    assert done.code == 0, done.output
    keeping = [call["args"] for call in done.of("_volume_keep")]
    assert [args["call"] for args in keeping] == ["place", "stop", "export", "fill", "clean"]
    assert (keeping[1]["services"], keeping[3]["merges"][0]["order"]) == (["web"], merge.order)
    copying = [call["args"]["call"] for call in done.of("_volume_copy")]
    assert copying == ["measure", "serve", "begin", "complete", "clean", "clean"]
    deployments = [DEPLOY, "docker_stack"]
    assert done.order("_volume_keep", *deployments) == ["_volume_keep"] * 5 + deployments


@pytest.mark.extended
def test_a_failed_job_rolls_back_the_services_updated_before_it(tmp_path: Path) -> None:
    bad = {"verdict": "failed", "report": LOG, "services": {"migrate": SERVICE}}
    answers: Answers = {WAIT: [({"job": True}, bad), ({}, GOOD)]}
    only_waits = {**STEP, "services": ["cache"], "text": ""}
    steps = [only_waits, {**STEP, "changed": ["db"]}, {**JOB, "changed": ["db"]}]
    done = released(tmp_path, answers, plan={"steps": steps})
    assert done.code == 2, done.output
    texts = [call["seen"]["compose"][1] for call in done.deployments]
    assert texts == ["{db}", "{migrate}", LAST["handed_over"]]
    assert done.order(*HANDED)[-5:] == [REMOVE, RECORD, *PUT_BACK]
    (release,) = written(tmp_path)
    assert (release["verdict"], release["put_back"]["number"]) == ("failed", 1)


@pytest.mark.extended
def test_redeploying_a_recorded_release_skips_its_jobs(tmp_path: Path) -> None:
    """They are no part of what is recorded, so its file has no such service."""
    done = released(tmp_path, stack_before=["migrate", "web"], stack_recorded=1)
    assert done.code == 0, done.output
    assert done.of(COMPARE)[0]["args"]["jobs"] == ["web"]


BAD = {**GOOD, "verdict": "failed"}
# Each row: the verdicts, the hook that fails, what the hooks said, and what the run says of it.
HOOKS: dict[str, tuple[list[dict[str, Any]], str, list[str], str]] = {
    "a good release": (
        [GOOD],
        "",
        ["before shop 2 changed ", "after shop 2 changed converged"],
        "",
    ),
    "a bad release": (
        [BAD, GOOD],
        "",
        ["before shop 2 changed ", "after shop 2 changed failed"],
        "Rolled back to release 1 (1): converged",
    ),
    "one fails before it": ([GOOD], "before", [], "Release 2 did not start: nothing is changed."),
    "one fails after it": (
        [GOOD],
        "after",
        ["before shop 2 changed "],
        "Release 2 converged, and stays.",
    ),
}


@pytest.mark.parametrize(("verdicts", "failing", "said", "told"), HOOKS.values(), ids=HOOKS)
@pytest.mark.extended
def test_hooks_run_around_a_release_and_a_failed_hook_fails_the_run(
    tmp_path: Path, verdicts: list[dict[str, Any]], failing: str, said: list[str], told: str
) -> None:
    hooks: dict[str, str] = {}
    notes = tmp_path / "notes"
    notes.touch()
    for name in ("before", "after"):
        words = f"{name} {{{{ hook.stack }}}} {{{{ hook.tag }}}} {{{{ hook.plan.web.action }}}}"
        line = f"{words} {{{{ hook.verdict | default('', true) }}}}"
        module: Any = {"ansible.builtin.lineinfile": {"path": str(notes), "line": line}}
        if name == failing:
            module = {"ansible.builtin.command": {"argv": ["false"]}}
        hooks[name] = str(tmp_path / f"{name}.json")
        Path(hooks[name]).write_text(json.dumps([{"name": "Tell", **module}]))
    answers: Answers = {"monsterstack.swarm.stack_verdict": [({}, one) for one in verdicts]}
    done = released(tmp_path, answers, stack_hooks=hooks)
    assert notes.read_text().splitlines() == said, done.output
    assert done.code == (2 if told else 0), done.output
    assert told in done.output
    if failing:
        assert (
            f"The hook '{failing}' of the stack shop failed ({hooks[failing]}, Tell)" in done.output
        )
    assert bool(done.deployments) == (failing != "before")


@pytest.mark.extended
def test_a_hook_with_a_missing_include_reports_the_state_of_the_release(tmp_path: Path) -> None:
    hook = tmp_path / "before.json"
    hook.write_text(json.dumps([{"ansible.builtin.include_tasks": "missing.yml"}]))
    done = released(tmp_path, {}, stack_hooks={"before": str(hook)})
    assert done.code == 2, done.output
    assert "did not start: nothing is changed." in done.output


REFUSED = "rpc error: code = InvalidArgument desc = invalid memory value 2097152"


@pytest.mark.extended
def test_a_release_that_swarm_rejects_is_recorded_and_rolled_back(tmp_path: Path) -> None:
    refusal = {"failed": True, "rc": 1, "msg": "docker stack deploy failed", "stderr": REFUSED}
    done = released(tmp_path, {"community.docker.docker_stack": [({}, refusal), ({}, {})]})
    assert done.code == 2, done.output
    expected = [COMPARE, "docker_stack", "stack_verdict", RECORD, *PUT_BACK]
    assert done.order(*WORK) == expected
    assert recorded(done) == ["failed"]
    assert int(done.of("stack_verdict")[0]["args"]["timeout"]) == 0
    assert "web:1" in done.of("docker_stack")[1]["seen"]["compose"][1]
    for words in ("rejected by Swarm", REFUSED, "Rolled back to release 1 (1): converged"):
        assert words in done.output


@pytest.mark.extended
def test_a_deploy_is_retried_during_a_leader_election(tmp_path: Path) -> None:
    gone = {"failed": True, "rc": 1, "msg": "failed", "stderr": "The swarm does not have a leader."}
    done = released(tmp_path, {"community.docker.docker_stack": [({}, gone), ({}, {})]})
    assert done.code == 0, done.output
    assert done.order("docker_stack", "stack_verdict")[:3] == [
        "docker_stack",
        "docker_stack",
        "stack_verdict",
    ]
    assert recorded(done) == ["converged"]


@pytest.mark.extended
def test_a_deploy_is_retried_if_a_service_is_created_after_a_timeout(tmp_path):
    errors = ["code = DeadlineExceeded", "code = AlreadyExists: service shop_web already exists"]
    attempts = [({}, {"failed": True, "rc": 1, "msg": "failed", "stderr": one}) for one in errors]
    done = released(tmp_path, {"community.docker.docker_stack": [*attempts, ({}, {})]})
    assert done.code == 0, done.output
    assert len(done.of("docker_stack")) == 3
    assert recorded(done) == ["converged"]


LOST = "Expecting value: line 1 column 1 (char 0)"


@pytest.mark.parametrize("times", [1, 7])
@pytest.mark.parametrize(
    "answer",
    [
        {"msg": f"Module failed: {LOST}"},
        {"msg": f"Error while parsing JSON output: {LOST}", "rc": 0, "stdout": "", "stderr": ""},
        {"msg": "docker stack deploy failed", "rc": 1, "stdout": "", "stderr": ""},
    ],
    ids=["after all was taken", "before anything was sent", "of a failure"],
)
@pytest.mark.extended
def test_lost_client_output_is_retried_and_not_reported_as_a_rejection(
    tmp_path: Path, answer: dict[str, Any], times: int
) -> None:
    """The module can lose the Docker client's output. That failure is not a rejection by Swarm."""
    lost = {"failed": True, **answer}
    answers: list[Any] = [({}, lost)] * times + [({}, {})]
    done = released(tmp_path, {"community.docker.docker_stack": answers})
    assert (done.code == 0) == (times == 1), done.output
    assert "rejected by Swarm" not in done.output
    assert ("not deployed completely" in done.output) == (times == 7)
    assert recorded(done) == ["converged" if times == 1 else "failed"]


def test_a_failed_smoke_test_rolls_back(tmp_path: Path) -> None:
    wrong = {"failed": True, "wrong": True, "msg": "n1: status 500", "findings": ["n1: status 500"]}
    done = released(tmp_path, {"monsterstack.swarm._http_smoke": [({}, wrong)]})
    assert done.code == 2, done.output
    expected = [COMPARE, "docker_stack", "stack_verdict", "_http_smoke", RECORD]
    assert done.order(*WORK) == [*expected, *PUT_BACK]
    assert recorded(done) == ["failed"]
    assert "Rolled back to release 1" in done.output
    assert "The job count ran again" in done.output
    (release,) = written(tmp_path)
    assert (release["number"], release["verdict"]) == (2, "failed")
    assert release["put_back"] == {"number": 1, "tag": "1", "verdict": "converged", "source": None}


@pytest.mark.extended
def test_a_failure_report_prints_one_line_per_service(tmp_path: Path) -> None:
    report = ["web: pending, 0/1", "db: converged, 1/1"]
    bad = {**GOOD, "verdict": "pending", "report": report}
    quiet = {"deploy_needed": False, "plan": {"web": {"action": "unchanged"}}}
    done = released(tmp_path, {"monsterstack.swarm.stack_verdict": [({}, bad)]}, plan=quiet)
    assert done.code == 2, done.output
    lines = [line.strip() for line in done.output.splitlines()]
    assert lines.count(report[0]) == lines.count(report[1]) == 1, done.output
    assert "\\n" not in done.output


@pytest.mark.extended
def test_finished_jobs_are_not_deployed_again(tmp_path: Path) -> None:
    """Swarm would run them once more: not in a release, and not when an earlier one comes back."""
    without = '{"services": {"web": {"image": "web:2"}}}\n'
    bad = {**GOOD, "verdict": "failed"}
    answers: Answers = {"monsterstack.swarm.stack_verdict": [({}, bad)]}
    done = released(tmp_path, answers, plan={"handed_over": without})
    texts = [call["seen"]["compose"][1] for call in done.deployments]
    assert texts == [without, LAST["handed_over"]]


PACED = '{"services": {"web": {"deploy": {"update_config": {"delay": "45s"}}}}}\n'
CANARY = {"seconds": 45, "probe": {"folder": "/nowhere"}}


@pytest.mark.parametrize("seen", ["good", "waiting"])
@pytest.mark.extended
def test_an_unobserved_canary_is_rolled_back(tmp_path: Path, seen: str) -> None:
    probe = {"verdict": seen, "why": "so it was"}
    done = released(
        tmp_path,
        {"monsterstack.swarm._availability_probe": [({}, probe)]},
        stack_canary=CANARY,
        plan={"pace": {"services": {"web": {}}}, "handed_over": PACED, "lasting": PACED},
    )
    assert done.code == (0 if seen == "good" else 2), done.output
    assert recorded(done) == ["converged" if seen == "good" else "rolled_back"]
    # One file: the Docker client refuses two of different versions.
    assert len(done.of("docker_stack")[0]["args"]["compose"]) == 1
    assert done.of("docker_stack")[0]["seen"]["compose"][1] == PACED


@pytest.mark.extended
def test_a_failed_tasks_cause_is_fetched_from_its_node(tmp_path: Path) -> None:
    ended = [{"service": "web", "container": "4c00", "node": name} for name in ("host1", "far")]
    state = {"OOMKilled": True, "ExitCode": 137}
    container = {"State": state, "HostConfig": {"Memory": 32 << 20}}
    bad = {**GOOD, "verdict": "failed", "ended": ended}
    answers: Answers = {
        "monsterstack.swarm.stack_verdict": [({}, bad)],
        "monsterstack.swarm._task_cause_info": [({}, {"container": container})],
    }
    done = released(tmp_path, answers, stack_nodes={"host1": "m1"})
    assert done.code == 2, done.output
    assert [call["args"]["container"] for call in done.of("_task_cause_info")] == ["4c00"]
    said = "web on m1: the kernel killed a process that ran out of memory; its limit is 32 MiB"
    assert said in done.output


@pytest.mark.parametrize("logged", [True, False])
@pytest.mark.extended
def test_a_failed_pulls_cause_is_read_from_the_nodes_journal(
    logged: bool, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    line = 'msg="pulling image failed" error="connection refused" task.id=t1'
    journalctl = tmp_path / "journalctl"
    journalctl.write_text("#!/bin/sh\n" + (f"echo '{line}'" if logged else "exit 1"))
    journalctl.chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")
    unpulled = [{"service": "web", "task": "t1", "node": "host1"}]
    bad = {**GOOD, "verdict": "failed", "unpulled": unpulled}
    answers: Answers = {"monsterstack.swarm.stack_verdict": [({}, bad)]}
    done = released(tmp_path, answers, stack_nodes={"host1": "m1"})
    assert done.code == 2, done.output
    assert "Rolled back to release 1" in done.output
    assert ("web on m1: the pull failed: connection refused" in done.output) is logged


@pytest.mark.extended
def test_a_rollback_removes_services_created_by_an_interrupted_run(tmp_path: Path) -> None:
    """The plan lists such a service as changed, not as new. The rollback must still remove it."""
    bad = {**GOOD, "verdict": "failed"}
    answers: Answers = {"monsterstack.swarm.stack_verdict": [({}, bad)]}
    worker = {"services": ["web", "worker"], "plan": {"worker": {"action": "changed"}}}
    done = released(tmp_path, answers, plan=worker)
    removed = done.of("docker_swarm_service", REMOVE)
    assert [call["args"]["name"] for call in removed] == ["shop_worker"]


@pytest.mark.extended
def test_a_run_that_must_keep_images_rejects_an_image_change(tmp_path: Path) -> None:
    """After a rollback the file still names the bad image, and scale.yml must not deploy it."""
    change = {"action": "changed", "reasons": ["image", "replicas"], "unjudged": False}
    done = released(tmp_path, plan={"plan": {"web": change}}, stack_keep_images=True)
    assert done.code == 2, done.output
    assert "web: what runs is not the image that the stack's files" in " ".join(done.output.split())
    assert not done.deployments


@pytest.mark.extended
def test_an_image_that_was_set_by_hand_is_replaced(tmp_path: Path) -> None:
    """Docker's client would keep it: it compares the file with a label, not with what runs."""
    change = {"action": "changed", "reasons": ["image", "drift"], "changes": [], "unjudged": True}
    done = released(tmp_path, plan={"plan": {"web": change}})
    assert done.code == 0, done.output
    assert done.order(COMPARE, "_stack_release", RECORD) == [COMPARE, "_stack_release", RECORD]
    labelled = done.of("_stack_release")[0]["args"]
    assert (labelled["call"], labelled["services"]) == ("relabel", ["web"])


@pytest.mark.extended
def test_redeploying_a_recorded_release_keeps_the_current_replicas(tmp_path: Path) -> None:
    running = {"web": {"replicas": 10}, "agent": {"replicas": None}, "api": {"replicas": 12}}
    done = released(
        tmp_path,
        stack_recorded=1,
        stack_scale={
            "api": {"replicas": 6, "instead_of": 2},
            "gone": {"replicas": 3, "instead_of": 1},
        },
        stack_running={"current": {"number": 2}, "secrets": [], "versions": {}, "running": running},
    )
    # Somebody set api to 12 by hand since scale.yml said 6.
    asked = done.of(READ)[0]["args"]["replicas"]
    assert asked == {"web": 10, "api": 12, "gone": 3}


@pytest.mark.extended
def test_recording_a_release_is_retried_during_a_leader_election(tmp_path: Path) -> None:
    """The record must be written, or the next site.yml would revert a converged release."""
    no_leader = {"raises": "The swarm does not have a leader."}
    answers: Answers = {RECORD: [({}, no_leader), ({}, {"number": 2})]}
    done = released(tmp_path, answers)
    assert done.code == 0, done.output
    assert recorded(done) == ["converged", "converged"]


SEES = """#!/usr/bin/python
from ansible.module_utils.basic import AnsibleModule

names = "addresses asked_from checks edge inside port request_timeout timeout".split()
names += ["call", "arguments", "envelope_key"]
module = AnsibleModule({name: {"type": "raw"} for name in names})
module.exit_json(msg=f"in the journal: {not module.no_log}")
"""
FORM = {"name": "a login", "path": "/", "form": {"password": "x"}}


def test_passwords_do_not_get_into_the_hosts_journal(tmp_path: Path) -> None:
    """Without no_log, Ansible writes a module's arguments to the host's journal (`Invoked
    with`)."""
    asked: dict[str, dict[str, Any]] = {
        "_stack_release": {"call": "record", "arguments": {"compose": {"services": {}}}},
        "_http_smoke": {"asked_from": "host", "addresses": [], "port": 1, "checks": [FORM]},
    }
    tasks: list[dict[str, Any]] = []
    for name, given in asked.items():
        tasks += [
            {f"{OURS}.{name}": given, "register": "told"},
            {f"{OURS}.say": {"lines": name + " {{ told.msg }}"}},
        ]
    play = {"hosts": "m1", "gather_facts": False, "tasks": tasks}
    done = Stage(tmp_path, {}, dict.fromkeys(asked, SEES)).play([play])
    for name in asked:
        assert f"{name} in the journal: False" in done.output, done.output
