# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compute host_info's facts about stacks on the controller, from a manager's recorded responses.

stack_requests.py records them. The facts contain no environment variables and no stack files.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import asdict
from typing import Any

from ..edge.state import EdgeState
from ..engine import host, lock, owners, recovery_record, replacement_record
from ..engine.client import Engine, stack_filter
from ..images import standby
from ..lint.container_data import RUNNING_FACT, running_tasks
from ..model import run_labels
from ..model.api import Api
from ..model.private_site import PRIVATE
from ..nodes import single_points
from ..protections.stacks import read_protections
from ..records import history
from ..records.migration import read_migrated
from ..release import move_record
from ..release.services import standing
from ..rollout.ports import published
from ..stackfile import schedule
from ..volumes import lost_data
from ..volumes.container_data import disposable_paths
from .fingerprint import fingerprint
from .stack_requests import records_filter


def summarise(engine: Engine, stacks: Sequence[str]) -> dict[str, Any]:
    """Return the facts that only a manager has, with the releases of `stacks`."""
    nodes, tasks, secrets = engine.get("/nodes"), engine.get("/tasks"), engine.get("/secrets")
    services = [service for service in engine.get("/services") if not schedule.is_run(service)]
    by_stack: dict[str, list[Api]] = {}
    for entry in services:
        stack = run_labels.labels_of(entry).get(host.STACK_LABEL, "")
        by_stack.setdefault(stack, []).append(entry)
    edge = EdgeState.read(services, secrets)
    records = engine.get("/configs", filters=owners.FILTER)
    projects, recovery = owners.read_owners(records), recovery_record.read(records)
    replacement = replacement_record.read(records)
    tied = lost_data.tied_data(services, nodes)
    pages = move_record.stacks_with_page(services)
    protections = read_protections(services, secrets)
    points = [asdict(one) for one in single_points.find(services, tasks, nodes)]
    running = running_tasks(services, tasks, nodes)
    return {
        **({RUNNING_FACT: running} if running else {}),
        **({"tied_data": tied} if tied else {}),
        # These services have no task while one node is away, or while they restart.
        **({"single_points": points} if points else {}),
        **({"stack_protections": protections} if protections else {}),
        # A database's move has turned the maintenance page of these stacks on.
        **({"move_pages": pages} if pages else {}),
        **({"edge": asdict(edge)} if edge else {}),
        # The projects' names are by stack, and the cluster's owner is under (cluster).
        **({"owners": projects} if projects else {}),
        **({"recovery": recovery_record.as_fact(recovery, services)} if recovery else {}),
        **({replacement_record.FACT: asdict(replacement)} if replacement else {}),
        "stacks": service_facts(services),
        "ports": {stack: published(own, tasks, nodes) for stack, own in by_stack.items()},
        "reserved": host.summarise_reserved(tasks, services),
        "bound_labels": host.bound_labels(services, tasks),
        "has_schedules": any(schedule.LABEL in run_labels.labels_of(entry) for entry in services),
        "locks": [entry.name for entry in lock.find_all(engine)],
        "secrets": sorted(secret["Spec"]["Name"] for secret in secrets),
        "releases": {
            stack: _summarise_releases(engine, stack, secrets, nodes, tasks) for stack in stacks
        },
    }


def _summarise_releases(
    engine: Engine, stack: str, secrets: Sequence[Api], nodes: Sequence[Api], tasks: Sequence[Api]
) -> dict[str, Any]:
    """Return a stack's release history and current state."""
    records = read_migrated(engine.get("/configs", filters=records_filter(stack)))
    running = history.running_state(engine.get("/services", filters=stack_filter(stack)), stack)
    names = [secret["Spec"]["Name"] for secret in secrets]
    return {
        **history.summary(records, running, secrets),
        "standing": standing(engine, stack, records, running, names),
        # Each node may have to run these images later.
        "fingerprint": fingerprint(engine, stack),
        "standby": standby.by_hostname(records, nodes, tasks),
    }


def service_facts(services: Sequence[Api]) -> dict[str, Any]:
    """Return host.summarise_services, with `private` and the keys for container data."""
    stacks = host.summarise_services(services)
    for service in services:
        spec = service["Spec"]
        labels = spec.get("Labels") or {}
        if stack := labels.get(host.STACK_LABEL):
            facts = stacks[stack]["services"][spec["Name"].removeprefix(f"{stack}_")]
            if disposable := disposable_paths(labels):
                facts["disposable"] = disposable
            if PRIVATE in labels:
                facts["private"] = True
            placement = (spec.get("TaskTemplate") or {}).get("Placement") or {}
            if constraints := placement.get("Constraints"):
                facts["constraints"] = constraints
    return stacks
