# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Work that a node does after a run has ended.

Its lines go to the journal. A failure is also kept for the node's watch and for the next release.
`flock /run/monsterstack-background true` waits until all such work has ended.
"""

from __future__ import annotations

import fcntl
import os
import syslog
from collections.abc import Callable, Iterable
from pathlib import Path

from . import private_files
from .daemon import detach

NAME = "monsterstack-background"
BUSY = Path("/run", NAME)
FAILURES = Path("/var/lib", NAME)  # a file for each subject
JOURNAL = f"journalctl -t {NAME}"


def start(subject: str, work: Callable[[], Iterable[str]]) -> None:
    """Do the work in a process of its own, and return at once. `subject` is one word."""

    def run() -> None:
        # The end of the process releases the lock.
        fcntl.flock(private_files.private(str(BUSY), os.O_CREAT), fcntl.LOCK_SH)
        for line in work():
            _log(syslog.LOG_INFO, line)

    def failed(traceback: str) -> None:
        _log(syslog.LOG_ERR, traceback)
        FAILURES.mkdir(mode=0o700, exist_ok=True)
        (FAILURES / subject).write_text(traceback.splitlines()[-1].split(": ", 1)[-1], "utf-8")

    detach(run, failed)


def _log(priority: int, text: str) -> None:
    syslog.openlog(NAME)
    syslog.syslog(priority, text)


def failed_subjects() -> list[str]:
    return sorted(path.name for path in FAILURES.glob("*"))


def take_failures() -> list[str]:
    """Return a sentence for each failure, and forget it. Raises OSError."""
    lines = []
    for subject in failed_subjects():
        reason = (FAILURES / subject).read_text("utf-8", "replace")
        lines.append(f"The {subject} after an earlier release has failed: {reason}")
        (FAILURES / subject).unlink(missing_ok=True)
    return lines
