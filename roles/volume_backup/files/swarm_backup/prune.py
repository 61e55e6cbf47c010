"""The job `prune` applies the retention, and expires the snapshots of removed volumes."""

from __future__ import annotations

import contextlib
import json
import re
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from .engine import STACK, docker
from .repository import ABSENT, TAG, Absence, Repository, Snapshot, newest_of
from .system import STATE, BackupError, load, seconds_of, write
from .volumes import SYSTEM, is_path, matches, normal, plain_name


@dataclass(frozen=True)
class Swarm:
    """What exists, running or not. `mounts` are patterns of the volumes that services mount."""

    nodes: frozenset[str]
    stacks: frozenset[str]
    mounts: frozenset[str]


def removed(
    snapshots: Sequence[Snapshot], absences: Mapping[str, Absence], swarm: Swarm
) -> list[Snapshot]:
    """Return the last snapshot of each copy that is gone, and that no service can need.

    Age proves nothing, because a node may be down or its backups may fail. A copy is gone only if
    its node has left the swarm or has reported it absent.
    """
    newest, found = newest_of(snapshots), []
    for last in newest:
        name, report = plain_name(last.volume), absences.get(last.node)
        deleted = bool(report and report.time >= last.time and last.volume in report.volumes)
        mounted = matches(name, [one for one in swarm.mounts if not SYSTEM.fullmatch(one)])
        needed = mounted or (last.stack in swarm.stacks and not deleted)
        replaced = any(
            plain_name(one.volume) == name and one.used > last.used
            for one in newest
            if one.stack == last.stack or not is_path(name)
        )
        if (deleted or last.node not in swarm.nodes) and (replaced or not needed):
            found.append(last)
    return found


def read_swarm() -> Swarm:
    """Raise BackupError unless this node is a manager with a quorum."""
    nodes, services = docker("GET", "/nodes"), docker("GET", "/services")
    if not nodes or services is None:
        raise BackupError("Docker lists no nodes.")
    specs = [one["Spec"] for one in services]
    sources = [
        mount.get("Source", "")
        for spec in specs
        for mount in spec["TaskTemplate"].get("ContainerSpec", {}).get("Mounts") or ()
    ]
    return Swarm(
        frozenset(one.get("Description", {}).get("Hostname", "") for one in nodes),
        frozenset((spec.get("Labels") or {}).get(STACK, "") for spec in specs),
        frozenset(re.sub("{{.*?}}", "*", plain_name(normal(source))) for source in sources),
    )


def expired(repository: Repository, snapshots: Sequence[Snapshot], lines: list[str]) -> list[str]:
    """Return the IDs of the snapshots whose copy has been gone for `keep_removed` seconds.

    That time counts from the first prune that missed the copy, so that a new cluster on an old
    repository has all of it for its restore.
    """
    try:
        swarm = read_swarm()
    except BackupError as error:
        lines.append(f"snapshots of removed volumes stay, as the swarm cannot be read: {error}")
        return []
    file, now, ids = STATE / "removed.json", int(time.time()), []
    gone, known = removed(snapshots, repository.absences(), swarm), load(file)
    since = {last.id: known.get(last.id, now) for last in gone}
    write(file, json.dumps(since))
    for last in gone:
        end = since[last.id] + repository.config["keep_removed"]
        if now >= end:
            ids += [s.id for s in snapshots if (s.host, s.volume) == (last.host, last.volume)]
        fate = "have expired" if now >= end else time.strftime("expire on %F", time.gmtime(end))
        lines.append(f"{last.volume} from {last.host} is gone: its snapshots {fate}")
    return ids


def founded() -> int:
    """Return when the swarm was created. Without a quorum, the last known time counts."""
    file = STATE / "swarm.json"
    with contextlib.suppress(BackupError):
        if swarm := docker("GET", "/swarm"):
            write(file, json.dumps({"founded": seconds_of(swarm["CreatedAt"])}))
    return int(load(file).get("founded", 0))


def inherited(snapshots: Sequence[Snapshot], since: int, horizon: float) -> set[str]:
    """Return a lost cluster's last snapshots, which those of its empty successor must not evict."""
    earlier = [one for one in snapshots if one.time < since]
    return {one.id for one in newest_of(earlier)} if since > horizon else set()


def replaced_by_dumps(snapshots: Sequence[Snapshot], horizon: float) -> set[str]:
    """Return old copies of databases' files. To restic they are a series that never ages."""
    dumped = {(one.host, one.volume) for one in newest_of(snapshots) if one.dump}
    old = [one for one in snapshots if not one.dump and one.time < horizon]
    return {one.id for one in old if (one.host, one.volume) in dumped}


def prune(repository: Repository, lines: list[str], _errors: list[str]) -> None:
    """Applies the retention to each volume's snapshots, of all nodes."""
    snapshots = repository.snapshots()
    before = len(snapshots)
    if ids := expired(repository, snapshots, lines):
        repository.run("forget", "--quiet", *ids)
        repository.run("forget", "--quiet", "--tag", ABSENT, "--group-by", "host", "--keep-last=1")
    keep = [f"--keep-{key}={count}" for key, count in repository.config["keep"].items() if count]
    policy = ("--dry-run", "--json", "--tag", TAG, "--group-by", "host,paths", *keep)
    groups = json.loads(repository.run("forget", *policy).partition("\n")[0] or "[]") or ()
    surplus = {one["id"] for group in groups for one in group["remove"] or ()}
    horizon = time.time() - repository.config["keep_removed"]
    surplus |= replaced_by_dumps(snapshots, horizon)
    if surplus := surplus - inherited(snapshots, founded(), horizon) - set(ids):
        repository.run("forget", "--quiet", *sorted(surplus))
    repository.run("prune", "--quiet")  # `forget --prune` runs only if it has removed a snapshot
    left = len(repository.snapshots())
    lines.append(f"{before - left} snapshots removed, {left} kept")
