"""Save a stack's databases before its files, so that no restored row names a missing file."""

from __future__ import annotations

import time
from collections.abc import Sequence

from .repository import Repository, Snapshot, newest_of

BEGAN = "began"  # only a database's snapshot has this tag, with the time when its job began
POLL_SECONDS = 5


def patience(snapshots: Sequence[Snapshot], stack: str, node: str, since: int, age: int) -> int:
    """Return how long other nodes last took for a stack's databases that have no snapshot `since`.

    Without such a database it is 0. One whose last snapshot is older than `age` does not count.
    """
    waits = [
        max(1, last.time - int(last.tags[BEGAN]))
        for last in newest_of(snapshots)
        if last.stack == stack and last.node != node and BEGAN in last.tags
        if since - age < last.time < since
    ]
    return max(waits, default=0)


def wait_for_databases(repository: Repository, stack: str, node: str, began: int) -> bool:
    """Wait for the snapshots of a stack's databases on other nodes. Return False if one is late."""
    config = repository.config
    while True:
        since = began - config["skew"]
        seconds = patience(repository.snapshots(), stack, node, since, config["max_age"])
        if not seconds or time.time() > began + 2 * seconds + config["delay"]:
            return not seconds
        time.sleep(max(POLL_SECONDS, seconds / 20))  # each look costs a key derivation
