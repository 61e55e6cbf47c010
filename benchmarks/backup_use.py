"""A download against bare restic, and loading staging against pg_dump with pg_restore.

    source bin/lib.sh; ensure_venv dev; molecule create -s upgrade
    python -m benchmarks.backup_use --megabytes 100 1000

The two commands of a row alternate, on one server. Bare restic sends its output through the same
SSH login. A later run reuses the set-up.
"""

import argparse
import contextlib
import json
import shutil
import statistics
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator

from benchmarks.suite_lab import use_lab
from tests.machines import growth, s3, servers
from tests.machines.cluster import Node, cluster, note
from tests.machines.command import KEPT

HOME = KEPT / "backup-use"
LEDGER, S3_CA = servers.Ledger(HOME / "ledger"), HOME / "s3.pem"
FILE = "/app/uploads/large"
ROWS_PER_MEGABYTE = 5000
FILL = (
    "CREATE TABLE large AS SELECT id, (SELECT string_agg(md5(id || '.' || part), '') "
    "FROM generate_series(1, 6) part) AS text FROM generate_series(1, {rows}) id; "
    "ALTER TABLE large ADD PRIMARY KEY (id)"
)


def set_up(bucket: str) -> None:
    """Deploy the test application `ledger` with staging, and back it up to `bucket`."""
    LEDGER.create()
    host = f"ops@{cluster().managers[0].address}"
    LEDGER.succeed("init", ".", "--host", host, "--domain", LEDGER.domain)
    settings = LEDGER.folder / growth.VARIABLES / "lab"
    shutil.copytree(cluster().inventory / "group_vars/all", settings)
    LEDGER.succeed("add-staging", f"staging.{LEDGER.domain}")
    LEDGER.succeed("apply")
    LEDGER.succeed("add-backups", bucket, env={**s3.LOGIN, "AWS_CA_BUNDLE": str(S3_CA)})


def inside(service: str) -> tuple[Node, str]:
    """Return a service's node, and the start of a command in its container."""
    ((node, container),) = cluster().containers(service)
    return node, f"docker exec -i {container}"


@contextlib.contextmanager
def changed(service: str, command: str, undo: str) -> Iterator[None]:
    node, start = inside(service)
    node.run(f"{start} {command}", 1800)
    try:
        yield
    finally:
        node.run(f"{start} {undo}")


def seconds_of(work: Callable[[], object]) -> float:
    start = time.monotonic()
    work()
    return time.monotonic() - start


def report(title: str, pairs: list[tuple[float, float]]) -> None:
    ratios = [ours / bare for ours, bare in pairs]
    ours, bare = map(statistics.median, zip(*pairs, strict=True))
    ratio = statistics.median(ratios)
    note("backup-use-benchmark", title, ratio=ratio, pairs=pairs)
    spread = f"{min(ratios):.2f} to {max(ratios):.2f}"
    print(f"{title}: {ours:.1f} s, bare {bare:.1f} s; ratio {ratio:.2f} ({spread})", flush=True)


def download(megabytes: int, runs: int) -> None:
    manager = cluster().managers[0]
    random = f"dd if=/dev/urandom of={FILE} bs=1MB count={megabytes} iflag=fullblock"
    with changed("ledger_web", random, f"rm {FILE}"):
        LEDGER.succeed("volume", "backup")
    snapshots = json.loads(manager.run("swarm-backup snapshots"))["snapshots"]
    own = [snapshot for snapshot in snapshots if snapshot["volume"] == "ledger_uploads"]
    last = max(own, key=lambda snapshot: snapshot["time"])
    dump = f"sudo swarm-backup restic --no-lock dump {last['id']} {last['path']}/large"

    def ours() -> None:
        LEDGER.succeed("volume", "download", "--stack", "ledger", FILE)
        shutil.rmtree(LEDGER.folder / "artifacts/downloads")

    def bare() -> None:
        with tempfile.TemporaryFile(dir=LEDGER.folder) as file:
            subprocess.run([*manager.ssh, dump], stdout=file, check=True)

    report(f"download, {megabytes} MB", [(seconds_of(ours), seconds_of(bare)) for _ in range(runs)])


def load(megabytes: int, runs: int) -> None:
    def ours() -> None:
        LEDGER.succeed("volume", "load", "db", "--stack", "ledger-staging", "--again")

    def bare() -> float:
        (source, dumping), (target, loading) = inside("ledger_db"), inside("ledger-staging_db")
        target.run(f"{loading} createdb -U ledger bare")
        start = time.monotonic()
        dump = f"sudo {dumping} pg_dump -U ledger -Fc -Z0 ledger"
        restore = f"sudo {loading} pg_restore -U ledger -d bare"
        with subprocess.Popen([*source.ssh, dump], stdout=subprocess.PIPE) as sender:
            subprocess.run([*target.ssh, restore], stdin=sender.stdout, check=True)
        seconds = time.monotonic() - start
        target.run(f"{loading} dropdb -U ledger bare")
        return seconds

    fill = FILL.format(rows=megabytes * ROWS_PER_MEGABYTE)
    psql = 'psql -U ledger -c "{}"'.format
    with changed("ledger_db", psql(fill), psql("DROP TABLE large")):
        LEDGER.succeed("volume", "backup")
        report(f"load, {megabytes} MB", [(seconds_of(ours), bare()) for _ in range(runs)])


def main() -> None:
    rows = {"download": download, "load": load}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--megabytes", type=int, nargs="+", default=[100, 1000])
    parser.add_argument("--rows", nargs="+", choices=rows, default=list(rows))
    options = parser.parse_args()
    use_lab("upgrade")
    if is_new := servers.is_new():
        shutil.rmtree(HOME, ignore_errors=True)
    with s3.kept_in(HOME, S3_CA, str(cluster().machines.host_address)) as bucket:
        if is_new:
            set_up(bucket)
        # A scheduled backup would share the server's processor with one command of a pair.
        cluster().managers[0].run("systemctl stop swarm-backup@backup.timer")
        for megabytes in options.megabytes:
            for row in options.rows:
                rows[row](megabytes, options.runs)


if __name__ == "__main__":
    main()
