"""What result.json says of a run, from what the modules answer."""

from dataclasses import asdict
from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.probe import (
    samples as probe_samples,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.outcome import (
    ReleaseOutcome,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.results.run_result import RunResult
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout import verdict
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.task_logs import Log
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.verdict_report import (
    ServiceReport,
    StackReport,
)

IMAGE = "web:2@sha256:" + "a" * 64
Event = tuple[str, dict[str, Any], dict[str, Any]]


def plan(stack: str = "shop", deploys: bool = True) -> Event:
    return "_release_plan", {}, {"work": {"stack": stack, "deploys": deploys}}


def finished(number: Any, tag: Any, word: str, stack: str = "shop", **more: Any) -> Event:
    """With services as stack_verdict makes them."""
    result = verdict.Result(verdict.Verdict(word), True, 2, 2, "all tasks run", ("w1", "w2"), IMAGE)
    web = ServiceReport(result, 12.5, Log(["a password"]))
    judged = StackReport({"web": web}, {}, [], 13.04).to_json()
    record = {"number": number, "tag": tag}
    seen = judged["seconds"], judged["services"]
    outcome = ReleaseOutcome(stack, tag, word, True, record, *seen, **more)
    return "_release_finish", {}, {"outcome": asdict(outcome)}


BACK = {"number": 1, "tag": "1.0", "verdict": "converged"}
UNKNOWN_BACK = {**BACK, "source": None}
GOOD, BAD = (1, "1.0", "converged"), (2, "2.0", "failed")
# Each row: what was answered, and of each release the number, tag, verdict and rollback.
RUNS: dict[str, tuple[list[Event], list[tuple[Any, ...]]]] = {
    "one release": ([plan(), finished(*GOOD)], [(*GOOD, None)]),
    "a later outcome replaces the earlier one": (
        [plan(), finished(*BAD), finished(*BAD, rollback=BACK)],
        [(*BAD, UNKNOWN_BACK)],
    ),
    "a renewed secret takes two": (
        [plan(), finished(*GOOD), plan(), finished(2, "1.0", "converged")],
        [(*GOOD, None), (2, "1.0", "converged", None)],
    ),
    "two stacks side by side": (
        [
            *(plan(), plan("blog"), finished(*BAD), finished(*GOOD, "blog")),
            finished(*BAD, rollback=BACK),
        ],
        [(*BAD, UNKNOWN_BACK), (*GOOD, None)],
    ),
    "the registry has a verdict, but no releases": (
        [("stack_verdict", {"stack": "registry"}, {"verdict": "converged", "services": {}})],
        [],
    ),
    "a rejected plan": ([("_release_plan", {}, {"failed": True, "msg": "no room"})], []),
}


@pytest.mark.parametrize(("events", "releases"), RUNS.values(), ids=RUNS)
def test_the_result_lists_each_release_with_its_final_outcome(
    events: list[Event], releases: list[tuple[Any, ...]]
) -> None:
    result = RunResult("site.yml", "2026-12-18T16:22:13Z")
    for module, args, answer in events:
        result.take(module, "m1", args, answer)
    found = [(one.number, one.tag, one.verdict, one.put_back) for one in result.releases]
    assert found == releases


def test_only_a_stack_that_deploys_is_marked_for_notification() -> None:
    result = RunResult("site.yml", "2026-12-18T16:22:13Z")
    for module, args, answer in (plan(), plan("blog", deploys=False)):
        result.take(module, "m1", args, answer)
    assert result.deploying == result.announced == {"shop"}


def test_the_result_document_has_the_run_its_releases_and_its_probes() -> None:
    result = RunResult("rolling_update.yml", "2026-12-18T16:22:13Z")
    samples = [
        probe_samples.Sample(at, "192.0.2.1", False, 0.01, kind)
        for at, kind in ((0, "ok"), (1, "timeout"))
    ]
    asked = {"state": "stopped", "probe": {"title": "shop"}}
    report = {"report": probe_samples.summarise(samples), "lines": []}
    for event in (plan(), finished(*GOOD), ("_availability_probe", asked, report)):
        result.take(event[0], "m1", *event[1:])
    assert result.document(61.04, True, ["w2: it failed"], []) == {
        "version": 1,
        "playbook": "rolling_update.yml",
        "started": "2026-12-18T16:22:13Z",
        "seconds": 61.0,
        "dry_run": False,
        "succeeded": False,
        "changed": True,
        "errors": ["w2: it failed"],
        "unreachable": [],
        "releases": [
            {
                "stack": "shop",
                "number": 1,
                "tag": "1.0",
                "verdict": "converged",
                "seconds": 13.0,
                "services": {
                    # Without the log: what an application prints is for whoever reads the run.
                    "web": {
                        "verdict": "converged",
                        "running": 2,
                        "desired": 2,
                        "image": IMAGE,
                        "seconds": 12.5,
                        "message": "all tasks run",
                        "last_error": None,
                    }
                },
                "put_back": None,
                "source": None,
                "restores": None,
                "routes": [],
                "private": False,
                "watched": True,
            }
        ],
        "probes": [
            {
                "stack": "shop",
                "host": "m1",
                "requests": 2,
                "failed": 1,
                "longest_gap": 1,
                "seconds": 1,
            }
        ],
    }
