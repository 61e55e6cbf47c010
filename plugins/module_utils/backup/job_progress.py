# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Show the controller what the backup program is doing while a module waits for it."""

from __future__ import annotations

import json
import os
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from ..engine import progress

FILE = Path("/run/swarm-backup.progress")  # the program's progress.py writes it
POLL_SECONDS = 2.0


def current(is_child: bool = False) -> str:
    """Return the running job's volume, step and size, or "". A killed job leaves its file.

    With `is_child`, the caller has started its job itself, and waits for that of any other session.
    """
    with suppress(OSError, ValueError, LookupError, TypeError):
        noted = json.loads(FILE.read_text("utf-8"))
        is_other = os.getsid(noted["pid"]) != os.getsid(0)
        text = str(noted["text"])
        return f"waiting for a backup job ({text})" if is_child and is_other else text
    return ""


@contextmanager
def following(is_child: bool = False) -> Iterator[None]:
    """Make the job's step the module's status, also that of another job which has the lock."""
    ended = threading.Event()

    def follow() -> None:
        while not ended.wait(POLL_SECONDS):
            progress.status(current(is_child))

    thread = threading.Thread(target=follow, daemon=True)
    with suppress(RuntimeError):  # no thread is left
        thread.start()
    try:
        yield
    finally:
        ended.set()
        if thread.is_alive():
            thread.join()
        progress.status("")
