# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""List the volumes and host folders that a recovery restores. A path counts as a volume's name."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from ..backup.restores import is_path, plain_name
from ..model.api import Api
from ..stackfile import mounts


@dataclass(frozen=True)
class Volume:
    """Data that a stack mounts. `nodes` are the IDs of those that may run its `services`.

    `create` is the engine's request that creates it, and None for a path or unknown options.
    """

    stack: str
    name: str
    has_backup: bool
    has_dump: bool = False
    services: Sequence[str] = ()
    nodes: Sequence[str] = ()
    is_remote: bool = False
    create: Api | None = None
    path: str = ""  # the host folder that a volume is bound to


@dataclass(frozen=True)
class Seen:
    """A volume on one node. `source` and `restored` are the ID and time of its last restore."""

    has_data: bool = False
    is_remote: bool = False
    is_unfinished: bool = False
    source: str = ""
    restored: float = 0

    def is_own(self, since: float) -> bool:
        """Whether it was restored after that time."""
        return bool(self.restored) and self.restored >= since

    def is_foreign(self, since: float) -> bool:
        """Whether it has data that may be newer than the backup."""
        return self.has_data and not (self.is_unfinished or self.is_own(since))


def seen_by_volume(results: Mapping[str, Api]) -> dict[str, dict[str, Seen]]:
    """Return each volume's state by host, from the hosts' results of _recovery_data."""
    seen: dict[str, dict[str, Seen]] = {}
    for host, result in results.items():
        for name, state in result["seen"].items():
            seen.setdefault(name, {})[host] = Seen(**state)
    return seen


def volumes_of(stacks: Iterable[str], mounted: Api, snapshots: Sequence[Api]) -> list[Volume]:
    """Return what the stacks write to, from the results of _volume_backup_info."""
    found: dict[str, Volume] = {}
    for stack in stacks:
        for name, entry in sorted(mounted.items()):
            users = [one for one in entry["users"] if stack in one["stacks"]]
            writes = not is_path(name) or not all(one["read_only"] for one in users)
            if not (users and writes) or mounts.SYSTEM.fullmatch(entry["path"]):
                continue
            for own, copies in _copies(stack, name, snapshots).items():
                volume = Volume(
                    stack,
                    own,
                    has_backup=bool(copies),
                    has_dump=any(one.get("dump") for one in copies),
                    services=sorted({service for one in users for service in one["services"]}),
                    nodes=sorted({node for one in users for node in one["eligible"]}),
                    is_remote=entry["remote"],
                    create=entry["create"] if entry["driver"] == "local" and own == name else None,
                    path=entry["path"],
                )
                found.setdefault(own, volume)
    return list(found.values())


def _copies(stack: str, name: str, snapshots: Sequence[Api]) -> dict[str, list[Api]]:
    """Return the snapshots of a mount by name. A folder may have only those of its parts."""
    own = [one for one in snapshots if plain_name(name) in (plain_name(one["volume"]), one["path"])]
    parts: dict[str, list[Api]] = {}
    for one in snapshots if is_path(name) else ():
        if one["stack"] == stack and one not in own and mounts.is_within(one["volume"], name):
            parts.setdefault(one["volume"], []).append(one)
    return {name: own, **parts} if own or not parts else parts
