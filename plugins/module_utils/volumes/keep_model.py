# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The facts and the plan of `volume keep`, which pass between the nodes and the controller."""

from __future__ import annotations

import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from ..stackfile.mounts import Mount
from .saved_copies import SavedPath

# The first of these folders that is free, or a volume, is advised for files among the sources.
NEW_FOLDERS = ("/data", "/var/lib/app-data")
SCRATCH = ".keeping."  # follows a volume's name in those of its scratch volumes


class RejectedError(Exception):
    """The data cannot be kept in this way; the message is meant for the operator."""


@dataclass(frozen=True)
class Source:
    """A task's `container`, or the `saved` copy in a folder of the node. The container is newer.

    `id` is the start of the task's ID, or names a copy from a backup. `ended` is the time of the
    task's end or of the copy, and 0 while the task runs. `mounted` has the container's mount
    points, and `used` those of the inspected paths that cannot get a volume.
    """

    id: str
    service: str
    node: str
    created: float
    ended: float = 0
    container: str = ""
    saved: str = ""
    items: Sequence[SavedPath] = ()
    mounted: Sequence[str] = ()
    used: Sequence[str] = ()

    def describe(self) -> str:
        shown = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(self.ended))
        state = f"ended {shown}" if self.container else f"saved {shown}"
        return f"{self.id} ({self.service} on {self.node}, {state if self.ended else 'running'})"


@dataclass(frozen=True)
class Mark:
    """What `volume keep` has put into a volume: the paths that it has `merged`, by source.

    Version 1 noted only the `time` of its copy, which `is_final` if the task had ended.
    """

    merged: Mapping[str, Sequence[str]] = field(default_factory=dict)
    time: float = 0
    is_final: bool = False


@dataclass(frozen=True)
class Node:
    """A node's free bytes, its volumes with files, and the marks of volumes by their names."""

    free: int
    with_files: Sequence[str] = ()
    marks: Mapping[str, Mark] = field(default_factory=dict)


@dataclass(frozen=True)
class Service:
    """`declared` are its mounts in the stack file, and `mounted` its volumes in Swarm.

    `dropped` are the host folders that it mounts only under Compose, and `siblings` run the same
    image. `can_halt` is false for a job, and for a service that Swarm does not have.
    """

    name: str
    declared: Sequence[Mount] = ()
    mounted: Sequence[str] = ()
    dropped: Sequence[Mount] = ()
    siblings: Sequence[str] = ()
    disposable: Sequence[str] = ()
    can_halt: bool = True
    is_halted: bool = False


@dataclass(frozen=True)
class Part:
    """A source gives the content of `folder`, or else the paths in `entries` under their names.

    An ended task is first saved in `copy_volume`: the stop adds a task to Swarm's history,
    which then deletes the oldest container.
    """

    source: str
    node: str
    container: str
    saved: str
    folder: str
    entries: Sequence[str] = ()
    size: int = 0
    copy_volume: str = ""


@dataclass(frozen=True)
class Merge:
    """The sources of one volume. In a conflict, the first of `order` wins.

    `node` gets the volume unless another node has its pin. It `has_files` there already.
    """

    volume: str
    node: str
    parts: Sequence[Part]
    order: Sequence[str]
    has_files: bool = False

    @property
    def senders(self) -> list[str]:
        """The nodes that have sources."""
        return sorted({part.node for part in self.parts})

    def scratch_of(self, node: str) -> str:
        """Return the volume in which a node's sources wait for the merge."""
        return f"{self.volume}{SCRATCH}{self.senders.index(node)}"


@dataclass(frozen=True)
class Transfer:
    """A scratch volume that one node sends to another."""

    sender: str
    receiver: str
    volume: str
    size: int


@dataclass(frozen=True)
class Addition:
    """A mount that the stack file lacks. `key` is the volume's name in that file."""

    service: str
    key: str
    folder: str
    read_only: bool = False


@dataclass
class Plan:
    """The release makes the `merges`, once the `services` have stopped.

    `moves` has the new paths of the files among the sources of the service `moved`, and `copied`
    the paths that each service keeps. With `advice`, the user must change the application first,
    and nothing is released.
    """

    services: list[str] = field(default_factory=list)
    halts_first: bool = False
    merges: list[Merge] = field(default_factory=list)
    added: list[Addition] = field(default_factory=list)
    moved: str = ""
    moves: dict[str, str] = field(default_factory=dict)
    copied: dict[str, list[str]] = field(default_factory=dict)
    advice: list[str] = field(default_factory=list)
    releases: bool = False
    is_first_release: bool = False
    lines: list[str] = field(default_factory=list)
