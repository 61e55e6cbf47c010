"""Three members go from PostgreSQL 17 to 18 with every row, and never return to the old data."""

import re
import signal

import pytest

from lab import postgres
from tests.postgres.image import built
from tests.postgres.stack import LIMIT, secrets_of
from tests.postgres.swarm import until
from tests.postgres.test_restores import CASES, as_superuser

pytestmark = pytest.mark.machines

NODES = ("a", "b", "c")
VERSION = "SELECT current_setting('server_version_num')::int / 10000"
MARKS = """
SELECT (SELECT count(*) FROM pg_constraint WHERE contype = 'c' AND NOT convalidated),
       (SELECT array_agg(proconfig::text ORDER BY proname) FROM pg_proc WHERE oid >= 16384)
"""


@pytest.fixture(scope="session", autouse=True)  # it is built while there is a network
def newer(tmp_path_factory):
    yield from built(postgres.NEXT, tmp_path_factory.mktemp("newer"))


@pytest.fixture(scope="module", autouse=True)
def with_data(stack):
    stack.env["REPOSITORY"] = "/mnt/backups"
    stack.seed(*NODES)
    stack.start(*NODES)
    stack.start_application()
    for name, turns in CASES.items():
        stack.provide(name)
        for turn, statements in enumerate(turns):
            if turn % 2:
                in_primary(stack, statements, name)
            else:
                stack.query(statements, name)
    stack.query("ALTER TABLE dishes ALTER id SET (n_distinct = 5)", "rights")
    stack.provide("shop", connections={"shop_main": 12})
    until(lambda: "postgres_backup_age_seconds" in stack.metrics(stack.primary), pause=3)
    stack.member.admin("restore", database="rights_main", time="now")


def in_primary(stack, statement, name):
    return stack.members[stack.primary].output("psql", "-qAt", f"{name}_main", "-c", statement)


def job(stack, image, service, **env):
    """Start a job on the node b."""
    present, stack.swarm.root = stack.swarm.root, image
    task = stack.task("b", service, env)
    stack.swarm.root = present
    return task


def failure(task):
    assert task.process.wait(180) == 1, task.log.read_text()
    assert "Traceback" not in task.log.read_text()
    return task.log.read_text()


def contents(stack):
    statement = f"TABLE dishes; {MARKS}"
    return {name: as_superuser(stack, statement, name) for name in CASES}


def test_an_ordinary_release_of_the_new_version_is_rejected(stack, newer):
    assert "upgrade_database.yml" in failure(job(stack, newer, "check", POSTGRES_VERSION="18"))


def test_a_stopped_or_failed_copy_opens_the_old_databases(stack, newer):
    with stack.losing_nothing("a stopped upgrade"):
        task = job(stack, newer, "upgrade")
        until(lambda: "copying" in task.log.read_text(), pause=0.1)
        stack.swarm.stop([task], signal.SIGTERM)
        assert "open in their old version" in task.log.read_text()
    in_primary(stack, "CREATE DATABASE reports", "shop")
    assert "cannot copy the database reports" in failure(job(stack, newer, "upgrade"))
    in_primary(stack, "DROP DATABASE reports", "shop")
    assert stack.errors() == set()


def is_open(stack):
    return stack.psql(secrets_of("shop")["main_url"], "SELECT").returncode == 0


def test_the_primary_opens_the_databases_of_a_killed_job(stack, newer):
    with stack.losing_nothing("a killed upgrade"):
        killed = job(stack, newer, "upgrade")
        until(lambda: "rows are equal" in killed.log.read_text() or not killed.running, pause=0.1)
        assert killed.running, killed.log.read_text()
        assert not is_open(stack)
        stack.swarm.stop([killed], signal.SIGKILL)
        until(lambda: is_open(stack), 60)
    assert stack.errors() == set()


def test_no_member_takes_a_copy_that_has_waited_too_long(stack, newer):
    def in_python(task, code):
        return task.output("env", "-C", "/srv", "python3", "-c", f"from pgcluster import {code}")

    with stack.losing_nothing("an upgrade without a switch"):
        task = job(stack, newer, "upgrade")
        assert task.process.wait(300) == 0, task.log.read_text()
        primary, watch = stack.members[stack.primary], "r.Watch().run_due()"
        in_python(primary, f"upgrade_return as r; {watch}")
        assert stack.errors() == {"postgres-primary"}
        in_python(primary, f"upgrade_return as r; r.SWITCH_SECONDS = -1; {watch}")
        assert is_open(stack)
    assert in_python(primary, "upgrade_switch as s; print(s.recorded())").strip() == "None"


def test_a_repeated_upgrade_keeps_every_row_and_the_old_files(stack, newer):
    before, names = contents(stack), stack.member.admin("status")["status"]["database_names"]
    with stack.losing_nothing("a repeated upgrade"):
        task = job(stack, newer, "upgrade")
        assert task.process.wait(300) == 0, task.log.read_text()
        assert contents(stack) == before

        stack.swarm.stop(stack.members.values())
        stack.swarm.root = newer
        stack.members = {node: stack.task(node, "member") for node in NODES}
        for node in NODES:
            stack.swarm.stop([one for one in stack.swarm.on(node) if one.service == "etcd"])
            stack.task(node, "etcd")
        until(lambda: all(member.healthy for member in stack.members.values()))
    assert (stack.query(VERSION), stack.query(LIMIT)) == ("18", "12")
    assert contents(stack) == before
    assert sorted(stack.member.admin("status")["status"]["database_names"]) == sorted(names)
    for node in NODES:
        (kept,) = stack.swarm.volume(node).glob("postgres.2*/PG_VERSION")
        assert kept.read_text() == "17\n"
    again = job(stack, newer, "upgrade")
    assert again.process.wait(60) == 0
    assert "already" in again.log.read_text()


def test_the_running_image_with_an_older_clones_settings_is_rejected(stack, newer):
    assert "POSTGRES_VERSION: the data is of 18" in failure(job(stack, newer, "check"))


def test_the_old_image_serves_nothing(stack, image):
    assert "the data is of 18" in failure(job(stack, image, "check"))
    assert "VERSION to 18" in failure(job(stack, image, "check", POSTGRES_VERSION="18"))
    assert "POSTGRES_VERSION to 18" in failure(job(stack, image, "upgrade"))
    node = next(node for node in ("a", "c") if node != stack.primary)
    stack.swarm.stop([stack.members[node]])
    present, stack.swarm.root = stack.swarm.root, image
    assert re.search(r"data is of PostgreSQL 18", failure(stack.task(node, "member")))
    stack.swarm.root = present
    stack.members[node] = stack.task(node, "member")
    until(lambda: stack.members[node].healthy)


def test_the_repository_restores_the_new_version(stack):
    until(lambda: "postgres_backup_age_seconds" in stack.metrics(stack.primary), pause=3)
    stack.member.admin("restore", database="checks_main", time="now")
    assert stack.errors() == set()
    stack.destroy(*NODES)
    stack.seed("a")
    stack.start("a")
    assert as_superuser(stack, f"{VERSION}; SELECT name FROM dishes", "checks") == "18\nsoup"
