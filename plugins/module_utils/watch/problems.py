# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide which backups, routes and services have a problem.

The texts quote no error, because an error may quote the application's data.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Mapping, Sequence

from ..model import stopped
from ..model.api import Api
from ..model.run_labels import labels_of
from ..rollout import exits
from ..rollout.route_result import BROKEN, NOT_REACHED, RouteResult, State
from ..rollout.snapshot import changed_at, is_job, mode_of, newest_by_slot, state_of
from ..stackfile.schedule import is_run
from .incidents import Observation, Problem

# The timer runs once a minute, so this is the third look after the first. A restart is shorter.
DOWN_SECONDS = 170
# A task that keeps crashing runs for a moment each time.
STABLE_SECONDS = 30
# PostgreSQL repeats a failed backup, and a new cluster has none at first.
POSTGRES_SECONDS = 1700
POSTGRES_RULES = {
    "postgres-archive": "PostgreSQL cannot archive its WAL",
    "postgres-backup": "PostgreSQL's backup has failed or is overdue",
    "postgres-drill": "PostgreSQL's drill has failed",
}
DOCTOR = "For the cause, run: monsterstack doctor"


def of_backups(node: str, jobs: Mapping[str, Api], now: float) -> Observation:
    """Find a node's failed or overdue backup jobs. `jobs` maps a job's name to its status."""
    problems = {
        f"{job}/{node}": Problem(f"{node}: the {job} has failed", DOCTOR)
        for job, status in jobs.items()
        if status.get("errors")
    }
    backup = jobs.get("backup", {})
    age = now - (backup.get("succeeded") or backup.get("configured", now))
    if age > backup.get("max_age", math.inf):
        text = f"It has had no good backup for {age / 3600:.0f} h. {DOCTOR}"
        # A node that was off starts its backup at once.
        overdue = Problem(f"{node}: the backup is overdue", text, DOWN_SECONDS)
        problems.setdefault(f"backup/{node}", overdue)
    return Observation(problems)


def of_postgres(node: str, report: Api | None) -> Observation:
    """Check the result of `pgcluster status`. Only the primary's node begins an incident."""
    if not report or not report["status"]["archive"]:
        return Observation(unknown=frozenset(POSTGRES_RULES))
    status = report["status"]
    rules = {finding["rule"] for finding in report["findings"] if status["has_repository"]}
    failing = rules & POSTGRES_RULES.keys()
    if not any((one["name"], one["role"]) == (node, "primary") for one in status["members"]):
        return Observation(unknown=frozenset(failing))
    return Observation(
        {rule: Problem(POSTGRES_RULES[rule], DOCTOR, POSTGRES_SECONDS) for rule in failing}
    )


def is_off(service: Api) -> bool:
    """Return whether a service is meant to have no task. An unfinished restore does not count."""
    labels = labels_of(service)
    if stopped.is_stopped(service["Spec"]):
        return stopped.RESTORING not in labels
    is_occasional = is_job(service) or is_run(service) or exits.CRONJOB in labels
    return is_occasional or mode_of(service)[1].get("Replicas") == 0


def _is_down(service: Api, tasks: Sequence[Api], live: Collection[str], now: float) -> bool:
    newest = newest_by_slot(tasks).values()
    if not newest:  # no node matches a global service, or a restore has stopped the service
        return stopped.is_stopped(service["Spec"])
    if all(exits.is_finished_work(task, service, tasks) for task in newest):
        return False
    running = [task for task in tasks if state_of(task) == "running" and task["NodeID"] in live]
    return not any(now - changed_at(task) >= STABLE_SECONDS for task in running)


def of_services(
    services: Sequence[Api],
    tasks: Sequence[Api],
    nodes: Sequence[Api],
    locked: Collection[str],
    now: float,
) -> Observation:
    """Find the services without a stable task. A run is at work on the `locked` stacks."""
    live = {node["ID"] for node in nodes if node["Status"]["State"] == "ready"}
    problems, unknown = {}, set()
    for service in services:
        name = service["Spec"]["Name"]
        own = [task for task in tasks if task["ServiceID"] == service["ID"]]
        if is_off(service) or not _is_down(service, own, live, now):
            continue
        if labels_of(service).get(exits.STACK_LABEL) in locked:
            unknown.add(f"service/{name}")
        else:
            problems[f"service/{name}"] = Problem(f"{name} is down", DOCTOR, DOWN_SECONDS)
    return Observation(problems, frozenset(unknown))


def of_routes(results: Sequence[RouteResult]) -> Observation:
    """Find the routes on which clients get no page."""
    problems, unknown = {}, set()
    for result in results:
        if result.state in (*BROKEN, *NOT_REACHED, State.EDGE_DOWN):
            response = f"the status {result.status}" if result.status else "no response"
            text = f"Clients get {response}. {DOCTOR}"
            problems[f"route/{result.url}"] = Problem(f"{result.url} is down", text, DOWN_SECONDS)
        elif result.state is State.UNCHECKED:
            unknown.add(f"route/{result.url}")
    return Observation(problems, frozenset(unknown))
