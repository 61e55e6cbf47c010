"""Positions in the WAL, and the timelines that lead to one another."""

from __future__ import annotations

from dataclasses import dataclass


def lsn(text: str) -> int:
    high, low = text.split("/")
    return int(high, 16) << 32 | int(low, 16)


def timeline_of(segment: str) -> int:
    return int(segment[:8], 16)


@dataclass(frozen=True)
class Position:
    """The end of some data's WAL."""

    timeline: int
    lsn: int


@dataclass(frozen=True)
class Lineage:
    """A timeline, and for each of its ancestors the position at which it was left."""

    timeline: int
    forks: dict[int, int]

    @classmethod
    def parse(cls, timeline: int, history: str) -> Lineage:
        """Read the text of PostgreSQL's file TIMELINE.history."""
        rows = [line.split() for line in history.splitlines() if line[:1].isdigit()]
        ends = [lsn(row[1]) for row in rows]
        # After a restore to a time before a failover, the file still lists that failover.
        return cls(timeline, {int(row[0]): min(ends[index:]) for index, row in enumerate(rows)})

    def contains(self, end: Position) -> bool:
        """Return whether data that ends there can be replayed into this timeline."""
        return end.timeline == self.timeline or end.lsn <= self.forks.get(end.timeline, -1)
