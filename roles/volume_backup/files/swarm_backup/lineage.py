"""Tell a volume that began empty from one that continues earlier data."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from urllib.parse import quote

from .places import LOOK_SECONDS, Place
from .repository import Snapshot
from .system import STATE, load, run
from .volumes import Volume, is_path, plain_name

MARK = "restored.json"  # module_utils/volumes/data_folders.py has the same name


def birth(folder: Path) -> int:
    """Return when a folder was created, or 0. A volume's CreatedAt changes with its content."""
    output = run(["stat", "-c", "%W", "--", str(folder)], LOOK_SECONDS)[1].strip()
    return int(output) if output.isdigit() else 0


def lineage_tags(volume: Volume, place: Place) -> str:
    """Return the further tags of a volume's snapshot, each after a comma."""
    if is_path(volume.name):
        mark = STATE / "restored" / quote(volume.name, safe="")[-200:]
    else:
        mark = Path(volume.mountpoint or volume.path).parent / MARK
    is_plain = volume.path == volume.mountpoint and not volume.mounted
    # A file is often replaced by a new one, and nodes may disagree about shared storage.
    has_birth = place.kind == "d" and not (volume.shared or volume.mounted)
    born = birth(mark.parent if is_plain else Path(place.path)) if has_birth else 0
    try:
        restored = int(load(mark).get("time", 0))
    except (OSError, ValueError):  # a power loss can leave half a mark
        restored = 0
    return f",born={born},restored={restored},empty={int(place.empty)}"


def awaited(snapshots: Sequence[Snapshot]) -> list[Snapshot]:
    """Return each last snapshot of data that a later copy of its volume has not received.

    module_utils/backup/snapshot_choice.py takes such a snapshot, or asks.
    """
    lines: dict[str, dict[tuple[str, str, int, int], Snapshot]] = {}
    for one in snapshots:
        key = (one.cluster, one.host, one.born, one.restored)
        lines.setdefault(plain_name(one.volume), {})[key] = one
    return [
        last
        for heads in lines.values()
        for last in heads.values()
        if not last.empty and any(_has_missed(other, last) for other in heads.values())
    ]


def _has_missed(later: Snapshot, last: Snapshot) -> bool:
    """Whether `later` is of a newer copy than `last`, and was not restored since `last`."""
    if later.cluster != last.cluster:
        is_newer = later.joined > last.joined
    else:
        is_newer = later.born > (last.born or last.time)
    is_same_folder = later.born and (later.host, later.born) == (last.host, last.born)
    return is_newer and (later.empty or not is_same_folder) and later.restored < last.time
