# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Protect the data in the containers of tasks that are about to end, from preflight's facts."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ...module_utils.engine import lock
from ...module_utils.engine.calls import Changed
from ...module_utils.engine.signatures import CallError
from ...module_utils.lint.container_data import Task, services_of
from ...module_utils.model.api import Api
from ...module_utils.model.nodes import read_desired, wanted_spec
from ...module_utils.release.replaced_tasks import by_node_change
from ...module_utils.stackfile import objects
from ...module_utils.volumes.container_data import keep_command
from .. import _compat
from ..preflight.container_data import TO_SAVE, ContainerData, Mode
from ..release.further_run import FurtherRun
from ..release.run_locks import RunLocks
from ..runtime.controller_calls import Controller
from ..runtime.variables import Variables


@dataclass(frozen=True)
class NodeChanges:
    """What `update_nodes` of _swarm will set, and the hosts that will be the managers."""

    specs: Sequence[Mapping[str, Any]]
    purge_labels: bool
    protected: Sequence[str]
    managers: Sequence[str]


@dataclass(frozen=True)
class Selection:
    """A task must meet each field that is not None."""

    stack: str | None = None
    services: Sequence[str] | None = None  # by full name, or with `stack` also by short name
    secrets: Sequence[str] | None = None  # short names, one of which the task mounts
    nodes: Sequence[str] | None = None  # hosts of the inventory
    node_changes: NodeChanges | None = None  # they make the task leave its node
    jobs: bool = True  # whether the tasks of jobs count

    def includes(self, task: Task, facts: Mapping[str, Any]) -> bool:
        service = services_of(facts, task.stack).get(task.service, {})
        secrets = {objects.short_name(task.stack, name) for name in service.get("secrets", ())}
        names = {task.writes.service, *([task.service] if self.stack else [])}
        return (
            self.stack in (None, task.stack)
            and (self.services is None or not names.isdisjoint(self.services))
            and (self.secrets is None or not secrets.isdisjoint(filter(None, self.secrets)))
            and (self.nodes is None or task.node in self.nodes)
            and (self.jobs or not service.get("mode", "job").endswith("job"))
            and (self.node_changes is None or _is_evicted(task, self.node_changes, facts))
        )


@dataclass(frozen=True)
class Count:
    tasks: int


def count(controller: Controller, *, stack: str) -> Count:
    """Count the stack's tasks that have data, or were not scanned."""
    tasks = ContainerData(controller, controller.variables).tasks
    return Count(sum(task.stack == stack for task in tasks))


def protect(
    controller: Controller,
    *,
    stack: str | None = None,
    services: Sequence[str] | None = None,
    secrets: Sequence[str] | None = None,
    nodes: Sequence[str] | None = None,
    node_changes: NodeChanges | None = None,
    jobs: bool = True,
    mode: Mode = Mode.REJECT,
) -> Mapping[str, object]:
    """Fail if the selected tasks would lose data, or return those that need a saved copy first.

    The tasks of a node that `node_changes` drain are saved in every mode.
    """
    data = ContainerData(controller, controller.variables)
    selection = Selection(stack, services, secrets, nodes, node_changes, jobs)
    tasks = [task for task in data.tasks if selection.includes(task, data.facts)]
    drained = [
        task for task in tasks if node_changes and _is_drained(task, node_changes, data.facts)
    ]
    result = data.protect([task for task in tasks if task not in drained], mode)
    if not result.get("failed"):
        result[TO_SAVE] += data.protect(drained, Mode.SAVE)[TO_SAVE]
    return result


def keep(controller: Controller, *, stack: str, services: Sequence[str]) -> Changed:
    """Run volume_keep.yml, as the user has chosen. The release must have unlocked its stack."""
    service = services[0] if len(services) == 1 else ""
    failure = f"The data is not kept yet. To keep it, run: {keep_command(stack, service)}"
    if lock.CLUSTER in RunLocks(_compat.controller_pid()).names:
        raise CallError(failure)  # a further run would wait for this run's lock
    values = Variables(controller.templar, controller.variables)
    variables = {"stack": stack, "service": service} if service else {"stack": stack}
    run = FurtherRun("volume_keep", values, variables, own=list(_compat.extra_variables()))
    run.perform(controller.display, failure)
    return Changed(True)


def _listed_node(task: Task, facts: Mapping[str, Any]) -> Api | None:
    """Return the task's node as a manager lists it; None if the run has not reached the node."""
    own = facts.get(task.node, {}).get("swarm", {}).get("node_id")
    listed = (node for info in facts.values() for node in info.get("swarm", {}).get("nodes") or ())
    return next((node for node in listed if node["id"] == own), None)


def _new_spec(node: Api, changes: NodeChanges) -> Api:
    spec = {"Labels": node["labels"], "Availability": node["availability"]}
    for wanted in map(read_desired, changes.specs):
        is_same_host = not wanted.node_id and wanted.hostname == node["hostname"]
        if wanted.node_id == node["id"] or is_same_host:
            spec = wanted_spec(spec, wanted, changes.purge_labels, changes.protected)
    return spec


def _is_drained(task: Task, changes: NodeChanges, facts: Mapping[str, Any]) -> bool:
    node = _listed_node(task, facts)
    return node is not None and _new_spec(node, changes)["Availability"] == "drain"


def _is_evicted(task: Task, changes: NodeChanges, facts: Mapping[str, Any]) -> bool:
    if not (node := _listed_node(task, facts)):
        return False
    role = "manager" if task.node in changes.managers else "worker"
    constraints = services_of(facts, task.stack).get(task.service, {}).get("constraints", ())
    return by_node_change(node, _new_spec(node, changes), role, constraints)


CALLS = (count, protect, keep)
