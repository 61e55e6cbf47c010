# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run the steps before a deployment on the manager: jobs, and services that others wait for."""

from __future__ import annotations

import select
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from ..engine import lock, specs
from ..engine.client import Engine, EngineError
from ..engine.stack_deploy import Deployment
from ..engine.transient import retried
from ..rollout.verdict import Verdict, Watch
from ..rollout.waiting import Wait
from . import leftover_job, staging
from .services import ServiceError

STDOUT = 1


@dataclass(frozen=True)
class StepCall:
    """A jobs.Step for the manager. Its deployment may have passwords, so nothing logs the call."""

    stack: str
    services: list[str]
    job: bool
    timeout: int
    deployment: Deployment | None = None  # None if the step only waits
    relabelled: list[str] = field(default_factory=list)  # their images were set by hand
    before: dict[str, int] = field(default_factory=dict)  # the services' versions
    patience: int = 0
    optional: bool = False
    pause: float = 0.0  # the edge reads new routes in so many seconds


def run_steps(
    calls: Sequence[StepCall],
    docker_host: str,
    docker: str,
    lock_owner: Mapping[str, Any] | None,
) -> list[dict[str, Any]]:
    """Run the steps in order up to the first that fails, and return a result for each.

    A result has `changed`, and the keys of stack_verdict if the step got that far. The last one
    has `failed` if the release must stop.
    """
    runner = _Runner(docker_host, docker, lock_owner)
    results = []
    for call in calls:
        results.append(runner.run(call))
        if results[-1].get("failed"):
            break
    return results


class _Runner:
    def __init__(self, docker_host: str, docker: str, owner: Mapping[str, Any] | None) -> None:
        self._docker_host, self._docker, self._owner = docker_host, docker, owner
        self._engine = Engine(docker_host)
        self._keep = lock.Renewal(self._engine, owner).keep

    def run(self, call: StepCall) -> dict[str, Any]:
        result: dict[str, Any] = {"changed": False}
        try:
            # A failure here leaves the earlier run's job alone, which may be half-way.
            result["lines"] = retried(lambda: self._remove_leftover(call))
            result |= self._start_and_wait(call)
            self._confirm_run()
            # A job that has timed out is still at work, and nobody may start one again by accident.
            if call.job:
                name = f"{call.stack}_{call.services[0]}"
                retried(lambda: specs.remove_service(self._engine, name))
        except (EngineError, ServiceError, lock.LockLostError) as error:
            return _failed(result, str(error))
        if call.pause and not result.get("failed"):
            time.sleep(call.pause)
        return result

    def _remove_leftover(self, call: StepCall) -> list[str]:
        """The job may also have been a service so far, which Swarm cannot turn into a job."""
        if not call.job:
            return []
        return leftover_job.remove(self._engine, call.stack, call.services[0], self._keep)

    def _start_and_wait(self, call: StepCall) -> dict[str, Any]:
        if call.relabelled:
            retried(lambda: staging.relabel(self._engine, call.stack, call.relabelled, False))
        deployed = call.deployment.run(self._docker_host, self._docker) if call.deployment else {}
        if deployed.get("failed"):
            return deployed
        changed = {"changed": bool(deployed.get("changed"))}
        try:
            report = self.wait(call)
        except EngineError as error:
            return _failed(changed, f"no verdict on the stack {call.stack}: {error}")
        if report["verdict"] == Verdict.CONVERGED or call.optional:
            return report | changed
        return report | changed | {"failed": True, "msg": "; ".join(report["summary"])}

    def wait(self, call: StepCall) -> dict[str, Any]:
        watch = Watch(call.stack, call.before, call.services, time.time(), patience=call.patience)
        return Wait(self._engine, watch, call.timeout, self._keep, is_job=call.job).run().to_json()

    def _confirm_run(self) -> None:
        """Raise an error if the run was interrupted, because a module outlives its controller.

        No service may change then, and a job of this name may already belong to the next run.
        """
        if _has_lost_controller():
            raise ServiceError("the run was interrupted.")
        if self._owner and not retried(partial(lock.renew, self._engine, self._owner)):
            raise lock.LockLostError(lock.LOST)


def _has_lost_controller() -> bool:
    """Return whether the connection has closed that the module's result would take."""
    poll = select.poll()
    poll.register(STDOUT, select.POLLERR | select.POLLHUP)
    return bool(poll.poll(0))


def _failed(result: Mapping[str, Any], reason: str) -> dict[str, Any]:
    """Return a failure that keeps what the step has reported so far, such as its log."""
    report = {"report": [*result["report"], reason]} if "report" in result else {}
    return {**result, **report, "failed": True, "msg": reason}
