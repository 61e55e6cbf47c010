"""Chosen fields of Docker's objects. Environments, commands and health checks never get past here.

Times are seconds since 1970, 0 where Docker gives none. Memory is in bytes.
"""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime
from functools import cached_property

from .engine import Api

# Labels that the collection writes; a test compares them with its own.
STACK = "com.docker.stack.namespace"
MAINTENANCE = "monsterstack.swarm.maintenance"
RUN = "monsterstack.swarm.job.run"
RUNS_ONCE = "monsterstack.swarm.runs-once"
STOPPED = "monsterstack.swarm.stopped"
RELEASE = "monsterstack.swarm.release"
LOCK = "monsterstack.swarm.lock"
LEASE = "monsterstack.swarm.lease"
LONGEST_LEASE = 7200
SHARED_STORAGE = "/mnt/shared/"
NETWORK_TYPES = ("nfs", "cifs", "smb", "ceph", "glusterfs", "fuse.", "lustre", "gfs2", "ocfs2")

MODES = {
    "Replicated": "replicated",
    "Global": "global",
    "ReplicatedJob": "replicated-job",
    "GlobalJob": "global-job",
}
# Desired states of tasks that Swarm still wants (`complete` is a job's), and of all others.
WANTED = ("running", "ready", "accepted", "complete")
UNWANTED = ("shutdown", "remove")
ENDED = ("complete", "shutdown", "failed", "rejected", "orphaned", "remove")
# Docker's own error texts can quote a command line or mount options, so only their kind is kept.
REASONS = (
    ("unhealthy container", "its health check failed"),
    ("no such image", "its image cannot be pulled"),
    ("executable file not found", "its command is not in the image"),
    ("mount", "a volume or folder cannot be mounted"),
    ("port is already allocated", "its port is in use"),
    ("network", "its network cannot be set up"),
)


def epoch(text: str | None) -> float:
    """Docker's RFC 3339 time."""
    return max(0.0, datetime.fromisoformat(text).timestamp()) if text else 0.0


def image_parts(reference: str) -> tuple[str, str]:
    """(name, tag); an image named by digest alone has the digest's beginning for a tag."""
    name, _at, digest = reference.partition("@")
    if ":" in name.rpartition("/")[2]:
        name, _colon, tag = name.rpartition(":")
        return name, tag
    return name, digest.partition(":")[2][:12] or "latest"


@dataclass(frozen=True, slots=True)
class Node:
    """`reachable` is None unless the node is a member of the Raft."""

    id: str
    name: str
    role: str
    state: str
    availability: str
    address: str
    leader: bool
    reachable: bool | None
    labels: Mapping[str, str]
    engine_labels: Mapping[str, str]
    engine: str
    os: str
    arch: str
    cpus: float
    memory: int
    trust_root: str

    @property
    def up(self) -> bool:
        """After each election all nodes are `unknown` for some seconds; their tasks run on."""
        return self.state != "down"

    @property
    def zone(self) -> str:
        return self.labels.get("zone", "")

    @property
    def maintenance(self) -> bool:
        return MAINTENANCE in self.labels


def read_node(node: Api) -> Node:
    """An entry of /nodes. A node that has not finished joining has no description."""
    spec, status = node["Spec"], node.get("Status") or {}
    about, manager = node.get("Description") or {}, node.get("ManagerStatus") or {}
    engine, platform = about.get("Engine") or {}, about.get("Platform") or {}
    resources = about.get("Resources") or {}
    address = status.get("Addr", "")
    if address in ("", "0.0.0.0", "127.0.0.1") and manager.get("Addr"):
        address = manager["Addr"].rpartition(":")[0].strip("[]")  # as a leader can report itself
    return Node(
        id=node["ID"],
        name=about.get("Hostname") or node["ID"],
        role=spec.get("Role", "worker"),
        state=status.get("State", "unknown"),
        availability=spec.get("Availability", "active"),
        address=address,
        leader=bool(manager.get("Leader")),
        reachable=manager.get("Reachability") == "reachable" if manager else None,
        labels=spec.get("Labels") or {},
        engine_labels=engine.get("Labels") or {},
        engine=engine.get("EngineVersion", ""),
        os=platform.get("OS", ""),
        arch=platform.get("Architecture", ""),
        cpus=resources.get("NanoCPUs", 0) / 1e9,
        memory=resources.get("MemoryBytes", 0),
        trust_root=(about.get("TLSInfo") or {}).get("TrustRoot", ""),
    )


@dataclass(frozen=True, slots=True)
class Mount:
    """Data that a service writes. `kind` is volume, folder, or shared (not on the node's disk)."""

    kind: str
    name: str


@dataclass(frozen=True, slots=True)
class Service:
    """`replicas` is None unless the mode is replicated; a limit of 0 is none."""

    id: str
    name: str
    stack: str
    mode: str
    replicas: int | None
    image: str
    stopped: bool
    restarts: bool
    update_state: str
    update_started: float
    update_completed: float
    constraints: tuple[str, ...]
    mounts: tuple[Mount, ...]
    hosts: tuple[str, ...]
    limit_cpus: float
    limit_memory: int
    reserved_cpus: float
    reserved_memory: int
    is_run: bool = False  # of a scheduled job, which has alerts of its own

    @property
    def is_job(self) -> bool:
        return self.mode.endswith("-job")


def read_service(service: Api) -> Service:
    """An entry of /services."""
    spec, update = service["Spec"], service.get("UpdateStatus") or {}
    template, labels = spec.get("TaskTemplate") or {}, spec.get("Labels") or {}
    container, resources = template.get("ContainerSpec") or {}, template.get("Resources") or {}
    limits, reserved = resources.get("Limits") or {}, resources.get("Reservations") or {}
    mode, options = next(iter((spec.get("Mode") or {"Replicated": {}}).items()))
    if RUNS_ONCE in labels:
        mode = f"{mode.removesuffix('Job')}Job"
    return Service(
        id=service["ID"],
        name=spec["Name"],
        stack=labels.get(STACK, ""),
        mode=MODES.get(mode, mode.lower()),
        replicas=(options or {}).get("Replicas", 1) if mode == "Replicated" else None,
        image=container.get("Image", ""),
        stopped=STOPPED in labels,
        is_run=RUN in labels,
        restarts=(template.get("RestartPolicy") or {}).get("Condition") != "none",
        update_state=update.get("State") or "none",
        update_started=epoch(update.get("StartedAt")),
        update_completed=epoch(update.get("CompletedAt")),
        constraints=tuple((template.get("Placement") or {}).get("Constraints") or ()),
        mounts=tuple(filter(None, map(_mount, container.get("Mounts") or ()))),
        hosts=_hosts(labels),
        limit_cpus=limits.get("NanoCPUs", 0) / 1e9,
        limit_memory=limits.get("MemoryBytes", 0),
        reserved_cpus=reserved.get("NanoCPUs", 0) / 1e9,
        reserved_memory=reserved.get("MemoryBytes", 0),
    )


def _mount(mount: Api) -> Mount | None:
    kind, source = mount.get("Type", "bind"), mount.get("Source", "")
    if mount.get("ReadOnly") or not source or source.endswith(".sock"):
        return None
    if kind == "volume":
        driver = (mount.get("VolumeOptions") or {}).get("DriverConfig") or {}
        options = driver.get("Options") or {}
        remote = options.get("type", "").startswith(NETWORK_TYPES)
        remote = remote or options.get("device", "").startswith(SHARED_STORAGE)
        shared = remote or (driver.get("Name") or "local") != "local"
        return Mount("shared" if shared else "volume", source)
    if kind == "bind" and f"{source}/".startswith(SHARED_STORAGE):
        return Mount("shared", source)
    return {"bind": Mount("folder", source), "cluster": Mount("shared", source)}.get(kind)


def _hosts(labels: Mapping[str, str]) -> tuple[str, ...]:
    """The names that the edge routes to a service."""
    rules = " ".join(
        value
        for name, value in labels.items()
        if name.lower().startswith("traefik.http.routers.") and name.lower().endswith(".rule")
    )
    return tuple(sorted({host.lower() for host in re.findall(r"\bHost\([`\"]([^`\"]+)", rules)}))


@dataclass(frozen=True, slots=True)
class Task:
    """`service` and `node` are IDs; `node` is empty while none is found."""

    id: str
    service: str
    node: str
    slot: int
    state: str
    desired: str
    image: str
    created: float
    since: float
    reason: str


def read_task(task: Api) -> Task:
    """An entry of /tasks."""
    status = task.get("Status") or {}
    return Task(
        id=task["ID"],
        service=task.get("ServiceID", ""),
        node=task.get("NodeID", ""),
        slot=task.get("Slot", 0),
        state=status.get("State", "new"),
        desired=task.get("DesiredState", ""),
        image=((task.get("Spec") or {}).get("ContainerSpec") or {}).get("Image", ""),
        created=epoch(task.get("CreatedAt")),
        since=epoch(status.get("Timestamp")),
        reason=reason(status.get("Err", "")),
    )


def reason(error: str) -> str:
    """Why a task failed or waits, without anything that its service's definition holds."""
    if not error or error.startswith("no suitable node"):
        return error  # the scheduler only counts nodes
    if "unhealthy" not in error and (code := re.match(r"task: non-zero exit \((\d+)\)", error)):
        return f"exit code {code[1]}"
    known = (text for sign, text in REASONS if sign in error.lower())
    return next(known, "status.yml shows Docker's message")


@dataclass(frozen=True, slots=True)
class Release:
    """A release that the collection recorded."""

    stack: str
    number: int
    tag: str
    verdict: str
    when: float


def read_release(config: Api) -> Release | None:
    """An entry of /configs with the label RELEASE; None if it is no record."""
    try:
        record = json.loads(base64.b64decode(config["Spec"]["Data"]))
        stack, tag, verdict = (str(record[key] or "") for key in ("stack", "tag", "verdict"))
        return Release(stack, int(record["number"]), tag, verdict, epoch(record["when"]))
    except (KeyError, TypeError, ValueError):
        return None


@dataclass(frozen=True, slots=True)
class Lock:
    """A playbook at work on a stack, or on the cluster (`stack` is empty), until `end`."""

    stack: str
    end: float


def read_lock(config: Api) -> Lock:
    """An entry of /configs with the label LOCK."""
    name, labels = config["Spec"]["Name"], config["Spec"].get("Labels") or {}
    text = labels.get(LEASE, "")
    lease = int(text) if text.isdecimal() and 0 < int(text) <= LONGEST_LEASE else LONGEST_LEASE
    renewed = epoch(config.get("UpdatedAt") or config.get("CreatedAt"))
    stack = "" if name == LOCK else labels.get(STACK) or name.removesuffix("_lock")
    return Lock(stack, renewed + lease)


@dataclass(frozen=True)
class Cluster:
    """The Swarm at the time `at`. Nodes and services are by ID, releases oldest first.

    Two pictures are equal if nothing but the time differs.
    """

    at: float = field(compare=False)
    nodes: Mapping[str, Node]
    services: Mapping[str, Service]
    tasks: tuple[Task, ...]
    releases: tuple[Release, ...] = ()
    locks: tuple[Lock, ...] = ()

    @cached_property
    def tasks_of(self) -> Mapping[str, list[Task]]:
        """Tasks by the ID of their service."""
        found: dict[str, list[Task]] = {service: [] for service in self.services}
        for task in self.tasks:
            found[task.service].append(task)
        return found

    @cached_property
    def running_on(self) -> Mapping[str, list[Task]]:
        """Tasks that run, by the ID of their node."""
        found: dict[str, list[Task]] = {node: [] for node in self.nodes}
        for task in filter(self.runs, self.tasks):
            found[task.node].append(task)
        return found

    def is_up(self, node: str) -> bool:
        return node in self.nodes and self.nodes[node].up

    def runs(self, task: Task) -> bool:
        """Docker goes on calling a task `running` when its node is dead (moby#45922)."""
        return task.state == "running" and task.desired in WANTED and self.is_up(task.node)

    def has_failed(self, task: Task) -> bool:
        """A server that exits with 0 has failed too; only a job is meant to end."""
        if task.state == "complete":
            return not self.services[task.service].is_job
        return task.state in ("failed", "rejected")

    def running(self, service: Service) -> int:
        return sum(map(self.runs, self.tasks_of[service.id]))

    def pending(self, service: Service) -> list[Task]:
        """Tasks for which the scheduler finds no node."""
        tasks = self.tasks_of[service.id]
        return [task for task in tasks if task.state == "pending" and task.desired in WANTED]

    def desired(self, service: Service) -> int:
        if service.replicas is not None:
            return service.replicas
        wanted = [task for task in self.tasks_of[service.id] if task.desired in WANTED]
        if service.is_job:
            return sum(task.state not in ENDED for task in wanted)
        return len({task.node for task in wanted if self.is_up(task.node)})

    def reserved(self, node: Node) -> tuple[float, int]:
        """(CPUs, memory) that the running tasks of a node reserve."""
        services = [self.services[task.service] for task in self.running_on[node.id]]
        cpus = round(sum(service.reserved_cpus for service in services), 3)
        return cpus, sum(service.reserved_memory for service in services)

    @property
    def managers(self) -> int:
        return sum(node.reachable is not None for node in self.nodes.values())

    @property
    def reachable(self) -> int:
        return sum(bool(node.reachable) for node in self.nodes.values())

    @property
    def margin(self) -> int:
        """How many more managers may fail."""
        return self.reachable - (self.managers // 2 + 1)

    @property
    def last_releases(self) -> dict[str, Release]:
        return {release.stack: release for release in self.releases}

    @property
    def current_releases(self) -> dict[str, Release]:
        return {one.stack: one for one in self.releases if one.verdict == "converged"}

    def locked(self, now: float) -> set[str]:
        """Stacks with a valid lock; "" stands for the cluster."""
        return {lock.stack for lock in self.locks if lock.end > now}
