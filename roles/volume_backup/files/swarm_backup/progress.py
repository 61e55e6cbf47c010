"""Tell the journal and a waiting command which volume and step a long job has reached.

The steps only note themselves, and a thread reports the current one. So a short job reports
nothing, and no failure of a report can end a backup.
"""

from __future__ import annotations

import contextlib
import functools
import json
import os
import socket
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from .sqlite_files import files_below
from .system import ROOT, write
from .units import size_text

FILE = ROOT / "run/swarm-backup.progress"  # module_utils/backup/job_progress.py reads it
# Callers parse the program's output, and only its units have that in the journal.
JOURNAL = ROOT / "dev/log"
TICK_SECONDS = 5.0
REPEAT_SECONDS = 60.0  # the journal gets the same step again after this time

Size = Callable[[], int]  # returns bytes, and may raise OSError


@dataclass(frozen=True)
class Step:
    volume: str = ""
    action: str = ""
    size: Size | None = None

    def describe(self) -> str:
        text = ": ".join(filter(None, (self.volume, self.action)))
        with contextlib.suppress(OSError):
            if self.size:
                text += f", {size_text(self.size())}"
        return text


class _Current:
    step = Step()


def begin(volume: str, action: str, size: Size | None = None) -> None:
    """Note the first step for a volume. Work that concerns no single volume has an empty one."""
    _Current.step = Step(volume, action, size)


def step(action: str, size: Size | None = None) -> None:
    """Note the next step for the same volume."""
    begin(_Current.step.volume, action, size)


def of_file(path: Path) -> Size:
    return lambda: path.stat().st_size


def of_files(*roots: Path, skipped: Sequence[Path] = ()) -> Size:
    """Return a size that is measured once, and only if its step is reported."""
    return functools.cache(
        lambda: sum(size for root in roots for _path, size in files_below(root, skipped))
    )


@contextlib.contextmanager
def reporting() -> Iterator[None]:
    """Report the steps of the block. The caller has the node's lock, so nobody else reports."""
    ended = threading.Event()
    begin("", "")
    with contextlib.suppress(RuntimeError):  # no thread is left
        threading.Thread(target=_report, args=[ended], daemon=True).start()
    try:
        yield
    finally:
        ended.set()
        with contextlib.suppress(OSError):
            FILE.unlink()


def _report(ended: threading.Event) -> None:
    logged, logged_at = Step(), 0.0
    while not ended.wait(TICK_SECONDS):
        current = _Current.step
        if not (text := current.describe()) or ended.is_set():
            continue
        with contextlib.suppress(OSError):
            write(FILE, json.dumps({"pid": os.getpid(), "text": text}))
        if current is not logged or time.monotonic() - logged_at >= REPEAT_SECONDS:
            logged, logged_at = current, time.monotonic()
            _log(text)


def _log(text: str) -> None:
    """Send a line with the level `info`. The journal files it under the sender's unit."""
    with contextlib.suppress(OSError), socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as journal:
        line = f"<30>swarm-backup[{os.getpid()}]: {text}".encode(errors="replace")
        journal.sendto(line, socket.MSG_DONTWAIT, str(JOURNAL))
