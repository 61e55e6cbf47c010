# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide whether a node may create the PostgreSQL cluster.

A member never decides that itself, because it cannot tell empty peers from unreachable ones. It
waits for markers in its volume; stacks/postgres/image/pgcluster/system.py has the same names.
"""

from __future__ import annotations

import os
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

VOLUME = "postgres_pgcluster"
USER = 999
CREATE_ETCD, CREATE_POSTGRES = "create-etcd", "create-postgres"
CATCH_UP = "catch-up"  # the member compares its disk with the repository, and takes the newer data
TAKE_OVER = "take-over"  # a new cluster may continue the backups that its repository has
# These take as long as the data needs. Others would wait for ever for a synchronous replica.
LONG_COMMANDS = ("backup", "drill", "restore", "restore_all", "load")
CONFIRM = "ansible-playbook site.yml -e data=lost"


class SeedError(Exception):
    """The cluster may not be created; the message is for the user."""


@dataclass(frozen=True)
class Disk:
    """Whether a node has, or is about to create, each state. `voters` is etcd's last known size.

    `is_unconfirmed`: it is about to create the database, but not from the repository's backups.
    """

    postgres: bool = False
    etcd: bool = False
    voters: int = 0
    is_unconfirmed: bool = False


@dataclass(frozen=True)
class Seed:
    """The markers to write on a node. Without a node there is nothing to do."""

    node: str = ""
    markers: list[str] = field(default_factory=list)


def read_disk(volume: Path) -> Disk:
    voters = volume / "voters"
    return Disk(
        postgres=(volume / CREATE_POSTGRES).exists() or (volume / "postgres/base").exists(),
        etcd=(volume / CREATE_ETCD).exists() or (volume / "etcd/member/wal").exists(),
        voters=int(voters.read_text() or 0) if voters.exists() else 0,
        is_unconfirmed=(volume / CREATE_POSTGRES).exists() and not (volume / TAKE_OVER).exists(),
    )


def write_markers(volume: Path, markers: Collection[str]) -> None:
    os.chown(volume, USER, USER)
    for name in markers:
        (volume / name).touch()
    (volume / "voters").unlink(missing_ok=True)


def plan_seed(
    disks: Mapping[str, Disk | None], members: Sequence[str], was_released: bool, accepts_loss: bool
) -> Seed:
    """Return where to create the cluster. `disks` has all nodes, with None for unreachable ones."""
    known = {name: disk for name, disk in disks.items() if disk is not None}
    holders = [name for name, disk in known.items() if disk.postgres]
    confirmation = [TAKE_OVER] if accepts_loss else []
    if unknown := [name for name in disks if name not in known]:
        if holders:
            return Seed()
        raise SeedError(
            f"PostgreSQL's data may be on {', '.join(unknown)}, which this run did not reach. "
            "Start that node, or remove it with node_remove.yml."
        )
    if not holders:
        if was_released and not accepts_loss:
            raise SeedError(
                "No node has PostgreSQL's data any more. If this swarm is a copy of one that still "
                "runs, first move postgres_env.REPOSITORY to RESTORE_FROM. To restore the data "
                f"from the repository, or to start empty if that has no backup: {CONFIRM}"
            )
        if remains := [name for name in members if known[name].etcd]:
            raise SeedError(
                f"The volume {VOLUME} on {', '.join(remains)} has etcd's state, but no database. "
                "See 'Lost members' in docs/postgres.md."
            )
        return Seed(members[0], [*confirmation, CREATE_POSTGRES, CREATE_ETCD])
    survivors = [name for name in holders if name in members]
    if not survivors:
        raise SeedError(
            f"PostgreSQL's data is in the volume {VOLUME} on {', '.join(holders)}. Give that node "
            "the label postgres in the inventory."
        )
    survivor, *others = survivors
    disk = known[survivor]
    has_peers = any(known[name].etcd for name in members if name != survivor)
    if others or has_peers or (disk.etcd and disk.voters < 2):
        is_waiting = disk.is_unconfirmed and not others
        return Seed(survivor, confirmation) if is_waiting and confirmation else Seed()
    if disk.voters > 1 and not accepts_loss:
        raise SeedError(
            f"Only {survivor} still has PostgreSQL's data, and it may lack the last commits. To "
            f"continue from its copy, or from the repository if that is newer: {CONFIRM}"
        )
    return Seed(survivor, [*confirmation, CATCH_UP, CREATE_ETCD])
