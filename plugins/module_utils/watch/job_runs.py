# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide which scheduled jobs have failed or missed a run. No text quotes a run's error."""

from __future__ import annotations

from collections.abc import Sequence

from ..jobs.report import is_overdue, shown_time
from ..jobs.state import Job, Pause, Result, Run
from ..stackfile.schedule import ScheduleError
from .incidents import Observation, Problem
from .problems import DOCTOR, DOWN_SECONDS

# A failure counts until a later run has been good for this long. So a job that fails now and then
# is one problem, and a missed run is seen even if the next one succeeds at once.
CALM_SECONDS = 600


def of_jobs(jobs: Sequence[Job], now: float) -> Observation:
    """Find the jobs with a bad or overdue run. Neither a pause nor a lock ends a problem."""
    problems, unknown = {}, set()
    for job in jobs:
        key = f"job/{job.name}"
        if not job.pause and (problem := _problem(job, now)):
            problems[key] = problem
        elif job.is_locked or job.pause not in (None, Pause.REMOVED):
            unknown.add(key)
    return Observation(problems, frozenset(unknown))


def _problem(job: Job, now: float) -> Problem | None:
    # Another title would be another message.
    title = f"The job {job.name} has failed or missed a run"
    if run := _recent_failure(job, now):
        action = "To run it now: monsterstack jobs run"
        if run.result is not Result.MISSED:
            action = "For its log, run: monsterstack jobs logs"
        text = f"The run of {shown_time(run.started)}: {run.result.value}. {action} {job.name}"
        return Problem(title, text)
    try:
        due = job.due()
    except ScheduleError:
        return Problem(title, f"Its schedule cannot be evaluated. {DOCTOR}", DOWN_SECONDS)
    if is_overdue(due, now) and not job.is_locked:
        # A manager that was off starts the run at once.
        return Problem(title, f"The run of {shown_time(due)} is overdue. {DOCTOR}", DOWN_SECONDS)
    return None


def _recent_failure(job: Job, now: float) -> Run | None:
    for run in job.state.judged:
        if run.result is not Result.SUCCEEDED:
            return run
        if now - run.ended >= CALM_SECONDS:
            break
    return None
