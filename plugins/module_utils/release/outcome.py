# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How one release ended. The summary, result.json, hooks and notifications all read this."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ..engine.transient import is_rejection
from ..model.redaction import docker_error
from .release_plan import ReleasePlan
from .spread import Before

Api = Mapping[str, Any]

# Task files of the role stack that may follow the verdict.
KEEP_SPREAD, USUAL_PACE = "keep_spread", "usual_pace"
LEFTOVER_JOBS, FAILURE = "leftover_jobs", "failure"
RETRY = "Fix the cause above, then release again."
DOCTOR = "To find the cause, run: ansible-playbook playbooks/doctor.yml"


@dataclass(frozen=True)
class ReleaseOutcome:
    """`verdict` is the release's own: a bad canary, deployment or smoke test overrides Swarm's.

    `record` is {number, tag} of the record that stands for it, `services` and `ports` are
    stack_verdict's, and `rollback` is {number, tag, verdict} of the release that replaced it.
    `early` is as `services`, for the jobs and what else ran before the deployment. `remarks` are
    printed in any case. `failure` says why the run fails; a converged release has one if something
    beside it is unhealthy. `in_step`: it ended before the deployment, in one of the plan's steps.
    """

    stack: str
    tag: str
    verdict: str
    deployed: bool
    record: dict[str, Any]
    seconds: float = 0.0
    services: dict[str, Any] = field(default_factory=dict)
    early: dict[str, Any] = field(default_factory=dict)
    ports: dict[str, Any] = field(default_factory=dict)
    rollback: dict[str, Any] | None = None
    remarks: list[str] = field(default_factory=list)
    failure: list[str] = field(default_factory=list)
    in_step: bool = False

    @property
    def good(self) -> bool:
        return self.verdict == "converged"

    @classmethod
    def of(
        cls, plan: ReleasePlan, compared: Api, deployed: Api, canary: Api, judged: Api, smoke: Api
    ) -> ReleaseOutcome:
        """From the results of docker_stack, the canary's probe, stack_verdict and http_smoke.

        A result that the plan did not ask for is ignored: it may be an earlier release's.
        """
        verdict, what = judged["verdict"], ""
        details: list[str] = []
        remarks: list[str] = []
        smoked = bool(plan.smoke and smoke.get("failed"))
        findings = list(smoke.get("findings") or [smoke.get("msg") or "The smoke test failed."])
        if plan.deploys and deployed.get("failed"):
            verdict, details = "failed", [docker_error(deployed, compared)]
            what = "rejected by Swarm" if is_rejection(deployed) else "not deployed completely"
        elif plan.canary_timeout and canary["verdict"] != "good":  # nothing seen is not good
            verdict, what, details = "rolled_back", "canary rejected", [canary["why"]]
        # A node that passes no request while the others respond correctly is not the release's
        # fault, nor is a controller that reaches no node.
        elif verdict == "converged" and smoked and smoke.get("wrong", True):
            verdict, details = "failed", findings
        elif plan.canary_timeout:
            remarks = [f"canary good: {canary['why']}"]

        failure: list[str] = []
        if verdict != "converged":
            failure = [_headline(plan, what or verdict), *details, *judged["report"]]
        else:
            if ill := judged["ill_before"]:
                failure += [
                    "These services were unhealthy before it, and it did not change them:",
                    *(compared["ill"][name] for name in ill),
                    f"See why with 'docker service ps --no-trunc {plan.stack}_{ill[0]}' on a "
                    "manager.",
                ]
            if smoked:
                failure += ["The smoke test failed, but not because of the release:", *findings]
            failure = failure and [_headline(plan, verdict), *failure]
        record = {"number": None, "tag": plan.tag} if plan.deploys else plan.current
        return cls(
            stack=plan.stack,
            tag=plan.tag,
            verdict=verdict,
            deployed=plan.deploys,
            record=record or {"number": None, "tag": None},
            seconds=judged.get("seconds", 0.0),
            services=judged.get("services", {}),
            early=compared.get("early", {}),
            ports=judged.get("ports") or {},
            remarks=remarks,
            failure=[] if plan.dry else failure,
        )

    @classmethod
    def of_step(
        cls, plan: ReleasePlan, compared: Api, step: Api, result: Api, secrets: Sequence[str]
    ) -> ReleaseOutcome:
        """A release that ended in one of its `steps`; `result` is that of the task that failed."""
        names = ", ".join(step["services"])
        what = f"the job {names} did not complete" if step["job"] else f"{names} did not start"
        lines = [_headline(plan, what), *result.get("report", [docker_error(result, compared)])]
        changed = step.get("changed")
        lines += [f"Updated by then: {', '.join(changed)}."] if changed else []
        lines.append("No other service was changed.")
        if step["made"] and not changed:  # the rollback removes them
            made = [*step["made"], *(f"secret {name}" for name in secrets if not plan.current)]
            lines.append(f"Created for it, and left for the next run: {', '.join(made)}.")
        verdict = result.get("verdict", "failed")
        return cls(
            stack=plan.stack,
            tag=plan.tag,
            verdict="failed" if verdict == "converged" else verdict,
            deployed=bool(changed),
            record={"number": None, "tag": None},
            seconds=result.get("seconds", 0.0),
            early={**compared.get("early", {}), **result.get("services", {})},
            failure=lines,
            in_step=True,
        )

    def rolls_back(self, plan: ReleasePlan) -> bool:
        """Swarm rolls back services, not releases, so the last good release is deployed whole."""
        return self.deployed and not self.good and plan.current is not None

    def next_step(self, plan: ReleasePlan, after: str = "") -> str:
        """The task file that follows, or "". `after` is the one that has just run."""
        if self.good and not after and self._is_narrowed(plan):
            return KEEP_SPREAD
        if self.good and plan.paced and after in ("", KEEP_SPREAD):
            return USUAL_PACE
        if self.good and plan.unrecorded_jobs and after != LEFTOVER_JOBS:
            return LEFTOVER_JOBS
        return FAILURE if self.failure else ""

    def _is_narrowed(self, plan: ReleasePlan) -> bool:
        return any(
            Before(**before).is_narrowed(self.services[name])
            for name, before in plan.spread.items()
            if name in self.services
        )

    def respread(self, plan: ReleasePlan, moved: Api) -> ReleaseOutcome:
        """Return the outcome with the places that _stack_spread has `moved` tasks to."""
        services = {n: {**one, **moved["services"].get(n, {})} for n, one in self.services.items()}
        failure = self.failure
        if moved["problems"]:
            failure = [
                *(failure or [_headline(plan, self.verdict)]),
                "Its tasks could not be spread as before:",
                *moved["problems"],
                DOCTOR,
            ]
        return replace(self, services=services, failure=failure)

    def explained(
        self, plan: ReleasePlan, causes: Sequence[str], last: Api, restored: Api
    ) -> ReleaseOutcome:
        """With the nodes' `causes`, the rollback and the remedy at the end of `failure`.

        `last` is what stack_release read for the rollback, `restored` its verdict or its error.
        """
        if self.good:
            return self
        rollback = None
        if self.in_step and not self.deployed:
            lines = [RETRY]
        elif not self.deployed:
            lines = ["This run deployed nothing: the stack was like that before.", DOCTOR]
        elif plan.current is None:
            lines = ["There is no earlier release to roll back to, so the services stay.", RETRY]
        else:
            number = plan.current["number"]
            name = f"release {number} ({plan.current['tag']})"
            if restored.get("failed"):
                lines = [
                    f"The rollback to {name} failed: {docker_error(restored, last)}",
                    "A mix of both releases may be running. When the managers respond again, run: "
                    f"ansible-playbook playbooks/rollback.yml -e stack={self.stack} "
                    f"-e release={number}",
                ]
            else:
                rollback = {**plan.current, "verdict": restored["verdict"]}
                lines = [f"Rolled back to {name}: {restored['verdict']}.", *restored["summary"]]
                lines += [
                    f"The job {job} ran again, as it is in that release: docs/stacks.md, A job "
                    "before each release."
                    for job in last["jobs_again"]
                ]
                lines.append(RETRY if restored["verdict"] == "converged" else DOCTOR)
        return replace(self, rollback=rollback, failure=[*self.failure, *causes, *lines])


def _headline(plan: ReleasePlan, what: str) -> str:
    what = "rolled back" if what == "rolled_back" else what
    return f"Release {plan.tag} of the stack {plan.stack}: {what}."


def hook_failure(plan: ReleasePlan, hook: str, task: str, why: str, verdict: str) -> list[str]:
    """Which task of a hook failed, and what became of the release."""
    if hook == "before":
        became = "did not start: nothing is changed"
    elif verdict == "converged":
        became = "converged, and stays"
    else:
        became = f"had failed before the hook ran ({verdict.replace('_', ' ')})"
    return [
        f"The hook '{hook}' of the stack {plan.stack} failed ({plan.hooks[hook]}, {task}):",
        why or "no reason given",
        f"Release {plan.tag} {became}.",
    ]
