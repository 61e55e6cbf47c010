# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How one release ended. The summary, result.json, hooks and notifications all read this."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import Enum
from typing import Any, TypedDict

from ..engine.transient import is_rejection
from ..model.codec import decode
from ..model.redaction import docker_error
from ..rollout import page_findings
from ..rollout.convergence import Verdict
from ..rollout.route_result import BROKEN, Effect, RouteResult
from ..rollout.spread import Before
from .comparison import Comparison
from .config import RecordId
from .database_move import Writes
from .plan import ReleasePlan

# The registered result of an Ansible task.
TaskResult = Mapping[str, Any]

RETRY = "Fix the cause above, then release again."
DOCTOR = "To find the cause, run: ansible-playbook playbooks/doctor.yml"


class FollowUp(str, Enum):
    """The work that may follow the verdict, in the order of roles/stack/tasks/follow_up.yml."""

    NONE = ""
    KEEP_SPREAD = "keep_spread"
    USUAL_PACE = "usual_pace"
    RESUME = "resume"
    LEFTOVER_JOBS = "leftover_jobs"
    FAILURE = "failure"


class ServiceResult(TypedDict):
    """The keys of stack_verdict's `services` that result.json has. Hooks get the others too."""

    verdict: str
    running: int
    desired: int
    image: str
    seconds: float
    message: str
    last_error: str | None


@dataclass(frozen=True)
class Rollback:
    """The recorded release that replaced a bad one, with its new verdict."""

    number: int | None
    tag: str | None
    verdict: Verdict


@dataclass(frozen=True)
class TaskResults:
    """The results of a release's tasks. A task that did not run may have an earlier release's."""

    deployment: TaskResult = field(default_factory=dict)
    canary: TaskResult = field(default_factory=dict)
    convergence: TaskResult = field(default_factory=dict)
    smoke: TaskResult = field(default_factory=dict)
    early: dict[str, ServiceResult] = field(default_factory=dict)  # of the plan's steps


@dataclass(frozen=True)
class ReleaseOutcome:
    """The end of one release. A bad canary, deployment, route or smoke test overrides Swarm."""

    stack: str
    tag: str
    verdict: Verdict
    deployed: bool
    record: RecordId
    seconds: float = 0.0
    services: dict[str, ServiceResult] = field(default_factory=dict)
    early: dict[str, ServiceResult] = field(default_factory=dict)  # jobs and other early steps
    ports: dict[str, list[str]] = field(default_factory=dict)
    routes: list[dict[str, Any]] = field(default_factory=list)  # each is an encoded RouteResult
    rollback: Rollback | None = None
    remarks: list[str] = field(default_factory=list)  # printed in any case
    # Why the run fails. A converged release fails too if something beside it is unhealthy.
    failure: list[str] = field(default_factory=list)
    in_step: bool = False  # the release ended in a step before the deployment
    writes: Writes = Writes.UNKNOWN  # to the copy of a database that the release moves
    private: bool = False
    unwatched: list[str] = field(default_factory=list)  # services of a good release

    @property
    def good(self) -> bool:
        return self.verdict is Verdict.CONVERGED

    @property
    def hides_debug_page(self) -> bool:
        """Whether the release has a debug page that its failure or its gate keeps from clients."""
        has_page = any(route.get("debug_page") for route in self.routes)
        return has_page and (self.private or not self.good)

    @classmethod
    def of(cls, plan: ReleasePlan, comparison: Comparison, results: TaskResults) -> ReleaseOutcome:
        """Return the outcome of a release, from only those results that the plan asked for."""
        deployed, canary, smoke = results.deployment, results.canary, results.smoke
        convergence = results.convergence
        verdict, what = Verdict(convergence["verdict"]), ""
        details: list[str] = []
        remarks: list[str] = []
        smoke_failed = bool(plan.verify.smoke and smoke.get("failed"))
        findings = list(smoke.get("findings") or [smoke.get("msg") or "The smoke test failed."])
        routes = list(convergence.get("routes") or ())
        if plan.deploys and deployed.get("failed"):
            verdict, details = Verdict.FAILED, [comparison.redacted_error(deployed)]
            what = "rejected by Swarm" if is_rejection(deployed) else "not deployed completely"
        elif plan.verify.canary_timeout and canary["verdict"] != "good":
            verdict, what, details = Verdict.ROLLED_BACK, "canary rejected", [canary["why"]]
        elif rejected := _route_lines(routes, Effect.FAILS_RELEASE):
            verdict, details = Verdict.FAILED, rejected
        # Without a good record, each further run judges the release again.
        elif plan.current is None and any(map(_is_failing_server, routes)):
            verdict, details = Verdict.FAILED, _route_lines(routes, Effect.FAILS_RUN)
        # A node that passes no request while the others respond correctly is not the release's
        # fault, nor is a controller that reaches no node.
        elif verdict is Verdict.CONVERGED and smoke_failed and smoke.get("wrong", True):
            verdict, details = Verdict.FAILED, findings
        elif plan.verify.canary_timeout:
            remarks = [f"canary good: {canary['why']}"]
        remarks += _route_lines(routes, Effect.WARNING, "Warning: ")
        browsed = page_findings.lines(decode(RouteResult, route) for route in routes)

        failure: list[str] = []
        if verdict is not Verdict.CONVERGED:
            headline = _headline(plan, what or verdict.value)
            failure = [headline, *details, *browsed, *convergence["report"]]
        else:
            remarks += browsed
            if ill := convergence["ill_before"]:
                failure += [
                    "It did not change these services, which were unhealthy or lost their node:",
                    *(comparison.ill.get(name) or _waiting(convergence, name) for name in ill),
                    f"See why with 'docker service ps --no-trunc {plan.stack}_{ill[0]}' on a "
                    "manager.",
                ]
            if broken := _route_lines(routes, Effect.FAILS_RUN):
                failure += ["A route does not work, and a rollback would not help:", *broken]
                failure += convergence["report"] if any(map(_is_failing_server, routes)) else []
            if smoke_failed:
                failure += ["The smoke test failed, but not because of the release:", *findings]
            failure = failure and [_headline(plan, verdict.value), *failure]
        record = RecordId(tag=plan.tag) if plan.deploys else plan.current
        return cls(
            stack=plan.stack,
            tag=plan.tag,
            verdict=verdict,
            deployed=plan.deploys,
            record=record or RecordId(),
            seconds=convergence.get("seconds", 0.0),
            services=convergence.get("services", {}),
            early=results.early,
            ports=convergence.get("ports") or {},
            routes=routes,
            remarks=remarks,
            private=plan.private,
            unwatched=convergence.get("unwatched", []) if verdict is Verdict.CONVERGED else [],
            failure=[] if plan.dry else failure,
        )

    @classmethod
    def of_step(
        cls,
        plan: ReleasePlan,
        comparison: Comparison,
        step: Mapping[str, Any],
        result: TaskResult,
        secrets: Sequence[str],
        early: Mapping[str, ServiceResult],
    ) -> ReleaseOutcome:
        """Return the outcome of a release that ended in `step`, with the failed task's `result`."""
        names = ", ".join(step["services"])
        what = f"the job {names} did not complete" if step["job"] else f"{names} did not start"
        lines = [_headline(plan, what), *result.get("report", [comparison.redacted_error(result)])]
        changed = step.get("changed")
        if (move := plan.prepare.move) and step["number"] >= move.before:
            changed = sorted({*(changed or ()), move.service, *move.writers})
        lines += [f"Updated by then: {', '.join(changed)}."] if changed else []
        lines.append("No other service was changed.")
        if step["made"] and not changed:  # the rollback removes them
            made = [*step["made"], *(f"secret {name}" for name in secrets if not plan.current)]
            lines.append(f"Created for it, and left for the next run: {', '.join(made)}.")
        verdict = Verdict(result.get("verdict", Verdict.FAILED))
        return cls(
            stack=plan.stack,
            tag=plan.tag,
            verdict=Verdict.FAILED if verdict is Verdict.CONVERGED else verdict,
            deployed=bool(changed),
            record=RecordId(),
            seconds=result.get("seconds", 0.0),
            early={**early, **result.get("services", {})},
            failure=lines,
            in_step=True,
        )

    @classmethod
    def of_copy(cls, plan: ReleasePlan, result: TaskResult) -> ReleaseOutcome:
        """Return the outcome of a database move that failed before the switch to the copy."""
        lines = [_headline(plan, "its database has not moved"), result.get("msg", "")]
        return cls(
            plan.stack, plan.tag, Verdict.FAILED, True, RecordId(), failure=lines, in_step=True
        )

    def jobs_run(self, plan: ReleasePlan) -> dict[str, bool]:
        """Return whether each started job has completed, unless it is read-only."""
        if plan.prepare.move and not self.good:
            return {}  # they have worked on the database's copy, which the last good release lacks
        steps = (step for step in plan.prepare.steps if step["job"] and not step.get("read_only"))
        names = (step["services"][0] for step in steps)
        started = (name for name in names if name in self.early)
        return {name: self.early[name]["verdict"] == Verdict.CONVERGED for name in started}

    def needs_rollback(self, plan: ReleasePlan) -> bool:
        return self.deployed and not self.good and plan.current is not None

    def rolls_back(self, plan: ReleasePlan) -> bool:
        """Whether the last good release is redeployed; Swarm rolls back only single services."""
        return self.needs_rollback(plan) and (not plan.prepare.move or self.writes is Writes.NONE)

    def withheld(self, plan: ReleasePlan) -> list[str]:
        """Return the services that lose their routes, because a first release has a debug page."""
        if not self.deployed or plan.current is not None:
            return []
        results = (decode(RouteResult, route) for route in self.routes)
        rejected = (result for result in results if result.effect is Effect.FAILS_RELEASE)
        return sorted({result.service for result in rejected if result.debug_page})

    def next_step(self, plan: ReleasePlan, after: FollowUp = FollowUp.NONE) -> FollowUp:
        """Return the next follow-up. `after` is the one that has just run."""
        if self.good and after is FollowUp.NONE and self._is_narrowed(plan):
            return FollowUp.KEEP_SPREAD
        if self.good and plan.finish.paced and after in (FollowUp.NONE, FollowUp.KEEP_SPREAD):
            return FollowUp.USUAL_PACE
        if (
            self.good
            and plan.prepare.holds
            and after not in (FollowUp.RESUME, FollowUp.LEFTOVER_JOBS)
        ):
            return FollowUp.RESUME
        if self.good and plan.finish.unrecorded_jobs and after is not FollowUp.LEFTOVER_JOBS:
            return FollowUp.LEFTOVER_JOBS
        return FollowUp.FAILURE if self.failure else FollowUp.NONE

    def _is_narrowed(self, plan: ReleasePlan) -> bool:
        return any(
            Before(**before).is_narrowed(self.services[name])
            for name, before in plan.finish.spread.items()
            if name in self.services
        )

    def respread(self, plan: ReleasePlan, moved: TaskResult) -> ReleaseOutcome:
        """Return the outcome with the places that restore_spread has `moved` tasks to."""
        services = {
            name: service | moved["services"].get(name, {})
            for name, service in self.services.items()
        }
        failure = self.failure
        if moved["problems"]:
            failure = [
                *(failure or [_headline(plan, self.verdict.value)]),
                "Its tasks could not be spread as before:",
                *moved["problems"],
                DOCTOR,
            ]
        return replace(self, services=services, failure=failure)

    def resumed(self, plan: ReleasePlan, convergence: TaskResult) -> ReleaseOutcome:
        """Return the outcome with the verdicts on the services' own replica counts."""
        held = {
            name: service | {"seconds": self.services[name]["seconds"] + service["seconds"]}
            for name, service in convergence["services"].items()
            if name in plan.prepare.holds
        }
        failure = self.failure
        if any(service["verdict"] != Verdict.CONVERGED for service in held.values()):
            failure = [
                *(failure or [_headline(plan, self.verdict.value)]),
                "It ran with fewer replicas, and not all of the others have started:",
                *convergence["report"],
                DOCTOR,
            ]
        seconds = self.seconds + convergence["seconds"]
        return replace(self, services=self.services | held, seconds=seconds, failure=failure)

    def explained(
        self,
        plan: ReleasePlan,
        causes: Sequence[str],
        last: TaskResult,
        restored: TaskResult,
        about_jobs: Sequence[str] = (),
    ) -> ReleaseOutcome:
        """Return the outcome with the nodes' `causes`, the rollback and a remedy in `failure`.

        `last` is what stack_release read for the rollback, `restored` its verdict or its error.
        `about_jobs` is job_runs.advice, which matters only if the last good release runs.
        """
        if self.good:
            return self
        rollback, failure = None, self.failure
        if self.in_step and not self.deployed:
            lines = [*about_jobs, RETRY]
        elif not self.deployed:
            lines = ["This run deployed nothing: the stack was like that before.", DOCTOR]
        elif plan.current is None:
            lines = ["There is no earlier release to roll back to, so the services stay.", RETRY]
        elif not self.rolls_back(plan):
            has = "has" if self.writes is Writes.SOME else "may have"
            lines = [f"The services stay, because the new database {has} newer data.", RETRY]
        else:
            number = plan.current.number
            name = f"release {number} ({plan.current.tag})"
            if restored.get("failed"):
                lines = [
                    f"The rollback to {name} failed: {docker_error(restored, last)}",
                    "A mix of both releases may be running. When the managers respond again, run: "
                    f"ansible-playbook playbooks/rollback.yml -e stack={self.stack} "
                    f"-e release={number}",
                    *about_jobs,
                ]
            else:
                rollback = Rollback(number, plan.current.tag, Verdict(restored["verdict"]))
                lines = [f"Rolled back to {name}: {restored['verdict']}.", *restored["summary"]]
                # The services that took the bad release are listed once, as they run now.
                replaced = tuple(f"{service}: converged, " for service in self.services)
                failure = [line for line in failure if not line.startswith(replaced)]
                lines += last.get("newer_images", ())
                lines += [
                    f"The job {job} ran again, as it is in that release: docs/stacks.md, A job "
                    "before each release."
                    for job in last["jobs_again"]
                ]
                lines += about_jobs
                lines.append(RETRY if rollback.verdict is Verdict.CONVERGED else DOCTOR)
        if withheld := self.withheld(plan):
            lines.insert(0, f"The routes of {', '.join(withheld)} are off until the next release.")
        return replace(self, rollback=rollback, failure=[*failure, *causes, *lines])


def _is_failing_server(route: TaskResult) -> bool:
    result = decode(RouteResult, route)
    return result.state in BROKEN and result.effect is Effect.FAILS_RUN


def _route_lines(routes: Sequence[TaskResult], effect: Effect, prefix: str = "") -> list[str]:
    """Return the messages of the routes that have this effect, with indented remedies."""
    results = (decode(RouteResult, one) for one in routes)
    texts = (prefix + one.message.replace("\n", "\n  ") for one in results if one.effect is effect)
    return [line for text in texts for line in text.splitlines()]


def _headline(plan: ReleasePlan, what: str) -> str:
    what = "rolled back" if what == "rolled_back" else what
    return f"Release {plan.tag} of the stack {plan.stack}: {what}."


def hook_failure(plan: ReleasePlan, hook: str, task: str, why: str, verdict: Verdict) -> list[str]:
    """Return which task of a hook failed, and what became of the release."""
    if hook == "before":
        became = "did not start: nothing is changed"
    elif verdict is Verdict.CONVERGED:
        became = "converged, and stays"
    else:
        became = f"had failed before the hook ran ({verdict.value.replace('_', ' ')})"
    return [
        f"The hook '{hook}' of the stack {plan.stack} failed ({plan.hooks[hook]}, {task}):",
        why or "no reason given",
        f"Release {plan.tag} {became}.",
    ]


def _waiting(convergence: Mapping[str, Any], name: str) -> str:
    return f"{name}: {convergence['services'][name]['message']}"
