"""A download against bare restic, and loading staging against pg_dump with pg_restore.

    source bin/lib.sh; ensure_venv dev; molecule create -s three-servers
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
from tests.machines import servers
from tests.machines.cluster import Node, cluster, note
from tests.machines.command import monsterstack

SHOP = servers.Shop()
FILE = "/uploads/large"
ROWS_PER_MEGABYTE = 5000
FILL = (
    "CREATE TABLE large AS SELECT id, (SELECT string_agg(md5(id || '.' || part), '') "
    "FROM generate_series(1, 6) part) AS text FROM generate_series(1, {rows}) id; "
    "ALTER TABLE large ADD PRIMARY KEY (id)"
)


def set_up(bucket: str) -> None:
    """Add staging to the deployed project, and back it up to `bucket`."""
    added = monsterstack(SHOP.folder, "add-staging", f"staging.{SHOP.domain}", public=False)
    assert added.code == 0, added.output
    SHOP.succeed("deploy", "--stack", "shop-staging")
    SHOP.succeed("add-backups", bucket, env=servers.LOGIN)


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
    with changed("shop_files", random, f"rm {FILE}"):
        SHOP.succeed("volume", "backup")
    snapshots = json.loads(manager.run("swarm-backup snapshots"))["snapshots"]
    own = [snapshot for snapshot in snapshots if snapshot["volume"] == "shop_uploads"]
    last = max(own, key=lambda snapshot: snapshot["time"])
    dump = f"sudo swarm-backup restic --no-lock dump {last['id']} {last['path']}/large"

    def ours() -> None:
        SHOP.succeed("volume", "download", "--stack", "shop", FILE)
        shutil.rmtree(SHOP.folder / "artifacts/downloads")

    def bare() -> None:
        with tempfile.TemporaryFile(dir=SHOP.folder) as file:
            subprocess.run([*manager.ssh, dump], stdout=file, check=True)

    report(f"download, {megabytes} MB", [(seconds_of(ours), seconds_of(bare)) for _ in range(runs)])


def load(megabytes: int, runs: int) -> None:
    def ours() -> None:
        SHOP.succeed("volume", "load", "db", "--stack", "shop-staging", "--again")

    def bare() -> float:
        (source, dumping), (target, loading) = inside("shop_db"), inside("shop-staging_db")
        target.run(f"{loading} createdb -U shop bare")
        start = time.monotonic()
        dump = f"sudo {dumping} pg_dump -U shop -Fc -Z0 shop"
        restore = f"sudo {loading} pg_restore -U shop -d bare"
        with subprocess.Popen([*source.ssh, dump], stdout=subprocess.PIPE) as sender:
            subprocess.run([*target.ssh, restore], stdin=sender.stdout, check=True)
        seconds = time.monotonic() - start
        target.run(f"{loading} dropdb -U shop bare")
        return seconds

    fill = FILL.format(rows=megabytes * ROWS_PER_MEGABYTE)
    psql = 'psql -U shop -c "{}"'.format
    with changed("shop_db", psql(fill), psql("DROP TABLE large")):
        SHOP.succeed("volume", "backup")
        report(f"load, {megabytes} MB", [(seconds_of(ours), bare()) for _ in range(runs)])


def main() -> None:
    rows = {"download": download, "load": load}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--megabytes", type=int, nargs="+", default=[100, 1000])
    parser.add_argument("--rows", nargs="+", choices=rows, default=list(rows))
    options = parser.parse_args()
    use_lab("three-servers")
    servers.deployed(cluster().managers[:1])
    with servers.bucket() as bucket:
        if not cluster().managers[0].run("find /etc -maxdepth 1 -name swarm-backup"):
            set_up(bucket)
        # A scheduled backup would share the server's processor with one command of a pair.
        cluster().managers[0].run("systemctl stop swarm-backup@backup.timer")
        for megabytes in options.megabytes:
            for row in options.rows:
                rows[row](megabytes, options.runs)


if __name__ == "__main__":
    main()
