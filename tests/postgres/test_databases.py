"""Databases and their recovery, with one member and a real S3 server."""

import getpass
import re
import subprocess
from pathlib import Path

import pytest

from tests.machines import s3
from tests.postgres.stack import FOLDER, LIMIT, secrets_of
from tests.postgres.swarm import GATEWAY, until

pytestmark = pytest.mark.machines
LOGIN = dict(zip(("access_key", "secret_key"), s3.LOGIN.values(), strict=True))


@pytest.fixture(scope="module", autouse=True)
def with_backups(stack):
    tls = stack.swarm.folder / "s3.pem"
    stack.settings["login"] = {**LOGIN, "ca": s3.certificate(tls, GATEWAY)}
    stack.settings["parameters"] = {"work_mem": "5MB", "max_connections": 50}
    stack.env |= {"REPOSITORY": f"s3://{GATEWAY}:9000/backups/postgres", "DRILL_DAYS": "7"}
    with s3.server(stack.swarm.folder / "s3", GATEWAY, 9000, tls) as url:
        s3.create_bucket(f"{url}/backups", tls)
        stack.seed("a")
        stack.start("a")
        stack.start_application()
        until(lambda: "postgres_drill_age_seconds" in stack.metrics("a"), pause=3)
        yield


def as_superuser(stack, statement, database="postgres"):
    return stack.member.output("psql", "-qAt", database, "-c", statement)


def names(stack, prefix):
    found = as_superuser(stack, "SELECT datname FROM pg_database").split()
    return sorted(name for name in found if name.startswith(prefix))


def test_the_inventory_sets_parameters(stack):
    assert stack.query("SHOW work_mem; SHOW max_connections").split() == ["5MB", "50"]
    assert stack.member.admin("status")["findings"] == []


def test_alerts_and_the_dashboard_use_metrics_that_exist(stack):
    files = ("postgres.yml", "postgres.json")
    text = "".join((FOLDER.parent / "monitoring/postgres" / name).read_text() for name in files)
    used = set(re.findall(r"\bpostgres_\w+", text)) - {"postgres_member"}
    until(lambda: "postgres_proxies" in str(stack.metrics("a")), pause=3)  # made once a minute
    found = {name.partition("{")[0] for name in stack.metrics(stack.primary)}
    assert used - found == {"postgres_replica_lag_bytes"}


def test_a_stack_reaches_only_its_own_database(stack):
    assert stack.provide("shop-pr.1")["changed"]
    assert not stack.provide("shop-pr.1")["changed"]
    assert stack.query("SELECT to_regclass('ledger') IS NULL", "shop-pr.1") == "t"
    server = secrets_of("shop-pr.1")["main_url"].rpartition("/")[0]
    for database in ("shop_main", "template1"):
        assert "pg_hba.conf" in stack.psql(f"{server}/{database}", "SELECT").stderr
    for user in ("postgres", "shop_main"):
        assert "no password" in stack.psql(f"postgresql://{user}@postgres-proxy", "SELECT").stderr


def test_a_drop_takes_only_what_it_names(stack):
    for name in ("pr", "pr_2"):
        stack.provide(name)
    stack.member.rejection("drop", database="postgres")
    assert stack.member.admin("drop", stack="pr", dry=True)["changed"]
    assert names(stack, "pr") == ["pr_2_main", "pr_main"]
    stack.member.admin("drop", stack="pr")
    assert names(stack, "pr") == ["pr_2_main"]


def test_a_restore_undoes_a_migration_and_keeps_what_it_replaces(stack):
    as_superuser(stack, "CREATE EXTENSION pageinspect", "shop_main")
    stack.query("CREATE EXTENSION citext; ALTER DATABASE shop_main SET lock_timeout = '7s'")
    stack.query("CREATE TABLE orders AS SELECT 'before'::citext AS state")
    stack.provide("shop", release=4)
    stack.query("UPDATE orders SET state = 'after'")
    stack.provide("bystander")
    stack.member.admin("restore", database="shop_main", release=4)
    assert stack.query("TABLE orders; SHOW lock_timeout").split() == ["before", "7s"]
    assert stack.query("SELECT count(*) FROM pg_extension") == "3"
    stack.query("ALTER TABLE orders ADD still_the_owner integer")
    _restored, kept = names(stack, "shop_")
    assert as_superuser(stack, "TABLE orders", kept) == "after"
    assert names(stack, "bystander")
    assert any(kept in line for line in stack.member.admin("list")["lines"])
    stack.member.admin("drop", database=kept)
    stack.wait_for_writes()


def test_a_dropped_database_comes_back_from_a_time(stack):
    stack.provide("blog", connections={"blog_main": 7})
    stack.query("CREATE TABLE posts AS SELECT 1", "blog")
    moment = stack.query("SET TimeZone = 'Asia/Tokyo'; SELECT now()")
    stack.query("INSERT INTO posts VALUES (2)", "blog")
    stack.member.admin("drop", database="blog_main")
    stack.member.admin("restore", database="blog_main", time=moment)
    assert stack.query("TABLE posts", "blog") == "1"
    assert stack.query(LIMIT, "blog") == "7"


def test_a_restore_keeps_extensions_and_the_connection_limit(stack):
    wanted = {"extensions": {"menu_main": ["vector", "cube"]}, "connections": {"menu_main": 9}}
    stack.provide("menu", **wanted)
    stack.query("CREATE SCHEMA extra; CREATE TABLE extra.dishes AS SELECT '[1,2]'::vector", "menu")
    added = "CREATE EXTENSION pg_stat_statements SCHEMA extra; CREATE EXTENSION earthdistance"
    as_superuser(stack, added, "menu_main")
    listing = "SELECT extname, extowner, extnamespace::regnamespace FROM pg_extension ORDER BY 1"
    before = stack.query(listing, "menu")
    stack.provide("menu", release=2, **wanted)
    stack.query("DELETE FROM extra.dishes", "menu")
    stack.member.admin("restore", database="menu_main", release=2)
    assert stack.query(f"TABLE extra.dishes; {LIMIT}", "menu").split() == ["[1,2]", "9"]
    assert stack.query(listing, "menu") == before
    assert not stack.provide("menu", **wanted)["changed"]


@pytest.mark.parametrize(
    "target",
    [{"time": "noon"}, {"time": "2001-01-01"}, {"time": "2999-01-01"}, {"release": 99}],
    ids=str,
)
def test_a_wrong_target_changes_nothing(stack, target):
    before = names(stack, "")
    stack.member.rejection("restore", database="shop_main", **target)
    assert names(stack, "") == before


@pytest.mark.parametrize(
    ("given", "place"),
    [
        ({}, ""),
        ({"parameters": {"work_mme": 1}}, "postgres_parameters.work_mme"),
        ({"parameters": {"work_mem": "much"}}, "postgres_parameters.work_mem"),
        ({"parameters": {"FSYNC": False}}, "postgres_parameters.fsync"),
        ({"parameters": {"max_connections": 20}}, "postgres_parameters.max_connections"),
        ({"parameters": {"jit": "on", "shared_buffers": "1GB"}}, "parameters.shared_buffers"),
        ({"parameters": {"shared_buffers": "1GB"}, "env": {"MEMORY": "1.5GiB"}}, ""),
        ({"parameters": {"shared_preload_libraries": "pg_stat_statements, vector"}}, ""),
        ({"parameters": {"shared_preload_libraries": "vchord"}}, "parameters.shared_preload"),
        ({"parameters": {"session_preload_libraries": "vchord"}}, "parameters.session_preload"),
        ({"parameters": {"ssl_cert_file": "missing.pem"}}, "postgres_parameters.ssl_cert_file"),
        ({"env": {"KEEP_DAYS": "0"}}, "postgres_env.KEEP_DAYS"),
        ({"env": {"REPOSITORY": "backups"}}, "postgres_env.REPOSITORY"),
        ({"login": {}}, "postgres_repository_login.access_key"),
        ({"login": LOGIN}, "certificate"),
        ({"key": "another"}, "cluster_key"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_the_job_rejects_wrong_settings(stack, given, place):
    job = stack.task("a", "check", **given)
    assert job.process.wait(120) == bool(place)
    assert place in job.log.read_text()
    assert "Traceback" not in job.log.read_text()
    assert LOGIN["secret_key"] not in job.log.read_text()


def test_an_unreachable_repository_is_reported_and_stops_no_write(stack):
    rule = "type filter hook input priority 0; tcp dport 9000 reject with tcp reset;"
    subprocess.run(["nft", f"table ip outage {{ chain input {{ {rule} }}; }}"], check=True)
    try:
        as_superuser(stack, "SELECT pg_switch_wal()")
        until(lambda: "postgres-archive" in stack.errors(), pause=10)
        stack.wait_for_writes()
        stack.member.rejection("drill")
        assert stack.metrics(stack.primary)["postgres_drill_failed"] == 1
    finally:
        subprocess.run(["nft", "delete table ip outage"], check=True)
    stack.member.admin("drill")
    assert not stack.errors()


def test_a_recovery_tells_an_error_from_the_end_of_the_archive(stack):
    fetch = "cd /data/postgres; {} fetch-wal 00000099.history /tmp/wal"
    assert stack.member.run("sh", "-c", fetch.format("")).returncode == 1
    rejected = fetch.format("PGBACKREST_REPO1_S3_KEY_SECRET=wrong")
    assert stack.member.run("sh", "-c", rejected).returncode > 125


def test_the_cluster_comes_back_from_the_repository(stack):
    stack.query("CREATE TABLE after_the_backup AS SELECT 42")
    as_superuser(stack, "SELECT pg_switch_wal()")
    node = stack.primary
    until(lambda: not stack.metrics(node)["postgres_archive_waiting_bytes"])
    stack.destroy(node)
    stack.seed("b")
    stack.start("b")
    stack.wait_for_writes()
    assert stack.query("TABLE after_the_backup") == "42"
    stack.member.admin("drill")


@pytest.fixture
def sftp(tmp_path):
    for name in ("host", "user"):
        subprocess.run(
            ["ssh-keygen", "-qt", "ed25519", "-N", "", "-f", tmp_path / name], check=True
        )
    (tmp_path / "config").write_text(
        f"ListenAddress {GATEWAY}:2222\nHostKey {tmp_path}/host\nPidFile none\nStrictModes no\n"
        f"AuthorizedKeysFile {tmp_path}/user.pub\nPasswordAuthentication no\nUsePAM yes\n"
        "Subsystem sftp internal-sftp\n"
    )
    Path("/run/sshd").mkdir(exist_ok=True)
    login = {
        "private_key": (tmp_path / "user").read_text(),
        "known_hosts": f"[{GATEWAY}]:2222 {(tmp_path / 'host.pub').read_text()}",
    }
    with subprocess.Popen(["/usr/sbin/sshd", "-Dq", "-f", tmp_path / "config"]) as server:
        yield f"sftp://{getpass.getuser()}@{GATEWAY}:2222{tmp_path}/backups", login
        server.terminate()


@pytest.mark.parametrize("kind", ["sftp", "path"])
def test_another_kind_of_repository(stack, sftp, kind):
    repository, login = sftp if kind == "sftp" else ("/mnt/backups", {})
    node = stack.primary
    stack.swarm.stop([stack.members[node]])
    stack.members[node] = stack.task(node, "member", {"REPOSITORY": repository}, login=login)
    until(lambda: stack.members[node].healthy)
    stack.member.admin("backup")
    assert "shop_main" in stack.member.admin("drill")["lines"][0]
    stack.swarm.stop([stack.members[node]])
    stack.members[node] = stack.task(node, "member")
    until(lambda: stack.members[node].healthy)
