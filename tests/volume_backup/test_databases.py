"""Stock databases are dumped and loaded, with the real servers and the real restic."""

import pytest

from roles.volume_backup.files.swarm_backup import postgres
from roles.volume_backup.files.swarm_backup.databases import recognize
from roles.volume_backup.files.swarm_backup.engine import SERVICE
from roles.volume_backup.files.swarm_backup.prune import inherited, replaced_by_dumps
from roles.volume_backup.files.swarm_backup.repository import Snapshot
from tests.volume_backup.database_node import DatabaseNode

PASSWORD = "a $ecret; of #1"
OWNER = ("Shop-Owner", PASSWORD)
HOME, DATA = "/var/lib/postgresql", "/var/lib/postgresql/data"
# The image's command, the service's, its volumes by target, and the data directory in shop_db.
CONTAINERS = {
    "stock": ("postgres", "postgres", {DATA: "shop_db"}, DATA),
    "options": ("postgres", "-c fsync=on", {DATA: "shop_db"}, DATA),
    "a wrapper": ("postgres", "sh -c exec docker-entrypoint.sh postgres", {DATA: "shop_db"}, DATA),
    "a subfolder": ("postgres", "postgres", {HOME: "shop_db"}, DATA),
    "an inner volume": ("postgres", "postgres", {HOME: "shop_db", DATA: "other"}, None),
    "a client": ("postgres", "psql -U postgres", {DATA: "shop_db"}, None),
    "another image": ("run.sh", "postgres", {DATA: "shop_db"}, None),
    "the old name": ("mariadbd", "mysqld", {"/var/lib/mysql": "shop_db"}, "/var/lib/mysql"),
    "a moved folder": ("mysqld", "--datadir=/db/1", {"/db": "shop_db"}, "/db/1"),
}


@pytest.mark.parametrize(
    ("program", "command", "mounts", "data"), CONTAINERS.values(), ids=CONTAINERS
)
def test_only_a_server_with_its_data_in_the_volume_is_recognized(program, command, mounts, data):
    config = {"Cmd": command.split(), "Env": [f"PGDATA={DATA}"], "Labels": {SERVICE: "shop_db"}}
    container = {
        "Id": "1",
        "Image": "sha256:1",
        "State": {"Running": True},
        "Config": {**config, "Image": "mirror/any"},
        "Mounts": [{"Destination": at, "Name": name, "RW": True} for at, name in mounts.items()],
    }
    found = recognize(container, {"Config": {"Cmd": [program], "Entrypoint": ["e"]}}, "shop_db")
    assert (found and found.server.data) == data


@pytest.mark.parametrize("file", ["standby.signal", "pg_tblspc/1", "postgresql.conf"])
def test_a_server_that_a_plain_load_cannot_restore_is_not_dumped(tmp_path, file):
    (tmp_path / "pg_tblspc").mkdir()
    (tmp_path / "PG_VERSION").touch()
    assert postgres.is_dumpable(tmp_path)
    (tmp_path / file).write_text("shared_preload_libraries = 'timescaledb'")
    assert not postgres.is_dumpable(tmp_path)


def series(*dumps):
    return [Snapshot(str(n), n, "db", "shop", "m1", "m1", "/db", n, d) for n, d in enumerate(dumps)]


def test_the_last_snapshot_of_a_lost_cluster_outlives_the_retention():
    assert inherited(series("", "", "", ""), since=2, horizon=1) == {"1"}
    assert inherited(series("", "", "", ""), since=2, horizon=3) == set()


def test_copies_of_files_expire_only_behind_dumps():
    assert replaced_by_dumps(series("", "", "/dump"), horizon=1) == {"0"}
    assert replaced_by_dumps(series("", "/dump", ""), horizon=9) == set()


@pytest.fixture
def secret(tmp_path):
    (tmp_path / "secret").write_text(f"{PASSWORD}\n")
    return str(tmp_path / "secret")


@pytest.fixture
def node(secret):
    with DatabaseNode(
        "postgres",
        PGDATA=f"{HOME}/17/docker",
        POSTGRES_USER=OWNER[0],
        POSTGRES_PASSWORD_FILE=secret,
        POSTGRES_INITDB_ARGS="--auth=scram-sha-256 --encoding=UTF8",
    ) as one:
        one.database.sql("CREATE TABLE notes AS SELECT 'first' AS text", *OWNER)
        yield one


@pytest.mark.extended
def test_postgres_returns_with_its_databases_roles_settings_and_other_files(node):
    node.database.sql(
        """CREATE ROLE staff; CREATE USER clerk PASSWORD 'own' IN ROLE staff;
        ALTER SYSTEM SET work_mem = '7MB'; CREATE DATABASE "b b";
        \\c "b b"
        CREATE TABLE more AS SELECT '🙂'; GRANT SELECT ON more TO staff;
        ALTER DATABASE "b b" SET default_transaction_read_only = on""",
        *OWNER,
    )
    (node.data / "beside").write_text("kept")
    node.run("backup")
    assert "pg_control" not in node.run("restic", "ls", "latest")
    node.database.sql("DROP TABLE notes", *OWNER)
    server = node.restored()
    assert server.sql("TABLE notes; SHOW work_mem", *OWNER) == ["first", "7MB"]
    assert server.sql('\\c "b b"\nTABLE more', "clerk", "own") == ["🙂"]
    with pytest.raises(AssertionError, match="authentication failed"):
        server.sql("SELECT 1", "clerk", "wrong")
    assert (server.mounts[HOME] / "beside").read_text() == "kept"
    assert not [one for one in node.commands if PASSWORD in str(one["Cmd"])]


@pytest.mark.extended
def test_a_failed_or_truncated_dump_is_not_saved_but_a_new_volumes_files_are(node):
    node.damage = lambda output: output[:-400]
    node.run("backup", code=1)
    node.damage = lambda output: output
    node.database.sql("ALTER ROLE CURRENT_USER PASSWORD 'changed'", *OWNER)
    assert PASSWORD not in node.run("backup", code=1)
    assert ([one["dump"] for one in node.snapshots()], list(node.volumes)) == (
        ["", ""],
        ["shop_db"],
    )
    assert "succeeded" not in node.status("backup")


@pytest.mark.extended
def test_a_dump_that_does_not_load_fails_the_backup_and_the_files_restore(node):
    node.damage = lambda output: output.replace(b"CREATE TABLE", b"CREATE FABLE")
    for _night in range(2):
        assert "FABLE" in node.run("backup", code=1)
    assert [bool(one["dump"]) for one in node.snapshots()] == [True, False] * 2
    assert list(node.running) == list(node.volumes) == ["shop_db"]
    node.running.pop("shop_db").stop()  # the copied postmaster.pid names this process
    assert node.restored().sql("TABLE notes", *OWNER) == ["first"]


@pytest.mark.extended
def test_rows_that_do_not_load_fail_the_drill_and_then_the_backup(node):
    node.run("backup")
    node.damage = lambda output: output.replace(b"\nfirst\n", b"\nfirst\tsurplus\n")
    node.run("backup")
    assert "extra data" in node.run("drill", code=1)
    assert list(node.running) == list(node.volumes) == ["shop_db"]
    node.run("backup", code=1)
    assert not node.snapshots()[-1]["dump"]


@pytest.mark.extended
def test_only_a_new_schema_or_version_is_loaded_and_within_limits(node):
    def loads_after(statement):
        node.database.sql(statement, *OWNER)
        node.loaders.clear()
        node.run("backup")
        return len(node.loaders)

    assert loads_after("CREATE TABLE more (id serial); SELECT lo_from_bytea(0, 'a')") == 1
    assert {"Memory", "CpuQuota"} <= set(node.loaders[0]["HostConfig"])
    assert loads_after("INSERT INTO more DEFAULT VALUES; SELECT lo_from_bytea(0, 'b')") == 0
    assert loads_after("CREATE INDEX ON more (id)") == 1
    node.damage = lambda output: output.replace(b"database version 17", b"database version 18")
    assert loads_after("SELECT") == 1


# PostgreSQL 17 gets such an index or view by an upgrade, or when its function is replaced.
DIFFICULT = """
CREATE DATABASE shop; ALTER DATABASE shop SET search_path = public, "Kitchen";
\\c shop
CREATE EXTENSION unaccent; CREATE SCHEMA "Kitchen";
CREATE FUNCTION "Kitchen".plain(text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT unaccent($1)';
CREATE FUNCTION key(text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT $1';
CREATE FUNCTION inlined(text) RETURNS text LANGUAGE sql AS 'SELECT lower($1)';
CREATE FUNCTION own() RETURNS int SET search_path = public SET jit = on RETURN 1;
CREATE DOMAIN due AS timestamptz CHECK (VALUE >= now());
CREATE TABLE dishes (
  name text, at due, ends timestamptz CHECK (ends >= now()),
  stored text GENERATED ALWAYS AS (plain(name)) STORED
) PARTITION BY LIST (name);
CREATE TABLE others PARTITION OF dishes DEFAULT;
CREATE INDEX ON dishes (key(name)); CREATE INDEX ON dishes (inlined(name));
CREATE OR REPLACE FUNCTION key(text) RETURNS text IMMUTABLE LANGUAGE sql AS
$$SELECT plain($1) || '
-- Name: x; Type: TABLE DATA; Schema: y; Owner: z
'$$;
INSERT INTO dishes VALUES ('crème', now(), now());
ALTER TABLE dishes ADD CHECK (name = '') NOT VALID;
CREATE FUNCTION total() RETURNS bigint LANGUAGE sql AS 'SELECT 1';
CREATE MATERIALIZED VIEW menu AS SELECT total();
CREATE OR REPLACE FUNCTION total() RETURNS bigint LANGUAGE sql AS 'SELECT count(*) FROM dishes';
CREATE TABLE texts AS VALUES ('-- PostgreSQL database dump complete'), ('it''s');
CREATE ROLE cook; ALTER TABLE texts OWNER TO cook;
ALTER TABLE texts ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY everything ON texts USING (true);
CREATE MATERIALIZED VIEW guarded AS TABLE texts; ALTER TABLE guarded OWNER TO cook;
"""


@pytest.mark.extended
def test_unqualified_functions_and_expired_checks_load_and_stay_as_they_were(node):
    def dump(server):
        login = {"PGUSER": OWNER[0], "PGPASSWORD": PASSWORD}
        return server.run(["pg_dump", "--restrict-key=a", "shop"], login).stdout.decode()

    node.database.sql(DIFFICULT, *OWNER)
    node.run("backup")
    node.run("drill")
    server = node.restored()
    assert "creme" in server.sql("\\c shop\nTABLE dishes", *OWNER)[-1]
    assert dump(server) == dump(node.database) != ""
    for row in ("'', '2000-01-01', now()", "'', now(), '2000-01-01'", "'a', now(), now()"):
        with pytest.raises(AssertionError, match="violates check constraint"):
            server.sql(f"\\c shop\nINSERT INTO dishes VALUES ({row})", *OWNER)


@pytest.mark.extended
def test_an_exclusion_and_a_before_command_replace_the_dump(node):
    node.configure(exclude=["shop_db"])
    node.run("backup")
    assert not node.commands
    node.configure()
    node.hooks("shop_db", before="true")
    node.run("backup")
    assert [one["dump"] for one in node.snapshots()] == [""]


@pytest.mark.extended
def test_copies_of_files_continue_only_until_the_first_good_dump(node):
    node.hooks("shop_db", before="true")
    node.run("backup")
    node.hooks("shop_db")
    for end in (500, None, 500):
        node.damage = lambda output, end=end: output[:end]
        node.run("backup", code=1 if end else 0)
    assert [bool(one["dump"]) for one in node.snapshots()] == [False, False, True]


GRANTS = """CREATE DATABASE blog; CREATE DATABASE `b-2`;
GRANT ALL ON blog.* TO app; GRANT ALL ON `b-2`.* TO app"""
TABLES = """USE blog; CREATE TABLE notes (text TEXT, raw BLOB) CHARSET utf8mb4;
INSERT INTO notes VALUES ('🙂', 0x00ff0d0a);
CREATE VIEW b AS SELECT * FROM notes; CREATE VIEW a AS SELECT * FROM b;
CREATE PROCEDURE answer() SELECT 42; CREATE TABLE `b-2`.more (n INT) ENGINE={};
INSERT INTO `b-2`.more VALUES (7)"""


@pytest.mark.extended
@pytest.mark.parametrize("program", ["mariadbd", "mysqld"])
@pytest.mark.parametrize(("knows_root", "engine"), [(True, "MyISAM"), (False, "InnoDB")])
def test_mysql_returns_with_its_databases_and_accounts(secret, program, knows_root, engine):
    accounts = {"MYSQL_ROOT_PASSWORD": "top", "MYSQL_USER": "app", "MYSQL_PASSWORD_FILE": secret}
    with DatabaseNode(program, **accounts) as node:
        node.database.sql(GRANTS, "root", "top")
        node.database.sql(TABLES.format(engine), "app", PASSWORD)
        (node.data / ".my-healthcheck.cnf").write_text("its account is in the dump")
        if not knows_root:
            del node.variables["MYSQL_ROOT_PASSWORD"]
        node.run("backup")
        assert "ibdata1" not in node.run("restic", "ls", "latest")
        server = node.restored()
        query = "SELECT text, HEX(raw), n FROM blog.a, `b-2`.more; CALL blog.answer()"
        assert server.sql(query, "app", PASSWORD) == ["🙂", "00FF0D0A", "7", "42"]
        assert (server.mounts[node.target] / ".my-healthcheck.cnf").exists() == knows_root
        if knows_root:
            assert server.sql("SELECT 1", "root", "top") == ["1"]
        else:
            node.database.sql("CREATE DATABASE unseen", "root", "top")
            node.run("backup", code=1)
            assert len(node.snapshots()) == 1


@pytest.mark.extended
def test_a_mysql_8_snapshot_has_working_accounts_in_mysql_9():
    accounts = {"MYSQL_ROOT_PASSWORD": "top", "MYSQL_USER": "app", "MYSQL_PASSWORD": PASSWORD}
    with DatabaseNode("mysqld:8.4", "--mysql-native-password=ON", **accounts) as node:
        old = f"ALTER USER app IDENTIFIED WITH mysql_native_password BY '{PASSWORD}'"
        node.database.sql(f"{GRANTS}; {old}; CREATE USER clerk IDENTIFIED BY 'own'", "root", "top")
        node.database.sql("CREATE TABLE blog.notes (id SERIAL)", "app", PASSWORD)
        node.run("backup")
        node.database.sql("INSERT INTO blog.notes VALUES ()", "app", PASSWORD)
        node.run("backup")
        assert len(node.loaders) == 1
        node.image, node.options = "mysqld", ()
        server = node.restored()
        server.sql("CREATE USER new IDENTIFIED BY 'x'; GRANT ALL ON blog.* TO clerk", "root", "top")
        query = "SELECT LEFT(@@version, 1), id FROM blog.notes"
        assert server.sql(query, "app", PASSWORD) == server.sql(query, "clerk", "own") == ["9", "1"]


@pytest.mark.extended
def test_a_procedure_that_only_root_can_dump_names_the_remedy_and_saves_the_files():
    accounts = {"MYSQL_ROOT_PASSWORD": "top", "MYSQL_USER": "app", "MYSQL_PASSWORD": PASSWORD}
    with DatabaseNode("mysqld:8.4", **accounts) as node:
        node.database.sql(f"{GRANTS}; CREATE PROCEDURE blog.answer() SELECT 42", "root", "top")
        del node.variables["MYSQL_ROOT_PASSWORD"]
        assert "MYSQL_ROOT_PASSWORD" in node.run("backup", code=1)
        assert "ibdata1" in node.run("restic", "ls", "latest")
