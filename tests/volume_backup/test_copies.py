"""A dump goes into staging's server, with the real servers and restic."""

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
