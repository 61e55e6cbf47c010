# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Retry Docker requests that fail temporarily, such as during a leader election."""

from __future__ import annotations

import re
import time
from collections.abc import Callable, Mapping
from http import HTTPStatus
from typing import Any, TypeVar

from .client import EngineError

T = TypeVar("T")

PATTERN = re.compile(
    "code = (Unavailable|DeadlineExceeded|Canceled)|[Ll]eader|proposal dropped|out of sequence|"
    "deadline exceeded|transport is closing|connection reset|Is the docker daemon running"
)
# Swarm can still create or delete an object after that request has timed out. The retry then fails
# with "already exists" or "not found", and one more attempt sees the new state.
LATE_WRITE = (HTTPStatus.CONFLICT, HTTPStatus.NOT_FOUND)
RETRIES = 6
PAUSE = 5.0  # seconds


def retried(work: Callable[[], T]) -> T:
    """The result of `work`, which is repeated after a transient error. Raises EngineError."""
    for attempt in range(RETRIES):
        try:
            return work()
        except EngineError as error:
            is_late_write = attempt > 0 and error.status in LATE_WRITE
            if not (is_late_write or PATTERN.search(str(error))):
                raise
        time.sleep(PAUSE)
    return work()


def is_rejection(result: Mapping[str, Any]) -> bool:
    """Whether a failed docker_stack has Swarm's own response: an exit code and a reason.

    Otherwise the module itself failed. Seen: Ansible's run_command loses what a slow client prints
    as it exits, and then there is no code, or the code 0.
    """
    return bool(result.get("rc") and str(result.get("stderr") or "").strip())


def is_transient(result: Mapping[str, Any]) -> bool:
    """Whether docker_stack failed in a way that is worth another attempt."""
    if not result.get("failed"):
        return False
    if not is_rejection(result):
        return True
    is_late_write = result.get("attempts", 1) > 1 and "already exists" in result["stderr"]
    return is_late_write or bool(PATTERN.search(result["stderr"]))


def has_changed(result: Mapping[str, Any]) -> bool:
    """Whether a deployment changed a service, from the result of its last attempt."""
    # An attempt that seemed to fail may have changed everything, and then the next changes nothing.
    return bool(result.get("changed") or result.get("attempts", 1) > 1)
