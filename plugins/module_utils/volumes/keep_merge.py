# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Merge the files of several sources into a volume, on their nodes.

Each node first exports its sources into a scratch volume, with one folder for each source. The
containers and saved copies stay as they are, so an interrupted merge can be repeated. The functions
raise EngineError, OSError and TarError.
"""

from __future__ import annotations

import json
import os
import posixpath
import shutil
import stat
import time
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cache
from pathlib import Path

from ..engine.client import Engine
from ..engine.host import STACK_LABEL
from ..model.api import Api
from ..model.codec import decode, encode
from . import container_copy, folders, keep_conflicts, saved_copies
from .data_folders import command, is_plain
from .keep_conflicts import FOLDER, JOURNALS, VOLUME, Comparison, Listing
from .keep_model import SCRATCH, Mark, Merge, Part, RejectedError

# This file lies beside the volume's data, so that it is removed with the volume.
MARK = "kept.json"
MOST_NAMED = 6


def read_mark(volume: Api) -> Mark | None:
    mark = Path(volume["Mountpoint"]).with_name(MARK)
    return decode(Mark, json.loads(mark.read_text("utf-8"))) if mark.is_file() else None


def _paths_of(part: Part) -> list[str]:
    """Return the paths to copy. A file among the sources takes its journals along."""
    return [entry + end for entry in part.entries for end in ("", *JOURNALS)] or [part.folder]


def _saved_paths(part: Part) -> Iterator[Path]:
    root = Path(part.saved, saved_copies.FILES).resolve()
    for path in (root / name.lstrip("/") for name in _paths_of(part)):
        if path.resolve() != path:
            raise RejectedError(f"{path} leads through a link, so it cannot be merged.")
        if path.exists():
            yield path


def listing_of(engine: Engine, part: Part) -> Listing:
    """List what a source would bring into the volume."""
    if part.container:
        inspected = engine.get(f"/containers/{part.container}/json")
        files = container_copy.files_of(engine, inspected)
        listings = [
            keep_conflicts.of_container(files, path, not part.entries) for path in _paths_of(part)
        ]
    else:
        listings = [_saved_listing(path, not part.entries) for path in _saved_paths(part)]
    digests = {path: digest for listing in listings for path, digest in listing.digests.items()}
    return Listing(digests, [path for listing in listings for path in listing.databases])


def _saved_listing(path: Path, is_content: bool) -> Listing:
    inner = list(keep_conflicts.paths_in(path)) if path.is_dir() else []
    if is_content:
        return keep_conflicts.of_paths(path, inner)
    return keep_conflicts.of_paths(path.parent, [path.name, *(f"{path.name}/{p}" for p in inner)])


def listings_of(engine: Engine, merge: Merge, node: str) -> dict[str, Listing]:
    """List a node's sources of a volume, and the volume itself if it is there."""
    listings = {part.source: listing_of(engine, part) for part in merge.parts if part.node == node}
    if merge.has_files and merge.node == node:
        data = Path(engine.get(f"/volumes/{merge.volume}")["Mountpoint"])
        listings[VOLUME] = keep_conflicts.of_paths(data, keep_conflicts.paths_in(data))
    return listings


def _scratch_volumes(engine: Engine, merge: Merge) -> list[Api]:
    volumes = engine.get("/volumes")["Volumes"] or ()
    return [volume for volume in volumes if volume["Name"].startswith(merge.volume + SCRATCH)]


def remove_scratch(engine: Engine, merge: Merge) -> None:
    for volume in _scratch_volumes(engine, merge):
        engine.delete(f"/volumes/{volume['Name']}")


def export(engine: Engine, merge: Merge, node: str) -> None:
    """Copy a node's sources into its scratch volume. Their tasks must have ended."""
    remove_scratch(engine, merge)
    if parts := [part for part in merge.parts if part.node == node]:
        scratch = engine.post("/volumes/create", {"Name": merge.scratch_of(node)})
        for part in parts:
            _export(engine, part, Path(scratch["Mountpoint"], part.source))


def _export(engine: Engine, part: Part, target: Path) -> None:
    fetched = target.with_name(".fetched")
    fetched.mkdir()
    if part.copy_volume:
        part = replace(
            part, container="", saved=engine.get(f"/volumes/{part.copy_volume}")["Mountpoint"]
        )
    if part.container:
        inspected = engine.get(f"/containers/{part.container}/json")
        for path in _paths_of(part):
            container_copy.fetch(engine, inspected, path, fetched)
    else:
        for saved in _saved_paths(part):
            command("cp", "--archive", "--link", str(saved), str(fetched))
    if not (first := min(fetched.iterdir(), default=None)):
        fetched.rmdir()
    elif part.entries:
        # The owner of the files must be able to create their journals.
        os.chown(fetched, first.lstat().st_uid, first.lstat().st_gid)
        fetched.chmod(0o755)
        fetched.rename(target)
    elif first.is_symlink() or not first.is_dir():
        raise RejectedError(f"{part.folder} is no folder. Name the folder that has the data.")
    else:
        first.rename(target)
        fetched.rmdir()


def fill(engine: Engine, stack: str, merge: Merge) -> list[str]:
    """Merge this node's scratch volumes into the volume, and return lines about the conflicts."""
    wanted = {"Name": merge.volume, "Labels": {STACK_LABEL: stack}}
    volume = engine.find(f"/volumes/{merge.volume}") or engine.post("/volumes/create", wanted)
    if not is_plain(volume):
        raise RejectedError(f"{merge.volume} is no plain local volume.")
    if users := engine.get("/containers/json", filters={"volume": [merge.volume]}):
        name = users[0]["Names"][0].lstrip("/")
        raise RejectedError(f"{name} uses {merge.volume}. Stop it first.")
    roots = {
        root.name: root
        for scratch in _scratch_volumes(engine, merge)
        for root in Path(scratch["Mountpoint"]).iterdir()
    }
    data = roots[VOLUME] = Path(volume["Mountpoint"])
    aside = f"{merge.volume}.conflicts.{time.strftime('%Y%m%dT%H%M%SZ', time.gmtime())}"

    @cache
    def aside_folder() -> Path:
        return Path(engine.post("/volumes/create", {"Name": aside})["Mountpoint"])

    losers = merged({name: roots[name] for name in merge.order if name in roots}, aside_folder)
    command("sync", "-f", str(data))
    _write_mark(volume, merge.parts)
    if not losers:
        return []
    named = ", ".join(losers[:MOST_NAMED]) + (" and more" if losers[MOST_NAMED:] else "")
    return [f"volume {merge.volume}: the other versions are set aside in {aside}: {named}."]


def _write_mark(volume: Api, parts: Sequence[Part]) -> None:
    """Note the merged containers, so that no later run brings deleted files back from them."""
    mark = read_mark(volume) or Mark()
    tasks = dict(mark.merged)
    for part in filter(lambda part: part.container, parts):
        tasks[part.source] = sorted({*tasks.get(part.source, ()), *_paths_of(part)})
    data = Path(volume["Mountpoint"])
    unfinished = data.with_name(f"{MARK}.part")
    unfinished.write_text(json.dumps(encode(replace(mark, merged=tasks))), "utf-8")
    unfinished.replace(data.with_name(MARK))
    command("sync", "-f", str(data))


def merged(roots: Mapping[str, Path], aside_folder: Callable[[], Path]) -> list[str]:
    """Move the files of all roots into the root VOLUME. An earlier root wins a conflict.

    Return the losing versions, by their paths in the folder that has them now.
    """
    paths = {source: list(keep_conflicts.paths_in(root)) for source, root in roots.items()}
    counts = Counter(path for own in paths.values() for path in own)
    shared = {path for path, count in counts.items() if count > 1}
    listings = {name: keep_conflicts.of_paths(roots[name], paths[name], shared) for name in roots}
    comparison, order, data = Comparison(listings), list(roots), roots[VOLUME]
    is_new = not paths[VOLUME] and data.stat().st_uid == 0
    losers: dict[str, None] = {}
    # The volume's losing files go first, which makes room for the winners.
    for source in sorted(roots, key=lambda name: name != VOLUME):
        if source != VOLUME:
            _take_owner(roots[source], data, is_new and not data.stat().st_mode & stat.S_IWOTH)
            is_new = False
        for path, digest in listings[source].digests.items():
            unit, file = comparison.unit_of(path), roots[source] / path
            winner = source if unit is None else comparison.winner(unit, order)
            if winner == source != VOLUME:
                _move(file, data / path, digest == FOLDER)
            elif unit is not None and not comparison.is_same(unit, source, winner):
                losers[posixpath.join(source, unit)] = None
                target = aside_folder() / source / path
                target.parent.mkdir(parents=True, exist_ok=True)
                # A losing folder moves as a whole, and its content has gone with it.
                if not os.path.lexists(target):
                    file.rename(target)
    return list(losers)


def _move(source: Path, target: Path, is_folder: bool) -> None:
    if is_folder:
        is_new = not target.exists()
        target.mkdir(exist_ok=True)
        _take_owner(source, target, is_new)
    else:
        source.rename(target)


def _take_owner(source: Path, target: Path, is_new: bool) -> None:
    """Give a folder its source's owner and mode. Root can write to another user's folder too."""
    wanted = source.stat()
    if is_new or (wanted.st_uid and not target.stat().st_uid):
        os.chown(target, wanted.st_uid, wanted.st_gid)
        shutil.copystat(source, target)


def _reduce_to_leftovers(volume: Api, folder: Path, parts: Sequence[Part]) -> bool:
    """Take the merged paths out of a saved copy if it also has leftovers, and return whether."""
    own = [part for part in parts if Path(part.saved) == folder]
    copy = saved_copies.read({**volume, "Mountpoint": str(folder)})
    paths = [path for part in own for path in _paths_of(part)]
    if not (copy and (leftovers := copy.leftovers_besides(paths))):
        return False
    replace(copy, paths=tuple(leftovers), size=0).write(folder)
    for path in (path for part in own for path in _saved_paths(part)):
        (shutil.rmtree if path.is_dir() else os.unlink)(path)
    return True


def clean_up(engine: Engine, merges: Sequence[Merge], node: str) -> list[str]:
    """Remove a node's scratch volumes and merged saved copies, and return lines about those."""
    for merge in merges:
        remove_scratch(engine, merge)
    parts = [part for merge in merges for part in merge.parts if part.node == node]
    saved, temporary = {Path(part.saved) for part in parts}, {part.copy_volume for part in parts}
    lines = []
    for volume in engine.get("/volumes")["Volumes"] or ():
        data = Path(volume["Mountpoint"])
        own = [folder for folder in saved if data in (folder, folder.parent)]
        reduced = [folder for folder in own if _reduce_to_leftovers(volume, folder, parts)]
        if data in reduced:
            lines.append(f"The saved copy {volume['Name']} is merged, and keeps its other files.")
            continue
        restored = [folder for folder in own if folder != data and folder not in reduced]
        for folder in restored:
            with suppress(FileNotFoundError):
                (folder / saved_copies.MANIFEST).unlink()
                shutil.rmtree(folder)
        if data in saved or (restored and folders.is_empty(str(data))):
            engine.delete(f"/volumes/{volume['Name']}")
            lines.append(f"The saved copy {volume['Name']} is merged, and was removed.")
        elif volume["Name"] in temporary:
            engine.delete(f"/volumes/{volume['Name']}")
    return lines
