# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lock a stack or the whole cluster, and find out whether a lock's owner is still alive.

A lock is a Swarm config, because the managers keep config names unique. Its content names the owner
and never changes; the owner renews the lock by changing a label. All times of a lock come from the
managers' clock, so the clocks of two controllers are never compared.
"""

from __future__ import annotations

import base64
import getpass
import json
import os
import platform
import subprocess
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from .client import LOCK_LABEL, EngineError, epoch
from .specs import update

# macOS has no /proc, so ps and sysctl are used there.
HAS_PROC = platform.system() == "Linux"

LABEL = LOCK_LABEL
# Seconds that a lock holds after it was renewed.
LEASE = "monsterstack.swarm.lease"
# A renewal changes this label only to advance the config's UpdatedAt, the time that counts.
RENEWED = "monsterstack.swarm.renewed"
STACK = "com.docker.stack.namespace"
# This name cannot collide with a stack's lock, whose name ends with _lock.
CLUSTER = "monsterstack.swarm.lock"
# This `playbook` of an owner is no run, but a node's work after one. Every run waits for its lock.
CLEAN_UP, CLEAN_UP_SECONDS = "the registry's clean-up", 900

# Renewals are frequent enough to survive a leader change or a slow connection.
LEASE_SECONDS = 120
RENEW_SECONDS = 20.0
# An expired lease counts as over only after this run has seen no renewal for this long, because a
# manager's clock may be wrong.
WATCH_SECONDS = 45.0
LONGEST_LEASE = 7200
# A run's locks count as lost only if they are missing for this long. A new leader responds while it
# still applies its log, so its lists may lack new objects. This follows from swarmkit's raft.go
# (only writes wait for caughtUp) and has not been observed.
MISSING_SECONDS = 10.0


class LockLostError(Exception):
    """This run has lost its lock; the message is meant for the user."""


def config_name(stack: str | None) -> str:
    """The Swarm config that is the lock of a stack, or of the cluster for None."""
    return f"{stack}_lock" if stack else CLUSTER


@dataclass(frozen=True)
class Owner:
    """A lock's owner: a process on a controller.

    `place` identifies the boot and PID namespace, `machine` the installation, and `begun` the
    process's start. All three are opaque, and empty if unknown. `at` is the controller's time in
    seconds since 1970, for display only.
    """

    user: str
    host: str
    pid: int
    place: str
    begun: str
    at: float
    machine: str = ""
    playbook: str = ""  # for display

    def __str__(self) -> str:
        machine = f" (machine {self.machine[:8]})" if self.machine else ""
        plays = f", {self.playbook}" if self.playbook else ""
        return f"{self.user}@{self.host}{machine}, process {self.pid}{plays}"


def owner_from(data: Mapping[str, Any]) -> Owner:
    """Parse a lock's content into its owner. Raises ValueError for invalid content."""
    try:
        owner = Owner(
            user=str(data["user"]),
            host=str(data["host"]),
            pid=int(data["pid"]),
            place=str(data["place"]),
            begun=str(data["begun"]),
            at=float(data["at"]),
            machine=str(data.get("machine") or ""),
            playbook=str(data.get("playbook") or ""),
        )
    except (KeyError, TypeError, ValueError, OverflowError) as error:
        raise ValueError(f"its content cannot be read ({error!r})") from error
    # For kill(), an id of 0 or less means a group of processes.
    if not 0 < owner.pid < 2**31:
        raise ValueError(f"its content cannot be read (process {owner.pid})")
    return owner


def this_owner(
    pid: int, proc: Path = Path("/proc"), etc: Path = Path("/etc"), playbook: str = ""
) -> Owner:
    """Return the Owner for the local process `pid`, which runs `playbook`."""
    try:
        user = getpass.getuser()
    except (KeyError, OSError):
        user = str(os.getuid())
    return Owner(
        user,
        platform.node(),
        pid,
        place(proc),
        begun(pid, proc),
        time.time(),
        machine(etc),
        playbook,
    )


def machine(etc: Path = Path("/etc")) -> str:
    """Return the machine id, or "". It tells apart two controllers with one host name."""
    try:
        return (etc / "machine-id").read_text(encoding="ascii", errors="replace").strip()
    except OSError:
        return ""


def _output(*command: str) -> str:
    """Return a system program's output in a fixed environment, or "" if it fails."""
    environment = {"PATH": "/bin:/usr/bin:/sbin:/usr/sbin", "LC_ALL": "C", "TZ": "UTC"}
    try:
        done = subprocess.run(  # pylint: disable=ansible-bad-function
            command, env=environment, capture_output=True, text=True, check=True
        )
    except (OSError, subprocess.CalledProcessError):
        return ""
    return done.stdout.strip()


def ps(pid: int, column: str) -> str:
    """A column of ps(1) for one process, as one word; empty if it is gone."""
    return "_".join(_output("ps", "-o", f"{column}=", "-p", str(pid)).split())


def place(proc: Path = Path("/proc")) -> str:
    """Return an id of this boot and PID namespace, which differs between containers."""
    if not HAS_PROC:
        return _output("sysctl", "-n", "kern.bootsessionuuid")
    try:
        boot = (proc / "sys/kernel/random/boot_id").read_text().strip()
        return f"{boot} {os.readlink(proc / 'self/ns/pid')}"
    except OSError:
        return ""


def begun(pid: int, proc: Path = Path("/proc")) -> str:
    """When a process began, in ticks since the boot (proc(5), field 22 of stat).

    The result is empty if the process is gone, or is another user's and hidden (hidepid). Without
    /proc, it is the time that ps prints.
    """
    if not HAS_PROC:
        return ps(pid, "lstart")
    fields = _stat(pid, proc)
    return fields[19] if fields else ""


def _stat(pid: int, proc: Path) -> list[str]:
    """Return the fields of /proc/PID/stat from the state on, or [] if they are unreadable."""
    try:
        stat = (proc / str(pid) / "stat").read_text()
    except OSError:
        return []
    # The name in parentheses may hold spaces and parentheses itself.
    return stat.rpartition(")")[2].split()


def ended(pid: int, proc: Path = Path("/proc")) -> bool:
    """Return whether a process is a zombie: it has exited, but its parent has not reaped it.

    A zombie stays forever in a container whose first process never reaps (`sleep infinity`)."""
    if not HAS_PROC:
        return ps(pid, "state").startswith("Z")
    return _stat(pid, proc)[:1] in (["Z"], ["X"])


def exists(pid: int) -> bool:
    """Return whether a process with this id exists, under any user."""
    try:
        os.kill(pid, 0)
    except ProcessLookupError:
        return False
    except PermissionError:
        return True
    return True


def runs(
    pid: int, since: str, proc: Path = Path("/proc"), there: Callable[[int], bool] = exists
) -> bool:
    """Whether the process `pid` that began at `since` still runs here.

    If /proc lacks the process, kill(pid, 0) decides, because it also sees hidden processes.
    """
    if ended(pid, proc):
        return False
    now = begun(pid, proc)
    if now and since:
        return now == since
    return bool(now) or there(pid)


def gone(owner: Owner, here: Owner, still_runs: bool) -> str | None:
    """Return why an owner is certainly gone, or None if it may be alive. `here` is this run.

    A process can be checked only from the same boot, PID namespace and installation. For any other
    owner, only the lease shows whether it is alive.
    """
    if not owner.place or owner.place != here.place or still_runs:
        return None
    if owner.machine and owner.machine != here.machine:
        return None
    return "that process has ended"


def same(one: Mapping[str, Any], other: Mapping[str, Any]) -> bool:
    """Whether two owners, as locks hold them, are the same process."""
    keys = ("host", "pid", "place", "begun")
    return all(one.get(key) == other.get(key) for key in keys) and (
        (one.get("machine") or "") == (other.get("machine") or "")
    )


@dataclass(frozen=True)
class Lock:
    """A lock as the managers have it. Times are the managers', in seconds since 1970."""

    id: str
    name: str
    stack: str | None  # None: the cluster's
    content: Mapping[str, Any]  # the owner, as far as it can be read
    version: int
    created: float
    renewed: float
    lease: float

    @property
    def scope(self) -> str:
        return "cluster" if self.stack is None else f"stack {self.stack}"

    @property
    def end(self) -> float:
        """The time at which the lock expires unless it is renewed."""
        return self.renewed + self.lease

    def describe(self, now: float) -> dict[str, Any]:
        """Return the lock's details for the controller, as rejections and locks.yml show them."""
        try:
            owner = str(owner_from(self.content))
        except ValueError as problem:
            owner = f"unknown, {problem}"
        return {
            "id": self.id,
            "name": self.name,
            "scope": self.scope,
            "holder": dict(self.content),
            "owner": owner,
            "age": round(max(0.0, now - self.created)),
            "renewed": round(max(0.0, now - self.renewed)),
            "ends": round(self.end - now),
        }


def _lease(labels: Mapping[str, str]) -> float:
    """Return a lock's lease in seconds.

    Anyone can write a label. With an invalid one, the lock neither lasts forever nor ends at once.
    """
    try:
        lease = float(labels[LEASE])
    except (KeyError, TypeError, ValueError):
        return LONGEST_LEASE
    return lease if 0 < lease <= LONGEST_LEASE else LONGEST_LEASE


def from_config(config: Mapping[str, Any]) -> Lock:
    """A lock from an entry of the engine's /configs."""
    spec = config["Spec"]
    labels = spec.get("Labels") or {}
    name = spec["Name"]
    try:
        content = json.loads(base64.b64decode(spec.get("Data") or ""))
    except (ValueError, RecursionError):
        content = {}
    created = epoch(config.get("CreatedAt") or "")
    return Lock(
        id=config["ID"],
        name=name,
        stack=None if name == CLUSTER else labels.get(STACK) or name.removesuffix("_lock"),
        content=content if isinstance(content, dict) else {},
        version=int((config.get("Version") or {}).get("Index") or 0),
        created=created,
        renewed=epoch(config.get("UpdatedAt") or "") or created,
        lease=_lease(labels),
    )


def new_config(stack: str | None, owner: Mapping[str, Any]) -> dict[str, Any]:
    """The body of the request that takes a lock."""
    labels = {LABEL: "1", LEASE: str(LEASE_SECONDS)}
    if stack:
        labels[STACK] = stack
    data = base64.b64encode(json.dumps(dict(owner)).encode()).decode()
    return {"Name": config_name(stack), "Labels": labels, "Data": data}


def in_the_way(locks: Iterable[Lock], stack: str | None, owner: Mapping[str, Any]) -> list[Lock]:
    """Return other owners' conflicting locks. A stack conflicts with its own lock and the
    cluster's, but not with another stack's. The cluster conflicts with every lock."""
    return [
        lock
        for lock in locks
        if not same(lock.content, owner)
        and (stack is None or lock.name in (config_name(stack), CLUSTER))
    ]


def refusal(wanted: str, others: Sequence[Mapping[str, Any]], waited: float) -> str:
    """Return the error message for conflicting locks, given as results of `Lock.describe`."""
    held = "; ".join(map(held_by, others))
    still = f"after {waited:.0f} s of waiting " if waited else ""
    needs = (
        "" if wanted in [other["scope"] for other in others] else f"; this run needs the {wanted}"
    )
    return (
        f"{still}{held}{needs}. Nothing was changed. Wait until "
        "that run is over, or let this one wait for it with -e lock_wait=300. The playbook "
        "locks.yml shows all locks."
    )


def held_by(lock: Mapping[str, Any]) -> str:
    """Format the scope and owner of a lock, given as a result of `Lock.describe`."""
    return f"the {lock['scope']} is locked by {line(lock)}"


def line(lock: Mapping[str, Any]) -> str:
    """Format the owner, age and expiry of a lock, given as a result of `Lock.describe`."""
    left = lock["ends"]
    end = f"ends in {left} s unless it is renewed" if left > 0 else f"ended {-left} s ago"
    return f"{lock['owner']}, for {lock['age']} s, renewed {lock['renewed']} s ago, {end}"


def find_all(engine: Any) -> list[Lock]:
    """Return all locks, sorted by name. Raises EngineError."""
    found = engine.get("/configs", filters={"label": [LABEL]})
    return sorted((from_config(config) for config in found), key=lambda lock: lock.name)


def create(engine: Any, stack: str | None, owner: Mapping[str, Any]) -> bool:
    """Create the lock, and return False if its name is already taken."""
    try:
        engine.post("/configs/create", new_config(stack, owner))
    except EngineError as error:
        if error.status == 409:
            return False
        raise
    return True


def give_back(engine: Any, stack: str | None, owner: Mapping[str, Any]) -> bool:
    """Release the lock if `owner` holds it, and return whether it did."""
    name = config_name(stack)
    mine = [lock for lock in find_all(engine) if lock.name == name]
    for lock in mine:
        if same(lock.content, owner):
            remove(engine, lock.id)
            return True
    return False


def remove(engine: Any, object_id: str) -> None:
    """Delete a config that somebody else may have deleted already."""
    try:
        engine.delete(f"/configs/{object_id}")
    except EngineError as error:
        if error.status != 404:
            raise


def renew(engine: Any, owner: Mapping[str, Any]) -> list[str]:
    """Renew every lock of this owner, and return their names. Raises EngineError.

    An empty list is returned only after MISSING_SECONDS without a lock.
    """
    end = time.monotonic() + MISSING_SECONDS
    while not (names := _renew_listed(engine, owner)) and time.monotonic() < end:
        time.sleep(1)
    return names


def _renew_listed(engine: Any, owner: Mapping[str, Any]) -> list[str]:
    names = []

    def renewed(spec: dict[str, Any]) -> dict[str, Any]:
        labels = {**(spec.get("Labels") or {}), LEASE: str(LEASE_SECONDS)}
        return {**spec, "Labels": {**labels, RENEWED: f"{time.time():.3f}"}}

    for lock in find_all(engine):
        if not same(lock.content, owner):
            continue
        try:
            update(engine, f"/configs/{lock.id}", renewed)
        except EngineError as error:
            if error.status == 404:  # somebody removed it a moment ago
                continue
            # A version conflict means that another part of this run has just renewed the lock.
            if "out of sequence" not in str(error):
                raise
        names.append(lock.name)
    return names


class Renewal:
    """Renews a run's locks from a module that waits on a manager. The locks then hold as long as
    the module runs, even if the controller fails.

    `owner` comes from the action plugin. It is None if no lock was taken, and nothing is renewed.
    """

    def __init__(self, engine: Any, owner: Mapping[str, Any] | None) -> None:
        self._engine, self._owner = engine, owner
        self._next = time.monotonic() + RENEW_SECONDS

    def keep(self) -> None:
        """Renew the locks if due; call this in every polling round. Raises LockLostError."""
        if not self._owner or time.monotonic() < self._next:
            return
        try:
            names = renew(self._engine, self._owner)
        except EngineError:
            return  # the leader may be changing; the next round retries
        self._next = time.monotonic() + RENEW_SECONDS
        if not names:
            raise LockLostError(LOST)


LOST = (
    "this run has lost its lock: it was released (playbook locks.yml), or it expired while no "
    "manager could be reached. Another run may be changing the cluster, so this run stops. Run "
    "it again to resume."
)
