"""The scheduled backup against restic alone: time and peak memory, at 100 MB and at 1 GB.

    source bin/lib.sh; ensure_venv services; python -m benchmarks.backup

Each run backs up one volume of random 1 MB files into an empty repository on the local disk, which
is the fastest case for restic and so the worst for the ratio. Docker's API is a stand-in.

With `--against CHECKOUT`, it compares later nights with that checkout's program instead: files of
20 kB, a SQLite database and a PostgreSQL server. A hundredth of the data changes before each night.
"""

import argparse
import contextlib
import os
import shutil
import sqlite3
import statistics
import subprocess
import sys
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path

from tests.volume_backup.database_node import DatabaseNode
from tests.volume_backup.node import PROGRAM, Node

# Runs a script, then prints the peak memory of Python itself in KiB, without its children.
OWN_PEAK = """
import atexit, os, re, runpy, sys
status = lambda: open("/proc/self/status").read()
atexit.register(lambda: print(re.search(r"VmHWM:\\s*(\\d+)", status())[1]))
sys.argv = sys.argv[1:]
sys.path.insert(0, os.path.dirname(sys.argv[0]))
runpy.run_path(sys.argv[0], run_name="__main__")
"""


def measure(
    command: Sequence[str], environment: Mapping[str, str]
) -> tuple[float, float, float, str]:
    """(seconds, CPU seconds, peak MiB of the largest process, output)."""
    began = time.monotonic()
    with subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, text=True) as process:
        output = process.stdout.read() if process.stdout else ""
        _pid, status, usage = os.wait4(process.pid, 0)
    if status:
        sys.exit(f"{command[-1]} failed: {output}")
    return time.monotonic() - began, usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024, output


def compare(megabytes: int, rounds: int) -> None:
    with Node() as node:
        data, repository = node.volume("shop_data"), Path(node.config["repository"])
        node.container("shop_data")
        for number in range(megabytes):
            (data / str(number)).write_bytes(os.urandom(10**6))
        node.install_with_real_key()
        empty = shutil.copytree(repository, node.root / "empty")
        cache = node.root / "var/cache/swarm-backup"
        environment = {
            **node.environment,
            "RESTIC_REPOSITORY": str(repository),
            "RESTIC_PASSWORD": node.config["password"],
            "RESTIC_CACHE_DIR": str(cache),
        }
        commands = {
            "restic": ["restic", "backup", "--quiet", str(data)],
            "swarm-backup": [sys.executable, "-c", OWN_PEAK, str(PROGRAM), "backup"],
        }
        runs: dict[str, list[tuple[float, float, float, str]]] = {name: [] for name in commands}
        for _round in range(rounds):
            for name, command in commands.items():
                shutil.rmtree(repository)
                shutil.rmtree(cache, ignore_errors=True)
                shutil.copytree(empty, repository)
                runs[name].append(measure(command, environment))
    medians = {
        name: [statistics.median(column) for column in zip(*(one[:3] for one in its), strict=True)]
        for name, its in runs.items()
    }
    for name, (seconds, cpu, peak) in medians.items():
        print(
            f"{megabytes:5} MB {name:12} {seconds:6.2f} s {cpu:6.2f} s CPU, restic {peak:.0f} MiB"
        )
    own = max(int(one[3].split()[-1]) for one in runs["swarm-backup"]) / 1024
    ours, bare = medians["swarm-backup"], medians["restic"]
    print(f"  ratio {ours[0] / bare[0]:.2f}, CPU {ours[1] / bare[1]:.2f}; Python {own:.0f} MiB")


Nights = Iterator[tuple[Node, Callable[[], object]]]  # a node, and a day's changes


@contextlib.contextmanager
def with_files(megabytes: int) -> Nights:
    def write(step: int) -> None:
        for number in range(0, megabytes * 50, step):
            (data / str(number // 500)).mkdir(exist_ok=True)
            (data / str(number // 500) / str(number)).write_bytes(os.urandom(20_000))

    with Node() as node:
        data = node.volume("shop_data")
        node.container("shop_data")
        write(1)
        yield node, lambda: write(100)


@contextlib.contextmanager
def with_sqlite(megabytes: int) -> Nights:
    with Node() as node:
        file = node.volume("shop_data") / "db"
        node.container("shop_data")
        with contextlib.closing(sqlite3.connect(file)) as db:
            db.executescript(
                f"""PRAGMA journal_mode = WAL; CREATE TABLE notes AS
                WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT {megabytes}000)
                SELECT hex(randomblob(500)) AS text FROM n; PRAGMA wal_checkpoint(TRUNCATE)"""
            )
            change = f"UPDATE notes SET text = hex(randomblob(500)) WHERE rowid <= {megabytes}0"
            yield node, lambda: db.executescript(f"{change}; PRAGMA wal_checkpoint(TRUNCATE)")


@contextlib.contextmanager
def with_postgres(megabytes: int) -> Nights:
    login = {"POSTGRES_USER": "shop", "POSTGRES_PASSWORD": "shop"}
    with DatabaseNode("postgres", PGDATA="/var/lib/postgresql/data", **login) as node:
        rows = "SELECT n, repeat(md5(random()::text), 6) FROM generate_series(1, {}) n"
        first, more = rows.format(megabytes * 5000), rows.format(megabytes * 50)
        node.database.sql(f"CREATE TABLE notes AS {first}", "shop", "shop")
        yield node, lambda: node.database.sql(f"INSERT INTO notes {more}", "shop", "shop")


KINDS = {"files": with_files, "sqlite": with_sqlite, "postgres": with_postgres}


def compare_nights(kind: str, megabytes: int, rounds: int, checkout: Path) -> None:
    programs = {"theirs": checkout / "roles/volume_backup/files/launcher.py", "ours": PROGRAM}
    runs: dict[str, list[tuple[float, float, float, str]]] = {name: [] for name in programs}
    with KINDS[kind](megabytes) as (node, change):
        for night in range(rounds + 1):
            change()
            for name, program in sorted(programs.items(), reverse=bool(night % 2)):
                command = [sys.executable, "-c", OWN_PEAK, str(program)]
                node.configure(repository=str(node.root / name))
                if not night:
                    node.configure("config.json.new", repository=str(node.root / name))
                    measure([*command, "install", "create"], node.environment)
                runs[name].append(measure([*command, "backup"], node.environment))
    pairs = list(zip(runs["ours"], runs["theirs"], strict=True))[1:]
    ratio = statistics.median(ours[0] / theirs[0] for ours, theirs in pairs)
    cpu = statistics.median(ours[1] / theirs[1] for ours, theirs in pairs)
    seconds = statistics.median(ours[0] for ours, _theirs in pairs)
    own = max(int(one[3].split()[-1]) for one in runs["ours"]) / 1024
    print(
        f"{megabytes:5} MB {kind:9} {seconds:6.2f} s, ratio {ratio:.2f}, CPU {cpu:.2f}; "
        f"Python {own:.0f} MiB",
        flush=True,
    )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--megabytes", type=int, nargs="+", default=[100, 1000])
    parser.add_argument("--against", type=Path, metavar="CHECKOUT")
    parser.add_argument("--kinds", nargs="+", choices=list(KINDS), default=list(KINDS))
    arguments = parser.parse_args()
    print(subprocess.check_output(["restic", "version"], text=True).strip())
    for megabytes in arguments.megabytes:
        if not arguments.against:
            compare(megabytes, arguments.rounds)
        for kind in arguments.kinds if arguments.against else ():
            compare_nights(kind, megabytes, arguments.rounds, arguments.against)


if __name__ == "__main__":
    main()
