"""A database that ran can be restored, and the drill says so only if that is true."""

import json
import re
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.postgres.swarm import until

pytestmark = pytest.mark.machines

KEY = """
CREATE EXTENSION unaccent;
CREATE FUNCTION search_key(text) RETURNS text IMMUTABLE LANGUAGE plpgsql
  AS 'BEGIN RETURN lower(unaccent($1)); END';
"""
# The statements of each case alternate between the application and an administrator.
CASES = {
    "functions": [
        KEY
        + """
        CREATE TABLE dishes (name text, key text GENERATED ALWAYS AS (search_key(name)) STORED);
        CREATE INDEX ON dishes (search_key(key));
        INSERT INTO dishes VALUES ('Crème'), ('Pâté');
        CREATE FUNCTION own_path() RETURNS int SET search_path = x SET jit = on RETURN 1;
        CREATE FUNCTION other_setting() RETURNS int SET jit = on RETURN 1;
        CREATE MATERIALIZED VIEW menu AS TABLE dishes;
        SELECT lo_from_bytea(0, 'photo');
        REVOKE INSERT ON dishes FROM CURRENT_USER;
        ALTER TABLE dishes ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
        CREATE POLICY everything ON dishes USING (true);
        """
    ],
    "checks": [
        """
        CREATE SCHEMA "Kitchen"; SET search_path = "Kitchen";
        CREATE TABLE stock AS SELECT 'soup' AS name;
        CREATE FUNCTION in_stock(text) RETURNS bool LANGUAGE sql AS 'SELECT $1 IN (TABLE stock)';
        CREATE DOMAIN due AS timestamptz CHECK (VALUE >= now());
        CREATE TABLE public.dishes (name text CHECK (in_stock(name)), at due)
          PARTITION BY LIST (name);
        CREATE TABLE others PARTITION OF public.dishes DEFAULT;
        INSERT INTO public.dishes VALUES ('soup', now());
        ALTER TABLE stock ADD CHECK (name = '') NOT VALID;
        """
    ],
    "administrator": [
        "CREATE SCHEMA extensions; CREATE TABLE dishes (name text PRIMARY KEY)",
        """
        CREATE EXTENSION pg_stat_statements SCHEMA extensions;
        CREATE SCHEMA tools; CREATE EXTENSION pageinspect SCHEMA tools;
        CREATE SCHEMA audit; CREATE TABLE audit.log (what text);
        CREATE FUNCTION audit.changed() RETURNS trigger SECURITY DEFINER LANGUAGE plpgsql
          AS 'BEGIN INSERT INTO audit.log (what) VALUES (TG_OP); RETURN NULL; END';
        CREATE TRIGGER audit AFTER INSERT ON dishes EXECUTE FUNCTION audit.changed();
        CREATE FUNCTION audit.altered() RETURNS event_trigger SECURITY DEFINER LANGUAGE plpgsql
          AS 'BEGIN INSERT INTO audit.log (what) VALUES (TG_TAG); END';
        CREATE EVENT TRIGGER audit ON ddl_command_end EXECUTE FUNCTION audit.altered();
        COMMENT ON EVENT TRIGGER audit IS 'for the auditors';
        CREATE ROLE reporter; GRANT SELECT ON dishes TO reporter;
        ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO reporter;
        CREATE PUBLICATION menu FOR TABLE dishes;
        CREATE TABLE countries (code text PRIMARY KEY); GRANT REFERENCES ON countries TO PUBLIC;
        """,
        "ALTER TABLE dishes ADD code text REFERENCES countries; INSERT INTO dishes VALUES ('soup')",
    ],
    "rights": [
        """
        CREATE FUNCTION is_superuser(int) RETURNS bool IMMUTABLE LANGUAGE sql
          AS 'SELECT rolsuper FROM pg_roles WHERE rolname = session_user';
        CREATE TABLE dishes (id int, loader bool GENERATED ALWAYS AS (is_superuser(id)) STORED);
        INSERT INTO dishes VALUES (1);
        """
    ],
}


@pytest.fixture(scope="module", autouse=True)
def with_backups(stack):
    stack.env["REPOSITORY"] = "/mnt/backups"
    stack.seed("a")
    stack.start("a")
    stack.start_proxy()
    until(lambda: "postgres_backup_age_seconds" in stack.metrics("a"), pause=3)


def as_superuser(stack, statement, name):
    return stack.member.output("psql", "-qAt", f"{name}_main", "-c", statement)


def contents(stack, name):
    dump = re.sub(r"(?m)^\\(un)?restrict .*", "", stack.member.output("pg_dump", f"{name}_main"))
    return dump + as_superuser(stack, "TABLE dishes", name)  # a dump has no generated values


@pytest.mark.parametrize("name", CASES)
def test_a_restored_database_equals_the_original(stack, name):
    stack.provide(name)
    for turn, statements in enumerate(CASES[name]):
        if turn % 2:
            as_superuser(stack, statements, name)
        else:
            stack.query(statements, name)
    before = contents(stack, name)
    stack.provide(name, release=2)
    stack.query("DELETE FROM dishes", name)
    assert contents(stack, name) != before
    stack.member.admin("restore", database=f"{name}_main", release=2)
    assert contents(stack, name) == before


def test_another_stack_gets_a_copy_and_the_original_stays(stack):
    for name in ("live", "pr-1"):
        stack.provide(name)
    stack.query("CREATE SCHEMA AUTHORIZATION CURRENT_USER;" + CASES["functions"][0], "live")
    remote = """
        CREATE EXTENSION postgres_fdw; CREATE SERVER erp FOREIGN DATA WRAPPER postgres_fdw;
        CREATE USER MAPPING FOR live_main SERVER erp OPTIONS (password 'secret')"""
    as_superuser(stack, remote, "live")
    stack.provide("live", release=2)
    stack.query("DELETE FROM dishes WHERE key = 'pate'", "live")
    before = stack.member.output("pg_dump", "--restrict-key=x", "live_main")
    stack.member.rejection("restore", database="pr-2_main", from_database="live_main", release=2)
    for target, keys in (({"release": 2}, ["creme", "pate"]), ({"time": "now"}, ["creme"])):
        stack.member.admin("restore", database="pr-1_main", from_database="live_main", **target)
        assert stack.query("SELECT key FROM dishes", "pr-1").split() == keys
        assert stack.query("DROP TABLE dishes CASCADE; TABLE pg_user_mappings", "pr-1") == ""
    assert stack.member.output("pg_dump", "--restrict-key=x", "live_main") == before


def test_loads_keep_the_own_data_of_staging_and_the_last_replaced_sample(stack):
    for name in ("real", "staging"):
        stack.provide(name)
    stack.query("CREATE TABLE notes AS SELECT 'own' AS note", "staging")
    stack.query("CREATE TABLE notes AS SELECT 'none' AS note", "real")
    for note in ("first", "second", "third"):
        stack.query(f"UPDATE notes SET note = '{note}'", "real")
        request = {"from_database": "real_main", "time": "now", "is_sample": True}
        stack.member.admin("restore", database="staging_main", **request)
    names = sorted(stack.member.admin("status")["status"]["database_names"])
    own = [name for name in names if name.startswith("staging_main")]
    notes = [stack.member.output("psql", "-At", name, "-c", "TABLE notes") for name in own]
    assert notes == ["third", "own", "second"]


def test_a_dump_has_the_rows_of_its_time(stack):
    stack.provide("past")
    stack.query("CREATE TABLE dishes AS SELECT 'soup' AS name", "past")
    time.sleep(1)
    moment = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    time.sleep(2)
    stack.query("UPDATE dishes SET name = 'salad'", "past")
    for when, row in ((moment, "soup"), ("now", "salad")):
        request = json.dumps({"database": "past_main", "time": when})
        assert f"FROM stdin;\n{row}\n\\.\n" in stack.member.output(
            "pgcluster", "dump", text=request
        )
    assert "no database" in stack.member.rejection("dump", database="never_main", time="now")


def test_a_download_gives_way_to_a_migration(stack):
    stack.provide("busy")
    stack.query("CREATE TABLE dishes AS SELECT generate_series(1, 100000) AS n", "busy")
    # Nobody reads the rows for a while, so pg_dump keeps its locks.
    script = """DUMP_REPEATS=0 pgcluster dump 2>/tmp/errors | {
      head -c 9999 >/dev/null; touch /tmp/dumping; sleep 8; cat >/dev/null; }; cat /tmp/errors"""
    request = json.dumps({"database": "busy_main", "time": "now"})
    with ThreadPoolExecutor() as pool:
        download = pool.submit(stack.member.output, "sh", "-c", script, text=request)
        until(lambda: stack.member.run("test", "-e", "/tmp/dumping").returncode == 0)
        stack.query("SET lock_timeout = '3s'; ALTER TABLE dishes ADD note text", "busy")
        assert download.result().endswith("The dump gave way to a session that it blocked.")


def test_the_drill_fails_while_a_database_cannot_be_restored(stack):
    stack.provide("broken")
    function = "CREATE OR REPLACE FUNCTION key(int) RETURNS int IMMUTABLE RETURN {};"
    table = "CREATE TABLE t AS VALUES (1), (2); CREATE UNIQUE INDEX i ON t (key(column1));"
    stack.query(function.format("$1") + table + function.format("0"), "broken")
    stack.provide("broken", release=2)
    advice = stack.member.rejection("restore", database="broken_main", release=2)
    assert "broken_main" in stack.member.rejection("drill")
    assert "postgres-drill" in stack.errors()
    stack.query("DELETE FROM t", "broken")
    command, moment = re.search(r"do=(\w+) -e to_time=(\S+)", advice).groups()
    stack.member.admin(command, time=moment)
    stack.wait_for_proxy("broken")
    assert stack.query("DROP INDEX i; SELECT count(*) FROM t", "broken") == "2"
    stack.member.admin("drill")
    assert not stack.errors()


def test_a_damaged_page_fails_backups_until_it_is_repaired(stack):
    stack.provide("worn")
    stack.query("CREATE TABLE t AS SELECT 1 AS id; CREATE INDEX i ON t (id)", "worn")
    path = as_superuser(stack, "CHECKPOINT; SELECT pg_relation_filepath('i')", "worn")
    with (stack.swarm.volume("a") / "postgres" / path).open("r+b") as index:
        index.seek(8192 + 4000)
        index.write(b"damage")
    stack.member.rejection("backup")
    assert "postgres-backup" in stack.errors()
    stack.query("REINDEX INDEX i", "worn")
    stack.member.admin("backup")
    assert not stack.errors()
