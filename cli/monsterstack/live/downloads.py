"""Write downloads into a private folder that git ignores. A download appears only when complete."""

from __future__ import annotations

import contextlib
import io
import shutil
import tarfile
import time
from collections.abc import Iterator
from pathlib import Path, PurePosixPath
from typing import Any

import click

from ansible_collections.monsterstack.swarm.plugins.module_utils.model.units import size_text
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.runtime import ignored_folders

from .terminal import note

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
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(0o700, parents=True)
    try:
        yield folder / target.name
        _merge(folder / target.name, target)
    finally:
        shutil.rmtree(folder)


def _merge(new: Path, target: Path) -> None:
    """Move a download to its place. The files of an earlier one stay, as they may be edited."""
    if new.is_dir() and target.is_dir() and not (new.is_symlink() or target.is_symlink()):
        for entry in new.iterdir():
            _merge(entry, target / entry.name)
    elif not (target.exists() or target.is_symlink()):
        new.rename(target)


def save_file(target: Path, pieces: Iterator[bytes], size: int) -> None:
    if target.exists():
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
