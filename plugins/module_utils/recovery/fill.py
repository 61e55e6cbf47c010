# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan how volumes get their backups before their services start. It stops no service."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import Enum
from typing import Any

from ..backup import restores
from ..backup.restores import Node, Request, is_path, plain_name
from ..backup.snapshot_choice import Source
from ..model.api import Api
from ..stackfile import mounts
from .data import Seen, Volume
from .plan import RecoveryError
from .report import NO_BACKUP, NOT_RESTORED, RESTORED, Item

SeenByHost = Mapping[str, Mapping[str, Seen]]  # by volume and host


class Existing(str, Enum):
    """What happens to data that a server has, and that this recovery has not put there."""

    ASK = ""
    KEEP = "keep"
    REPLACE = "replace"


@dataclass(frozen=True)
class Rules:
    """Data that was restored after `own_since` is this operation's, and is replaced without a
    question. After `unused_since` no task has had it, so it is not fetched again from the same
    snapshot. The volumes in `held` are live, and stay whatever the user has chosen. What was
    restored until `rehearsed_until` is a rehearsal's.
    """

    existing: Existing = Existing.ASK
    own_since: float = 0
    unused_since: float = 0
    is_rehearsal: bool = False
    held: Collection[str] = ()
    rehearsed_until: float = 0

    def is_rehearsed(self, source: Source, cluster: str) -> bool:
        """Whether a scheduled backup of this cluster has saved what its rehearsal had left."""
        is_left = self.own_since <= source.restored < self.rehearsed_until
        return is_left and source.cluster == cluster


@dataclass
class Fill:
    """`hosts` has the `volumes` for _volume_restore, and `data` the state after that."""

    hosts: dict[str, list[dict[str, Any]]] = field(default_factory=dict)
    remote: list[str] = field(default_factory=list)
    lines: list[str] = field(default_factory=list)
    data: list[Item] = field(default_factory=list)


def in_use(volumes: Sequence[Volume], mounted: Api) -> list[str]:
    """Return the volumes that a service of the cluster mounts; see restores.mounted."""
    return [volume.name for volume in volumes if _is_in_use(volume, mounted)]


def _is_in_use(volume: Volume, mounted: Api) -> bool:
    if volume.name in mounted and not is_path(volume.name):
        return True
    path = volume.name if is_path(volume.name) else volume.path
    users = restores.users_of_path(path, mounted)
    nodes = {node for user in users for node in user["running"] or user["eligible"]}
    return bool(users) and (volume.is_remote or bool(nodes & {*volume.nodes}))


def kept(volumes: Sequence[Volume], seen: SeenByHost, rules: Rules) -> list[str]:
    """Return the volumes that keep their data. Raises RecoveryError if the user has to choose."""
    names, doubtful = [], []
    for volume in (volume for volume in volumes if volume.has_backup):
        copies = seen.get(volume.name, {})
        holders = [host for host, copy in copies.items() if copy.is_foreign(rules.own_since)]
        # Production may still use storage that is not on the rehearsal's own disks.
        is_shared = rules.is_rehearsal and any(copies[host].is_remote for host in holders)
        is_wanted = is_shared or rules.existing is Existing.KEEP
        if volume.name in rules.held or (holders and is_wanted):
            names.append(volume.name)
        elif holders and rules.existing is Existing.ASK:
            doubtful.append(f"{volume.name} on {', '.join(holders)}")
    if doubtful:
        raise RecoveryError(
            f"These have data already, which may be newer than the backup: {'; '.join(doubtful)}. "
            "To start with that data, add -e existing=keep. To set it aside and restore the "
            "backup, add -e existing=replace."
        )
    return names


def plan(
    request: Request,
    mounted: Api,
    nodes: Sequence[Node],
    sources: Sequence[Source],
    volumes: Sequence[Volume],
    seen: SeenByHost,
    rules: Rules,
) -> Fill:
    """Plan the restore of `volumes`, which `mounted` describes. Raises RecoveryError."""
    sources = [source for source in sources if not rules.is_rehearsed(source, request.cluster)]
    staying = kept(volumes, seen, rules)
    result = Fill(lines=[f"{name} keeps the data that it has." for name in staying])
    due = [volume for volume in volumes if volume.has_backup and volume.name not in staying]
    for stack in dict.fromkeys(volume.stack for volume in due):
        own = [volume for volume in due if volume.stack == stack]
        marks = [copy.restored for volume in own for copy in seen.get(volume.name, {}).values()]
        again = any(0 < restored < rules.unused_since for restored in marks)
        part = _plan_stack(replace(request, stack=stack, again=again), own, mounted, nodes, sources)
        result.lines += part.lines
        result.remote += part.remote
        for host, entries in part.hosts.items():
            for entry in entries:
                copy = seen.get(entry["name"], {}).get(host, Seen())
                result.hosts.setdefault(host, []).append({**entry, "restored": copy.restored})
    times = {source.id: source.time for source in sources}
    for volume in volumes:
        result.data += _items(volume, result, seen.get(volume.name, {}), rules, times)
    return result


def _plan_stack(
    request: Request,
    volumes: Sequence[Volume],
    mounted: Api,
    nodes: Sequence[Node],
    sources: Sequence[Source],
) -> restores.Plan:
    """Plan only these volumes. A folder stays listed for those of its parts that have snapshots."""
    names = {plain_name(volume.name) for volume in volumes}
    entries = {
        name: entry
        for name, entry in mounted.items()
        if any(mounts.is_within(own, plain_name(name)) for own in names)
    }
    copies = [source for source in sources if names & {plain_name(source.volume), source.path}]
    result = restores.plan(request, entries, nodes, copies)
    if result.errors:
        raise RecoveryError("\n".join(result.errors))
    # A folder that is only listed may match a snapshot of the volume that is bound to it.
    hosts = {
        host: [entry for entry in planned if plain_name(entry["name"]) in names]
        for host, planned in result.hosts.items()
    }
    return replace(result, hosts={host: planned for host, planned in hosts.items() if planned})


def _items(
    volume: Volume, fill: Fill, seen: Mapping[str, Seen], rules: Rules, times: Mapping[str, int]
) -> list[Item]:
    by_host = {host: copy.source for host, copy in seen.items() if copy.is_own(rules.own_since)}
    for host, entries in fill.hosts.items():
        for entry in entries:
            if entry["name"] == volume.name:
                by_host[host] = entry["source"]
    if not by_host:
        return [Item(volume.stack, volume.name, NOT_RESTORED if volume.has_backup else NO_BACKUP)]
    snapshots = sorted(set(by_host.values()))
    return [Item(volume.stack, volume.name, RESTORED, times.get(id_), id_) for id_ in snapshots]
