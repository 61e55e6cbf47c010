# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Let a run finish after its output pipe is closed, as in `monsterstack deploy | head`.

Ansible prints its tasks' lines in the thread that also receives their results. A closed pipe ends
that thread, and the run then waits forever with its locks held. Exiting would interrupt a release,
so the remaining output is discarded instead.
"""

import os
import sys
from collections.abc import Callable
from functools import partial
from typing import TextIO


def discard_output_once_closed() -> None:
    for stream in (sys.stdout, sys.stderr):
        for name in ("write", "flush"):
            setattr(stream, name, partial(_or_discard, stream, getattr(stream, name)))


def _or_discard(stream: TextIO, method: Callable[..., object], *arguments: str) -> object:
    try:
        return method(*arguments)
    except BrokenPipeError:
        with open(os.devnull, "wb") as nowhere:
            os.dup2(nowhere.fileno(), stream.fileno())
        return method(*arguments)
