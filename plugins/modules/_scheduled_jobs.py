#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _scheduled_jobs
short_description: "[PRIVATE] List scheduled jobs, read their logs, or run one now"
description: Runs on a manager.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import base64
import time
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import asdict, dataclass, field
from typing import Literal

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine, EngineError, short_name
from ..module_utils.engine.signatures import CallError
from ..module_utils.engine.waiting import attempts
from ..module_utils.jobs import report as scheduled_jobs
from ..module_utils.jobs import runner as job_runner
from ..module_utils.jobs import runs as job_runs
from ..module_utils.jobs.state import ConflictError, Job, Result, Run, read_jobs
from ..module_utils.model.text import did_you_mean

calls = Calls()


class JobError(CallError):
    """The request cannot be met; the message is for the user."""

    def __init__(self, text: str) -> None:
        super().__init__(text, findings=[text])


@dataclass(frozen=True)
class Response:
    lines: list[str] = field(default_factory=list)
    problem: str = ""  # why the run or the ping failed
    changed: bool = False


def choose(jobs: Sequence[Job], name: str) -> Job:
    """Return the job with this full or short name. Raises JobError."""
    found = [job for job in jobs if job.name == name]
    found = found or [job for job in jobs if short_name(job.stack, job.name) == name]
    if len(found) > 1:
        raise JobError(f"Several stacks have {name}. Use {' or '.join(job.name for job in found)}.")
    if not found:
        full = [job.name for job in jobs]
        hint = did_you_mean(name, full + [short_name(job.stack, job.name) for job in jobs])
        hint = hint or f"Scheduled jobs: {', '.join(full) or 'none'}."
        problem = f"There is no scheduled job {name}." if name else "Name a job with -e job=NAME."
        raise JobError(f"{problem} {hint}")
    return found[0]


def log_lines(engine: Engine, job: Job, run: Run) -> list[str]:
    """Return a run's heading and its log."""
    stored = [log["Spec"]["Data"] for log in job.logs if log["Spec"]["Name"] == job.log_name(run)]
    if stored:
        text = base64.b64decode(stored[0]).decode("utf-8", "replace")
    else:
        service = job_runs.service_of(job, run)
        text = job_runs.read_log(engine, service) if service else ""
    heading = f"{job.name}, run {run.number}, {scheduled_jobs.describe(run)}"
    return [heading, *(f"  | {line}" for line in text.rstrip().splitlines())]


def settled(engine: Engine, name: str) -> Job:
    """Finish a job's run if it has ended, and return the job."""
    now = time.time()
    job = choose(read_jobs(engine, now), name)
    with suppress(ConflictError):
        job_runner.settle(engine, job, engine.get("/tasks"), engine.get("/nodes"), now)
    return job if job.state.active else choose(read_jobs(engine, now), name)


def run_now(engine: Engine, job: Job, dry: bool) -> Response:
    """Start a run, and wait for its end. Raises JobError."""
    job = job if dry else settled(engine, job.name)
    reason = job.pause.value if job.pause else job.obstacle
    if reason or not (job.schedule and job.spec):
        raise JobError(f"{job.name} was not started: {reason}.")
    is_stopping = not dry and job_runs.is_stopping(job, engine.get("/tasks"), engine.get("/nodes"))
    if job.state.active or is_stopping:
        raise JobError(f"{job.name} was not started: its previous run has not ended.")
    if dry:
        return Response([f"{job.name} would run now."], changed=True)
    try:
        number = job_runs.start(engine, job, job.schedule, job.spec, time.time()).number
    except ConflictError:
        raise JobError(f"{job.name} was not started: its timer came first. Try again.") from None
    for _last in attempts(job.schedule.timeout + 2 * job_runs.CREATE_SECONDS, 2):
        with suppress(EngineError):  # an election interrupts the API
            job = settled(engine, job.name)
        for run in job.state.runs:
            if run.number == number and run.result is not Result.RUNNING:
                problem = f"{job.name}: run {number} {run.result.value}."
                succeeded = run.result is Result.SUCCEEDED
                return Response(log_lines(engine, job, run), "" if succeeded else problem, True)
    raise JobError(f"The result of {job.name} is unknown, because the swarm does not respond.")


@calls.add(supports_check_mode=True)
def respond(
    engine: Engine,
    check_mode: bool,
    *,
    do: Literal["list", "logs", "run"] = "list",
    stack: str = "",
    job: str = "",
) -> Response:
    """`job` is a scheduled service, with or without its stack's name. No `stack` means all."""
    now = time.time()
    jobs = [listed for listed in read_jobs(engine, now) if stack in ("", listed.stack)]
    if job or do != "list":
        jobs = [choose(jobs, job)]
    tasks, nodes = engine.get("/tasks"), engine.get("/nodes")
    for listed in jobs:
        job_runs.evaluate(listed, tasks, nodes, now)
    if do == "run":
        return run_now(engine, jobs[0], check_mode)
    if do == "logs":
        logs = [log_lines(engine, jobs[0], run) for run in reversed(jobs[0].state.runs)]
        return Response([line for log in logs for line in log] or [f"{job} has not run yet."])
    rows = [asdict(scheduled_jobs.row(listed, now)) for listed in jobs]
    problems = [f"! {finding}" for finding in scheduled_jobs.findings_of(rows)]
    nothing = f"No job is scheduled{f' in the stack {stack}' if stack else ''}."
    return Response(scheduled_jobs.table(rows) + problems or [nothing])


@calls.add(supports_check_mode=True)
def ping(module: AnsibleModule) -> Response:
    """Find out whether this manager has a quorum."""
    try:
        Engine(module.params["docker_host"], within=12).get("/nodes")
    except EngineError as error:
        return Response(problem=str(error))
    return Response()


main = calls.serve

if __name__ == "__main__":
    main()
