"""Write downloads into a private folder that git ignores. A download appears only when complete."""

import contextlib
import io
import shutil
import tarfile
import time
from collections.abc import Iterator
from pathlib import Path, PurePosixPath
from typing import Any

import click

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import parts, usable
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.units import size_text
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.runtime import ignored_folders

from .terminal import note, printable

FOLDER = Path("artifacts/downloads")
BLOCK = 2**20


def place(stack: str, moment: float, name: str) -> Path:
    return FOLDER / stack / time.strftime("%Y%m%dT%H%M%SZ", time.gmtime(moment)) / name


@contextlib.contextmanager
def _unfinished(target: Path, size: int) -> Iterator[Path]:
    """Yield a path that becomes `target`. Raises ClickException if the disk is too small."""
    ignored_folders.ensure(FOLDER)
    FOLDER.chmod(0o700)
    if size > (free := shutil.disk_usage(FOLDER).free):
        raise click.ClickException(
            f"The download needs {size_text(size)}, and {FOLDER} has {size_text(free)} free."
        )
    folder = target.with_name(f".{target.name[:100]}.part")
    target.parent.mkdir(parents=True, exist_ok=True)
    with parts.locked(target.parent):
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(0o700)
        try:
            yield folder / target.name
            _merge(folder, target.parent)
        finally:
            shutil.rmtree(folder)


def _merge(new: Path, target: Path) -> None:
    """Move a folder's downloads to their place. Earlier ones stay, as they may be edited."""
    present = set()
    for entry in sorted(new.iterdir()):  # a database comes before its journals
        moved = target / entry.name
        sides = [entry.name + end for end in usable.SIDE_FILES] if usable.is_database(entry) else []
        if entry.is_dir() and moved.is_dir() and not (entry.is_symlink() or moved.is_symlink()):
            _merge(entry, moved)
        elif moved.exists(follow_symlinks=False):
            if sides:
                present.update(sides)
                _note_present(moved)
        elif entry.name not in present:
            # The journals of a deleted download would be applied to this one.
            for name in sides:
                (target / name).unlink(missing_ok=True)
            entry.rename(moved)


def _note_present(path: Path) -> None:
    note(f"{printable(str(path))} is an earlier download, and stays. To get it again, delete it.")


def _note_journals(name: str, problem: str) -> None:
    note(f"Keep {printable(name)} with its journal, which cannot be applied here: {problem}")


def save_part(target: Path, program: parts.Program, part: parts.Part) -> None:
    """Download a snapshot's file or folder. Each SQLite database has all its commits."""
    snapshot, path = part.source.id, part.entry.path
    if part.entry.kind == "dir":
        save_folder(target, parts.contents(program, snapshot, path), part.size, path)
    elif target.exists():
        _note_present(target)
    else:
        with _unfinished(target, part.size) as file:
            if problem := parts.save(program, snapshot, path, part.journals, file):
                _note_journals(target.name, problem)


def save_file(target: Path, pieces: Iterator[bytes], size: int) -> None:
    if target.exists():
        _note_present(target)
        return
    with _unfinished(target, size) as path, path.open("xb") as file:
        path.chmod(0o600)
        file.writelines(pieces)


def save_folder(target: Path, pieces: Iterator[bytes], size: int, prefix: str) -> None:
    """Unpack a tar stream whose paths begin with `prefix`."""
    with _unfinished(target, size) as folder:
        folder.mkdir()
        stream = io.BufferedReader(_Stream(pieces), BLOCK)
        with tarfile.open(fileobj=stream, mode="r|", bufsize=64 * 1024) as archive:
            while member := archive.next():
                name = str(PurePosixPath("/", member.name).relative_to(prefix))
                try:
                    archive.extract(member.replace(name=name, deep=False), folder, filter="data")
                except tarfile.FilterError as problem:
                    note(f"Left out: {problem}")
                archive.members.clear()  # type: ignore[attr-defined]  # it would keep each header
        stream.read()  # a failure of the sender comes after its last byte
        for database, reason in usable.make_usable(folder).items():
            _note_journals(str(database.relative_to(folder)), reason)


class _Stream(io.RawIOBase):
    def __init__(self, pieces: Iterator[bytes]) -> None:
        self._pieces, self._rest = pieces, memoryview(b"")

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        self._rest = self._rest or memoryview(next(self._pieces, b""))
        count = min(len(buffer), len(self._rest))
        buffer[:count], self._rest = self._rest[:count], self._rest[count:]
        return count
