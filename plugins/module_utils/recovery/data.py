# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide which volumes and host folders a recovery restores. A path counts as a volume's name."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum

from ..backup.restores import is_path, plain_name
from ..engine.recovery_record import Record
from ..model.api import Api
from ..stackfile import mounts
from .plan import RecoveryError


class Existing(str, Enum):
    """What happens to data that a server has, and that this recovery has not put there."""

    ASK = ""
    KEEP = "keep"
    REPLACE = "replace"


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


@dataclass(frozen=True)
class Seen:
    """A volume on one node. `source` and `restored` are the ID and time of its last restore."""

    has_data: bool = False
    is_remote: bool = False
    is_unfinished: bool = False
    source: str = ""
    restored: float = 0

    def is_restored(self, record: Record) -> bool:
        return self.restored >= record.began

    def is_foreign(self, record: Record) -> bool:
        """Whether it has data that may be newer than the backup."""
        return self.has_data and not (self.is_unfinished or self.is_restored(record))


@dataclass(frozen=True)
class Work:
    """The runs of volume_restore.yml as their extra variables, and the volumes that stay."""

    runs: list[dict[str, str]] = field(default_factory=list)
    kept: list[str] = field(default_factory=list)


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


def plan(
    record: Record,
    volumes: Sequence[Volume],
    seen: Mapping[str, Mapping[str, Seen]],
    existing: Existing = Existing.ASK,
) -> Work:
    """`seen` is by volume and host. Raises RecoveryError if the user has to choose."""
    saved = [one for one in volumes if one.has_backup]
    kept, doubtful = [], []
    for volume in saved:
        holders = {h: one for h, one in seen.get(volume.name, {}).items() if one.is_foreign(record)}
        # Production may still use storage that is not on the rehearsal's own disks.
        is_shared = record.is_rehearsal and any(one.is_remote for one in holders.values())
        if holders and (is_shared or existing is Existing.KEEP):
            kept.append(volume.name)
        elif holders and existing is Existing.ASK:
            doubtful.append(f"{volume.name} on {', '.join(holders)}")
    if doubtful:
        raise RecoveryError(
            f"These have data already, which may be newer than the backup: {'; '.join(doubtful)}. "
            "To start with that data, add -e existing=keep. To set it aside and restore the "
            "backup, add -e existing=replace."
        )
    # An earlier restore from the same snapshot may have been written to since.
    again = {"again": "true"} if record.replaces or existing is Existing.REPLACE else {}
    runs: list[dict[str, str]] = []
    for stack in dict.fromkeys(one.stack for one in saved):
        names = [one.name for one in saved if one.stack == stack]
        # A stack may also mount a kept volume that is listed with another stack.
        parts = [{"volume": name} for name in names if name not in kept] if kept else [{}]
        runs += [{"stack": stack, **part, **again} for part in parts]
    return Work(runs, kept)
