# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide which backups, nodes, routes and services have a problem.

The texts quote no error, because an error may quote the application's data.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Mapping, Sequence

from ..engine import background
from ..model import stopped
from ..model.api import Api
from ..model.node_names import node_name
from ..model.nodes import MAINTENANCE
from ..model.run_labels import labels_of
from ..records.stored import VERDICT_LABEL, late_failure, read_records
from ..rollout import exits
from ..rollout.route_result import BROKEN, NOT_REACHED, RouteResult, State
from ..rollout.snapshot import changed_at, is_job, mode_of, newest_by_slot, state_of
from ..stackfile.schedule import is_run
from .incidents import Observation, Problem

# The timer runs once a minute, so this is the third look after the first. A restart is shorter.
DOWN_SECONDS = 170
# A server's reboot takes longer than a service's restart.
NODE_SECONDS = 290
# A node that does not return from its maintenance is dead too.
MAINTENANCE_SECONDS = 1790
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


def of_leader(node: str, swarm: Api | None, leader: str) -> Observation:
    """Find a manager without a leader, which nobody else may be left to report.

    `swarm` is from the engine's /info, if it has responded. `leader` is the leader's ID, or empty.
    """
    if not swarm:
        return Observation(unknown=frozenset({f"leader/{node}"}))
    state = swarm.get("LocalNodeState")
    if state == "locked":
        title, text = f"{node} is locked", "To unlock it, run: monsterstack apply"
    elif state == "error" or (swarm["ControlAvailable"] and not leader):
        title = f"{node} finds no leader"
        text = f"The managers have lost their quorum, or {node} is cut off from them. {DOCTOR}"
    else:
        return Observation()
    return Observation({f"leader/{node}": Problem(title, text, NODE_SECONDS)})


def _is_up(node: Api) -> bool:
    is_voting = (node.get("ManagerStatus") or {}).get("Reachability") != "unreachable"
    return bool(node["Status"]["State"] == "ready" and is_voting)


def of_nodes(nodes: Sequence[Api]) -> Observation:
    """Find the nodes that are down. A reinstalled machine's stale node does not count."""
    up = {node_name(node) for node in nodes if _is_up(node)}
    problems, unknown = {}, set()
    for node in nodes:
        if (name := node_name(node)) in up:
            continue
        is_manager, is_planned = bool(node.get("ManagerStatus")), MAINTENANCE in labels_of(node)
        # A worker that its operator has drained may be off. The quorum needs a drained manager.
        if node["Spec"].get("Availability") == "drain" and not (is_manager or is_planned):
            unknown.add(f"node/{name}")
            continue
        text = f"The leader does not reach this {'manager' if is_manager else 'worker'}. {DOCTOR}"
        patience = MAINTENANCE_SECONDS if is_planned else NODE_SECONDS
        problems[f"node/{name}"] = Problem(f"{name} is down", text, patience)
    return Observation(problems, frozenset(unknown))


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
    if any(task["NodeID"] in live for task in exits.ended_runs(service, tasks)):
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


def of_releases(configs: Sequence[Api]) -> Observation:
    """Find the stacks whose newest release has failed after its run had ended."""
    problems = {}
    for stack in {
        labels_of(c)[exits.STACK_LABEL] for c in configs if VERDICT_LABEL in labels_of(c)
    }:
        own = (config for config in configs if labels_of(config).get(exits.STACK_LABEL) == stack)
        if failure := late_failure(read_records(own)):
            text = f"To return to the last good release, run: monsterstack rollback --stack {stack}"
            problems[f"release/{stack}"] = Problem(f"{stack}: {failure}", text)
    return Observation(problems)


def of_background(node: str, failed: Sequence[str]) -> Observation:
    """Report the `failed` subjects of a node's work after a release."""
    text = f"For the cause, run there: {background.JOURNAL}"
    return Observation(
        {
            f"background/{node}/{one}": Problem(f"{node}: the {one} after a release failed", text)
            for one in failed
        }
    )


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
