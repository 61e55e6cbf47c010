# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The program that a timer starts on every manager once a minute: it ends and starts runs.

It starts ended workers again.
With swarm_repair_endpoints it also starts the check for lost endpoints, and runs on workers too.
The role scheduled_jobs installs this file with those that it imports.
"""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Sequence
from pathlib import Path

from ..engine import private_files
from ..engine.client import Engine, EngineError
from ..engine.next_run import next_run
from ..model.api import Api
from ..model.run_labels import RUN_NUMBER, labels_of
from ..stackfile.schedule import ScheduleError
from . import endpoint_calls, endpoint_repair, runs, worker_restart
from .endpoint_state import SWITCH
from .state import ConflictError, Job, Result, read_jobs, save

METRICS = Path("/var/local/swarm-jobs.prom")
LATEST_START = 3600  # seconds after its time; a run that cannot start by then is missed
LOG = logging.getLogger(__name__)

Step = Callable[[Engine, Job, Sequence[Api], Sequence[Api], float], None]


def settle(
    engine: Engine, job: Job, tasks: Sequence[Api], nodes: Sequence[Api], now: float
) -> None:
    """Finish the job's run if it has ended or timed out, and remove what is no longer needed."""
    run, service = job.state.active, job.run_service
    if service and not (run and run.number <= int(labels_of(service)[RUN_NUMBER])):
        runs.delete(engine, f"/services/{service['ID']}")
    runs.evaluate(job, tasks, nodes, now)
    if run and not job.state.active:
        runs.finish(engine, job, run)
        LOG.info("%s: run %s %s", job.name, run.number, run.result.value)
    kept = {job.log_name(known) for known in job.state.runs}
    obsolete = [log for log in job.logs if log["Spec"]["Name"] not in kept]
    if job.config and not (job.schedule or run or job.is_locked):
        obsolete = [*job.logs, job.config]
    for config in obsolete:
        runs.delete(engine, f"/configs/{config['ID']}")


def start_if_due(
    engine: Engine, job: Job, tasks: Sequence[Api], nodes: Sequence[Api], now: float
) -> None:
    """Start, skip or postpone the run that is due. Of several due runs, only one starts."""
    state, schedule = job.state, job.schedule
    # The lock may be a teardown's, which would leave a new config behind.
    if not schedule or (job.is_locked and not job.config):
        return
    state.due, state.schedule = job.due(), str(schedule)
    if 0 < state.due <= now and (job.pause or state.active):
        state.due = next_run(schedule, now)
        if state.active:
            state.active.skipped += 1
    is_stopping = runs.is_stopping(job, tasks, nodes)
    obstacle = job.obstacle or ("the previous run is still stopping" if is_stopping else "")
    if 0 < state.due < now - LATEST_START:
        state.add(state.due, Result.MISSED, obstacle or "no manager could start it")
        state.due = next_run(schedule, now - LATEST_START)
    if not 0 < state.due <= now or obstacle or not job.spec:
        save(engine, job)
        return
    upcoming = next_run(schedule, now)
    # A new job has missed nothing yet: the release may just have installed the timers.
    if job.config and next_run(schedule, state.due) != upcoming:
        state.add(state.due, Result.MISSED, "it could not start before the next run was due")
    state.due = upcoming
    run = runs.start(engine, job, schedule, job.spec, now)
    LOG.info("%s: run %s started", job.name, run.number)


def for_each_job(engine: Engine, step: Step, now: float) -> list[Job]:
    """Apply a step to a fresh reading of all jobs. One job's error does not stop the others."""
    jobs = read_jobs(engine, now)
    has_runs = any(job.run_service or any(run.service_id for run in job.state.runs) for job in jobs)
    tasks, nodes = (engine.get("/tasks"), engine.get("/nodes")) if has_runs else ([], [])
    for job in jobs:
        try:
            step(engine, job, tasks, nodes, now)
        except ConflictError:
            continue
        except (EngineError, ScheduleError) as error:
            LOG.error("%s: %s", job.name, error)
    return jobs


def metrics(jobs: Sequence[Job], now: float) -> str:
    """Return the jobs' state in Prometheus's text format."""
    lines = [f"swarm_jobs_checked_timestamp_seconds {now:.0f}"]
    for job in jobs:
        if not job.pause:
            labels = f'{{name="{job.name}"}}'
            lines.append(f"swarm_job_failed{labels} {int(bool(job.state.failure))}")
            lines.append(f"swarm_job_next_run_timestamp_seconds{labels} {job.state.due}")
    return "".join(f"{line}\n" for line in sorted(lines))


def prepare_repairs(engine: Engine) -> bool:
    """Do this node's part for lost endpoints, and return whether it is a manager."""
    swarm = engine.get("/info")["Swarm"]
    try:
        endpoint_calls.ensure_image(engine)
        if swarm["ControlAvailable"]:
            endpoint_repair.tick(engine, swarm["NodeID"])
    except EngineError as error:
        LOG.error("The endpoints cannot be checked: %s", error)
    return bool(swarm["ControlAvailable"])


def restart_workers(engine: Engine) -> None:
    try:
        worker_restart.tick(engine, time.time())
    except EngineError as error:
        LOG.error("The workers cannot be checked: %s", error)


def main() -> None:
    logging.basicConfig(level=logging.INFO, format="%(message)s")
    engine = Engine()
    try:
        if Path(SWITCH).exists() and not prepare_repairs(engine):
            METRICS.unlink(missing_ok=True)
            return
        if jobs := for_each_job(engine, settle, time.time()):
            jobs = for_each_job(engine, start_if_due, time.time())
        restart_workers(engine)
    except EngineError as error:
        raise SystemExit(f"The jobs cannot be read: {error}") from None
    private_files.write(METRICS, metrics(jobs, time.time()), private_files.PUBLIC)


if __name__ == "__main__":
    main()
