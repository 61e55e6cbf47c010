"""The job `prune` applies the retention, and expires the snapshots of removed volumes."""

from __future__ import annotations

import contextlib
import json
import re
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from . import progress, releases
from .container_layers import seconds_of
from .engine import STACK, docker
from .lineage import awaited
from .repository import ABSENT, BEFORE, TAG, Absence, Listing, Repository, Snapshot, newest_of
from .restored_copies import backup_name
from .system import STATE, BackupError, load, write
from .volumes import SYSTEM, is_path, matches, normal, plain_name

BEFORE_SECONDS = 14 * 86400  # the snapshots from before a release stay for at least so long
RECENT_SECONDS = 2 * 86400  # longer than a backup takes


@dataclass(frozen=True)
class Swarm:
    """What exists, running or not. `mounts` are patterns of the volumes that services mount."""

    nodes: frozenset[str]
    stacks: frozenset[str]
    mounts: frozenset[str]
    cluster: str = ""


def is_mounted(last: Snapshot, swarm: Swarm) -> bool:
    patterns = [one for one in swarm.mounts if not SYSTEM.fullmatch(one)]
    return matches(plain_name(last.volume), patterns)


def removed(
    snapshots: Sequence[Snapshot], absences: Mapping[str, Absence], swarm: Swarm
) -> list[Snapshot]:
    """Return the last snapshot of each copy that is gone, and that no service can need.

    Age proves nothing, because a node may be down or its backups may fail. A copy is gone only if
    it is another cluster's, or its node has left the swarm or has reported it absent.
    """
    newest, found, waiting = newest_of(snapshots), [], awaited(snapshots)
    for last in newest:
        name, is_own = plain_name(last.volume), last.cluster == swarm.cluster
        report = absences.get(last.node) if is_own else None
        deleted = bool(report and report.time >= last.time and last.volume in report.volumes)
        # No service waits for the files that the tasks of a lost node had outside their volumes.
        is_awaited = last.stack in swarm.stacks and last.volume != backup_name(last.stack)
        needed = is_mounted(last, swarm) or (is_awaited and not deleted)
        replaced = last not in waiting and any(
            plain_name(one.volume) == name and one.used > last.used
            for one in newest
            if one.stack == last.stack or not is_path(name)
            if one.cluster in (swarm.cluster, last.cluster)
        )
        if (deleted or last.node not in swarm.nodes or not is_own) and (replaced or not needed):
            found.append(last)
    return found


def read_swarm(cluster: str) -> Swarm:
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
        cluster,
    )


def expired(repository: Repository, listing: Listing, lines: list[str]) -> set[str]:
    """Return the IDs of the snapshots whose copy has been gone for `keep_removed` seconds.

    That time counts from the first prune that missed the copy, so that a new cluster on an old
    repository has all of it for its restore. Another cluster must have been silent for as long.
    """
    own, keep = repository.member.cluster, repository.config["keep_removed"]
    try:
        swarm = read_swarm(own)
    except BackupError as error:
        lines.append(f"snapshots of removed volumes stay, as the swarm cannot be read: {error}")
        return set()
    file, now, snapshots = STATE / "removed.json", int(time.time()), listing.snapshots
    reports = {one.node: one for one in listing.absences if one.cluster == own}
    gone, known = removed(snapshots, reports, swarm), load(file)
    since = {last.id: known.get(last.id, now) for last in gone}
    write(file, json.dumps(since))
    heard = {one.cluster: one.time for one in snapshots if one.cluster != own}
    ids: set[str] = set()
    for last in gone:
        end = max(since[last.id], heard.get(last.cluster, 0)) + keep
        if now >= end:
            ids |= {one.id for one in snapshots if one.copy == last.copy}
        fate = "have expired" if now >= end else time.strftime("expire on %F", time.gmtime(end))
        whose = (
            "" if last.cluster == own else f" of the cluster {last.cluster or 'before this one'}"
        )
        lines.append(f"{last.volume} from {last.host}{whose} is gone: its snapshots {fate}")
    for last in awaited(snapshots):
        if is_mounted(last, swarm) or (last.stack in swarm.stacks and last not in gone):
            ids.discard(last.id)
    return ids


def founded() -> int:
    """Return when the swarm was created. Without a quorum, the last known time counts."""
    file = STATE / "swarm.json"
    with contextlib.suppress(BackupError):
        if swarm := docker("GET", "/swarm"):
            write(file, json.dumps({"founded": int(seconds_of(swarm["CreatedAt"]))}))
    return int(load(file).get("founded", 0))


def inherited(snapshots: Sequence[Snapshot], since: int, horizon: float) -> set[str]:
    """Return a lost cluster's last snapshots, which those of its empty successor must not evict."""
    earlier = [one for one in snapshots if one.time < since]
    return {one.id for one in newest_of(earlier)} if since > horizon else set()


def replaced_by_dumps(snapshots: Sequence[Snapshot], horizon: float) -> set[str]:
    """Return old copies of databases' files. To restic they are a series that never ages."""
    dumped = {one.copy for one in newest_of(snapshots) if one.dump}
    old = [one for one in snapshots if not one.dump and one.time < horizon]
    return {one.id for one in old if one.copy in dumped}


def outnumbered(repository: Repository, own: Sequence[Snapshot]) -> set[str]:
    """Return those of this swarm's snapshots that volume_backup_keep does not keep."""
    keep = [f"--keep-{key}={count}" for key, count in repository.config["keep"].items() if count]
    # restic cannot select snapshots that lack a tag, so all snapshots count against those.
    filters: dict[str, set[str]] = {}
    for one in own:
        tags = f"{TAG},cluster={one.cluster}" if "cluster" in one.tags else TAG
        filters.setdefault(tags, set()).add(one.id)
    surplus: set[str] = set()
    for tags, ids in filters.items():
        policy = ("--dry-run", "--json", "--tag", tags, "--group-by", "host,paths", *keep)
        groups = json.loads(repository.run("forget", *policy).partition("\n")[0] or "[]") or ()
        surplus |= ids & {one["id"] for group in groups for one in group["remove"] or ()}
    return surplus


def unneeded_notes(listing: Listing, staying: Sequence[Snapshot], cluster: str) -> set[str]:
    """Return the IDs of the releases' notes that no snapshot and no stack needs any more."""
    gone: set[tuple[str, str]] = set()
    with contextlib.suppress(BackupError):
        stacks = read_swarm(cluster).stacks
        gone = {(cluster, one.state["stack"]) for one in listing.notes}
        gone -= {(cluster, stack) for stack in stacks}
    return releases.unneeded(listing.notes, staying, gone, time.time() - RECENT_SECONDS)


def prune(repository: Repository, lines: list[str], _errors: list[str]) -> None:
    """Applies the retention to each volume's snapshots, of all nodes of this swarm."""
    listing, cluster = repository.latest(), repository.member.cluster
    snapshots, horizon = listing.snapshots, time.time() - repository.config["keep_removed"]
    own = [one for one in snapshots if one.cluster == cluster]
    surplus = outnumbered(repository, own) | replaced_by_dumps(own, horizon)
    surplus -= inherited(own, founded(), horizon) | {one.id for one in awaited(snapshots)}
    surplus -= {one.id for one in newest_of(own)}  # another cluster's snapshots may outnumber it
    young = [one for one in own if one.time > time.time() - BEFORE_SECONDS]
    surplus -= {one.id for one in young if BEFORE in one.tags}
    ids = expired(repository, listing, lines)
    staying = [one for one in snapshots if one.id not in surplus and one.id not in ids]
    if forgotten := surplus | ids | unneeded_notes(listing, staying, cluster):
        repository.run("forget", "--quiet", *sorted(forgotten))
    if ids:
        reports = f"{ABSENT},cluster={cluster}" if cluster else ABSENT
        repository.run("forget", "--quiet", "--tag", reports, "--group-by", "host", "--keep-last=1")
    progress.begin("", "removing unused data from the repository")
    repository.run("prune", "--quiet")  # `forget --prune` runs only if it has removed a snapshot
    lines.append(
        f"{len(surplus | ids)} snapshots removed, {len(snapshots) - len(surplus | ids)} kept"
    )
