"""A database's restore against the same pgBackRest, pg_dump and pg_restore commands by hand.

    source bin/lib.sh; ensure_venv dev
    python -m pytest -s benchmarks/postgres_restore.py      # as root; -k 200MB for one size

One member runs in namespaces, as in tests/postgres. The memory is that of the largest process that
the command waits for: pgcluster, pgBackRest, pg_dump or pg_restore.
"""

import json
import os
import statistics
from typing import Any

import pytest

from tests.postgres.conftest import image, stack

__all__ = ["image", "stack"]

MOST_RATIO, MOST_MIB = 1.3, 100
RUNS = int(os.environ.get("RUNS", "3"))
ROWS_PER_MB = 5200
FILL = """
DROP TABLE IF EXISTS t;
CREATE TABLE t AS SELECT n, repeat(md5(n::text), 4) FROM generate_series(1, {}) n;
ALTER TABLE t ADD PRIMARY KEY (n)
"""
BY_HAND = """
pgbackrest --stanza=postgres --pg1-path=/data/hand --process-max=4 \
  --type=time --target="$0" --target-action=promote restore
pg_ctl -D /data/hand -l /data/hand/log start \
  -o '-p 5433 --archive_mode=off --fsync=off --hot_standby=off'
until pg_isready -p 5433; do test -e /data/hand/postmaster.pid; sleep 0.2; done
pg_dump -p 5433 -Fc --compress=zstd --no-sync -f /data/hand/dump shop_main
createdb hand; pg_restore -d hand /data/hand/dump; psql hand -c ANALYZE
pg_ctl -D /data/hand stop -m immediate; rm -r /data/hand
"""
MEASURE = """
import resource, subprocess, sys, time
started = time.monotonic()
subprocess.run(sys.argv[1:], stdout=subprocess.DEVNULL, check=True)
print(time.monotonic() - started, resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss / 1024)
"""


@pytest.mark.parametrize("megabytes", [200, 2000], ids=["200MB", "2GB"])
def test_a_restore_is_about_as_fast_as_by_hand(request: Any, megabytes: int) -> None:
    cluster = request.getfixturevalue("stack")
    if not cluster.members:
        cluster.env["REPOSITORY"] = "/mnt/backups"
        cluster.seed("a")
        cluster.start("a")
        cluster.provide("shop")

    def sql(statement: str) -> str:
        return str(cluster.member.output("psql", "-qAt", "shop_main", "-c", statement))

    def measure(*command: str, text: str = "") -> list[float]:
        printed = cluster.member.output("python3", "-c", MEASURE, *command, text=text)
        for name in sql("SELECT datname FROM pg_database WHERE datname ~ '~|^hand$'").split():
            sql(f'DROP DATABASE "{name}"')
        return list(map(float, printed.split()))

    sql("SET ROLE shop_main;" + FILL.format(megabytes * ROWS_PER_MB))
    cluster.member.admin("backup")
    moment = sql("SELECT clock_timestamp() FROM pg_sleep(2)")
    asked = json.dumps({"database": "shop_main", "time": moment})
    ratios, peak = [], 0.0
    for _run in range(RUNS):
        ours, memory = measure("pgcluster", "restore", text=asked)
        by_hand, _memory = measure("sh", "-ec", BY_HAND, moment)
        print(f"{megabytes} MB: {ours:.1f} s and {memory:.0f} MiB; by hand {by_hand:.1f} s")
        ratios.append(ours / by_hand)
        peak = max(peak, memory)
    assert int(sql("SELECT count(*) FROM t")) == megabytes * ROWS_PER_MB
    assert statistics.median(ratios) <= MOST_RATIO
    assert peak <= MOST_MIB
