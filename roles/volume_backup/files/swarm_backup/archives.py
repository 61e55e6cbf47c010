"""Give an archive the backup's dumps and SQLite copies in place of running databases' files.

Both commands work without a configuration. module_utils/backup/archive_dumps.py calls them.
"""

from __future__ import annotations

import contextlib
import shutil
from dataclasses import dataclass, field
from pathlib import Path

from . import sqlite, sqlite_files
from .capacity import need_space, watched
from .databases import Database, NoDumpError, Server
from .dumps import dumped, empty_like, load_saved, running_database
from .engine import docker
from .system import BackupError

SECONDS = 3600  # for a silent dump, and for a server's start


@dataclass
class Substitutes:
    """`replaced` has what the archive takes for a path in the volume; "" is nothing.

    `dump` is the folder of a dump that a restore must load. `problems` says why a database has
    no substitute.
    """

    replaced: dict[str, str] = field(default_factory=dict)
    dump: str = ""
    problems: list[str] = field(default_factory=list)


def substitutes(volume: str, root: Path, folder: Path) -> Substitutes:
    """Write the substitutes for the volume at `root` into an empty folder."""
    result = Substitutes()
    if database := running_database(volume, root):
        try:
            with contextlib.suppress(NoDumpError):
                result = _of_server(database, volume, root, folder)
        except (BackupError, OSError) as error:
            for leftover in folder.iterdir():
                shutil.rmtree(leftover)
            result.problems.append(f"{database.server.service} got no dump: {error}")
    skipped = [root / path for path in result.replaced]
    for number, file in enumerate(sqlite_files.find(root, skipped)):
        name, copy = str(file.relative_to(root)), folder / f"sqlite-{number}"
        try:
            if sqlite.copy_of(file, copy, is_remote=False):
                result.replaced[name] = str(copy)
                result.replaced |= {name + suffix: "" for suffix in sqlite_files.SIDE_FILES}
        except (BackupError, OSError) as error:
            result.problems.append(f"the SQLite database {name} got no consistent copy: {error}")
    return result


def _of_server(database: Database, volume: str, root: Path, folder: Path) -> Substitutes:
    """Dump a server and load that dump, so that no archive has one that a restore cannot use."""
    saved, loaded, empty = folder / "dump", folder / "loaded", folder / "empty"
    server = database.server
    data = server.folder(root)
    with dumped(database, root, SECONDS) as dump:
        if dump.folder.stat().st_dev != folder.stat().st_dev:
            need_space(
                sum(size for _path, size in sqlite_files.files_below(dump.folder, ())), folder
            )
        saved.mkdir(mode=0o700)
        for entry in dump.folder.iterdir():
            shutil.move(str(entry), saved)
    empty_like(root, data, loaded)
    with watched(folder):
        load_saved(saved, loaded, volume, SECONDS, trial=True)
    name = str(data.relative_to(root))
    if not _is_public(server):
        # A new cluster loads its volumes before it has a registry or a login.
        shutil.rmtree(saved)
        return Substitutes({name: str(server.folder(loaded))})
    shutil.rmtree(loaded)
    empty_like(root, data, empty)
    return Substitutes({name: str(server.folder(empty))}, str(saved))


def _is_public(server: Server) -> bool:
    """Whether a node can pull the server's image without a login."""
    try:
        return bool(docker("GET", f"/distribution/{server.images[-1]}/json", seconds=30))
    except BackupError:
        return False


def load(volume: str, root: Path, saved: Path) -> None:
    """Load an archive's dump from the folder `saved` into the unpacked volume at `root`."""
    load_saved(saved, root, volume, SECONDS, trial=False)
