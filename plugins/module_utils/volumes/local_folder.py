# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read a data folder on the controller: the files that git tracks, and what else it has."""

from __future__ import annotations

import os
import tarfile
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path

from ..engine import git_command
from ..stackfile.relative_mounts import PLACEHOLDERS
from . import database_headers

# The search for a database reads the start of this many files.
MOST_READ = 2000


@dataclass(frozen=True)
class Content:
    """Paths are relative to the folder. `untracked` is an example, and may be an unreadable folder.

    `databases` are the files of databases, whether git tracks them or not.
    """

    tracked: list[str] = field(default_factory=list)
    untracked: str = ""
    databases: list[str] = field(default_factory=list)


def tracked_files(folder: Path) -> list[str]:
    """Return the files that git tracks; none outside a repository, and none for only a .gitkeep."""
    names = git_command.tracked(folder, "--recurse-submodules")
    names = [name for name in names if os.path.lexists(folder / name)]
    return [] if set(names) <= set(PLACEHOLDERS) else names


def content(folder: Path) -> Content:
    """Describe a folder, which need not exist. Empty files and placeholders are no content."""
    if not folder.is_dir():
        return Content()
    files: list[str] = []
    unreadable: list[OSError] = []
    for parent, folders, names in os.walk(folder, onerror=unreadable.append):
        folders[:] = sorted(set(folders) - {".git"})
        paths = (Path(parent, name) for name in sorted(set(names) - {*PLACEHOLDERS, ".git"}))
        files += [str(path.relative_to(folder)) for path in paths if not _is_empty(path)]
    tracked = tracked_files(folder)
    others = sorted(set(files) - set(tracked))
    others += [os.path.relpath(problem.filename, folder) for problem in unreadable]
    files.sort(key=lambda name: not database_headers.LIKELY_NAME.search(os.path.basename(name)))
    databases = [name for name in files[:MOST_READ] if is_database(folder / name)]
    return Content(tracked, next(iter(others), ""), databases)


def _is_empty(file: Path) -> bool:
    with suppress(OSError):
        return not file.lstat().st_size
    return False


def is_database(file: Path) -> bool:
    return bool(database_headers.recognise(file.name, database_headers.read_head(str(file))))


def pack_tracked(folder: Path, file: Path) -> None:
    """Write the files that git tracks to a tar file. Raises OSError.

    Git has no owners, and a service may run as any user, so every user may write to them.
    """
    names = tracked_files(folder)
    parents = {str(parent) for name in names for parent in Path(name).parents}
    with tarfile.open(file, "w", dereference=False) as tar:
        for name in [*sorted(parents), *names]:
            tar.add(folder.resolve() / name, name, recursive=False, filter=_for_any_user)


def _for_any_user(member: tarfile.TarInfo) -> tarfile.TarInfo:
    member.uid = member.gid = 0
    member.uname = member.gname = ""
    member.mode = 0o777 if member.isdir() or member.mode & 0o100 else 0o666
    return member
