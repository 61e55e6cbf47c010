"""A dump goes into staging's server or a newer version, with the real servers and restic."""

import json
import tempfile
from pathlib import Path

import pytest

from tests.volume_backup.database_node import DatabaseNode

pytestmark = pytest.mark.extended
HOME = "/var/lib/postgresql"


def postgres(password, **more):
    return DatabaseNode(
        "postgres",
        PGDATA=f"{HOME}/17/docker",
        POSTGRES_USER="shop",
        POSTGRES_PASSWORD=password,
        POSTGRES_INITDB_ARGS="--auth=scram-sha-256 --encoding=UTF8",
        **{"POSTGRES_DB": "postgres", **more},
    )


def loaded(production, staging, code=0):
    """Return a server on production's newest snapshot, as staging gets it; or else the error."""
    production.run("backup")
    staging.configure(repository=production.config["repository"])
    folder = tempfile.mkdtemp(dir=staging.root)
    output = staging.run("fetch", production.snapshots()[-1]["id"], folder, "shop_db", code=code)
    return output if code else staging.serve("copy", Path(output.strip()))


def test_postgres_gets_the_rows_but_none_of_productions_passwords():
    with postgres("live") as production, postgres("it's test") as staging:
        production.database.sql(
            """CREATE TABLE notes AS SELECT 'first'; CREATE USER clerk PASSWORD 'own';
            CREATE FOREIGN DATA WRAPPER any_; CREATE SERVER bank FOREIGN DATA WRAPPER any_;
            CREATE USER MAPPING FOR shop SERVER bank OPTIONS (password 'vault');
            ALTER SYSTEM SET work_mem = '7MB'""",
            "shop",
            "live",
        )
        staging.database.sql("ALTER SYSTEM SET work_mem = '5MB'", "shop", "it's test")
        server = loaded(production, staging)
        query = "TABLE notes; SHOW work_mem; SELECT count(*) FROM pg_user_mappings"
        assert server.sql(query, "shop", "it's test") == ["first", "5MB", "0"]
        for login in (("shop", "live"), ("clerk", "own")):
            with pytest.raises(AssertionError, match="authentication failed"):
                server.sql("SELECT 1", *login)

        staging.variables["POSTGRES_DB"] = "shop_staging"
        assert '"shop_staging" does not exist' in loaded(production, staging, code=1)
        production.hooks("shop_db", before="true")
        assert "production's passwords" in loaded(production, staging, code=1)


@pytest.mark.parametrize("program", ["mariadbd", "mysqld"])
@pytest.mark.parametrize("knows_root", [True, False])
def test_mysql_gets_the_rows_and_keeps_its_accounts(program, knows_root):
    def server(password):
        accounts = {"MYSQL_USER": "app", "MYSQL_PASSWORD": password}
        return DatabaseNode(program, MYSQL_ROOT_PASSWORD=f"top-{password}", **accounts)

    with server("live") as production, server("test") as staging:
        for node, password in ((production, "live"), (staging, "test")):
            statements = f"""CREATE DATABASE blog; GRANT ALL ON blog.* TO app;
            CREATE TABLE blog.notes AS SELECT '{password}' AS text"""
            node.database.sql(statements, "root", f"top-{password}")
            if not knows_root:
                del node.variables["MYSQL_ROOT_PASSWORD"]
        copy = loaded(production, staging)
        assert copy.sql("SELECT text FROM blog.notes", "app", "test") == ["live"]
        for login in (("app", "live"), ("root", "top-live")):
            with pytest.raises(AssertionError, match="Access denied"):
                copy.sql("SELECT 1", *login)


def test_mongodb_gets_the_documents_and_keeps_its_accounts():
    def server(password):
        root = {"MONGO_INITDB_ROOT_USERNAME": "root", "MONGO_INITDB_ROOT_PASSWORD": password}
        return DatabaseNode("mongod", "--auth", **root)

    with server("live") as production, server("test") as staging:
        for node, password in ((production, "live"), (staging, "test")):
            node.database.mongo().admin.command("createUser", "root", pwd=password, roles=["root"])
            node.database.mongo("root", password).shop.notes.insert_one({"_id": password})
        production.database.mongo("root", "live").shop.command(
            "createUser", "clerk", pwd="x", roles=[]
        )
        client = loaded(production, staging).mongo("root", "test")
        assert list(client.shop.notes.find()) == [{"_id": "live"}]
        assert [user["user"] for user in client.admin.system.users.find()] == ["root"]


TABLES = """
CREATE TABLE "a b" (t text, f float8, at timestamptz, doc json, raw bytea);
INSERT INTO "a b" VALUES ('🙂', 0.1 + 0.2, now(), '{"a": "\\u0000"}', '\\x00ff'),
  (DEFAULT, 1, NULL, NULL, NULL);
CREATE TABLE child (own int) INHERITS ("a b"); ALTER TABLE "a b" ADD late int;
INSERT INTO child (own, late) VALUES (1, 2); CREATE TABLE nothing ();
CREATE DATABASE "second=db"; ALTER SYSTEM SET work_mem = '7MB'
"""


def upgraded(node, code=0):
    new = {"image": "postgres:18", "target": HOME, "data": f"{HOME}/18/docker"}
    arguments = "shop_db", str(node.data), tempfile.mkdtemp(dir=node.root), json.dumps(new)
    return node.run("upgrade", *arguments, code=code).strip()


def test_postgres_17_becomes_18_with_its_rows_passwords_and_settings():
    with postgres("live") as node:
        node.database.sql(TABLES, "shop", "live")
        root = Path(upgraded(node))
        assert node.database.sql("SELECT count(*) FROM child", "shop", "live") == ["1"]
        node.image, node.variables["PGDATA"] = "postgres:18", f"{HOME}/18/docker"
        query = 'SHOW server_version_num; SELECT count(*) FROM "a b"; SHOW work_mem'
        version, *rest = node.serve("new", root).sql(query, "shop", "live")
        assert (version[:2], rest) == ("18", ["3", "7MB"])


def test_a_copy_with_one_other_value_fails_the_upgrade():
    with postgres("live") as node:
        node.database.sql(TABLES, "shop", "live")
        node.damage = lambda output: output.replace("🙂".encode(), b"?")
        assert 'the copy differs in postgres.public."a b".' in upgraded(node, code=1)
        assert list(node.running) == ["shop_db"]
