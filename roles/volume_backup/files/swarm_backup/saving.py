"""Decide whether a volume's snapshot has a database's dump or its files."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import quote

from . import live_dump, postgres, single_files, sqlite
from .capacity import CapacityError
from .databases import POSTGRES, Database, NoDumpError
from .dumps import dumped, prove, running_database
from .repository import Repository, Snapshot
from .snapshot import Snapshots
from .system import BackupError
from .unproven import Unproven, fingerprint, is_shut_down
from .volumes import Volume

COPIES = 3  # attempts to copy PostgreSQL's files between two checkpoints


@dataclass(frozen=True)
class Source:
    """A volume whose data is at `root`.

    With `dumps`, a dump replaces a running database's files. `at_risk` has the kinds of the
    databases whose files need that, by their places.
    """

    volume: Volume
    root: Path
    dumps: bool
    at_risk: Mapping[Path, str]


def save(
    repository: Repository,
    source: Source,
    command: Sequence[str],
    earlier: Sequence[Snapshot],
    doubts: list[Unproven],
) -> str:
    """Run restic's `command`, and return the outcome. Raises BackupError, OSError."""
    volume, root = source.volume, source.root
    has_dump = bool(earlier and earlier[-1].dump)
    is_remote = volume.shared and not volume.tasks
    if source.dumps and is_remote and has_dump:
        return "skipped, only the node that runs its database can dump it"
    since = earlier[-1].time if earlier else 0
    mounted_alone = single_files.container_paths(volume.path, root)
    snapshots = Snapshots(repository, root, command, since, is_remote, mounted_alone)
    database = running_database(volume.name, root) if source.dumps else None
    outcome, copied = "backed up", source.at_risk
    if database:
        data = database.server.folder(root)
        copied = {place: kind for place, kind in copied.items() if not place.is_relative_to(data)}
        copied = {place: kind for place, kind in copied.items() if not is_shut_down(place, kind)}
    try:
        with _reported(volume.name, copied, doubts) as tags:
            if database:
                outcome += _save_database(snapshots, volume.name, database, has_dump, tags)
            else:
                snapshots.take(*tags)
    except NoDumpError:
        with _reported(volume.name, source.at_risk, doubts) as tags:
            snapshots.take(*tags)
    if snapshots.problems:
        raise BackupError(
            " ".join(
                f"The SQLite database {path} was saved as plain files, which may be inconsistent: "
                f"{problem.rstrip('.')}."
                for path, problem in snapshots.problems.items()
            )
        )
    outcome += f"; SQLite databases: {snapshots.databases}" if snapshots.databases else ""
    return outcome + "".join(
        f". {path} is mounted alone, so a crash of its task loses its WAL: mount its folder"
        for path in mounted_alone
        if sqlite.uses_wal(path)
    )


@contextlib.contextmanager
def _reported(
    volume: str, copied: Mapping[Path, str], doubts: list[Unproven]
) -> Iterator[list[str]]:
    """Yield the tags for a snapshot with the files of running databases, and note the doubt."""
    kinds, before = sorted(set(copied.values())), fingerprint(copied)
    yield [f"--tag=unproven={quote(', '.join(kinds))}"] if kinds else []
    if kinds:
        doubts.append(Unproven.of(volume, kinds, fingerprint(copied) != before))


def _save_database(
    snapshots: Snapshots, volume: str, database: Database, has_dump: bool, tags: Sequence[str]
) -> str:
    """A restore takes the newest snapshot, so the more promising one is taken last."""
    service, seconds = database.server.service, snapshots.repository.config["hook_timeout"]
    with contextlib.ExitStack() as stack:
        try:
            dump = stack.enter_context(dumped(database, snapshots.root, seconds))
        except (BackupError, OSError) as error:
            problem = f"the dump of {service} failed: {str(error).rstrip('.')}."
            # A copy of the files must not take the place of last night's good dump.
            more = "" if has_dump else _save_files(snapshots, database)
            raise BackupError(problem + more) from error
        # A dump that does not load can still be repaired by hand, and a load may take hours.
        snapshots.take(*dump.arguments(), *tags, skipped=[dump.data])
        try:
            loaded = prove(dump, volume, snapshots.root, seconds)
        except CapacityError as error:
            more = _save_files(snapshots, database)
            snapshots.take(*dump.arguments(), *tags, skipped=[dump.data])
            problem = f"the dump of {service} was saved, but could not be tested: {error}"
            raise BackupError(problem + more) from error
        except (BackupError, OSError) as error:
            more = _save_files(snapshots, database)
            raise BackupError(f"{str(error).rstrip('.')}.{more}") from error
    repeats = live_dump.repeats(service)
    tries = f" after {repeats + 1} tries" if repeats else ""
    return f", with a dump of {service}{tries}" + (", which loads" if loaded else "")


def _save_files(snapshots: Snapshots, database: Database) -> str:
    """Save a running database's files, and return a sentence that says so.

    PostgreSQL recovers from a copy that has all WAL since the last checkpoint before the copy.
    """
    data = database.server.folder(snapshots.root)
    for _try in range(COPIES):
        before = postgres.checkpoint(database, data) if database.server.program == POSTGRES else b""
        snapshots.take(f"--tag=unproven={database.server.program}")
        if not before or before == postgres.control_file(data):
            break
    return " Its files were saved too. They were in use, and may not be a valid database."
