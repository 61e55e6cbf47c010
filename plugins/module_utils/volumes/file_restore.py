# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Write one file into a volume that is in use.

The application controls the volume's content, so no symbolic link in it is followed.
"""

from __future__ import annotations

import contextlib
import hashlib
import os
import secrets
import shutil
import stat
import tempfile
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path, PurePosixPath
from typing import Any, BinaryIO

from ..backup import parts
from ..backup.parts import PartError
from ..backup.sqlite_files import JOURNAL_MAGICS, JOURNALS, MAGIC
from ..backup.usable import SIDE_FILES, database_of, starts_a_database
from .data_folders import need_space

UNFINISHED = ".monsterstack-restoring"  # begins the names of unfinished files and folders
SCRATCH = Path("/var/tmp")  # /tmp may be in memory
BLOCK = 2**20
NAME_MAX = 255
WHOLE = "Restore its volume: ansible-playbook playbooks/volume_restore.yml"

Download = Callable[[], Iterable[bytes]]


@dataclass(frozen=True)
class Wanted:
    """A file below a volume's root, with its permissions and its user and group."""

    inner: str
    size: int
    mode: int
    owner: tuple[int, int]


@dataclass(frozen=True)
class Located:
    """A file of the snapshot `snapshot`. `saved` is its path there, and `shown` names that."""

    volume: str
    aside: str
    snapshot: str
    shown: str
    saved: str
    journals: Sequence[str]
    wanted: dict[str, Any]


@dataclass(frozen=True)
class Outcome:
    """`kept` has the names of the replaced files, which are copied aside."""

    changed: bool
    kept: tuple[str, ...] = ()
    is_database: bool = False

    def lines(self, stack: str, path: str, file: Located, dry: bool) -> list[str]:
        if not self.changed:
            return [f"{path} is already as in {file.shown}."]
        verb = "would be" if dry else "is"
        lines = [f"{path} {verb} restored from {file.shown}."]
        lines += [f"The earlier {one} {verb} kept in the volume {file.aside}." for one in self.kept]
        if self.is_database:
            lines.append(
                "A task that had the lost database open still writes to that one. Restart it now: "
                f"ansible-playbook playbooks/restart.yml -e stack={stack}"
            )
        return lines


@contextlib.contextmanager
def fetched(program: parts.Program, file: Located) -> Iterator[tuple[Wanted, Download]]:
    """Yield a snapshot's file for `restore`, with its journals applied, which changes its size.

    SQLite follows links, so it works outside the volume. Raises PartError, BackupError, OSError.
    """
    wanted = Wanted(**file.wanted)
    if not file.journals:
        yield wanted, partial(parts.contents, program, file.snapshot, file.saved)
        return
    with contextlib.ExitStack() as files:
        with parts.locked(SCRATCH):
            for leftover in SCRATCH.glob(f"{UNFINISHED}*"):
                shutil.rmtree(leftover, ignore_errors=True)
            need_space(wanted.size, SCRATCH, "the file")
            with tempfile.TemporaryDirectory(prefix=UNFINISHED, dir=SCRATCH) as folder:
                copy = Path(folder, "file")
                if problem := parts.save(program, file.snapshot, file.saved, file.journals, copy):
                    name = PurePosixPath(file.saved).name
                    raise PartError(f"The journal of {name} cannot be applied: {problem}. {WHOLE}")
                settled = files.enter_context(copy.open("rb"))
        yield replace(wanted, size=os.fstat(settled.fileno()).st_size), partial(_blocks, settled)


def restore(
    root: Path, wanted: Wanted, download: Download, aside: Callable[[], Path], dry: bool
) -> Outcome:
    """Write the file, and copy what it replaces below `aside()`. Runs for one volume take turns.

    Raises PartError, BackupError and OSError.
    """
    path = PurePosixPath(wanted.inner)
    # An application may hold a lock on the volume's own folder.
    with parts.locked(root.parent):
        _reject_side_file(root, path)
        with _regular(root, path, must=True) as present, _side_files(root, path) as sides:
            is_alone = not _has_journal(path, sides)
            if present and is_alone and _is_same(present, wanted.size, download):
                return Outcome(False)
            is_database = bool(sides) and starts_a_database(next(iter(download()), b""))
        with _replaced(root, path, is_database) as replaced:
            sizes = [os.fstat(file.fileno()).st_size for file in replaced.values()]
            need_space(wanted.size + sum(sizes), root, "the file")
        return Outcome(True, tuple(replaced)) if dry else _exchange(root, wanted, download, aside)


def _exchange(root: Path, wanted: Wanted, download: Download, aside: Callable[[], Path]) -> Outcome:
    path = PurePosixPath(wanted.inner)
    with _folder(root, path.parent, creates=True) as folder, _unfinished(folder) as unfinished:
        is_database = starts_a_database(_write(folder, unfinished, wanted, download()))
        # The application may have written the file during the download.
        with _replaced(root, path, is_database) as replaced:
            for name, file in replaced.items():
                _keep(file, aside() / path.with_name(name))
        for name in (stale := replaced.keys() - {path.name}):
            os.unlink(name, dir_fd=folder)
        os.rename(unfinished, path.name, src_dir_fd=folder, dst_dir_fd=folder)
        os.fsync(folder)
    return Outcome(True, tuple(replaced), is_database or bool(stale))


@contextlib.contextmanager
def _replaced(root: Path, path: PurePosixPath, is_database: bool) -> Iterator[dict[str, BinaryIO]]:
    """Yield the files that have to go for the restored one, by name. Raises PartError."""
    with _regular(root, path, must=True) as present, _side_files(root, path) as sides:
        has_journal = _has_journal(path, sides)
        if present and (starts_a_database(_head(present)) or (has_journal and not is_database)):
            raise _in_use(path.name)
        # The journals of a lost database would be applied to the restored one, and corrupt it.
        stale = sides if is_database or has_journal else {}
        yield {**({path.name: present} if present else {}), **stale}


def _in_use(name: str) -> PartError:
    return PartError(f"{name} is a database, which must not change while it is open. {WHOLE}")


def _reject_side_file(root: Path, path: PurePosixPath) -> None:
    """An earlier journal beside a present database would corrupt it."""
    if name := database_of(path.name):
        database = path.with_name(name)
        with _regular(root, database) as file, _side_files(root, database) as sides:
            if file and (starts_a_database(_head(file)) or _has_journal(database, sides)):
                raise _in_use(name)


def _head(file: BinaryIO) -> bytes:
    return os.pread(file.fileno(), len(MAGIC), 0)


def _has_journal(path: PurePosixPath, sides: dict[str, BinaryIO]) -> bool:
    journals = (sides.get(path.name + suffix) for suffix in JOURNALS)
    return any(file and _head(file).startswith(JOURNAL_MAGICS) for file in journals)


@contextlib.contextmanager
def _folder(root: Path, inner: PurePosixPath, creates: bool) -> Iterator[int]:
    """Yield a folder's descriptor. A missing folder gets the owner and mode of the one above."""
    with contextlib.ExitStack() as descriptors:
        folder = os.open(root, os.O_DIRECTORY)
        descriptors.callback(os.close, folder)
        for name in inner.parts:
            above, is_new = os.fstat(folder), False
            if creates:
                with contextlib.suppress(FileExistsError):
                    os.mkdir(name, 0o700, dir_fd=folder)
                    is_new = True
            try:
                folder = os.open(name, os.O_DIRECTORY | os.O_NOFOLLOW, dir_fd=folder)
            except NotADirectoryError:
                raise PartError(f"{name} is now a link or a file, and not a folder.") from None
            descriptors.callback(os.close, folder)
            if is_new:
                os.fchown(folder, above.st_uid, above.st_gid)
                os.fchmod(folder, stat.S_IMODE(above.st_mode))
        yield folder


@contextlib.contextmanager
def _regular(root: Path, path: PurePosixPath, must: bool = False) -> Iterator[BinaryIO | None]:
    """Yield the regular file that is at the path now. With `must`, any other kind is rejected."""
    with contextlib.ExitStack() as files:
        file = None
        with contextlib.suppress(FileNotFoundError), _folder(root, path.parent, False) as folder:
            if stat.S_ISREG(os.lstat(path.name, dir_fd=folder).st_mode):
                flags = os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK
                file = files.enter_context(open(os.open(path.name, flags, dir_fd=folder), "rb"))
            elif must:
                raise PartError(f"{path.name} is now a link or a folder. Move it away first.")
        yield file


@contextlib.contextmanager
def _side_files(root: Path, path: PurePosixPath) -> Iterator[dict[str, BinaryIO]]:
    """Yield the files beside the path that a database would take as its own, by name."""
    with contextlib.ExitStack() as files:
        names = [path.name + suffix for suffix in SIDE_FILES]
        names = [name for name in names if len(os.fsencode(name)) <= NAME_MAX]
        found = {name: files.enter_context(_regular(root, path.with_name(name))) for name in names}
        yield {name: file for name, file in found.items() if file}


def _blocks(file: BinaryIO) -> Iterator[bytes]:
    file.seek(0)
    return iter(partial(file.read, BLOCK), b"")


def _digest(pieces: Iterable[bytes]) -> bytes:
    digest = hashlib.sha256()
    for piece in pieces:
        digest.update(piece)
    return digest.digest()


def _is_same(present: BinaryIO, size: int, download: Download) -> bool:
    if os.fstat(present.fileno()).st_size != size:
        return False
    return _digest(_blocks(present)) == _digest(download())


@contextlib.contextmanager
def _unfinished(folder: int) -> Iterator[str]:
    """Yield a name that no other run has, also on another node. Remove those of killed runs."""
    for name in os.listdir(folder):
        if name.startswith(UNFINISHED):
            _discard(folder, name)
    own = f"{UNFINISHED}.{secrets.token_hex(8)}"
    try:
        yield own
    finally:
        _discard(folder, own)


def _discard(folder: int, name: str) -> None:
    with contextlib.suppress(FileNotFoundError):
        os.unlink(name, dir_fd=folder)


def _write(folder: int, name: str, wanted: Wanted, pieces: Iterable[bytes]) -> bytes:
    """Write a new file, and return its first bytes."""
    flags = os.O_RDWR | os.O_CREAT | os.O_EXCL
    with open(os.open(name, flags, 0o600, dir_fd=folder), "wb") as file:
        file.writelines(pieces)
        if file.tell() != wanted.size:
            raise PartError(f"the download has {file.tell()} of {wanted.size} bytes.")
        file.flush()
        os.fchown(file.fileno(), *wanted.owner)
        os.fchmod(file.fileno(), wanted.mode)
        os.fsync(file.fileno())
        return os.pread(file.fileno(), len(MAGIC), 0)


def _keep(present: BinaryIO, copy: Path) -> None:
    copy.parent.mkdir(parents=True, exist_ok=True)
    present.seek(0)
    with copy.open("xb") as file:
        shutil.copyfileobj(present, file, BLOCK)
        file.flush()
        os.fsync(file.fileno())
