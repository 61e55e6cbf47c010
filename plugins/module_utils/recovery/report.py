# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Describe the end of a recovery: the age of each item, and what other projects have left."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass

from ..credential.plan import CLUSTER_FILE, REGISTRY
from ..engine.recovery_record import Record
from ..model.api import Api
from ..model.text import table_lines
from ..model.times import shown_time
from ..model.units import duration_text
from ..stackfile.postgres_proxy import POSTGRES
from .data import Seen, Volume
from .plan import COMMAND

RESTORED, NOT_RESTORED, NO_BACKUP = "restored", "not restored", "no backup"
OTHER_CLONES = (
    "Other clones of this project need these hosts' addresses too, and must remove the file "
    f"{CLUSTER_FILE} from their credentials folder."
)


@dataclass(frozen=True)
class Item:
    """Data of a stack. `time` is that of its snapshot or last commit, in seconds since 1970."""

    stack: str
    name: str
    state: str
    time: int | None = None
    snapshot: str = ""


def items(
    record: Record,
    volumes: Sequence[Volume],
    seen: Mapping[str, Mapping[str, Seen]],
    snapshots: Sequence[Api],
) -> list[Item]:
    """Return an item for each volume, and for each further snapshot that a node has got."""
    times, found = {one["id"]: one["time"] for one in snapshots}, []
    for volume in volumes:
        marks = seen.get(volume.name, {}).values()
        sources = sorted({one.source for one in marks if one.is_own(record.start)})
        found += [Item(volume.stack, volume.name, RESTORED, times.get(one), one) for one in sources]
        state = NOT_RESTORED if volume.has_backup else NO_BACKUP
        found += [] if sources else [Item(volume.stack, volume.name, state)]
    return found


def waiting(
    record: Record, running: Collection[str], snapshots: Sequence[Api], databases: Collection[str]
) -> dict[str, int | None]:
    """Return the stacks that have backups and do not run, with their last snapshots' times."""
    here = {*record.ready, *running, "", REGISTRY, POSTGRES}
    newest = {one["stack"]: one["time"] for one in sorted(snapshots, key=lambda one: one["time"])}
    # A database is called STACK_KEY, and a copy that a restore has kept ends with ~TIME.
    users = {
        name.rpartition("_")[0]
        for name in databases
        if "~" not in name and not any(name.startswith(f"{one}_") for one in (*here, *newest))
    }
    return {stack: newest.get(stack) for stack in sorted({*record.backed_up, *users} - here)}


def _age(time: int | None, now: float) -> str:
    return "" if time is None else f"{duration_text(now - time)} old ({shown_time(time)} UTC)"


def table(found: Sequence[Item], now: float) -> list[str]:
    return table_lines(
        [[item.stack, item.name, item.state, _age(item.time, now)] for item in found]
    )


def lines(
    record: Record, found: Sequence[Item], others: Mapping[str, int | None], now: float
) -> list[str]:
    result = table(found, now)
    if others:
        option = " -e rehearsal=true" if record.is_rehearsal else ""
        result.append("These stacks have backups, and are of other projects or were removed:")
        result += table_lines([[f"  {stack}", _age(time, now)] for stack, time in others.items()])
        advice = "In each other project, give the inventory these hosts' addresses, and run"
        result.append(f"{advice}: {COMMAND}{option}")
    if record.is_rehearsal:
        return [*result, "This swarm stays a rehearsal, and makes no backups."]
    return [*result, OTHER_CLONES]
