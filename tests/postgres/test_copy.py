"""A container's database is copied through a member, and any difference fails the copy."""

import subprocess

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.postgres import (
    database_copy,
    database_writes,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.databases import (
    target as database_target,
)
from tests.postgres.stack import secrets_of
from tests.postgres.swarm import until
from tests.postgres.test_load import ELSEWHERE, TEXT

pytestmark = pytest.mark.machines

START = """
initdb --no-sync --auth=trust --encoding=UTF8 --username="$POSTGRES_USER" /data/old
exec postgres -D /data/old -c TimeZone=Asia/Tokyo -c DateStyle=German -c bytea_output=escape
"""
MORE = """
RESET ROLE; DROP PUBLICATION everything;
CREATE TABLE "it's ""odd""; %s" (gone int, at timestamptz, f float8, b bytea, j json, i interval);
ALTER TABLE "it's ""odd""; %s" DROP gone;
INSERT INTO "it's ""odd""; %s" VALUES (now(), 0.1::float8 + 0.2, 'é', '"\\u0000"', '1 mon -3 s');
CREATE TABLE no_columns (); INSERT INTO no_columns DEFAULT VALUES;
CREATE TABLE parent (a int); CREATE TABLE child (b int) INHERITS (parent);
ALTER TABLE parent ADD c int; INSERT INTO child VALUES (1, 2, 3);
CREATE TABLE parts (n int GENERATED ALWAYS AS IDENTITY) PARTITION BY RANGE (n);
CREATE TABLE part PARTITION OF parts DEFAULT; INSERT INTO parts DEFAULT VALUES;
CREATE UNLOGGED TABLE sessions AS SELECT 1 AS n;
CREATE FUNCTION inner_one(text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT lower($1)';
CREATE FUNCTION outer_one(text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT $1';
CREATE TABLE labels AS SELECT 'Crème' AS name, 'parts'::regclass AS about;
CREATE INDEX ON labels (outer_one(name));
CREATE OR REPLACE FUNCTION outer_one(text) RETURNS text IMMUTABLE LANGUAGE sql
  AS 'SELECT inner_one($1)';
-- The comparison runs as a superuser, and must not call this.
CREATE FUNCTION convert_to(text, text) RETURNS bytea LANGUAGE plpgsql AS 'BEGIN RAISE ''no''; END';
"""


def server(task, **more):
    variables = [f"{name}={value}" for name, value in (task.environment | more).items()]
    return database_copy.Server(["env", "-i", *variables, *task.enter])


@pytest.fixture(scope="module")
def source(stack):
    stack.seed("a", "b")
    stack.start("a", "b")
    stack.start_proxy()
    stack.provide("shop")
    task = stack.swarm.start("old", "db", ("sh", "-ec", START), {"POSTGRES_USER": "shop"})
    until(lambda: task.run("pg_isready").returncode == 0)
    server(task).rows("postgres", ELSEWHERE + MORE)
    stack.wait_for_proxy()
    # The service shares an env file with its clients.
    return server(task, PGHOST="db", PGHOSTADDR="127.0.0.1", PGOPTIONS="-c role=nobody")


def copy(stack, source, meanwhile=lambda: None, node="a"):
    def report(text):
        if text.startswith("comparing"):
            meanwhile()

    database, member = database_copy.inspect(source), server(stack.members[node])
    database_copy.check_target(database, member)
    return database_copy.copy(source, database, member, "shop_main", report)


def test_primary_and_replica_copy_everything_and_keep_a_database_with_tables(stack, source):
    for kept, node in enumerate("ab"):
        copy(stack, source, node=node)
        assert stack.query("SELECT note FROM dishes") == TEXT
        assert stack.query("INSERT INTO parts DEFAULT VALUES RETURNING n") == "2"
        assert stack.query("SELECT count(*) FROM pg_database WHERE datname ~ '~'") == str(kept)


def test_an_unchanged_copy_locks_its_clients_out_until_the_next_release(stack, source):
    primary, replica = (server(stack.members[node]) for node in "ab")
    assert database_writes.is_primary(primary)
    assert not database_writes.is_primary(replica)
    fingerprint = copy(stack, source, node="b").fingerprint
    assert stack.query("SELECT note FROM dishes") == TEXT
    assert database_writes.lock_unless_written(primary, "shop_main", fingerprint) == "none"
    assert "not permitted to log in" in stack.psql(secrets_of("shop")["main_url"], "SELECT").stderr
    stack.provide("shop")
    stack.query("UPDATE child SET b = b + 1")
    assert database_writes.lock_unless_written(primary, "shop_main", fingerprint) == "some"
    assert stack.query("SELECT b FROM child") == "3"


def test_a_write_just_before_the_lock_keeps_the_copy_open(stack, source):
    class Racing(database_copy.Server):
        def rows(self, database, script):
            if "NOLOGIN" in script:
                stack.query("INSERT INTO parts DEFAULT VALUES")
            return super().rows(database, script)

    fingerprint, primary = copy(stack, source).fingerprint, Racing(server(stack.members["a"]).enter)
    assert database_writes.lock_unless_written(primary, "shop_main", fingerprint) == "some"
    assert stack.query("SELECT count(*) FROM parts") == "2"


@pytest.mark.parametrize(
    ("write", "named"),
    [
        ("UPDATE child SET b = b + 1", "table public.child"),
        ("SELECT nextval('of_the_admin_id_seq')", "sequence public.of_the_admin_id_seq"),
        ("SELECT lo_put(7, 0, 'P')", "large objects"),
        ("CREATE TABLE late ()", "table public.late"),
    ],
)
def test_a_write_during_the_copy_fails_it(stack, source, write, named):
    with pytest.raises(database_copy.CopyError, match=f"differs in {named}\\."):
        copy(stack, source, lambda: source.rows("elsewhere", write))


def test_a_client_that_stays_connected_fails_the_copy(stack, source):
    command = source.command("elsewhere", "psql")
    with subprocess.Popen(command, stdin=subprocess.PIPE, text=True) as client:

        def connect():
            print("\\connect - - 127.0.0.1", file=client.stdin, flush=True)
            source.rows("elsewhere", "SELECT pg_sleep(5)")

        with pytest.raises(database_copy.CopyError, match=r"127\.0\.0\.1"):
            copy(stack, source, connect)


@pytest.mark.parametrize("facts", [{"version": 99}, {"version": 17, "extensions": ["postgis"]}])
@pytest.mark.usefixtures("source")
def test_a_member_without_the_version_or_an_extension_is_rejected(stack, facts):
    with pytest.raises(database_copy.CopyError, match=r"99|postgis"):
        database_copy.check_target(database_copy.Database("a", **facts), server(stack.member))


@pytest.mark.usefixtures("source")
def test_a_dry_run_predicts_the_images_version_and_extensions(stack):
    found = database_copy.Target.of(server(stack.member))
    assert found.version == database_target.DEFAULT_VERSION
    assert sorted(found.extensions) == sorted(database_target.EXTENSIONS)
