"""PostgreSQL goes into a newer major version, with the real servers."""

import json
import subprocess
import tempfile
from pathlib import Path

import pytest

from tests.volume_backup.database_node import DatabaseNode

pytestmark = pytest.mark.extended
HOME = "/var/lib/postgresql"
NEW_DATA = f"{HOME}/18/docker"
LOGIN = ("shop", "live")
TABLES = """
CREATE TABLE "a b" (t text, f float8, at timestamptz, doc json, raw bytea);
INSERT INTO "a b" VALUES ('🙂', 0.1 + 0.2, now(), '{"a": "\\u0000"}', '\\x00ff'),
  (DEFAULT, 1, NULL, NULL, NULL);
CREATE TABLE child (own int) INHERITS ("a b"); ALTER TABLE "a b" ADD late int DEFAULT 3;
INSERT INTO child (own, late) VALUES (1, 2); CREATE TABLE nothing ();
CREATE DATABASE "second=db"; ALTER SYSTEM SET work_mem = '7MB';
"""
# The stemmer of 18 gives another value, and the index's function has an unqualified name.
SEARCH = """
CREATE TABLE posts (body text,
  s tsvector GENERATED ALWAYS AS (to_tsvector('english', body)) STORED);
INSERT INTO posts VALUES ('We added a cart');
CREATE FUNCTION trimmed(text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT $1';
CREATE FUNCTION plain(text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT $1';
CREATE INDEX ON posts (plain(body));
CREATE OR REPLACE FUNCTION plain(text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT trimmed($1)';
"""
OLD_HABITS = """
ALTER SYSTEM SET vacuum_defer_cleanup_age = 5;
CREATE USER app; CREATE ROLE readers; CREATE USER admin SUPERUSER;
SET ROLE admin; GRANT readers TO app; RESET ROLE;
CREATE DATABASE closed;
\\connect closed
REVOKE CREATE ON SCHEMA public FROM PUBLIC;
"""
RIGHTS = """
SELECT has_schema_privilege('app', 'public', 'CREATE'), pg_has_role('app', 'readers', 'USAGE');
\\connect closed
SELECT has_schema_privilege('app', 'public', 'CREATE'),
  has_schema_privilege('app', 'public', 'USAGE');
"""


def postgres(image="postgres"):
    return DatabaseNode(
        image,
        PGDATA=f"{HOME}/old/docker",
        POSTGRES_USER="shop",
        POSTGRES_PASSWORD="live",
        POSTGRES_INITDB_ARGS="--auth=md5 --encoding=UTF8",
    )


def upgraded(node, code=0, **more):
    """Return the program's lines. The last one is the new root."""
    new = {"image": "postgres:18", "target": HOME, "data": NEW_DATA, **more}
    arguments = "shop_db", str(node.data), tempfile.mkdtemp(dir=node.root), json.dumps(new)
    return node.run("upgrade", *arguments, code=code).splitlines()


def become_18(node):
    node.image, node.variables["PGDATA"] = "postgres:18", NEW_DATA


def dumping_container(node):
    return next(one["container"] for one in node.commands if "pg_dumpall" in one["Cmd"])


@pytest.mark.parametrize(
    ("image", "statements"),
    [("postgres:11", TABLES + OLD_HABITS), ("postgres:14", TABLES + SEARCH + OLD_HABITS)],
    ids=["11", "14"],
)
def test_an_old_server_becomes_18_with_its_rows_rights_settings_and_files(image, statements):
    with postgres(image) as node:
        node.database.sql(statements, *LOGIN)
        files = ["exports/a.csv", "old/note", "old/docker/backup_1.sql"]
        (node.data / "exports").mkdir()
        for name in files:
            (node.data / name).write_text(name)
        note, root = upgraded(node)
        assert "no setting vacuum_defer_cleanup_age" in note
        assert dumping_container(node) != "shop_db"
        assert [Path(root, name.replace("old/d", "18/d")).read_text() for name in files] == files
        assert not Path(root, "old/docker").exists()
        assert node.database.sql("SELECT count(*) FROM child", *LOGIN) == ["1"]
        become_18(node)
        query = f'SHOW server_version_num; SELECT count(*) FROM "a b"; SHOW work_mem; {RIGHTS}'
        version, *rest = node.serve("new", Path(root)).sql(query, *LOGIN)
        assert (version[:2], rest) == ("18", ["3", "7MB", "t|t", "f|t"])


def test_a_stored_dump_of_14_is_restored_into_18_with_its_rights():
    with postgres("postgres:14") as node:
        node.database.sql(OLD_HABITS, *LOGIN)
        node.run("backup")
        become_18(node)
        assert node.restored().sql(RIGHTS, *LOGIN) == ["t|t", "f|t"]


def test_a_server_that_allows_only_local_logins_makes_its_own_dump():
    with postgres() as node:
        node.database.sql(TABLES, *LOGIN)
        (node.data / "old/docker/pg_hba.conf").write_text("local all all md5\n")
        node.database.sql("SELECT pg_reload_conf()", *LOGIN)
        upgraded(node)
        assert dumping_container(node) == "shop_db"


def test_the_trial_has_the_services_command_secrets_and_mounts():
    with postgres() as node:
        node.database.sql(TABLES, *LOGIN)
        key, rules = node.root / "key", node.volume("shop_rules")
        making = ["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=db"]
        subprocess.run([*making, "-keyout", key, "-out", node.data / "db.crt"], check=True)
        (rules / "hba").write_text("local all all trust\n")
        node.database.mounts["/run/secrets/key"] = key
        node.listed["Mounts"].append({"Destination": "/rules", "Source": str(rules)})
        settings = ["ssl=on", f"ssl_cert_file={HOME}/db.crt", "ssl_key_file=/run/secrets/key"]
        command = ["postgres", *(f"--{one}" for one in settings), "--hba_file=/rules/hba"]
        given = {"files": ["/run/secrets/key"], "mounts": ["/rules"]}
        assert len(upgraded(node, command=command, **given)) == 1
        assert all(one.endswith(":ro") for one in node.loaders[-1]["HostConfig"]["Binds"][1:])

        (error,) = upgraded(node, 1, command=[*command, "--stats_temp_directory=tmp"], **given)
        assert 'unrecognized configuration parameter "stats_temp_directory"' in error
        assert list(node.running) == ["shop_db"]


def test_a_copy_with_one_other_value_fails_the_upgrade():
    with postgres() as node:
        node.database.sql(TABLES, *LOGIN)
        node.damage = lambda output: output.replace("🙂".encode(), b"?")
        assert 'the copy differs in postgres.public."a b".' in upgraded(node, code=1)[0]
        assert list(node.running) == ["shop_db"]
