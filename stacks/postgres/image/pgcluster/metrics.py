"""A member's metrics for Prometheus. The primary adds those of the cluster."""

from __future__ import annotations

import contextlib
import json
import shutil
import threading

from . import databases, pages, patroni, proxies
from .settings import Settings
from .sql import Session
from .status import Archive
from .system import RUNTIME, VOLUME, VOTERS, ClusterError

PORT = 9187


def _of_cluster(settings: Settings) -> dict[str, int]:
    with Session(str(RUNTIME)) as primary:
        archive = Archive.read(primary)
        replicas = primary.run(
            "SELECT application_name, coalesce(pg_current_wal_lsn() - replay_lsn, 0) "
            "FROM pg_stat_replication WHERE state = 'streaming' AND sync_state = 'quorum'"
        )
        values = {
            "members": int(VOTERS.read_text()),
            "members_in_service": 1 + len(replicas),
            "connections": primary.value("SELECT sum(numbackends) FROM pg_stat_database"),
            "commits_total": primary.value("SELECT sum(xact_commit) FROM pg_stat_database"),
            **{f'replica_lag_bytes{{replica="{name}"}}': lag for name, lag in replicas},
        }
    if settings.repository:
        values["archive_waiting_bytes"] = archive.waiting_bytes
        values["archive_waiting_seconds"] = archive.waiting_seconds
        for chore, result in (("backup", archive.backup), ("drill", archive.drill)):
            values[f"{chore}_failed"] = bool(result.error)
            if result.age is not None:
                values[f"{chore}_age_seconds"] = result.age
    return values


class ProxyMetrics:
    """The last test of the stacks' proxies. It can take longer than a scrape may."""

    def __init__(self) -> None:
        self.values: dict[str, int] = {}

    def update(self) -> None:
        names = []
        if patroni.passes("/primary"):
            with Session(str(RUNTIME)) as primary:
                names = databases.names(primary)
        self.values = {
            f"{name}{{application={json.dumps(stack)}}}": count
            for stack, state in proxies.check(names).items()
            for name, count in (("proxies", state.found), ("proxies_working", state.working))
        }


def start(settings: Settings, of_proxies: ProxyMetrics) -> None:
    def page() -> str:
        values = {"primary": int(patroni.passes("/primary"))}
        values["disk_free_bytes"] = shutil.disk_usage(VOLUME).free
        if values["primary"]:
            values |= of_proxies.values
            with contextlib.suppress(ClusterError, OSError, ValueError):
                values |= _of_cluster(settings)
        return "".join(f"postgres_{name} {int(value)}\n" for name, value in values.items())

    arguments = (PORT, "text/plain; version=0.0.4", page)
    threading.Thread(target=pages.serve, args=arguments, daemon=True).start()
