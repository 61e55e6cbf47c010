# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reduces Docker's objects to the fields from which the effect of a node's failure is estimated.

The result leaves the manager, so it has no environments, commands or mount passwords.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ..model.api import Api
from ..rollout.snapshot import is_job

_ALL = None
_DRIVER = {"Name": _ALL, "Options": {"type": _ALL, "device": _ALL}}
_MOUNT = {
    "Type": _ALL,
    "Source": _ALL,
    "ReadOnly": _ALL,
    "VolumeOptions": {"DriverConfig": _DRIVER},
}
_TEMPLATE = {
    "ContainerSpec": {"Mounts": _MOUNT},
    "Placement": _ALL,
    "Resources": _ALL,
    "RestartPolicy": _ALL,
}
_DESCRIPTION = {"Hostname": _ALL, "Platform": _ALL, "Resources": _ALL, "Engine": {"Labels": _ALL}}
_NODE = {
    "ID": _ALL,
    "Spec": _ALL,
    "Status": _ALL,
    "ManagerStatus": _ALL,
    "Description": _DESCRIPTION,
}
_SERVICE = {"ID": _ALL, "Spec": {"Name": _ALL, "Mode": _ALL, "TaskTemplate": _TEMPLATE}}
_TASK = {
    "ID": _ALL,
    "ServiceID": _ALL,
    "NodeID": _ALL,
    "DesiredState": _ALL,
    "Status": {"State": _ALL},
}


def extract(nodes: Sequence[Api], services: Sequence[Api], tasks: Sequence[Api]) -> dict[str, Any]:
    """Return the nodes, the services, and their current tasks without those of jobs."""
    known = {service["ID"] for service in services if not is_job(service)}
    current = [
        task
        for task in tasks
        if task.get("DesiredState") == "running" and task.get("ServiceID") in known
    ]
    return {
        "nodes": _select(list(nodes), _NODE),
        "services": _select(list(services), _SERVICE),
        "tasks": _select(current, _TASK),
    }


def _select(value: Any, fields: Api | None) -> Any:
    if fields is None or value is None:
        return value
    if isinstance(value, list):
        return [_select(entry, fields) for entry in value]
    return {key: _select(value[key], inner) for key, inner in fields.items() if key in value}
