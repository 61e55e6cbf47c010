"""A dump from another server becomes a stack's database."""

import json

import pytest

pytestmark = pytest.mark.machines

TEXT = "a\nALTER TABLE t OWNER TO x;\n-- Name: t; Type: ACL; Schema: -; Owner: x\n\\.\nit's é"
ELSEWHERE = f"""
CREATE ROLE "Old Owner"; CREATE ROLE reader; CREATE DATABASE elsewhere OWNER "Old Owner";
\\connect elsewhere
CREATE SCHEMA tools; CREATE EXTENSION pg_buffercache SCHEMA tools;
CREATE EXTENSION vector; CREATE EXTENSION unaccent; CREATE EXTENSION earthdistance CASCADE;
CREATE TABLE of_the_admin (id serial PRIMARY KEY); INSERT INTO of_the_admin DEFAULT VALUES;
CREATE FUNCTION noted() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN END';
CREATE EVENT TRIGGER audit ON sql_drop EXECUTE FUNCTION noted();
COMMENT ON EVENT TRIGGER audit IS 'x'; CREATE PUBLICATION everything FOR ALL TABLES;
SET ROLE "Old Owner";
CREATE FUNCTION key(text) RETURNS text IMMUTABLE LANGUAGE plpgsql
  AS 'BEGIN RETURN lower(unaccent($1)); END';
CREATE FUNCTION note() RETURNS text LANGUAGE sql AS $f$SELECT $${TEXT}$$ $f$;
CREATE TABLE dishes (
  name text CHECK (name <> ''), key text GENERATED ALWAYS AS (key(name)) STORED, note text, v vector
);
CREATE INDEX ON dishes (key(note));
INSERT INTO dishes (name, note, v) VALUES ('Crème', note(), '[1,2]');
CREATE TABLE offers (ends timestamptz CHECK (ends >= now())); INSERT INTO offers VALUES (now());
CREATE MATERIALIZED VIEW menu AS TABLE dishes;
SELECT lo_from_bytea(7, 'photo');
GRANT SELECT ON dishes TO reader; ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO reader;
ALTER TABLE dishes ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY "open TO all" ON dishes TO "Old Owner", reader USING (true);
"""
FORMS = {
    "custom": "-Fc",
    "tar": "-Ft",
    "plain": "",
    "gzip": "--compress=gzip --clean --create --quote-all-identifiers",
    "inserts": "--inserts --use-set-session-authorization --encoding=LATIN1",
}


@pytest.fixture(scope="module", autouse=True)
def with_dumps(stack):
    stack.seed("a")
    stack.start("a")
    stack.start_proxy()
    stack.provide("shop")
    psql = ("psql", "--set=ON_ERROR_STOP=1")
    stack.member.output(*psql, text=ELSEWHERE)
    for name, options in FORMS.items():
        stack.member.output("pg_dump", *options.split(), f"--file=/tmp/{name}", "elsewhere")
    stack.member.output(*psql, text='DROP DATABASE elsewhere; DROP ROLE "Old Owner", reader')
    stack.wait_for_proxy()


def load(stack, source, database="shop_main"):
    request = json.dumps({"database": database}) + "\n"
    return stack.member.run("sh", "-c", f"(cat; {source}) | pgcluster load", text=request)


@pytest.mark.parametrize("form", FORMS)
def test_the_application_owns_all_of_a_loaded_dump(stack, form):
    done = load(stack, f"cat /tmp/{form}")
    assert done.returncode == 0, done.stderr
    assert "event trigger audit" in done.stdout
    assert stack.query("SELECT key, v, note, note() FROM menu") == f"creme|[1,2]|{TEXT}|{TEXT}"
    assert stack.query("SELECT encode(lo_get(7), 'escape') FROM dishes") == "photo"
    assert stack.query("INSERT INTO of_the_admin DEFAULT VALUES RETURNING id") == "2"
    assert stack.query("SELECT proconfig IS NULL FROM pg_proc WHERE proname = 'key'") == "t"
    stack.query("DROP TABLE of_the_admin, dishes CASCADE; DROP EXTENSION pg_buffercache")


def test_an_unused_extension_that_the_image_lacks_is_named(stack):
    done = load(stack, "sed s/pg_buffercache/of_the_provider/ /tmp/plain")
    assert done.returncode == 0, done.stderr
    assert "of_the_provider" in done.stdout


@pytest.mark.parametrize(
    ("source", "database", "reason"),
    [
        ("cat /tmp/plain", "shpo_main", "shop_main"),
        ("true", "shop_main", "pg_dump"),
        ("pg_dumpall --globals-only", "shop_main", "one database"),
        ("head -n -30 /tmp/plain", "shop_main", "end is missing"),
        ("head -c -30 /tmp/custom", "shop_main", "cannot be read"),
        ("sed s/vector/vchord/ /tmp/plain", "shop_main", "PACKAGES"),
        ("sed '/^CREATE INDEX/a CHECKPOINT;' /tmp/plain", "shop_main", "permission denied"),
        (r"sed 's/^CREATE INDEX.*/\\c postgres/' /tmp/plain", "shop_main", "restricted"),
    ],
)
def test_a_bad_dump_changes_nothing(stack, source, database, reason):
    listing = "SELECT oid, datname FROM pg_database ORDER BY 1"
    before = stack.query(listing)
    done = load(stack, source, database)
    assert (done.returncode, "Traceback" in done.stderr) == (1, False), done.stderr
    assert reason in done.stderr
    assert stack.query(listing) == before
    assert not (stack.swarm.volume("a") / "scratch").exists()
