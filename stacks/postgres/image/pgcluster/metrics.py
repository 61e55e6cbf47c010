"""A member's metrics for Prometheus. The primary adds those of the cluster."""

from __future__ import annotations

import contextlib
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from . import patroni
from .settings import Settings
from .sql import Session
from .status import Archive
from .system import RUNTIME, VOTERS, ClusterError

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


def start(settings: Settings) -> None:
    class Handler(BaseHTTPRequestHandler):
        timeout = 10

        def do_GET(self) -> None:
            values = {"primary": int(patroni.passes("/primary"))}
            if values["primary"]:
                with contextlib.suppress(ClusterError, OSError, ValueError):
                    values |= _of_cluster(settings)
            self.send_response(200)
            self.send_header("Content-Type", "text/plain; version=0.0.4")
            self.end_headers()
            for name, value in values.items():
                self.wfile.write(f"postgres_{name} {int(value)}\n".encode())

        def log_message(self, *_arguments: object) -> None:
            """Scrapes are not logged."""

    server = ThreadingHTTPServer(("", PORT), Handler)
    threading.Thread(target=server.serve_forever, args=(60,), daemon=True).start()
