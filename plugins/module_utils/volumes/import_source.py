# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the source of an import: a volume by its name, or a folder or tar file by its path.

The functions raise BackupError, EngineError and OSError, and never change the source.
"""

from __future__ import annotations

import contextlib
import hashlib
import os
import stat
import tarfile
import zlib
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from ..backup.node_program import BackupError
from ..engine.client import Engine
from ..model.api import Api
from ..stackfile import mounts
from .data_folders import command, is_plain, need_space, opened

TAR = ("tar", "--numeric-owner", "--acls", "--xattrs")


@dataclass(frozen=True)
class Contents:
    """The real `path`, its `size` in bytes, and a `fingerprint` that every write changes."""

    path: str
    size: int
    fingerprint: str


def overlap(first: str, second: str) -> bool:
    return mounts.is_within(first, second) or mounts.is_within(second, first)


@contextlib.contextmanager
def located(engine: Engine, source: str) -> Iterator[Path]:
    """Yield the real path of a source on this node."""
    if source.startswith("/"):
        yield Path(source).resolve()
        return
    volume = engine.get(f"/volumes/{source}")
    if volume["Driver"] != "local":
        raise BackupError(f"{source} has the driver {volume['Driver']}. Import a tar file of it.")
    if is_plain(volume):
        yield Path(volume["Mountpoint"]).resolve()
        return
    with opened(volume) as folder:
        yield folder


def reject_writers(containers: Sequence[Api], source: str, path: Path) -> None:
    """Fail if a running container may write to the source. A database that is idle counts too."""
    writers = {
        container["Names"][0].lstrip("/")
        for container in containers
        for mount in container.get("Mounts") or ()
        for real in [mount.get("Source") and os.path.realpath(mount["Source"])]
        if mount.get("RW")
        if mount.get("Name") == source or mounts.is_affected(real, False, str(path))
    }
    if writers and path.is_dir():
        raise BackupError(
            f"{', '.join(sorted(writers))} can write to {source}, so a copy could be inconsistent. "
            "Stop each such container, for example with 'docker compose stop', and run this again."
        )


def _entries(path: Path) -> Iterator[tuple[Path, os.stat_result]]:
    status = path.lstat()
    is_folder = stat.S_ISDIR(status.st_mode)
    needed = os.R_OK | os.X_OK if is_folder else os.R_OK
    if (is_folder or stat.S_ISREG(status.st_mode)) and not os.access(path, needed):
        raise BackupError(
            f"this user cannot read {path}. Pack the folder as root, and import that file: "
            "sudo tar -C FOLDER -cf - . >data.tar"
        )
    yield path, status
    for inner in sorted(path.iterdir()) if is_folder else ():
        yield from _entries(inner)


def _unpacked_size(file: Path) -> int:
    try:
        with tarfile.open(file) as tar:
            members = [member for member in tar if member.name != "."]
    except (tarfile.TarError, EOFError, zlib.error) as error:
        raise BackupError(f"{file} is neither a folder nor a complete tar file.") from error
    if not members or any(".." in member.name.split("/") for member in members):
        raise BackupError(f"{file} is empty, or has a path with '..'. Pack the folder again.")
    return sum(member.size for member in members)


def contents(path: Path) -> Contents:
    """Validate and measure a folder or a tar file."""
    if mounts.SYSTEM.fullmatch(str(path)):
        raise BackupError(f"{path} is a system path. Name the folder with the application's data.")
    if not (path.is_dir() or path.is_file()):
        raise BackupError(f"there is no folder or tar file {path}.")
    digest, sizes = hashlib.sha256(), {}
    for entry, status in _entries(path):
        name = str(entry.relative_to(path))
        digest.update(ascii((name, status.st_ino, status.st_size, status.st_ctime_ns)).encode())
        sizes[status.st_dev, status.st_ino] = status.st_blocks * 512
    if path.is_dir() and len(sizes) == 1:
        raise BackupError(f"{path} is empty. Check the name of the source.")
    size = sum(sizes.values()) if path.is_dir() else _unpacked_size(path)
    return Contents(str(path), size, digest.hexdigest())


def _reject_changes(path: Path, fingerprint: str) -> None:
    if contents(path).fingerprint != fingerprint:
        raise BackupError(
            f"{path} changed while it was copied. Stop the program that writes to it, and run this "
            "again."
        )


def pack(path: Path, fingerprint: str, file: Path) -> None:
    """Make `file` a tar file of a source on the controller."""
    file.unlink(missing_ok=True)  # an interrupted run may have left a link to the user's file
    if path.is_file():
        file.symlink_to(path)
    else:
        # The tar of macOS finds holes by itself, and would add a ._ file for each file.
        own = "--sparse" if "GNU" in command("tar", "--version") else "--no-mac-metadata"
        # GNU tar reads backslashes in the folder's name as escapes.
        literal = ["--no-unquote"] if own == "--sparse" else []
        command(*TAR, own, "-cf", str(file), *literal, "-C", str(path), ".")
    _reject_changes(path, fingerprint)


def unpack(file: Path, root: Path) -> None:
    """Unpack a tar file into the new folder `root`."""
    need_space(_unpacked_size(file), root.parent, "the imported data")
    root.mkdir()
    root.chmod(0o755)  # the mode of a new volume, unless the file has an entry for "."
    attributes = ("--xattrs-include=*", "--xattrs-exclude=security.selinux")
    command(*TAR, *attributes, "-xpf", str(file), "-C", str(root))


def copy(engine: Engine, source: str, fingerprint: str, root: Path) -> None:
    """Copy a source on this node to the new folder `root`."""
    with located(engine, source) as path:
        if path.is_file():
            unpack(path, root)
        else:
            command("cp", "-aT", str(path), str(root))
        reject_writers(engine.get("/containers/json"), source, path)
        _reject_changes(path, fingerprint)
