# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Sends the notifications of a run when it has ended, so that no receiver can affect a release."""

import dataclasses
import json
import threading
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible import constants

from ...module_utils.engine.private_files import write
from ...module_utils.results.notifications import Receiver, request

SECONDS = 10.0  # for all receivers together


def _file() -> Path:
    # A callback has no variables. It shares the run's private temporary folder with the tasks.
    return Path(constants.DEFAULT_LOCAL_TMP) / "monsterstack-receivers"


def remember(receivers: Sequence[Receiver]) -> None:
    """Keep the receivers for the end of the run."""
    write(_file(), json.dumps([dataclasses.asdict(one) for one in receivers]))


def remembered() -> list[Receiver]:
    """Return the receivers that `remember` stored in this run."""
    if not _file().exists():
        return []
    return [Receiver(**one) for one in json.loads(_file().read_text(encoding="utf-8"))]


def send(
    receivers: Sequence[Receiver], events: Sequence[Mapping[str, Any]], seconds: float = SECONDS
) -> list[str]:
    """Post the events to all receivers in parallel; returns a warning for each that failed."""
    # The import is slow, and most runs notify nobody.
    from ...module_utils.results.delivery import deliver_to

    problems = dict.fromkeys(receivers, f"no response within {seconds:g} s")

    def deliver(receiver: Receiver) -> None:
        requests = filter(None, (request(receiver, event) for event in events))
        failures = [deliver_to(receiver.url, *one, seconds) for one in requests]
        problems[receiver] = next(filter(None, failures), "")

    # Use daemon threads: a receiver that sends its response slowly must not hold up the exit.
    threads = [threading.Thread(target=deliver, args=(one,), daemon=True) for one in problems]
    deadline = time.monotonic() + seconds
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(max(0.0, deadline - time.monotonic()))
    return [f"The {one} was not notified: {why}." for one, why in problems.items() if why]
