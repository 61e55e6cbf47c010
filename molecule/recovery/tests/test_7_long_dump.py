"""The recovered store migrates a table while the backup dumps its PostgreSQL."""

import json
import shlex
import time

import pytest

from tests.machines.cluster import until
from tests.machines.recovery import Store, repeating

pytestmark = [pytest.mark.machines, pytest.mark.xdist_group("m1")]

STATE = "/var/lib/swarm-backup"
GATE = "BEGIN; LOCK gate; SELECT pg_sleep(120)"
LOCKS = "SELECT granted FROM pg_locks WHERE relation = 'gate'::regclass ORDER BY 1"
OPEN_GATE = (
    "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE query LIKE 'BEGIN; LOCK gate%'"
)
# The schema ends as it began, so the backup need not load its dump.
MIGRATION = "SET lock_timeout = '20s'; ALTER TABLE texts ADD note text; ALTER TABLE texts DROP note"


def test_a_migration_during_a_long_dump_delays_no_request_by_more_than_3_s(old, undo):
    store = Store(old, "wiped")
    container = old.run("docker ps -qf name=store_db[.]").strip()

    def sql(text, *options):
        client = f"{container} psql -Atq -v ON_ERROR_STOP=1 -U shop"
        return old.run(f"docker exec {' '.join(options)} {client} -c {shlex.quote(text)}").split()

    def request():
        began = time.monotonic()
        attempts.append(began)
        store.places()
        return time.monotonic() - began

    def status():
        return json.loads(old.run(f"cat {STATE}/backup.status"))

    # The dump waits at a locked table until its process is paused. It then has the locks of a dump
    # of any length, and takes no processor from the requests.
    undo(sql, f"{OPEN_GATE}; DROP TABLE IF EXISTS gate")
    sql("CREATE TABLE IF NOT EXISTS gate ()")
    sql(GATE, "--detach")
    until(lambda: sql(LOCKS) == ["t"], 30, "the gate's lock")
    old.run("systemctl start --no-block swarm-backup@backup.service")
    until(lambda: sql(LOCKS) == ["f", "t"], 90, "the dump's start")
    pid = int(old.run(f"docker top {container} -o pid,comm | awk '$2 == \"pg_dump\" {{print $1}}'"))
    resume = f"test ! -e /proc/{pid} || kill -CONT {pid}"
    undo(old.run, resume)
    old.run(f"kill -STOP {pid}")
    sql(OPEN_GATE)
    until(lambda: sql(LOCKS) == ["t"], 30, "the dump's last lock")

    attempts = []
    with repeating(request, 0.1) as seconds:
        until(lambda: len(seconds) > 2, 30, "the first requests")
        sql(MIGRATION)
    assert len(seconds) == len(attempts)
    assert 1 < max(seconds) - min(seconds) <= 3, seconds

    sql("DROP TABLE gate")
    old.run(resume)
    until(lambda: not status()["running"], 300, "the backup's end")
    assert not status()["errors"]
    assert "with a dump of store_db after 2 tries" in " ".join(status()["lines"])
    assert old.run(f"cat {STATE}/site") == "elsewhere"
    assert old.run("docker ps -qf name=store_db[.]").strip() == container
