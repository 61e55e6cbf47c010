# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Report on scheduled jobs, for jobs.yml, the status and the doctor."""

from __future__ import annotations

import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from ..engine.lock import STACK
from ..model.api import Api
from ..model.codec import encode
from ..model.findings import Finding, error, warning
from ..model.run_labels import labels_of
from ..model.text import table_lines
from ..stackfile.schedule import LABEL, ScheduleError, has_swarm_cronjob, is_cronjob
from .endpoint_state import SWITCH
from .state import Job, Result, Run

OVERDUE_SECONDS = 300
PLAYBOOK = "ansible-playbook playbooks/jobs.yml"


@dataclass(frozen=True)
class Row:
    """A job as it is shown. `runs` and `findings` are JSON data."""

    name: str
    schedule: str
    next: str
    last: str = "-"
    runs: list[Api] = field(default_factory=list)
    findings: list[dict[str, str]] = field(default_factory=list)


def shown_time(seconds: float) -> str:
    return time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime(seconds))


def describe(run: Run) -> str:
    """Return a run's time and result as one line."""
    text = f"{shown_time(run.started)}: {run.result.value}"
    text += f" after {max(0, run.ended - run.started)} s" if run.ended else ""
    text += f" on {run.node}" if run.node else ""
    text += f" ({run.detail})" if run.detail else ""
    return text + (f", {run.skipped} skipped meanwhile" if run.skipped else "")


def row(job: Job, now: float) -> Row:
    """Return the row of a job whose active run was evaluated."""
    try:
        due = job.due()
        findings = [] if job.pause else _check_job(job, due, now)
    except ScheduleError as problem:
        due, findings = 0, [error(f"job {job.name}", str(problem), "")]
    upcoming = shown_time(due) if due else "never"
    runs = job.state.runs
    return Row(
        job.name,
        str(job.schedule or "-"),
        f"none: {job.pause.value}" if job.pause else upcoming,
        describe(runs[0]) if runs else "-",
        [encode(run) for run in runs],
        [finding.to_json() for finding in findings],
    )


def is_overdue(due: int, now: float) -> bool:
    return 0 < due < now - OVERDUE_SECONDS


def _check_job(job: Job, due: int, now: float) -> list[Finding]:
    where, findings = f"job {job.name}", []
    logs = f"Read its log: {PLAYBOOK} -e do=logs -e job={job.name}"
    if failure := job.state.failure:
        again = f"To run it now: {PLAYBOOK} -e do=run -e job={job.name}"
        remedy = again if failure.result is Result.MISSED else logs
        findings.append(error(where, f"the run of {describe(failure)}", remedy))
    if (active := job.state.active) and (active.skipped or active.detail):
        findings.append(warning(where, f"the run of {describe(active)}", logs))
    if is_overdue(due, now):
        text = f"the run of {shown_time(due)} is overdue: {job.obstacle or 'no manager started it'}"
        if job.is_locked:
            findings.append(warning(where, text, "It starts when the lock is released."))
        else:
            remedy = "Run site.yml. If this stays, read 'journalctl -u swarm-jobs' on a manager."
            findings.append(error(where, text, remedy))
    return findings


def unscheduled(services: Sequence[Api]) -> list[Row]:
    """Return rows for the services with swarm-cronjob's labels that nothing runs."""
    rows = []
    for service in services:
        name, labels = service["Spec"]["Name"], labels_of(service)
        if is_cronjob(labels) and LABEL not in labels and not has_swarm_cronjob(services):
            if STACK in labels and "Replicated" in service["Spec"]["Mode"]:
                remedy = "Release its stack with rolling_update.yml."
            else:
                remedy = "Make it a replicated service of a stack, or deploy swarm-cronjob."
            finding = warning(f"job {name}", "nothing runs its swarm-cronjob schedule", remedy)
            rows.append(Row(name, "-", "never", findings=[finding.to_json()]))
    return rows


def findings_of(rows: Sequence[Api]) -> list[Finding]:
    return [Finding.from_json(data) for entry in rows for data in entry["findings"]]


def check_timers(hosts: Mapping[str, Api]) -> list[Finding]:
    """Warn of nodes that would start no run or repair, from the results of host_info."""
    return [
        warning(name, "its timer for scheduled jobs is not running", "Run site.yml.")
        for name, facts in hosts.items()
        if (facts.get("has_schedules") or SWITCH in facts.get("files", ()))
        and not facts.get("job_timer")
    ]


def table(rows: Sequence[Api]) -> list[str]:
    """Return the lines of the jobs' table, or none without jobs."""
    cells = [[entry[key] for key in ("name", "schedule", "next", "last")] for entry in rows]
    return table_lines([["JOB", "SCHEDULE", "NEXT RUN", "LAST RUN"], *cells]) if rows else []
