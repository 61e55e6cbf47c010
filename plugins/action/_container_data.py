# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_container_data: see the module of that name for its documentation."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..module_utils.lint.container_data import Task, services_of
from ..module_utils.model import nodes
from ..module_utils.release.replaced_tasks import by_node_change
from ..module_utils.stackfile import objects
from ..plugin_utils.preflight.container_data import ContainerData
from ..plugin_utils.runtime.controller_action import ControllerAction

NAMES: dict[str, Any] = {"type": "list", "elements": "str"}
SPEC: dict[str, Any] = {
    "stack": {"type": "str"},
    "services": NAMES,
    "secrets": {**NAMES, "no_log": False},
    "nodes": NAMES,
    "node_changes": {"type": "dict"},
    "jobs": {"type": "bool", "default": True},
    "copied": {"type": "dict", "default": {}},
    "accepted": {"type": "bool", "default": False},
}


class ActionModule(ControllerAction):
    """Works on the controller alone, from the facts of preflight."""

    spec = SPEC

    def work(self, args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        data = ContainerData(self, task_vars)
        tasks = [
            task.without(args["copied"].get(task.service, ()))
            for task in data.tasks
            if is_selected(task, args, data.facts)
        ]
        return {"changed": False, **data.protect(tasks, args["accepted"])}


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


def _is_evicted(task: Task, changes: Mapping[str, Any], facts: Mapping[str, Any]) -> bool:
    own = facts[task.node]["swarm"]["node_id"]
    listed = (node for info in facts.values() for node in info.get("swarm", {}).get("nodes") or ())
    before = next((node for node in listed if node["id"] == own), None)
    if not before:
        return False
    spec = {"Labels": before["labels"], "Availability": before["availability"]}
    for wanted in map(nodes.read_desired, changes["specs"]):
        if wanted.node_id == own or (not wanted.node_id and wanted.hostname == before["hostname"]):
            spec = nodes.wanted_spec(spec, wanted, changes["purge_labels"], changes["protected"])
    role = "manager" if task.node in changes["managers"] else "worker"
    constraints = services_of(facts, task.stack).get(task.service, {}).get("constraints", ())
    return by_node_change(before, spec, role, constraints)
