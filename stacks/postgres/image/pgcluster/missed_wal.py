"""Let a replica catch up after the primary has removed the WAL that it needs."""

from __future__ import annotations

import contextlib
import json

from . import patroni
from .sql import Session
from .system import RUNTIME, ClusterError, log


def record_oldest_segment() -> None:
    """While this replica cannot stream, record where the primary's WAL begins."""
    with contextlib.suppress(ClusterError):  # there may be no primary
        own = json.loads(patroni.request("GET", "/patroni"))
        if own.get("role") != "primary" and own.get("replication_state") != "streaming":
            with Session(patroni.primary().host) as primary:
                oldest = "SELECT min(right(name, 16)) FROM pg_ls_waldir() WHERE length(name) = 24"
                patroni.OLDEST_SEGMENT.write_text(primary.value(oldest))


def drop_lost_slots() -> None:
    """A lost slot never retains WAL again, and Patroni 4.0.7 creates only the missing ones."""
    statement = (
        "SELECT slot_name, pg_terminate_backend(active_pid, 5000), "
        "pg_drop_replication_slot(slot_name) FROM pg_replication_slots "
        "WHERE invalidation_reason IS NOT NULL AND slot_type = 'physical' AND NOT temporary"
    )
    # The replica takes its slot again at once, but pauses after a second interruption.
    for _attempt in range(4):
        with contextlib.suppress(ClusterError), Session(str(RUNTIME), role="any") as server:
            for name, *_results in server.run(statement):
                log(f"the replication slot {name} had lost its WAL, and is created anew")
            return
