"""Decide whether this swarm may write to the repository."""

from __future__ import annotations

import contextlib
import enum
import hashlib
import json
import platform
import re
import ssl
import time
from collections.abc import Sequence
from dataclasses import asdict, dataclass, replace
from pathlib import Path

from .container_layers import seconds_of
from .engine import docker
from .system import CONFIG, ROOT, STATE, BackupError, Json, load, write

MEMBER = STATE / "member.json"
# The organization in a node's certificate is the swarm's ID.
ORGANIZATION = re.compile(rb"\x06\x03\x55\x04\x0a[\x0c\x13]\x19([0-9a-z]{25})")
REMEDY = (
    "Give this cluster a repository of its own. Only if it replaces the other one, take the "
    "repository over: ansible-playbook site.yml -e data=lost"
)


class Access(enum.Enum):
    """What a swarm may do. A value that is not empty says why the swarm only reads."""

    OWNER = ""
    READ_ONLY = "volume_backup_read_only is set, so this cluster only reads the repository."
    FOREIGN = f"The repository belongs to another cluster, so this one only reads it. {REMEDY}"
    TWIN = (
        "This cluster is a copy of one that still writes to the repository, so it only reads it. "
        f"{REMEDY}"
    )


@dataclass(frozen=True)
class Member:
    """This node. `setup` is when it first tagged snapshots on this `machine`.

    Since the time `untagged`, it wrote without that tag to the repository with the hash `wrote`.
    """

    cluster: str = ""
    setup: int = 0
    untagged: int = 0
    wrote: str = ""
    machine: str = ""


@dataclass(frozen=True)
class Writer:
    """Who wrote a snapshot. With `since`, the snapshot is a claim: the cluster may write from that
    time on. With `adopts`, the snapshots without a cluster from that time on are its own."""

    cluster: str
    node: str
    setup: int
    time: int
    since: int = 0
    adopts: bool = False
    machine: str = ""


def fingerprint(text: str) -> str:
    """Return a hash, because a repository's URL can have a password."""
    return hashlib.sha256(text.encode()).hexdigest()


def machine_id(info: Json) -> str:
    """Return a hash of the hardware and its address. A reinstalled system has the same one."""
    if not (address := (info.get("Swarm") or {}).get("NodeAddr")):
        return ""
    cards = sorted(one.with_name("address") for one in ROOT.glob("sys/class/net/*/device"))
    parts = [platform.node(), address]
    for file in (ROOT / "sys/class/dmi/id/product_uuid", *cards):
        with contextlib.suppress(OSError):
            parts.append(file.read_text())
    return fingerprint(" ".join(parts))[:16] if parts[2:] else ""


def swarm_id(info: Json) -> str:
    """Return the ID of this node's swarm, or an empty text if that is unknown."""
    with contextlib.suppress(OSError, ValueError):
        if known := ((info.get("Swarm") or {}).get("Cluster") or {}).get("ID"):
            return str(known)
        if "DockerRootDir" in info:  # only a manager with a quorum reports the ID
            text = Path(info["DockerRootDir"], "swarm/certificates/swarm-node.crt").read_text()
            first = "".join(text.partition(ssl.PEM_FOOTER)[:2])
            if found := ORGANIZATION.search(ssl.PEM_cert_to_DER_cert(first)):
                return found[1].decode()
    return ""


def this_member() -> Member:
    """Return this node's identity. Outside a swarm, it keeps the last one's ID."""
    stored = load(MEMBER)
    known = Member(**stored) if stored else _first_run()
    info: Json = {}
    with contextlib.suppress(BackupError):
        info = docker("GET", "/info", seconds=30) or {}
    machine = machine_id(info) or known.machine
    member = replace(known, cluster=swarm_id(info) or known.cluster, machine=machine)
    if known.machine not in ("", machine):  # the disk may be a copy of another node's
        member = replace(member, setup=int(time.time()))
    if asdict(member) != stored:
        write(MEMBER, json.dumps(asdict(member)))
    return member


def _first_run() -> Member:
    """A node that was configured before this run has written snapshots without a cluster."""
    now, since = int(time.time()), load(STATE / "backup.status").get("configured", 0)
    if not since:
        return Member(setup=now)
    with contextlib.suppress(BackupError):
        if swarm := docker("GET", "/swarm"):
            since = min(since, int(seconds_of(swarm["CreatedAt"])))
    return Member("", now, since, fingerprint(load(CONFIG).get("repository", "")))


def access(member: Member, writers: Sequence[Writer]) -> Access:
    """Return what the repository's snapshots allow this node, before any new claim."""
    own = [one for one in writers if one.cluster == member.cluster]
    if not own:
        return Access.FOREIGN
    # A swarm from an archive or a disk image has the ID and the host names of its original.
    node = platform.node()
    has_twin = any(one.node == node and 0 < one.setup < member.setup < one.time for one in own)
    is_confirmed = any(one.since >= member.setup for one in own)
    return Access.TWIN if has_twin and not is_confirmed else Access.OWNER


def due_claim(member: Member, repository: str, writers: Sequence[Writer]) -> Writer | None:
    """Return the claim that this node may add without a confirmation."""
    node, now = platform.node(), int(time.time())
    claims = [one for one in writers if one.since]
    if not member.cluster or any(one.cluster == member.cluster for one in claims):
        return None
    is_first = all(member.untagged < one.since for one in claims)
    if member.wrote == fingerprint(repository) and is_first:
        return Writer(member.cluster, node, member.setup, now, member.untagged, adopts=True)
    # A swarm that had only this machine is gone, because the machine is in another one now.
    claimed = max((one.time for one in claims), default=0)
    living = [one for one in writers if one.time >= claimed]
    if all(one.machine and one.machine == member.machine for one in living):
        return Writer(member.cluster, node, member.setup, now, now)
    return None


def cluster_of(writer: Writer, claims: Sequence[Writer]) -> str:
    """Return a snapshot's cluster; an empty text if it has no such tag and no cluster adopts it."""
    adopters = [one for one in claims if one.adopts and one.since <= writer.time]
    first = min(adopters, key=lambda one: one.since, default=writer)
    return writer.cluster or first.cluster


def joined(writers: Sequence[Writer]) -> dict[str, int]:
    """Return when each cluster began to use the repository."""
    found: dict[str, int] = {}
    for one in writers:
        at = one.since or one.time
        found[one.cluster] = min(found.get(one.cluster, at), at)
    return {**found, "": 0}
