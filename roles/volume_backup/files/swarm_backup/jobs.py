"""Run one job at a time, and record its result."""

from __future__ import annotations

import contextlib
import fcntl
import json
import time
from collections.abc import Callable, Iterator
from typing import Any

from . import live_dump, pace, progress
from .backup import back_up_before, back_up_stack, backup
from .drill import DRILL_VOLUME, drill
from .dumps import discard
from .engine import docker
from .hooks import finish
from .outside_volumes import STAGING_VOLUME
from .prune import prune
from .repository import Repository
from .system import LOCK_SECONDS, ROOT, STATE, BackupError, Json, load, run, write

# The node exporter reads this folder, which every host has, also one without backups.
METRICS = ROOT / "var/local/swarm-backup.prom"
LOCK = ROOT / "run/swarm-backup.lock"  # the module volume_restore takes it too

JOBS = ("backup", "drill", "prune")
BACKUP_UNIT = "swarm-backup@backup.service"


def record(job: str, **changes: Any) -> None:
    """Updates a job's status, which doctor.yml and the node exporter read."""
    file = STATE / f"{job}.status"
    write(file, json.dumps({**load(file), **changes}))
    status = {name: load(STATE / f"{name}.status") for name in JOBS}
    metrics = {
        "last_success_timestamp_seconds": status["backup"].get("succeeded", 0),
        "configured_timestamp_seconds": status["backup"].get("configured", 0),
        "max_age_seconds": status["backup"].get("max_age", 0),
        **{
            f'failed{{task="{name}"}}': int(bool(one.get("errors"))) for name, one in status.items()
        },
    }
    write(METRICS, "".join(f"swarm_backup_{k} {v}\n" for k, v in metrics.items()), 0o644)


@contextlib.contextmanager
def alone(wait: bool = True) -> Iterator[bool]:
    """One backup, drill or restore at a time on this node; False if another one runs."""
    LOCK.parent.mkdir(parents=True, exist_ok=True)
    with LOCK.open("w") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | (0 if wait else fcntl.LOCK_NB))
        except BlockingIOError:
            yield False
        else:
            with progress.reporting():
                yield True


def run_job(job: str, repository: Repository) -> list[str]:
    """Runs a job and records its result. Returns its errors."""
    work: dict[str, Callable[[Repository, list[str], list[str]], None]]
    work = {"backup": backup, "drill": drill, "prune": prune}
    lines: list[str] = []
    errors: list[str] = []
    with alone():
        started = time.time()
        record(job, running=True, started=started)
        progress.begin("", f"the {job} reads the repository")
        try:
            if job != "drill" and (problem := repository.claim().value):
                raise BackupError(problem)
            work[job](repository, lines, errors)
        except (BackupError, OSError) as error:
            errors.append(str(error))
        print(*lines, sep="\n")
        good = {} if errors else {"succeeded": int(time.time())}
        record(job, running=False, lines=lines, errors=errors, **good)
        if job == "backup":
            record_pace(repository.config, time.time() - started)
    return errors


def record_pace(config: Json, *seconds: float) -> None:
    """Note a backup's duration, and what follows for the next one."""
    durations = [*load(STATE / "backup.status").get("durations", ()), *seconds][-2:]
    hours = pace.period(durations) if pace.is_hourly(config) else 0
    record("backup", durations=durations, hours=hours, max_age=pace.max_age(config, durations))


def start_if_due() -> list[str]:
    """Start the backup's unit, unless the backups are too slow for this hour. Return errors."""
    if not pace.is_due(load(STATE / "backup.status"), time.time()):
        return []
    code, _output, errors = run(["systemctl", "start", "--no-block", BACKUP_UNIT], 60)
    return [] if code == 0 else [errors]


def run_for_stack(repository: Repository, stack: str) -> list[str]:
    """Back up one stack's volumes. The node's status stays that of its last whole backup."""
    with alone():
        problem = repository.claim().value
        return [problem] if problem else back_up_stack(repository, stack)


def run_for_release(repository: Repository, stack: str, release: str, part: str) -> list[str]:
    with alone():
        problem = repository.claim().value
        return [problem] if problem else back_up_before(repository, stack, release, part)


def clean_up(repository: Repository) -> list[str]:
    """After a job, however it ended. Returns errors."""
    with alone(wait=False) as idle:
        if not idle:
            return []
        live_dump.end_abandoned()
        killed = [job for job in JOBS if load(STATE / f"{job}.status").get("running")]
        try:
            finish(repository.config)
        finally:
            for job in killed:
                record(job, running=False, lines=[], errors=[f"The {job} was interrupted."])
        if killed:
            discard()
            for volume in (DRILL_VOLUME, STAGING_VOLUME):
                docker("DELETE", f"/volumes/{volume}", seconds=LOCK_SECONDS)
            # Other nodes would take half an hour to see that its lock is stale.
            repository.run("unlock", seconds=repository.config["connect_timeout"])
    return []
