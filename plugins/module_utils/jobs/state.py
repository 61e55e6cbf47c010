# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the scheduled jobs of a swarm, and store their state.

A job's state is a label of a Swarm config. Swarm accepts a change only with the version that was
read, so exactly one of several managers succeeds with it.
"""

from __future__ import annotations

import base64
import json
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from enum import Enum

from ..engine import lock
from ..engine.client import REHEARSAL_LABEL, Engine, EngineError, epoch, short_name
from ..engine.next_run import next_run
from ..engine.specs import update_if_unchanged
from ..model import stopped
from ..model.api import Api
from ..model.codec import decode, encode
from ..model.run_labels import RUN_OF, labels_of
from ..model.text import sha256
from ..records import history
from ..records.stored import RELEASE_LABEL, current_record, read_records
from ..stackfile.schedule import LABEL, Schedule, has_swarm_cronjob

STATE = "monsterstack.swarm.job.state"
RUNS_KEPT = 5


class ConflictError(Exception):
    """Another manager has changed the job's state first."""


class Result(str, Enum):
    RUNNING = "running"
    SUCCEEDED = "succeeded"
    FAILED = "failed"
    TIMED_OUT = "timed out"
    MISSED = "missed"
    CANCELLED = "cancelled"


class Pause(str, Enum):
    """Why a job's runs are left out on purpose."""

    REMOVED = "its schedule was removed"
    PREVIEW = "its stack is a preview"
    STOPPED = "its stack is stopped"
    CRONJOB = "swarm-cronjob runs it"
    REHEARSAL = "this swarm is a rehearsal"


@dataclass
class Run:
    """One run. Times are seconds since 1970; a missed run has its due time as `started`."""

    number: int
    started: int
    result: Result = Result.RUNNING
    deadline: int = 0
    ended: int = 0
    release: int = 0
    node: str = ""
    detail: str = ""
    skipped: int = 0  # the runs that were due while this one ran
    service_id: str = ""  # set if its containers may still be stopping


@dataclass
class State:
    """What the managers remember of a job. `runs` has the newest first."""

    schedule: str = ""  # the schedule that `due` was computed from
    due: int = 0
    runs: list[Run] = field(default_factory=list)

    @property
    def active(self) -> Run | None:
        return self.runs[0] if self.runs and self.runs[0].result is Result.RUNNING else None

    @property
    def judged(self) -> list[Run]:
        """The runs that have a verdict."""
        return [run for run in self.runs if run.result not in (Result.RUNNING, Result.CANCELLED)]

    @property
    def failure(self) -> Run | None:
        """The last run that has a verdict, unless it succeeded."""
        last = next(iter(self.judged), None)
        return last if last and last.result is not Result.SUCCEEDED else None

    def add(self, started: float, result: Result, detail: str = "") -> Run:
        run = Run(self.runs[0].number + 1 if self.runs else 1, int(started), result, detail=detail)
        self.runs = [run, *self.runs][:RUNS_KEPT]
        return run

    def label(self) -> str:
        return json.dumps({**encode(self), "runs": [encode(run) for run in self.runs]})

    @classmethod
    def from_label(cls, text: str) -> State:
        data = json.loads(text)
        return cls(data["schedule"], data["due"], [decode(Run, run) for run in data["runs"]])


@dataclass
class Job:
    """A scheduled service, by its full name, or the state that a removed schedule has left."""

    name: str
    stack: str
    state: State = field(default_factory=State)
    config: Api | None = None  # holds the state
    logs: list[Api] = field(default_factory=list)  # configs
    run_service: Api | None = None
    schedule: Schedule | None = None
    spec: Api | None = None  # the service as the last good release left it
    release: int = 0
    released_at: float = 0
    pause: Pause | None = Pause.REMOVED
    is_locked: bool = False

    @property
    def object_name(self) -> str:
        """The name of its state and of its run's service. Swarm allows 63 characters."""
        return f"{self.name[:38]}-job-{sha256(self.name)[:6]}"

    def log_name(self, run: Run) -> str:
        return f"{self.object_name}.{run.number}"

    @property
    def obstacle(self) -> str:
        """Why a due run has to wait, or an empty string."""
        if self.is_locked:
            return "its stack is locked"
        return "" if self.spec else "its service differs from the last good release"

    def due(self) -> int:
        """Return the time of the next run, or 0. Raises ScheduleError."""
        if not self.schedule:
            return 0
        if self.state.schedule == str(self.schedule):
            return self.state.due
        starts = [run.started for run in self.state.runs]
        return next_run(self.schedule, max([self.released_at, *starts]))


def read_jobs(engine: Engine, now: float) -> list[Job]:
    """Return all jobs. Raises EngineError."""
    # Services come first: a run's service is created after the state that names the run.
    services = engine.get("/services")
    return find_jobs(services, engine.get("/configs"), lock.find_all(engine), now)


def find_jobs(
    services: Sequence[Api], configs: Sequence[Api], locks: Iterable[lock.Lock], now: float
) -> list[Job]:
    """Return the jobs in the engine's lists, sorted by name."""
    jobs: dict[str, Job] = {}
    for service in services:
        if job := _released_job(service, configs):
            jobs[job.name] = job
    for item in (*configs, *services):
        labels = labels_of(item)
        if name := labels.get(RUN_OF):
            job = jobs.setdefault(name, Job(name, labels.get(lock.STACK, "")))
            if STATE in labels:
                job.config, job.state = item, State.from_label(labels[STATE])
            elif "TaskTemplate" in item["Spec"]:
                job.run_service = item
            else:
                job.logs.append(item)
    locked = {held.stack for held in locks if held.end > now}
    is_rehearsal = any(REHEARSAL_LABEL in labels_of(config) for config in configs)
    for job in jobs.values():
        job.is_locked = job.stack in locked
        if job.schedule and job.schedule.from_labels and has_swarm_cronjob(services):
            job.pause = Pause.CRONJOB
        elif job.schedule and is_rehearsal:
            job.pause = Pause.REHEARSAL
    return [jobs[name] for name in sorted(jobs)]


def _released_job(service: Api, configs: Sequence[Api]) -> Job | None:
    """Return the job of a service that the last good release of its stack has scheduled."""
    specs = [stopped.started(service[key]) for key in ("Spec", "PreviousSpec") if service.get(key)]
    if not any(LABEL in (spec.get("Labels") or {}) for spec in specs):
        return None
    job = Job(service["Spec"]["Name"], labels_of(service).get(lock.STACK, ""))
    own = {
        labels_of(config).get(RELEASE_LABEL): config
        for config in configs
        if labels_of(config).get(lock.STACK) == job.stack
    }
    record = current_record(read_records(own.values())) or {}
    name = short_name(job.stack, job.name)
    body = (record.get("compose") or {}).get("services", {}).get(name, {})
    job.schedule = Schedule.from_spec({"Labels": body.get("deploy", {}).get("labels")})
    if not job.schedule:
        return None
    stored = own[str(record["number"])]
    job.release, job.released_at = record["number"], epoch(stored["CreatedAt"])
    image, digest = record["images"].get(name), record["spec_hashes"].get(name)
    # A higher version is no proof of an edit: every leader election raises it too.
    if service["Version"]["Index"] > stored["Version"]["Index"]:
        specs = [
            spec
            for spec in specs
            if image_of(spec) == image
            and digest in (history.spec_hash(spec), history.other_spec_hash(spec))
        ]
    job.spec = specs[0] if specs else None
    job.pause = Pause.STOPPED if stopped.is_stopped(service["Spec"]) else None
    if job.schedule.preview:
        job.pause = Pause.PREVIEW
    return job


def image_of(spec: Api) -> str:
    return str(spec["TaskTemplate"]["ContainerSpec"]["Image"])


def save(engine: Engine, job: Job) -> None:
    """Store a changed state, once per reading. Raises ConflictError and EngineError."""
    label = job.state.label()
    if job.config is None:
        create_config(engine, job, job.object_name, job.name.encode(), {STATE: label})
    elif labels_of(job.config)[STATE] != label:
        spec = {**job.config["Spec"], "Labels": {**labels_of(job.config), STATE: label}}
        if not update_if_unchanged(engine, f"/configs/{job.config['ID']}", job.config, spec):
            raise ConflictError


def create_config(engine: Engine, job: Job, name: str, data: bytes, labels: Api) -> None:
    """Create a config that is removed with the stack. Raises ConflictError and EngineError."""
    labels = {**labels, lock.STACK: job.stack, RUN_OF: job.name}
    try:
        spec = {"Name": name, "Labels": labels, "Data": base64.b64encode(data).decode()}
        engine.post("/configs/create", spec)
    except EngineError as error:
        if error.status == 409:
            raise ConflictError from error
        raise
