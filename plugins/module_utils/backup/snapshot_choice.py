# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose the snapshot that a volume gets, when several clusters or volumes have had its name.

A series is the snapshots of one volume on one host of one cluster, from its creation or a restore
to the next restore. A series is blank if it began empty although earlier data had a backup.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

from ..model.times import shown_time

# For so long, a new swarm counts as the replacement of a lost one that still awaits its data.
RECOVERY_SECONDS = 7 * 86400
# A volume's first snapshot belongs to the backup of a dump that is at most so much older.
FIRST_BACKUP_SECONDS = 1800
SHARED_HOST = "shared-storage"
THIS, UNTAGGED = "this", "untagged"


@dataclass(frozen=True)
class Source:
    """One copy of a volume: a snapshot, or with `file` a member of the archive `id`.

    `host` is the host name of its node, and `used` when a container last used it there. A
    snapshot also has a `stack`, and the real `path` that was read.

    Its `cluster` has used the repository since `joined`. The volume was created at `born`, and got
    earlier data at `restored`; 0 is unknown or never. Only a `tagged` snapshot records these.
    A release that took the snapshot before its jobs has its number in `before`.
    """

    id: str
    volume: str
    host: str
    time: int
    used: int
    file: str = ""
    stack: str = ""
    path: str = ""
    is_dump: bool = False
    cluster: str = ""
    joined: float = 0
    born: int = 0
    restored: int = 0
    empty: bool = False
    tagged: bool = False
    before: int = 0

    def __str__(self) -> str:
        if self.file:
            return f"{self.id} ({self.host})"
        kind = "the dump in snapshot" if self.is_dump else "snapshot"
        return f"{kind} {self.id[:8]} ({shown_time(self.time)} UTC, {self.host})"


@dataclass(frozen=True)
class Target:
    """The volume that gets the data, and its swarm.

    Its last restore was from the snapshot `source`, at `restored`. Clusters that began to use the
    repository after `joined` are never chosen. With `is_timed`, the user has named a time.
    """

    cluster: str
    joined: float
    founded: float
    host: str
    created: float | None = None
    source: str = ""
    restored: float = 0
    is_timed: bool = False


@dataclass(frozen=True)
class Choice:
    """The snapshot and a remark. Without a snapshot, `text` says what the user has to decide."""

    source: Source | None
    text: str = ""


@dataclass(frozen=True)
class _Series:
    """`head` is its newest snapshot."""

    head: Source
    began: int
    ids: frozenset[str]
    is_empty: bool


def cluster_name(cluster: str, own: str) -> str:
    """Return the name that lists print for a cluster, and that from_cluster takes."""
    return THIS if cluster == own else cluster[:8] or UNTAGGED


def is_of(source: Source, name: str, own: str) -> bool:
    """Whether a snapshot is of the cluster that from_cluster names."""
    if name in (THIS, UNTAGGED):
        return source.cluster == (own if name == THIS else "")
    return source.cluster.startswith(name)


def choose(ranked: Sequence[Source], target: Target) -> Choice:
    """Choose among the snapshots of one volume name; the last of `ranked` was used last."""
    every = _series(ranked, target)
    series = [one for one in every if one.head.joined <= target.joined]
    series = [one for one in series if not _has_survived(one, series, target)]
    blank = [one for one in series if any(_is_before(other, one) for other in series)]
    series = _undecided(series, blank, target)
    series = [one for one in series if not one.is_empty] or series[-1:]
    data = [one for one in series if one not in blank or target.source in one.ids]
    if not series or _has_rivals(data, target):
        return _question(series or every, blank, target)
    best = (data or series)[-1]
    for other in (one for one in series if one not in data and one is not best):
        head = other.head
        is_own = head.cluster == target.cluster
        is_young = not target.is_timed and head.time <= target.founded + RECOVERY_SECONDS
        if head.cluster == best.head.cluster and target.is_timed:
            best = max(best, other, key=series.index)
        elif is_own and is_young and best.head.cluster != target.cluster:
            continue
        elif is_own and not head.tagged:  # nothing tells whether its volume began empty
            best = other
        else:
            return _question(series, blank, target)
    return Choice(best.head, _remark(best.head, [one.head for one in every], target))


def _series(ranked: Sequence[Source], target: Target) -> list[_Series]:
    """Group the snapshots, in the order of each series' last one."""
    # Only the node that restored shared storage has its mark, and old snapshots have no such tag.
    marks = {(one.cluster, one.host, one.restored) for one in ranked if not one.born}
    marks |= {(target.cluster, host, int(target.restored)) for host in (target.host, SHARED_HOST)}
    groups: dict[tuple[str, str, int, int], list[Source]] = {}
    for one in ranked:
        past = [at for *where, at in marks if where == [one.cluster, one.host] and at < one.time]
        restored = one.restored if one.born else max([one.restored, *past])
        key = (one.cluster, one.host, one.born, restored)
        groups[key] = groups.pop(key, [])
        groups[key].append(replace(one, restored=restored))
    return [
        _Series(
            group[-1],
            group[0].born or min(one.time for one in group),
            frozenset(one.id for one in group),
            all(one.empty for one in group),
        )
        for group in groups.values()
    ]


def _has_survived(old: _Series, series: Sequence[_Series], target: Target) -> bool:
    """Whether a later swarm has gone on with the very volume of this series."""
    head = old.head
    later = [one.head for one in series if one.head.joined > head.joined]
    if head.born:  # an empty folder of that age may come from the machine's image
        return any((one.host, one.born) == (head.host, head.born) for one in later if not one.empty)
    is_old = target.created is not None and target.created < target.founded
    is_continued = any(one.cluster == target.cluster for one in later)
    return is_old and is_continued and not head.tagged and head.time < target.founded


def _is_before(earlier: _Series, later: _Series) -> bool:
    """Whether `later` is blank because of `earlier`."""
    if earlier.is_empty or later.head.restored:
        return False
    if earlier.head.cluster != later.head.cluster:
        return earlier.head.joined < later.head.joined
    return earlier.began < later.head.born


def _undecided(
    series: Sequence[_Series], blank: Sequence[_Series], target: Target
) -> list[_Series]:
    """Drop each series that had ended when someone chose other data for the volume."""
    heads = [one.head for one in series]
    has_backup = any(one.cluster == target.cluster and one.time > target.restored for one in heads)
    origin = next((one for one in series if target.source in one.ids and not has_backup), None)

    def is_replaced(one: _Series) -> bool:
        head = one.head
        is_other = origin and (one in blank or head.cluster != origin.head.cluster)
        if is_other and head.time < target.restored:
            return True
        return any(new.restored > head.time and new.joined >= head.joined for new in heads)

    return [one for one in series if one is origin or not is_replaced(one)]


def _has_rivals(data: Sequence[_Series], target: Target) -> bool:
    """Whether several clusters have data, or two machines with one name in one cluster."""
    folders = {(one.head.host, one.head.born) for one in data if one.head.born}
    has_twins = len(folders) > len({host for host, _born in folders}) and not target.is_timed
    return has_twins or len({one.head.cluster for one in data}) > 1


def _question(series: Sequence[_Series], blank: Sequence[_Series], target: Target) -> Choice:
    offers = [
        f"{one.head} of {_whose(one.head, target)}"
        + (", whose volume began without the earlier data" if one in blank else "")
        for one in series
    ]
    clusters = {one.head.cluster for one in series}
    whole = (
        "the time to restore to, with -e snapshot=TIME"
        if len(clusters) == 1 and series[0].head.joined <= target.joined
        else "the cluster, with -e from_cluster="
        + " or ".join(sorted(cluster_name(one, target.cluster) for one in clusters))
    )
    return Choice(
        None,
        f"choose its backup: {'; or '.join(offers)}. Name one with -e snapshot=ID, or for all "
        f"volumes {whole}.",
    )


def _whose(source: Source, target: Target) -> str:
    name = cluster_name(source.cluster, target.cluster)
    return {THIS: "this cluster", UNTAGGED: "an untagged cluster"}.get(name, f"the cluster {name}")


def _remark(chosen: Source, heads: Sequence[Source], target: Target) -> str:
    """Name another cluster that the data is from, and a newer or needed snapshot that is not."""
    passed = [
        one
        for one in heads
        if one.time > chosen.time or (one.cluster != chosen.cluster and not chosen.restored)
        if one.cluster != chosen.cluster or one.empty
    ]
    texts = (
        []
        if chosen.cluster == target.cluster
        else [f"it gets the data of {_whose(chosen, target)}."]
    )
    if other := max(passed, key=lambda one: one.time, default=None):
        kind = "the empty backup" if other.empty else "the last backup"
        texts.append(f"For {kind} of {_whose(other, target)}, add -e snapshot={other.id[:8]}.")
    text = " ".join(texts)
    return text[:1].lower() + text[1:]


def until(sources: Sequence[Source], end: int) -> list[Source]:
    """Return the snapshots up to a time, and the files of a backup that was running then.

    A backup saves the files after the dumps. With older ones, rows would name missing files.
    """
    earlier = [one for one in sources if one.time <= end]
    later = sorted((one for one in sources if one.time > end), key=lambda one: one.time)
    dumps: dict[tuple[str, str], Source] = {}
    last: dict[tuple[str, str, str], int] = {}
    for one in sorted(earlier, key=lambda one: one.time):
        last[one.cluster, one.host, one.volume] = one.time
        if one.is_dump:
            dumps[one.cluster, one.stack] = one
    for one in later:
        if not (dump := dumps.get((one.cluster, one.stack))):
            continue
        key = one.cluster, one.host, one.volume
        if one.volume == dump.volume:  # the next backup has begun
            del dumps[one.cluster, one.stack]
        elif not one.is_dump:
            before = last.get(key, dump.time - FIRST_BACKUP_SECONDS)
            if one.time - dump.time < dump.time - before:
                earlier.append(one)
            last[key] = one.time
    return earlier
