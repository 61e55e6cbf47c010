# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Write one file into a volume that is in use.

The application controls the volume's content, so no symbolic link in it is followed.
"""

from __future__ import annotations

import contextlib
import hashlib
import os
import shutil
import stat
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from functools import partial
from pathlib import Path, PurePosixPath
from typing import BinaryIO

from ..backup.parts import PartError
from .data_folders import need_space

UNFINISHED = ".monsterstack-restoring"
SQLITE = b"SQLite format 3\0"
BLOCK = 2**20


@dataclass(frozen=True)
class Wanted:
    """A file below a volume's root, with its permissions and its user and group."""

    inner: str
    size: int
    mode: int
    owner: tuple[int, int]


def restore(
    root: Path,
    wanted: Wanted,
    download: Callable[[], Iterable[bytes]],
    aside: Callable[[], Path],
    dry: bool,
) -> tuple[bool, bool]:
    """Return whether the file changes, and whether a present one is copied below `aside()`.

    Raises PartError, BackupError and OSError.
    """
    path = PurePosixPath(wanted.inner)
    with _present(root, path) as present:
        if present and _is_same(present, wanted.size, download):
            return False, False
        present_size = os.fstat(present.fileno()).st_size if present else 0
        need_space(wanted.size + present_size, root, "the file")
        if dry:
            return True, bool(present)
        with _folder(root, path.parent, creates=True) as folder:
            try:
                _write(folder, wanted, download())
                if present:
                    _keep(present, aside() / path)
                os.rename(UNFINISHED, path.name, src_dir_fd=folder, dst_dir_fd=folder)
                os.fsync(folder)
            finally:
                _discard(folder)
        return True, bool(present)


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
def _present(root: Path, path: PurePosixPath) -> Iterator[BinaryIO | None]:
    """Yield the file that is at the path now."""
    with contextlib.ExitStack() as files:
        file = None
        with contextlib.suppress(FileNotFoundError), _folder(root, path.parent, False) as folder:
            if not stat.S_ISREG(os.lstat(path.name, dir_fd=folder).st_mode):
                raise PartError(f"{path.name} is now a link or a folder. Move it away first.")
            flags = os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK
            file = files.enter_context(open(os.open(path.name, flags, dir_fd=folder), "rb"))
        if file and os.pread(file.fileno(), len(SQLITE), 0) == SQLITE:
            raise PartError(
                f"{path.name} is a SQLite database, which must not change while it is open. "
                "Restore its volume: ansible-playbook playbooks/volume_restore.yml"
            )
        yield file


def _digest(pieces: Iterable[bytes]) -> bytes:
    digest = hashlib.sha256()
    for piece in pieces:
        digest.update(piece)
    return digest.digest()


def _is_same(present: BinaryIO, size: int, download: Callable[[], Iterable[bytes]]) -> bool:
    if os.fstat(present.fileno()).st_size != size:
        return False
    return _digest(iter(partial(present.read, BLOCK), b"")) == _digest(download())


def _discard(folder: int) -> None:
    with contextlib.suppress(FileNotFoundError):
        os.unlink(UNFINISHED, dir_fd=folder)


def _write(folder: int, wanted: Wanted, pieces: Iterable[bytes]) -> None:
    _discard(folder)
    flags = os.O_WRONLY | os.O_CREAT | os.O_EXCL
    with open(os.open(UNFINISHED, flags, 0o600, dir_fd=folder), "wb") as file:
        file.writelines(pieces)
        if file.tell() != wanted.size:
            raise PartError(f"the download has {file.tell()} of {wanted.size} bytes.")
        file.flush()
        os.fchown(file.fileno(), *wanted.owner)
        os.fchmod(file.fileno(), wanted.mode)
        os.fsync(file.fileno())


def _keep(present: BinaryIO, copy: Path) -> None:
    copy.parent.mkdir(parents=True, exist_ok=True)
    present.seek(0)
    with copy.open("xb") as file:
        shutil.copyfileobj(present, file, BLOCK)
        file.flush()
        os.fsync(file.fileno())
