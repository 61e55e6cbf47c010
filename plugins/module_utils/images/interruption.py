# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""End a module's build or push when its controller has gone, as after Ctrl-C."""

from __future__ import annotations

import select
import subprocess
import threading
from collections.abc import Callable, Sequence

from ..engine import commands
from .supply_order import BuildError

PAUSE_SECONDS = 0.1
MESSAGE = "the run was interrupted, so no image has got its tag."


def is_controller_gone() -> bool:
    """Return whether nobody reads the module's output any more."""
    output = select.poll()
    output.register(1, 0)  # errors and hang-ups are always reported
    return bool(output.poll(0))


def check() -> None:
    """Raise BuildError if the controller has gone."""
    if is_controller_gone():
        raise BuildError(MESSAGE)


def follow(command: Sequence[str], read: Callable[[str], None], folder: str) -> tuple[int, str]:
    """Like commands.follow, but the program gets SIGTERM when the controller has gone."""
    ended = threading.Event()

    def watch(process: subprocess.Popen[str]) -> None:
        while not ended.wait(PAUSE_SECONDS):
            if is_controller_gone():
                process.terminate()
                return

    def started(process: subprocess.Popen[str]) -> None:
        threading.Thread(target=watch, args=[process], daemon=True).start()

    try:
        return commands.follow(command, read, folder, started)
    finally:
        ended.set()
