# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Spread the backup commands of second projects, whose inventories may lack newer nodes."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from .timers import FOLDER


@dataclass(frozen=True)
class Commands:
    """A node's file for a stack. `time` is when the stack's project wrote it, in seconds."""

    stack: str
    text: str
    time: float


def path_of(stack: str) -> str:
    return f"{FOLDER}/stacks/{stack}.json"


def uneven(stacks: Iterable[str], files: Mapping[str, Mapping[str, str]]) -> list[str]:
    """Return the stacks whose files differ between nodes. `files` has each node's checksums."""
    return [name for name in stacks if len({own.get(path_of(name)) for own in files.values()}) > 1]


def newest(found: Iterable[Commands]) -> list[Commands]:
    return list({one.stack: one for one in sorted(found, key=lambda one: one.time)}.values())
