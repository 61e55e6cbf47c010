"""A database's password follows its service, with the real servers."""

import json
import shutil
import subprocess
import sys
import time
from contextlib import contextmanager

import pytest

from tests.volume_backup.database_node import DatabaseNode
from tests.volume_backup.node import PROGRAM

OLD, ROOT, NEW = "old-secret", "root-secret", "n'e\\w \"$é:x; --"
STOCK = {
    # As in the official image, the socket needs no password.
    "postgres": {
        "POSTGRES_USER": "Shop-Owner",
        "POSTGRES_PASSWORD": OLD,
        "POSTGRES_INITDB_ARGS": "--auth-host=scram-sha-256",
        "PGDATA": "/var/lib/postgresql/data",
        "HOSTNAME": "127.0.0.1",
    },
    "mariadbd": {"MYSQL_USER": "shop", "MYSQL_PASSWORD": OLD, "MYSQL_ROOT_PASSWORD": ROOT},
}
STOCK["mysqld"] = STOCK["mariadbd"]
EXTENDED = [pytest.param(one, marks=pytest.mark.extended) for one in STOCK]


class PasswordNode(DatabaseNode):
    """Its volume starts as a copy of the folder `data`, if that exists."""

    def __init__(self, program, data):
        self.first_data = data
        super().__init__(program, **STOCK[program])
        prefix = "POSTGRES" if program == "postgres" else "MYSQL"
        self.user, self.variable = self.variables[f"{prefix}_USER"], f"{prefix}_PASSWORD"
        self.database.sql("SELECT 1", self.user, OLD)

    def install(self):
        """No test here needs a repository."""
        if self.first_data.exists():
            shutil.copytree(self.first_data, self.data, dirs_exist_ok=True)

    def __exit__(self, *error):
        shutil.rmtree(self.root / "run/swarm-backup-passwords", ignore_errors=True)
        super().__exit__(*error)

    def step(self, step, *logins, code=0, patience=600, **more):
        logins = logins or [self.login(NEW)]
        change = {"service": "shop_db", "logins": logins, "patience": patience}
        done = subprocess.run(
            [sys.executable, PROGRAM, "passwords"],
            input=json.dumps({"step": step, "change": change, "may_change": True, **more}),
            env=self.environment,
            capture_output=True,
            text=True,
            timeout=600,
            check=False,
        )
        assert done.returncode == code, done.stderr
        return (done.stdout + done.stderr).strip()

    def login(self, password, is_root=False):
        user, variable = ("root", "MYSQL_ROOT_PASSWORD") if is_root else (self.user, self.variable)
        return {"user": user, "variables": [variable], "password": password}

    def accepts(self, password, user=None, server=None):
        """Ask a client that the program does not use."""
        user, login = user or self.user, dict.fromkeys(("PGPASSWORD", "MYSQL_PWD"), password)
        client = ["mariadb", "--default-character-set=utf8mb4", "-u", user, "-e", "SELECT 1"]
        if self.program == "postgres":
            client = ["psql", "-wh", "127.0.0.1", "-U", user, "-c", "SELECT 1", "postgres"]
        return (server or self.database).run(client, login).returncode == 0

    def comes_to_accept(self, password):
        return any(self.accepts(password) or time.sleep(0.2) for _try in range(300))

    def replace_container(self, password):
        """The server keeps running, so only the container's ID and variables are new."""
        self.variables = {**self.variables, self.variable: password}
        self.listed["Id"] += "x"
        self.running[self.listed["Id"]] = self.database

    @contextmanager
    def stopped(self):
        self.database.stop()
        self.listed["State"] = "exited"
        yield


@pytest.fixture(scope="module")
def new_node(tmp_path_factory):
    """Each kind of server creates its database only once."""
    folder = tmp_path_factory.mktemp("databases")

    def create(program):
        if not (data := folder / program).exists():
            with PasswordNode(program, data) as node, node.stopped():
                shutil.copytree(node.data, data)
        return PasswordNode(program, data)

    return create


@pytest.mark.parametrize("program", ["postgres", *EXTENDED[1:]])
def test_a_release_changes_the_password_and_its_rollback_undoes_that(new_node, program):
    with new_node(program) as node:
        assert node.step("checked", node.login(OLD)) == "accepted"
        assert node.step("checked") == "rejected"
        assert node.step("changed", may_change=False) == "rejected"
        assert node.accepts(OLD)
        assert node.step("changed") == "changed"
        assert (node.accepts(NEW), node.accepts(OLD)) == (True, False)
        node.step("undone")
        assert (node.accepts(NEW), node.accepts(OLD)) == (False, True)
        node.step("changed")
        node.replace_container(NEW)
        node.step("ended")
        assert node.accepts(NEW)
        assert not list((node.root / "run/swarm-backup-passwords").iterdir())
        assert "é:x" not in str([one["Cmd"] for one in node.commands])


@pytest.mark.extended
def test_without_a_controller_the_password_follows_the_container(new_node):
    with new_node("postgres") as node:
        node.step("changed", patience=0)
        assert node.comes_to_accept(OLD), "no deployment has come"
        node.replace_container(NEW)
        assert node.comes_to_accept(NEW), "it has come late"
        node.replace_container(OLD)
        assert node.comes_to_accept(OLD), "Swarm has rolled it back"


@pytest.mark.extended
def test_postgresql_keeps_an_md5_hash_and_logs_no_password(new_node):
    with new_node("postgres") as node:
        settings = "ALTER SYSTEM SET log_statement = 'all'; SELECT pg_reload_conf();"
        md5 = f"SET password_encryption = md5; ALTER ROLE CURRENT_USER PASSWORD '{OLD}';"
        rules = node.data / "data/pg_hba.conf"
        rules.write_text(rules.read_text().replace("scram-sha-256", "md5"))
        node.database.sql(md5 + settings, node.user, OLD)
        assert node.step("changed") == "changed"
        query = "SELECT left(rolpassword, 3) FROM pg_authid WHERE oid = 10"
        assert node.database.sql(query, node.user, NEW) == ["md5"]
        assert "é:x" not in (node.database.home / "log").read_text()


@pytest.mark.parametrize("program", EXTENDED[1:])
def test_root_changes_too_and_a_user_needs_no_root(new_node, program):
    with new_node(program) as node:
        node.database.sql(f"CREATE USER root IDENTIFIED BY '{ROOT}'", "root", ROOT)
        node.step("changed", node.login("two"), node.login("three", is_root=True))
        assert node.accepts("two")
        assert node.accepts("three", "root")
        over_network = ["mariadb", "-h", "127.0.0.1", "-u", "root", "-e", "SELECT 1"]
        assert node.database.run(over_network, {"MYSQL_PWD": "three"}).returncode == 0
        # The container's variable for root is now outdated.
        assert node.step("changed", {**node.login(NEW), "old": "two"}) == "changed"
        assert node.accepts(NEW)
        assert "accepts none" in node.step("changed", node.login("four", is_root=True), code=1)


@pytest.mark.parametrize("program", EXTENDED)
def test_restored_files_get_the_passwords_of_the_service(new_node, program):
    with new_node(program) as node, node.stopped():
        assert "does not run" in node.step("checked", code=1)
        copy = shutil.copytree(node.data, node.root / "scratch/root")
        logins = [node.login(NEW), *([node.login("two", True)] if program != "postgres" else [])]
        variables = [f"{name}={text}" for name, text in node.variables.items()]
        mounts = [{"Source": "shop_db", "Target": node.target}]
        spec = {"Image": "db", "Env": variables, "Mounts": mounts}
        node.step("restored", *logins, spec=spec, volume="shop_db", root=str(copy))
        server = node.serve("restored", copy)
        server.sql("SELECT 1", node.user, NEW)
        assert (node.accepts(NEW, None, server), node.accepts(OLD, None, server)) == (True, False)
        assert program == "postgres" or node.accepts("two", "root", server)
        shutil.rmtree(node.data)
        assert node.step("checked") == "accepted", "an empty volume takes any password"


@pytest.mark.extended
def test_a_restore_does_not_set_a_variable_that_the_running_server_rejects(new_node):
    with new_node("postgres") as node:
        node.replace_container("outdated")
        node.step("restored", spec={}, volume="shop_db", root=str(node.root))
        assert not node.loaders
