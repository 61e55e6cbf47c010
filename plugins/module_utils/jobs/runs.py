# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Start, evaluate and end one run of a scheduled job.

A run is a replicated service that never restarts. Swarm's job mode would not do: each new leader
runs a failed job again (swarmkit, manager/orchestrator/jobs/replicated/reconciler.go).
"""

from __future__ import annotations

import json
import time
from collections.abc import Collection, Sequence
from contextlib import suppress
from pathlib import Path

from ..engine.client import Engine, EngineError, epoch
from ..engine.frames import demultiplex
from ..model import references
from ..model.api import Api
from ..model.redaction import masked_lines
from ..model.run_labels import RUN_NUMBER, RUN_OF, RUN_STACK, labels_of
from ..stackfile.schedule import Schedule
from .state import ConflictError, Job, Result, Run, create_config, image_of, read_jobs, save

LOGINS = Path("/usr/local/lib/swarm-jobs/logins.json")
ENDED = ("complete", "shutdown", "failed", "rejected", "remove", "orphaned")
CREATE_SECONDS = 100  # the time that a manager has to create the service of a run that it claimed
CANCEL_ATTEMPTS = 5
LOG_LINES, LOG_BYTES = 200, 32768


def start(engine: Engine, job: Job, schedule: Schedule, spec: Api, now: float) -> Run:
    """Claim a run, and then create its service. Raises ConflictError and EngineError.

    Nobody repeats the second step, so a power loss between the two loses the run.
    """
    run = job.state.add(now, Result.RUNNING)
    run.deadline, run.release = run.started + schedule.timeout, job.release
    template = spec["TaskTemplate"]
    service = {
        "Name": job.object_name,
        "Labels": {RUN_OF: job.name, RUN_STACK: job.stack, RUN_NUMBER: str(run.number)},
        "Mode": {"Replicated": {"Replicas": schedule.replicas}},
        "EndpointSpec": {"Mode": "dnsrr"},
        "TaskTemplate": {
            **template,
            # An image's health check is meant for its server.
            "ContainerSpec": {**template["ContainerSpec"], "Healthcheck": {"Test": ["NONE"]}},
            "Networks": [
                {**network, "Aliases": []}
                for network in template.get("Networks") or spec.get("Networks") or ()
            ],
            "RestartPolicy": {"Condition": "none"},
        },
    }
    headers = _login_header(image_of(spec))
    save(engine, job)
    engine.raw("POST", "/services/create", body=service, headers=headers)
    return run


def _login_header(image: str) -> dict[str, str]:
    """Return the login for an image. Swarm does not reveal that of the scheduled service."""
    registry = references.registry_of(references.parse_reference(image).name)
    for login in json.loads(LOGINS.read_text("utf-8")) if LOGINS.exists() else ():
        if login["address"].partition("/")[0].removesuffix(":443") == registry.removesuffix(":443"):
            user = {key: str(login[key]) for key in ("username", "password")}
            server = references.login_key(registry)
            return references.login_header({**user, "serveraddress": server})
    return {}


def service_of(job: Job, run: Run) -> Api | None:
    service = job.run_service
    return service if service and labels_of(service)[RUN_NUMBER] == str(run.number) else None


def evaluate(job: Job, tasks: Sequence[Api], nodes: Sequence[Api], now: float) -> None:
    """Update the job's active run, in memory, from the engine's /tasks and /nodes.

    A task on a node that is down counts as running, because the node may only be partitioned.
    """
    if not (run := job.state.active):
        return
    if not (service := service_of(job, run)):
        if now > run.started + CREATE_SECONDS:
            run.result, run.detail = Result.FAILED, "its service was not created, or was removed"
        return
    own = [task for task in tasks if task.get("ServiceID") == service["ID"]]
    used = [node for node in nodes if node["ID"] in {task.get("NodeID") for task in own}]
    statuses = [task["Status"] for task in own]
    run.node = ", ".join(sorted(node["Description"]["Hostname"] for node in used))
    run.detail = next((status["Err"][:300] for status in statuses if status.get("Err")), "")
    states = {status["State"] for status in statuses}
    if states and states <= set(ENDED):
        run.ended = int(max(epoch(status["Timestamp"]) for status in statuses))
        run.result = Result.SUCCEEDED if states == {"complete"} else Result.FAILED
        if run.result is Result.FAILED and not run.detail:
            run.detail = "its node was drained or lost"
        return
    if any(node["Status"]["State"] == "down" for node in used):
        run.detail = "its node is down"
    if now >= run.deadline:
        run.result, run.ended, run.service_id = Result.TIMED_OUT, int(now), service["ID"]


def is_stopping(job: Job, tasks: Sequence[Api], nodes: Sequence[Api]) -> bool:
    """Return whether an ended run still has a service, or a container on a live node."""
    removed = {run.service_id for run in job.state.runs if run.service_id}
    live = {node["ID"] for node in nodes if node["Status"]["State"] != "down"}
    return job.run_service is not None or any(
        task.get("ServiceID") in removed
        and task.get("NodeID") in live
        and task["Status"]["State"] not in ENDED
        for task in tasks
    )


def read_log(engine: Engine, service: Api) -> str:
    """Return the masked end of a run's log, with a note if its node does not deliver all of it."""
    query = {"stdout": "true", "stderr": "true", "tail": str(LOG_LINES)}
    pieces: list[bytes] = []
    note = ""
    try:
        pieces.extend(engine.stream(f"/services/{service['ID']}/logs", query, 10))
    except (TimeoutError, EngineError) as error:
        note = f"(The log is incomplete: {str(error) or 'its node does not respond'}.)"
    container = service["Spec"].get("TaskTemplate", {}).get("ContainerSpec", {})
    return masked_lines([demultiplex(b"".join(pieces))], container.get("Env") or ())[0] + note


def finish(engine: Engine, job: Job, run: Run) -> None:
    """Store a run's log and result, and remove its service, which frees its secrets and image."""
    service = service_of(job, run)
    log = read_log(engine, service) if service else ""
    if service:
        # An empty log is stored too, so that a slower manager stores no note in its place.
        with suppress(ConflictError):
            create_config(engine, job, job.log_name(run), log.encode()[-LOG_BYTES:] or b"\n", {})
    save(engine, job)
    if service:
        delete(engine, f"/services/{service['ID']}")


def cancel(engine: Engine, services: Sequence[Api], names: Collection[str]) -> dict[str, str]:
    """End the runs of the named services, and return those names by the runs' service IDs."""
    runs = {
        item["ID"]: name for item in services if (name := labels_of(item).get(RUN_OF, "")) in names
    }
    # Retry after a conflict, because the managers' timers write the same job state.
    for _attempt in range(CANCEL_ATTEMPTS if runs else 0):
        with suppress(ConflictError):
            _record_cancellation(engine, names)
            break
    for service_id in runs:
        delete(engine, f"/services/{service_id}")
    return runs


def _record_cancellation(engine: Engine, names: Collection[str]) -> None:
    now = time.time()
    for job in read_jobs(engine, now):
        if job.name in names and job.run_service and (run := job.state.active):
            evaluate(job, engine.get("/tasks"), engine.get("/nodes"), now)
            if job.state.active:
                run.result, run.ended = Result.CANCELLED, int(now)
            finish(engine, job, run)


def delete(engine: Engine, path: str) -> None:
    """Delete an object that another manager may have deleted already."""
    try:
        engine.delete(path)
    except EngineError as error:
        if error.status != 404:
            raise
