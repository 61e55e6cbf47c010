# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Pack a folder that may be in use into a tar file, and unpack it."""

from __future__ import annotations

import contextlib
import errno
import hashlib
import os
import stat
import tarfile
import time
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import IO, Any
from urllib.parse import unquote

from ..engine.private_files import private

# The folder on a node for the tar files on their way to the controller.
TRANSIT_FOLDER = Path("/var/lib/monsterstack-swarm-archive")
# A copy of changing files is made this often at most, and does not begin again after this time.
COPIES, RETRY_SECONDS = 3, 60
# A tar file with this comment has a dump in this folder. A volume's own files cannot pass for one.
DUMP_COMMENT, DUMP_FOLDER = "monsterstack.swarm: has a dump", ".monsterstack-swarm-dump"
# GNU tar's header for an extended attribute. POSIX ACLs are such attributes too.
ATTRIBUTE = "SCHILY.xattr."
# These attributes belong to a host or to a mount.
LOCAL_ATTRIBUTES = ("security.selinux", "system.nfs4_")


class ArchiveError(Exception):
    """A copy or restore failed; the message is meant for the user."""


@dataclass(frozen=True)
class Substitutes:
    """What is packed in place of a volume's databases; see swarm_backup/archives.py."""

    replaced: Mapping[str, str] = field(default_factory=dict)
    dump: str = ""
    problems: Sequence[str] = ()


AS_IT_IS = Substitutes()


class _HashingWriter:
    """A writable file that computes the SHA-256 of its content."""

    def __init__(self, path: Path) -> None:
        self._file: IO[bytes] = open(path, "wb", opener=private)  # noqa: SIM115 - close() is ours
        self._hash = hashlib.sha256()
        self.size = 0

    def write(self, data: bytes) -> int:
        self._hash.update(data)
        self.size += len(data)
        return self._file.write(data)

    def close(self) -> str:
        self._file.flush()
        os.fsync(self._file.fileno())
        self._file.close()
        return self._hash.hexdigest()


class _PaddedReader:
    """A readable file that is padded with zero bytes if it shrinks during the copy."""

    def __init__(self, file: IO[bytes]) -> None:
        self._file = file

    def read(self, size: int) -> bytes:
        return self._file.read(size).ljust(size, b"\0")


@contextlib.contextmanager
def _optional_attributes() -> Iterator[None]:
    """Ignore a file system without extended attributes, and an attribute that has vanished."""
    try:
        yield
    except OSError as error:
        if error.errno not in (errno.ENOTSUP, errno.ENODATA):
            raise


def _attribute_headers(path: Path) -> dict[str, str]:
    """Return a file's extended attributes as tar headers."""
    names, headers = [], {}
    with _optional_attributes():
        names = os.listxattr(path, follow_symlinks=False)
    for name in names:
        if not name.startswith(LOCAL_ATTRIBUTES):
            key = ATTRIBUTE + name.replace("%", "%25").replace("=", "%3D")
            with _optional_attributes():
                value = os.getxattr(path, name, follow_symlinks=False)
                headers[key] = value.decode("utf-8", "surrogateescape")
    return headers


def _set_attributes(path: Path, headers: Mapping[str, str]) -> None:
    for key, text in headers.items():
        if key.startswith(ATTRIBUTE):
            name, value = unquote(key[len(ATTRIBUTE) :]), text.encode("utf-8", "surrogateescape")
            with _optional_attributes():
                os.setxattr(path, name, value, follow_symlinks=False)


def _add_entry(tar: tarfile.TarFile, path: Path, name: str) -> None:
    """Add one file, folder or link to an archive. Raises FileNotFoundError."""
    info = tar.gettarinfo(path, name)
    if info is None:  # a socket
        return
    info.pax_headers = _attribute_headers(path)
    if info.isreg():
        with path.open("rb") as file:
            tar.addfile(info, _PaddedReader(file))  # type: ignore[arg-type]
    else:
        tar.addfile(info)


def _entries(source: Path, substitutes: Substitutes) -> Iterator[tuple[Path, str]]:
    """Yield each file to pack with its name, and a folder before its content."""
    replaced = substitutes.replaced
    for path in [source, *sorted(source.rglob("*"))]:
        name = path.relative_to(source)
        if not (replaced and any(str(above) in replaced for above in (name, *name.parents))):
            yield path, str(name)
    for name_of_root, root in {**replaced, DUMP_FOLDER: substitutes.dump}.items():
        for path in [Path(root), *sorted(Path(root).rglob("*"))] if root else []:
            yield path, str(name_of_root / path.relative_to(root))


def pack(source: Path, target: Path, substitutes: Substitutes = AS_IT_IS) -> dict[str, Any]:
    """Pack a folder into a tar file that the login user owns; return its name, hash and size.

    A file that changes size meanwhile keeps its first length. A file that vanishes is left out.
    """
    output = _HashingWriter(target)
    headers = {"comment": DUMP_COMMENT} if substitutes.dump else {}
    with tarfile.open(fileobj=output, mode="w|", pax_headers=headers) as tar:  # type: ignore[call-overload]
        for path, name in _entries(source, substitutes):
            with contextlib.suppress(FileNotFoundError):
                _add_entry(tar, path, name)
    digest = output.close()
    # sudo names who logged in: that user fetches the file, and nobody else may read it.
    os.chown(target, int(os.environ.get("SUDO_UID", os.getuid())), -1)
    return {"file": target.name, "sha256": digest, "bytes": output.size}


def pack_at_rest(
    source: Path, target: Path, substitutes: Substitutes = AS_IT_IS
) -> tuple[dict[str, Any], bool]:
    """Pack a folder, and again if it changed meanwhile. Also return whether it was at rest.

    Such a copy shows one moment, so a database recovers from it as it does from a power loss.
    """
    deadline, after = time.monotonic() + RETRY_SECONDS, _fingerprint(source, substitutes)
    for _copy in range(COPIES):
        packed = pack(source, target, substitutes)
        before, after = after, _fingerprint(source, substitutes)
        if before == after or time.monotonic() > deadline:
            break
    return packed, before == after


def _fingerprint(folder: Path, substitutes: Substitutes) -> int:
    total = 0
    for path, _name in _entries(folder, substitutes):
        with contextlib.suppress(FileNotFoundError):
            status = path.lstat()
            # A folder's time changes with each journal of a database that has a substitute.
            is_folder = stat.S_ISDIR(status.st_mode) and bool(substitutes.replaced)
            total += hash(path if is_folder else (path, status.st_size, status.st_ctime_ns))
    return total


def unpack(source: Path, target: Path) -> bool:
    """Unpack a tar file with its owners, modes and attributes. Return whether it has a dump."""
    with tarfile.open(source) as tar:
        # The archive's seal proved that it is our own.
        safe = {"filter": "fully_trusted"} if hasattr(tarfile, "data_filter") else {}
        tar.extractall(target, numeric_owner=True, **safe)  # type: ignore[arg-type]
        # Afterwards, because a change of the owner drops a file's capabilities.
        for member in tar:
            _set_attributes(target / member.name, member.pax_headers)
        return tar.pax_headers.get("comment") == DUMP_COMMENT


def size_of(folder: Path) -> int:
    """Return the bytes of all files below a folder."""
    total = 0
    for path in folder.rglob("*"):
        with contextlib.suppress(FileNotFoundError):
            total += path.lstat().st_size if path.is_file() and not path.is_symlink() else 0
    return total
