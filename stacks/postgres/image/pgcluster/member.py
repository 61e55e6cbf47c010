"""The main process of a member: it runs Patroni, the periodic work and the metrics."""

from __future__ import annotations

import contextlib
import json
import os
import signal
import subprocess
import threading
import time
from collections.abc import Callable
from typing import Any

from . import (
    access,
    cluster_restore,
    disk,
    drill,
    duties,
    etcd,
    journal,
    metrics,
    missed_wal,
    patroni,
    rebuild,
    recovery,
    repository,
    restarts,
    switchover,
    system,
    timelines,
    tls,
    upgrade_return,
    upgrade_switch,
)
from .settings import Settings
from .sql import Session
from .system import CATCH_UP, CREATE_POSTGRES, PGDATA, RUNTIME, ClusterError, log

CONFIGURATION = RUNTIME / "patroni.yml"
HEALTHY = RUNTIME / "healthy"
STALLED_SECONDS = 1800


def _bootstrap(settings: Settings) -> dict[str, Any]:
    """Return how Patroni creates the cluster: from the repository if that has a backup."""
    section = {
        "dcs": patroni.shared_configuration(settings),
        "post_bootstrap": "pgcluster finish-bootstrap",
    }
    if rebuild.from_repository(settings):
        method = {"command": f"mv --no-target-directory {rebuild.DATA} {PGDATA}", "no_params": True}
        return {**section, "method": "repository", "repository": method}
    options = (option.partition("=") for option in disk.initdb_options())
    return {**section, "initdb": [{name: value} if value else name for name, _, value in options]}


def _postpone_log_sampling(configuration: dict[str, Any]) -> None:
    """Patroni hides a new cluster's passwords from the statement log, but not from its samples."""
    complete, parameters = json.dumps(configuration), configuration["postgresql"]["parameters"]

    def resume() -> None:
        while not HEALTHY.exists():
            time.sleep(1)
        CONFIGURATION.write_text(complete)
        patroni.request("POST", "/reload")

    if sampling := parameters.keys() & {"log_min_duration_sample", "log_transaction_sample_rate"}:
        for name in sampling:
            del parameters[name]
        threading.Thread(target=resume, daemon=True).start()


def finish_bootstrap() -> None:
    with Session(str(RUNTIME)) as primary:
        journal.create_tables(primary)
        access.protect_own_database(primary)
    system.remove_durably(CREATE_POSTGRES)
    rebuild.clean_up()


def _clear_interrupted_work() -> None:
    recovery.remove_scratch()
    # Patroni would promote a half-recovered server.
    if CREATE_POSTGRES.exists() or not disk.is_complete(PGDATA):
        system.set_aside(PGDATA)


class _Health:
    """Healthy means that the member was in service once, and that Patroni's loop still runs.

    A restart would not help a member that has only lost its peers.
    """

    def __init__(self, settings: Settings, address: str) -> None:
        self._settings = settings
        self._address = address
        self._was_in_service = False

    def update(self) -> None:
        if not self._was_in_service:
            with contextlib.suppress(ClusterError):
                self._was_in_service = self._is_in_service() and restarts.settle(self._settings)
        if self._was_in_service and patroni.passes("/liveness"):
            HEALTHY.touch()
        else:
            HEALTHY.unlink(missing_ok=True)

    def _is_in_service(self) -> bool:
        if CREATE_POSTGRES.exists():
            return False
        if patroni.passes("/primary"):
            return True
        # etcd may still have the entry of this node's previous task, so the primary is asked too.
        statement = (
            "SELECT 1 FROM pg_stat_replication "
            "WHERE client_addr = %s AND state = 'streaming' AND sync_state = 'quorum'"
        )
        with Session(patroni.primary().host) as primary:
            return bool(primary.run(statement, self._address)) and patroni.passes("/quorum")


def _progress() -> object:
    """Return a value that changes while this member waits for data, copies it or replays it."""
    with contextlib.suppress(ClusterError):
        etcd.quorum()
        return disk.checkpoint() if disk.is_complete(PGDATA) else time.monotonic()
    return None


def end_stalled_start(seconds: float = STALLED_SECONDS) -> None:
    """End a start that makes no progress. Swarm's own limit has to allow for a long recovery."""
    last, since = None, time.monotonic()
    while time.monotonic() - since < seconds:
        time.sleep(seconds / 10)
        if HEALTHY.exists():
            return
        if (current := _progress()) not in (last, None):
            last, since = current, time.monotonic()
    log(f"the start has made no progress for {seconds:.0f} s")
    os.kill(os.getpid(), signal.SIGTERM)


def _repeat(seconds: float, work: Callable[[], None]) -> None:
    def loop() -> None:
        while True:
            time.sleep(seconds)
            try:
                work()
            except Exception as error:  # no failure may end the backups for good
                log(f"{type(error).__name__}: {error}")

    threading.Thread(target=loop, daemon=True).start()


def serve(settings: Settings) -> int:
    """Run until Patroni ends. PostgreSQL ends with the container, so it never runs unsupervised."""
    threading.Thread(target=end_stalled_start, daemon=True).start()
    system.lock_until_exit("member")
    address = system.own_address()
    tls.issue(address)
    tls.issue_for_server()
    if settings.repository:
        repository.configure(settings)
    etcd.wait_for_quorum()  # without it, Patroni exits at its start
    _clear_interrupted_work()
    upgrade_switch.switch()
    if CATCH_UP.exists():
        rebuild.catch_up(settings)
    configuration = patroni.configuration(settings, address)
    if CREATE_POSTGRES.exists():
        configuration["bootstrap"] = _bootstrap(settings)
        _postpone_log_sampling(configuration)
    CONFIGURATION.write_text(json.dumps(configuration))
    # Patroni logs this line every two seconds, and has no setting against it.
    grep = ("grep", "--text", "--line-buffered", "--invert-match", "INFO: no action. I am")
    log_filter = subprocess.Popen(grep, stdin=subprocess.PIPE)
    process = subprocess.Popen(["patroni", CONFIGURATION], stderr=log_filter.stdin)

    def stop(*_signal: object) -> None:
        try:
            switchover.move_primary_from(settings.node)
        except ClusterError as error:
            log(f"stopping without a switchover: {error}")
        finally:
            process.terminate()

    signal.signal(signal.SIGTERM, stop)
    _repeat(2, _Health(settings, address).update)
    _repeat(3, timelines.provide_renamed_segments)
    _repeat(10, lambda: duties.reconcile(settings))
    _repeat(10, lambda: cluster_restore.resume(settings))
    _repeat(15, upgrade_return.Watch().run_due)
    _repeat(60, access.reconcile)
    _repeat(60, missed_wal.drop_lost_slots)
    if settings.repository:
        _repeat(10, missed_wal.record_oldest_segment)
        _repeat(10, duties.BackupSchedule().run_due)
        if settings.drill_days:
            _repeat(60, drill.Schedule(settings).run_due)
    of_proxies = metrics.ProxyMetrics()
    _repeat(60, of_proxies.update)
    metrics.start(settings, of_proxies)
    return process.wait()
