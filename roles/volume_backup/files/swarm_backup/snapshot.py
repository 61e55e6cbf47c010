"""Take one snapshot of a volume, with consistent copies in place of its SQLite databases.

restic runs in a mount namespace of its own, in which each copy is mounted over its database. So the
snapshot is an ordinary one, and restic alone can restore it.
"""

from __future__ import annotations

import contextlib
import copy
import os
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from . import progress, single_files, sqlite, sqlite_files
from .capacity import scratch
from .repository import Repository
from .system import BackupError, run

COPIES_VOLUME = "swarm-backup-sqlite"
# $0 is a file with pairs of a copy and its database, which may have been deleted meanwhile.
MOUNT = """
xargs -0 -n 2 sh -c 'mount --no-mtab --bind "$0" "$1" || [ ! -e "$1" ]' <"$0" && exec "$@"
"""


def pattern(path: Path | str) -> str:
    """Return restic's pattern that matches only this path."""
    return re.sub(r"[\\*?\[]", r"\\\g<0>", str(path))


def wrapped(repository: Repository, prefix: Sequence[str]) -> Repository:
    """Return the repository with a command that starts its restic."""
    other = copy.copy(repository)
    other.command = [*prefix, *repository.command]
    return other


@dataclass
class Snapshots:
    """Runs restic's `command` for the data at `root`. The last snapshot began at `since`.

    With `is_remote`, another node may use the data. `mounted_alone` is the result of
    single_files.container_paths. `problems` collects the databases that a snapshot has only as
    plain files.
    """

    repository: Repository
    root: Path
    command: Sequence[str]
    since: int
    is_remote: bool
    mounted_alone: Mapping[Path, Sequence[Path]] = field(default_factory=dict)
    databases: int = 0
    problems: dict[Path, str] = field(default_factory=dict)

    def take(self, *more: str, skipped: Sequence[Path] = ()) -> None:
        """`more` are further arguments, which exclude the folders `skipped`."""
        roots = [self.root, *(Path(word) for word in more if not word.startswith("-"))]
        progress.step("saving its data", progress.of_files(*roots, skipped=skipped))
        found = sqlite_files.find(self.root, skipped)
        self.databases = len(found)
        # restic does not even read a database that is unchanged since the last snapshot.
        idle = {}
        for one in found:
            if one == self.root or one in self.mounted_alone:
                continue  # restic would not get its journals
            with contextlib.suppress(OSError):
                if sqlite.last_write(files := sqlite_files.state(one)) < self.since:
                    idle[one] = files
        self._run([one for one in found if one not in idle], more)
        if any(sqlite_files.state(one) != files for one, files in idle.items()):
            self._run(found, more)

    def _run(self, databases: Sequence[Path], more: Sequence[str]) -> None:
        if not databases:
            self.repository.run(*self.command, *more)
            return
        with scratch(COPIES_VOLUME) as folder:
            copies = self._copies(databases, folder)
            prefix = self._mounting(copies, folder) if copies else []
            excluded = [
                f"--exclude={pattern(one)}{suffix}"
                for one in (copies if prefix else ())
                for suffix in sqlite_files.SIDE_FILES
            ]
            wrapped(self.repository, prefix).run(*self.command, *more, *excluded)

    def _copies(self, databases: Sequence[Path], folder: Path) -> dict[Path, Path]:
        copies = {}
        for number, database in enumerate(databases):
            try:
                source = single_files.with_journals(database, self.mounted_alone.get(database, ()))
                # SQLite cannot open a path through a container.
                if sqlite.copy_of(source, folder / str(number), self.is_remote, source == database):
                    copies[database] = folder / str(number)
            except (BackupError, OSError) as error:
                self.problems[database] = str(error)
        return copies

    def _mounting(self, copies: dict[Path, Path], folder: Path) -> list[str]:
        """Return the command that mounts the copies for its arguments, or none if that fails."""
        pairs = folder / "mounts"
        pairs.write_bytes(b"".join(b"%b\0%b\0" % (bytes(c), bytes(d)) for d, c in copies.items()))
        user = ["--map-root-user"] if os.geteuid() else []
        prefix = ["unshare", *user, "--mount", "sh", "-c", MOUNT, str(pairs)]
        code, _output, errors = run([*prefix, "true"], None)
        if code:
            self.problems.update(dict.fromkeys(copies, " ".join(errors.split())[:300]))
        return [] if code else prefix
