# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reach the data folder of a volume of the local driver, on its node."""

from __future__ import annotations

import contextlib
import os
import re
import shutil
import socket
import tempfile
from collections.abc import Iterator
from pathlib import Path

from ..backup import node_program
from ..backup.node_program import BackupError
from ..engine import commands
from ..model.api import Api
from ..model.units import size_text
from . import folders

# This file lies beside the volume's data, so that it is removed with the volume.
MARK = "restored.json"
STORAGE_SECONDS = "60"
# The endings of SQLite's files beside a database. The journals have committed transactions.
JOURNALS = ("-wal", "-journal")


def command(*words: str) -> str:
    """Run a program and return its output. Raises BackupError."""
    code, output, errors = commands.run(words)
    if code:
        raise BackupError(" ".join(errors.split())[:500] or f"{words[-1]} does not respond.")
    return output


def bound_folder(volume: Api) -> str:
    """Return the host's folder behind a volume, or an empty text."""
    options = volume.get("Options") or {}
    return options["device"] if {"bind", "rbind"} & set(options.get("o", "").split(",")) else ""


def is_plain(volume: Api) -> bool:
    """Whether the data is a folder of the engine that can be renamed."""
    data = volume["Mountpoint"]
    return not (volume.get("Options") or os.path.islink(data) or os.path.ismount(data))


@contextlib.contextmanager
def opened(volume: Api) -> Iterator[Path]:
    """Yield the data folder of a bound or network volume, mounted as the engine would."""
    options = volume.get("Options") or {}
    if bound_folder(volume) or "device" not in options:
        folder = bound_folder(volume) or volume["Mountpoint"]
        command("timeout", "-s", "KILL", STORAGE_SECONDS, "stat", "-f", f"{folder}/.")
        yield Path(folder).resolve()
        return
    flags = re.sub(
        r"\baddr=([^,:]+)(?=,|$)",
        lambda match: f"addr={socket.gethostbyname(match[1])}",
        options.get("o", "rw"),
    )
    folder = tempfile.mkdtemp(prefix="swarm-restore.", dir=node_program.LOCK.parent)
    try:
        mount = ("mount", "-i", "-t", options["type"], "-o", flags, options["device"], folder)
        command("timeout", "-s", "KILL", STORAGE_SECONDS, *mount)
        try:
            yield Path(folder)
        finally:
            command("umount", folder)
    finally:
        os.rmdir(folder)


def need_space(size: int, folder: Path, what: str) -> None:
    free = shutil.disk_usage(folder).free
    if size + folders.SPARE_BYTES > free:
        raise BackupError(
            f"{what} needs {size_text(size + folders.SPARE_BYTES)}, and {folder} has "
            f"{size_text(free)} free: free space there."
        )
