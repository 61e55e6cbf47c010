# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide which tasks have lost their endpoints, and which of them may be replaced."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ..engine.client import epoch
from ..model.api import Api
from ..model.bundled import QUORUM_SERVICES
from ..model.modes import RUNS_ONCE
from ..model.placement import Node, read_constraints, satisfies
from ..model.run_labels import labels_of
from ..stackfile.mounts import NETWORK_TYPES
from ..stackfile.schedule import is_run
from .endpoint_node import View
from .endpoint_state import REPAIRS_KEPT, Outcome, Repair

ATTEMPTS, ATTEMPT_HOURS = 3, 6  # for each replica
REPLACEMENT_SECONDS = 300
LONGEST_DELAY = 60 * 10**9  # nanoseconds
DEFAULT_GRACE = 10 * 10**9

Views = Mapping[str, View]


@dataclass(frozen=True)
class Task:
    """A running task in overlay networks. `service` is its entry of /services."""

    id: str
    service: Api
    slot: str
    node: str
    container: str
    networks: tuple[str, ...]
    since: float

    @property
    def name(self) -> str:
        return str(self.service["Spec"]["Name"])

    @property
    def grace_seconds(self) -> int:
        container = self.service["Spec"]["TaskTemplate"]["ContainerSpec"]
        return int(container.get("StopGracePeriod", DEFAULT_GRACE)) // 10**9


def serving_tasks(services: Sequence[Api], tasks: Sequence[Api]) -> list[Task]:
    """Return the tasks that need endpoints. Jobs are left out, because they must not run twice."""
    servers = {
        service["ID"]: service
        for service in services
        if {"Replicated", "Global"} & set(service["Spec"]["Mode"])
        and not (is_run(service) or RUNS_ONCE in labels_of(service))
    }
    found = []
    for task in tasks:
        status, service = task["Status"], servers.get(task.get("ServiceID"))
        networks = tuple(
            attached["Network"]["ID"]
            for attached in task.get("NetworksAttachments") or ()
            if attached["Network"].get("DriverState", {}).get("Name") == "overlay"
        )
        container = (status.get("ContainerStatus") or {}).get("ContainerID")
        if (
            service
            and networks
            and container
            and status["State"] == task["DesiredState"] == "running"
        ):
            slot, since = str(task.get("Slot") or task["NodeID"]), epoch(status["Timestamp"])
            found.append(
                Task(task["ID"], service, slot, task["NodeID"], container, networks, since)
            )
    return found


def is_healthy(task: Task, views: Views) -> bool:
    return task.node in views and task.id in views[task.node].healthy


def lacks(view: View, task: Task) -> list[str]:
    """Return the networks in which a node should list a task, and does not."""
    joined = [network for network in task.networks if network in view.endpoints]
    return [network for network in joined if task.id not in view.endpoints[network]]


def is_lost(task: Task, views: Views) -> bool:
    """Return whether a healthy task is unknown to its own node, or to a peer of that node.

    Two nodes that do not list each other as peers are partitioned, and a new task would not help.
    """
    if not is_healthy(task, views):
        return False
    home = views[task.node]
    return any(
        view is home
        or (home.address in view.peers[network] and view.address in home.peers.get(network, ()))
        for view in views.values()
        for network in lacks(view, task)
    )


def is_listed(task: Task, views: Views) -> bool:
    return any(task.id in tasks for view in views.values() for tasks in view.endpoints.values())


def is_intact(task: Task, views: Views) -> bool:
    return is_healthy(task, views) and is_listed(task, views) and not is_lost(task, views)


def restarts_by_itself(task: Task) -> bool:
    """Return whether Swarm is certain to replace the task soon after a clean exit."""
    policy = task.service["Spec"]["TaskTemplate"].get("RestartPolicy") or {}
    is_limited = policy.get("MaxAttempts") or policy.get("Delay", 0) >= LONGEST_DELAY
    return policy.get("Condition", "any") == "any" and not is_limited


def may_end(task: Task) -> bool:
    """Return whether a task may be work that must not run twice: nothing shows that it serves."""
    spec = task.service["Spec"]
    if (spec["TaskTemplate"].get("RestartPolicy") or {}).get("Condition", "any") == "any":
        return False
    check = (spec["TaskTemplate"]["ContainerSpec"].get("Healthcheck") or {}).get("Test") or ["NONE"]
    is_routed = labels_of(task.service).get("traefik.enable") == "true"
    return not (_ports(spec) or is_routed or check != ["NONE"])


def is_last_working(task: Task, tasks: Sequence[Task], views: Views) -> bool:
    """Return whether a task still gets some requests, and no other task of its service does."""
    working = [
        one
        for one in tasks
        if one.name == task.name
        and is_healthy(one, views)
        and (is_listed(one, views) or _has_host_port(one.service["Spec"]))
    ]
    return [one.id for one in working] == [task.id]


def needs_update(task: Task, tasks: Sequence[Task], views: Views) -> bool:
    """Return whether only a forced update of its service can replace a task, and no stop."""
    if not restarts_by_itself(task):
        return True
    return task.name not in QUORUM_SERVICES and is_last_working(task, tasks, views)


def obstacle(task: Task, tasks: Sequence[Task], nodes: Sequence[Node], views: Views) -> str:
    """Return why a lost task must keep running, or an empty string."""
    spec = task.service["Spec"]
    # The new task would get the unfinished update's spec.
    if not (task.service.get("UpdateStatus") or {}).get("State", "completed").endswith("completed"):
        return "an update of its service is unfinished"
    texts = (spec["TaskTemplate"].get("Placement") or {}).get("Constraints") or ()
    constraints = read_constraints(texts)[0]
    places = [node for node in nodes if all(satisfies(node, one) for one in constraints)]
    if not any(node.node_id == task.node and node.available for node in places):
        return "its node takes no new task"
    if task.name in QUORUM_SERVICES and restarts_by_itself(task):
        return ""  # The task's node asks the service itself.
    if may_end(task):
        return "it may be a job, which a new task would run again"
    if task.id in views[task.node].with_anonymous_volume:
        return "its replacement would start with an empty anonymous volume"
    replicas = spec["Mode"].get("Replicated", {}).get("Replicas", len(places))
    data, update = _data_mounts(spec), spec.get("UpdateConfig") or {}
    starts_first = update.get("Order") == "start-first"
    is_gradual = replicas == 1 or (not data and update.get("Parallelism", 1) == 1)
    can_update = is_gradual and not (data and starts_first)
    if not (restarts_by_itself(task) or can_update):
        return "its restart policy may not replace it, and a forced update is not safe"
    # Two tasks cannot share a port of the host, so such an update would never finish.
    can_overlap = can_update and starts_first and not _has_host_port(spec)
    if is_last_working(task, tasks, views) and not can_overlap:
        return "it is the last task of its service that still gets requests"
    if any(map(_is_local, data)) and len(places) > replicas:
        return "its replacement could start on a node without its data"
    others = sum(one.name == task.name and is_intact(one, views) for one in tasks)
    # Any service that writes to a volume may be a database with a quorum.
    if data and is_listed(task, views) and 2 * others <= replicas:
        return "it has data and still serves some nodes, and too few other tasks do"
    return ""


def _ports(spec: Api) -> list[Api]:
    return list((spec.get("EndpointSpec") or {}).get("Ports") or ())


def _has_host_port(spec: Api) -> bool:
    return any(port.get("PublishMode") == "host" for port in _ports(spec))


def _data_mounts(spec: Api) -> list[Api]:
    return [
        mount
        for mount in spec["TaskTemplate"]["ContainerSpec"].get("Mounts") or ()
        if mount.get("Source") and not (mount.get("ReadOnly") or mount["Source"].endswith(".sock"))
    ]


def _is_local(mount: Api) -> bool:
    driver = (mount.get("VolumeOptions") or {}).get("DriverConfig") or {}
    options = driver.get("Options") or {}
    is_shared = f"{options.get('device', mount['Source'])}/".startswith("/mnt/shared/")
    is_remote = options.get("type", "").startswith(NETWORK_TYPES)
    return (driver.get("Name") or "local") == "local" and not (is_shared or is_remote)


def exhausted(task: Task, repairs: Sequence[Repair], now: float) -> str:
    """Return the limit on attempts that another repair would exceed, or an empty string."""
    recent = [repair for repair in repairs if repair.started > now - ATTEMPT_HOURS * 3600]
    if sum((one.service, one.slot) == (task.name, task.slot) for one in recent) >= ATTEMPTS:
        return f"this replica has had {ATTEMPTS} repairs in {ATTEMPT_HOURS} hours"
    if len(recent) >= REPAIRS_KEPT:
        return f"the cluster has had {REPAIRS_KEPT} repairs in {ATTEMPT_HOURS} hours"
    return ""


def successor(repair: Repair, tasks: Sequence[Task]) -> Task | None:
    same = (task for task in tasks if (task.name, task.slot) == (repair.service, repair.slot))
    return next((task for task in same if task.id != repair.task), None)


def unreplaced(task: Task, repairs: Sequence[Repair], tasks: Sequence[Task], now: float) -> str:
    """Keep the other tasks of a service whose last repair has left a replica missing."""
    last = next((repair for repair in repairs if repair.service == task.name), None)
    if not last or last.outcome is not Outcome.FAILED or last.started < now - ATTEMPT_HOURS * 3600:
        return ""
    runs = any((one.name, one.slot) == (last.service, last.slot) for one in tasks)
    return "" if runs else "the last task that was stopped has no replacement yet"
