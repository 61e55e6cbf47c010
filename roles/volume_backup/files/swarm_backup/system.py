"""The program's paths, its error, and access to files and processes."""

from __future__ import annotations

import contextlib
import json
import math
import os
import re
import signal
import subprocess
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

Json = Mapping[str, Any]

ROOT = Path(os.environ.get("SWARM_BACKUP_ROOT", "/"))
CONFIG = ROOT / "etc/swarm-backup/config.json"
STATE = ROOT / "var/lib/swarm-backup"
LOCK_SECONDS = 3600


class BackupError(Exception):
    """A message for the operator."""


def run(
    command: Sequence[str],
    seconds: float | None,
    environment: Mapping[str, str] | None = None,
    hopeless: bytes = b"",
) -> tuple[int | None, str, str]:
    """(exit code, stdout, stderr); the code is None after `seconds`, or a `hopeless` error."""
    process = subprocess.Popen(
        command,
        env=environment,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
    )
    code: int | None = None
    waits: Sequence[float | None] = (
        [1.0] * math.ceil(seconds) if hopeless and seconds else [seconds]
    )
    try:
        for wait in waits:
            try:
                output, errors = process.communicate(timeout=wait)
            except subprocess.TimeoutExpired as late:
                output, errors = b"", late.stderr or b""
                if re.search(hopeless, errors):
                    break
            else:
                code = process.returncode
                break
    finally:
        # SIGINT lets restic remove its lock. A process on dead storage may never end.
        for number in (signal.SIGINT, signal.SIGKILL):
            process.send_signal(number)
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(5)
    return code, output.decode(errors="replace"), errors.decode(errors="replace")


def load(path: Path) -> dict[str, Any]:
    """A JSON file; empty if it is missing."""
    return dict(json.loads(path.read_text("utf-8"))) if path.exists() else {}


def write(path: Path, text: str, mode: int = 0o600) -> None:
    """The whole file or none of it, also after a power loss."""
    path.parent.mkdir(parents=True, exist_ok=True)
    fresh = path.with_name(f".{path.name}.{os.getpid()}")
    try:
        with os.fdopen(os.open(fresh, os.O_WRONLY | os.O_CREAT, mode), "w") as file:
            os.fchmod(file.fileno(), mode)
            file.write(text)
            file.flush()
            os.fsync(file.fileno())
        fresh.replace(path)
    finally:
        fresh.unlink(missing_ok=True)
