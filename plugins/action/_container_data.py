# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_container_data: see the module of that name for its documentation."""

from collections.abc import Mapping
from typing import Any

from ..module_utils.lint.container_data import Task, services_of
from ..module_utils.model import nodes
from ..module_utils.model.api import Api
from ..module_utils.release.replaced_tasks import by_node_change
from ..module_utils.stackfile import objects
from ..plugin_utils.preflight.container_data import TO_SAVE, ContainerData, Mode
from ..plugin_utils.runtime.controller_action import ControllerAction

COUNT = "count"
NAMES: dict[str, Any] = {"type": "list", "elements": "str"}
SPEC: dict[str, Any] = {
    "stack": {"type": "str"},
    "services": NAMES,
    "secrets": {**NAMES, "no_log": False},
    "nodes": NAMES,
    "node_changes": {"type": "dict"},
    "jobs": {"type": "bool", "default": True},
    "mode": {"type": "str", "choices": [COUNT, *map(str, Mode)], "default": "reject"},
}


class ActionModule(ControllerAction):
    """Works on the controller alone, from the facts of preflight."""

    spec = SPEC

    def work(self, args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        data = ContainerData(self, task_vars)
        tasks = [task for task in data.tasks if is_selected(task, args, data.facts)]
        if args["mode"] == COUNT:
            return {"changed": False, "tasks": len(tasks)}
        changes = args["node_changes"]
        drained = [task for task in tasks if changes and _is_drained(task, changes, data.facts)]
        result = data.protect([task for task in tasks if task not in drained], Mode(args["mode"]))
        if not result.get("failed"):
            result[TO_SAVE] += data.protect(drained, Mode.SAVE)[TO_SAVE]
        return {"changed": False, **result}


def is_selected(task: Task, args: Mapping[str, Any], facts: Mapping[str, Any]) -> bool:
    """Return whether a task meets all the options that are given."""
    service = services_of(facts, task.stack).get(task.service, {})
    secrets = {objects.short_name(task.stack, name) for name in service.get("secrets", ())}
    names = {task.writes.service, *([task.service] if args["stack"] else [])}
    offered = {"services": names, "secrets": set(filter(None, secrets)), "nodes": {task.node}}
    return (
        args["stack"] in (None, task.stack)
        and all(args[key] is None or has & set(args[key]) for key, has in offered.items())
        and (args["jobs"] or not service.get("mode", "job").endswith("job"))
        and (args["node_changes"] is None or _is_evicted(task, args["node_changes"], facts))
    )


def _listed_node(task: Task, facts: Mapping[str, Any]) -> Api | None:
    """Return the task's node as a manager lists it; None if the run has not reached the node."""
    own = facts.get(task.node, {}).get("swarm", {}).get("node_id")
    listed = (node for info in facts.values() for node in info.get("swarm", {}).get("nodes") or ())
    return next((node for node in listed if node["id"] == own), None)


def _new_spec(node: Api, changes: Mapping[str, Any]) -> Api:
    spec = {"Labels": node["labels"], "Availability": node["availability"]}
    for wanted in map(nodes.read_desired, changes["specs"]):
        is_same_host = not wanted.node_id and wanted.hostname == node["hostname"]
        if wanted.node_id == node["id"] or is_same_host:
            spec = nodes.wanted_spec(spec, wanted, changes["purge_labels"], changes["protected"])
    return spec


def _is_drained(task: Task, changes: Mapping[str, Any], facts: Mapping[str, Any]) -> bool:
    node = _listed_node(task, facts)
    return node is not None and _new_spec(node, changes)["Availability"] == "drain"


def _is_evicted(task: Task, changes: Mapping[str, Any], facts: Mapping[str, Any]) -> bool:
    if not (node := _listed_node(task, facts)):
        return False
    role = "manager" if task.node in changes["managers"] else "worker"
    constraints = services_of(facts, task.stack).get(task.service, {}).get("constraints", ())
    return by_node_change(node, _new_spec(node, changes), role, constraints)
