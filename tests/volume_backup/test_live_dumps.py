"""A dump stalls no client of the real servers, and does not outlive its backup."""

import contextlib
import json
import signal
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.volume_backup.database_node import DatabaseNode, frame, pairs
from tests.volume_backup.node import PROGRAM

PASSWORD = "secret"
QUICK = (
    "import sys; sys.path.insert(0, sys.argv.pop(1)); from swarm_backup import cli, giving_way; "
    "giving_way.PAUSES = (0.5,) * len(giving_way.PAUSES); sys.exit(cli.main(*sys.argv[1:]))"
)
# A dump cannot finish while nobody reads it, because these rows exceed all buffers.
POSTGRES_TABLES = """CREATE TABLE orders AS SELECT 1 AS id; CREATE TABLE other ();
CREATE TABLE log AS SELECT repeat('x', 10000) FROM generate_series(1, 1000)"""
MYSQL_TABLES = """CREATE DATABASE shop; USE shop; CREATE TABLE log (line TEXT) ENGINE=MyISAM;
INSERT INTO log SELECT REPEAT('x', 10000) FROM seq_1_to_1000"""
DUMPS = "FROM pg_stat_activity WHERE application_name = 'swarm-backup'"


def until(condition):
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.2)


class SlowNode(DatabaseNode):
    """Its dumps last until `is_slow` is false, or their number is below `finished`."""

    def __init__(self, image, **variables):
        self.is_slow, self.finished, self.dumps = True, 0, []
        self.user = "postgres" if image == "postgres" else "root"
        super().__init__(image, **variables)

    def start(self, *arguments):
        command = [sys.executable, "-c", QUICK, PROGRAM.parent, *arguments]
        streams = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        return subprocess.Popen(command, env=self.environment, text=True, **streams)

    def sql(self, text):
        return self.database.sql(text, self.user, PASSWORD)

    def respond(self, method, path, body):
        parts = path.split("/")
        call = self.commands[int(parts[2])] if parts[1::2] == ["exec", "start"] else {"Cmd": ()}
        if not {"pg_dumpall", "--routines"} & set(call["Cmd"]):
            return super().respond(method, path, body)
        variables = self.database.variables | pairs(call["Env"])
        streams = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
        with subprocess.Popen(call["Cmd"], env=variables, **streams) as dump:
            call |= {"Running": True, "Pid": dump.pid}
            self.dumps.append(call)
            number = len(self.dumps)
            output = dump.stdout.read(6_000_000)  # up to the middle of the table `log`
            until(lambda: not self.is_slow or number <= self.finished or dump.poll() is not None)
            output, errors = output + dump.stdout.read(), dump.stderr.read()
        call |= {"Running": False, "ExitCode": dump.returncode}
        return frame(1, output) + frame(2, errors)

    @contextlib.contextmanager
    def backing_up(self):
        self.is_slow, self.finished, self.dumps = True, 0, []
        with self.start("backup") as backup:
            try:
                yield backup
            finally:
                self.is_slow = False

    def await_rows(self, number=1):
        copying = f"SELECT count(*) {DUMPS} AND state = 'active' AND query LIKE 'COPY%log%'"
        until(lambda: len(self.dumps) == number and self.sql(copying) == ["1"])

    def report(self):
        return json.loads((self.root / "var/lib/swarm-backup/dumps.json").read_text())["shop_db"]


def output_of(backup):
    output = backup.communicate(timeout=600)[0]
    assert backup.returncode == 0, output
    return output


@pytest.fixture(scope="module")
def postgres():
    variables = {"POSTGRES_USER": "postgres", "POSTGRES_PASSWORD": PASSWORD}
    with SlowNode("postgres", PGDATA="/var/lib/postgresql/data", **variables) as node:
        node.sql(POSTGRES_TABLES)
        yield node


@pytest.fixture(scope="module")
def mariadb():
    with SlowNode("mariadbd", MYSQL_ROOT_PASSWORD=PASSWORD) as node:
        node.sql(MYSQL_TABLES)
        yield node


def seconds_of(node, statement):
    """Return the statement's time by the server's clock, without the client's start."""
    clock = "SELECT extract(epoch FROM clock_timestamp())"
    began, *_rows, ended = node.sql(f"SET lock_timeout = '20s'; {clock}; {statement}; {clock}")
    return float(ended) - float(began)


def test_a_migration_waits_two_seconds_and_the_repeated_dump_has_its_change(postgres):
    with postgres.backing_up() as backup:
        postgres.await_rows()
        assert 2 <= seconds_of(postgres, "ALTER TABLE orders ADD note text DEFAULT 'new'") < 3
        postgres.is_slow = False
        assert "after 2 tries" in output_of(backup)
    assert not postgres.report()["was_forced"]
    restored = postgres.restored()
    rows = restored.sql("TABLE orders; SELECT count(*) FROM log", "postgres", PASSWORD)
    assert rows == ["1|new", "1000"]


@pytest.mark.extended
def test_a_dump_goes_on_while_sessions_block_only_each_other(postgres):
    with postgres.backing_up() as backup, ThreadPoolExecutor() as pool:
        postgres.await_rows()
        list(pool.map(postgres.sql, ["SELECT pg_advisory_lock(1), pg_sleep(3)"] * 2))
        postgres.is_slow = False
        output_of(backup)
    assert (len(postgres.dumps), postgres.report()["repeats"]) == (1, 0)


@pytest.mark.extended
def test_after_three_tries_the_dump_runs_to_its_end_and_that_is_recorded(postgres):
    with postgres.backing_up() as backup:
        for number in (1, 2, 3):
            postgres.await_rows(number)
            postgres.sql("SET lock_timeout = '20s'; TRUNCATE other")
            postgres.finished = number
        postgres.await_rows(4)
        with pytest.raises(AssertionError, match="lock timeout"):
            postgres.sql("SET lock_timeout = '3s'; TRUNCATE other")
        postgres.is_slow = False
        output_of(backup)
    assert (postgres.report()["repeats"], postgres.report()["was_forced"]) == (3, True)
    postgres.run("backup")
    assert not postgres.report()["was_forced"]


@pytest.mark.extended
def test_a_migration_of_two_tables_does_not_lose_a_deadlock_to_the_dump(postgres):
    # The dump locks `orders`, waits for `log`, and has made its own check for a deadlock by then.
    migration = f"""BEGIN; LOCK log; DO $$ BEGIN FOR try IN 1..600 LOOP
      PERFORM pg_stat_clear_snapshot(), pg_sleep(0.1);
      EXIT WHEN EXISTS (SELECT {DUMPS} AND wait_event_type = 'Lock'); END LOOP; END $$;
    SELECT pg_sleep(1.2); LOCK orders; COMMIT"""
    with ThreadPoolExecutor() as pool:
        migrated = pool.submit(postgres.sql, migration)
        until(lambda: postgres.sql("SELECT 1 FROM pg_locks WHERE relation = 'log'::regclass"))
        postgres.is_slow = False
        postgres.run("backup")
        migrated.result()
    assert postgres.report()["repeats"] == 1


@pytest.mark.extended
def test_a_dump_that_nobody_can_watch_is_saved_and_recorded(postgres):
    postgres.is_slow = False
    client = postgres.database.home / "psql"
    real = postgres.database.run(["sh", "-c", "command -v psql"], {}).stdout.decode().strip()
    client.write_text(f'#!/bin/sh\n[ -z "$PGAPPNAME" ] || exit 2\nexec {real} "$@"')
    client.chmod(0o755)
    try:
        postgres.run("backup")
    finally:
        client.unlink()
    assert postgres.report()["was_unwatched"]


@pytest.mark.extended
@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGKILL])
def test_a_stopped_backup_leaves_no_locks_in_postgres(postgres, number):
    with postgres.backing_up() as backup:
        postgres.await_rows()
        backup.send_signal(number)
        backup.wait(60)
        if number == signal.SIGKILL:
            postgres.run("finish")
        postgres.sql("SET lock_timeout = '1s'; TRUNCATE other")


def await_lock(mariadb):
    until(lambda: mariadb.sql("SHOW OPEN TABLES FROM shop WHERE In_use > 0"))


@pytest.mark.extended
def test_a_job_learns_of_a_running_dump_only_for_its_own_services(mariadb):
    with mariadb.backing_up() as backup:
        await_lock(mariadb)
        assert mariadb.run("hold", "blog", "blog_db").strip() == ""
        assert mariadb.run("hold", "shop", "shop_db").strip() == "shop_db"
        mariadb.is_slow = False
        output_of(backup)
    assert mariadb.run("hold", "shop", "shop_db").strip() == ""
    mariadb.run("hold", "shop")
    assert (mariadb.report()["delays_jobs"], mariadb.report()["stack"]) == (True, "shop")


@pytest.mark.extended
@pytest.mark.parametrize("is_lifted", [True, False], ids=["lifted", "expired"])
def test_no_dump_starts_during_a_job(mariadb, is_lifted):
    mariadb.run("hold", "shop", "shop_db")
    began = time.time()
    with mariadb.backing_up() as backup:
        mariadb.is_slow = False
        reports = mariadb.root / "var/lib/swarm-backup/dumps.json"
        until(lambda: reports.exists() and mariadb.report()["time"] > began)
        time.sleep(1)
        assert not mariadb.dumps
        if is_lifted:
            mariadb.run("hold", "shop")
        else:
            hold = mariadb.root / "run/swarm-backup-dump/holds/shop.json"
            draft = hold.with_suffix(".draft")
            draft.write_text(json.dumps({**json.loads(hold.read_text()), "until": began}))
            draft.replace(hold)
        output_of(backup)


@pytest.mark.extended
def test_a_job_does_not_wait_for_the_dump_of_a_killed_backup(mariadb):
    with mariadb.backing_up() as backup:
        await_lock(mariadb)
        backup.kill()
        backup.wait(60)
        assert mariadb.run("hold", "shop", "shop_db").strip() == ""
        mariadb.run("hold", "shop")
        mariadb.sql("SET lock_wait_timeout = 10; ALTER TABLE shop.log COMMENT 'migrated'")
