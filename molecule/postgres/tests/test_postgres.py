"""No acknowledged write is lost, whatever happens to one node."""

import json
import time

import pytest

from tests.machines import monitoring, postgres
from tests.machines.cluster import cluster, note, until
from tests.machines.doctor import Doctor
from tests.machines.life import boot_id
from tests.machines.postgres import MEMBER, others, play, query, succeed

pytestmark = pytest.mark.machines
sampled = pytest.mark.sampled(1, "operations")  # each takes five to eight minutes


@pytest.fixture(scope="module", autouse=True)
def _deployed():
    with postgres.deployed():
        postgres.wait_until_whole()
        assert not postgres.lost()
        yield


@pytest.fixture(autouse=True)
def _nothing_is_lost():
    postgres.forget_writes()
    postgres.wait_for_writes(cluster().nodes)
    yield
    postgres.wait_until_whole()
    assert not postgres.lost()


class TestWithAlerts:
    @pytest.fixture(scope="class")
    def inbox(self):
        """Yield the receiver's alerts. Monitoring then stops, which speeds the later tests up."""
        with monitoring.receiver() as inbox:
            succeed("start.yml", "stack=monitoring")
            monitoring.wait_until_healthy()
            yield inbox
        succeed("stop.yml", "stack=monitoring")

    @pytest.mark.usefixtures("inbox")
    def test_prometheus_has_the_metrics_and_the_rules(self):
        until(lambda: monitoring.query("postgres_members_in_service == 3"), 60, "three members")
        assert len(monitoring.query("postgres_primary")) == 3
        assert len(monitoring.query("postgres_replica_lag_bytes")) == 2
        assert monitoring.query("postgres_backup_age_seconds")
        assert "postgres" in {group["name"] for group in monitoring.api("rules")["groups"]}

    @pytest.mark.parametrize("name", ["m1", "m2", "m3"])
    def test_a_power_loss_is_reported_once_and_writes_go_on(self, name, inbox):
        victim = cluster().node(name)
        roles = {"primary": victim == postgres.primary(), "prometheus": victim == monitoring.home()}
        inbox.alerts.clear()
        since = time.monotonic()
        cluster().lab("off", name)
        try:
            postgres.wait_for_writes(others(victim))
            alert = inbox.wait(since, 240, alertname="NodeDown", node=name)
            gap = postgres.longest_gap(others(victim))
            note("postgres", f"power loss of {name}", **roles, gap=gap, alert=alert)
            if name == "m3":
                assert "PostgreSQL" in {finding["where"] for finding in Doctor().report["findings"]}
        finally:
            cluster().lab("on", name)
        monitoring.wait_until_healthy()
        down = [labels["node"] for _at, labels in inbox.alerts if labels["alertname"] == "NodeDown"]
        assert down == [name]


def test_the_check_finds_a_lost_write():
    writer, number = (row := postgres.writes(cluster().nodes[0])[0].row).split()
    query(f"DELETE FROM ledger WHERE writer = '{writer}' AND number = {number}")
    assert postgres.lost() == {row}
    postgres.forget_writes()


def test_a_second_run_changes_nothing_and_nothing_is_published():
    assert succeed("site.yml").changed == 0
    assert f"{postgres.primary().name}: primary" in succeed("status.yml").text
    for service in (MEMBER, "postgres_etcd", "ledger_postgres-proxy"):
        assert not cluster().service(service)["EndpointSpec"].get("Ports")


def test_a_partitioned_primary_acknowledges_nothing(undo):
    victim = postgres.primary()
    undo(cluster().lab, "join", victim.name)
    cluster().lab("cut", victim.name)
    before = postgres.writes(victim)
    postgres.wait_for_writes(others(victim))
    assert postgres.writes(victim) == before
    note("postgres", "partition", gap=postgres.longest_gap(others(victim)))


def test_a_rolling_reboot():
    before = {boot_id(node) for node in cluster().nodes}
    succeed("maintenance.yml", "do=reboot")
    assert before.isdisjoint(boot_id(node) for node in cluster().nodes)


def test_a_restore_undoes_a_migration():
    before = query("TABLE version")
    number = succeed("rolling_update.yml", f"tag={before}1").release["number"]
    assert query("TABLE version") == f"{before}1"
    succeed("postgres.yml", "do=restore", "on_database=ledger_main", f"before_release={number}")
    postgres.forget_writes()
    assert query("TABLE version") == before
    (kept,) = (name for name in postgres.databases() if name.startswith("ledger_main~"))
    succeed("postgres.yml", "do=drop", f"on_database={kept}")
    assert kept not in postgres.databases()
    succeed("postgres.yml", "do=backup")


@sampled
def test_a_restore_of_all_databases_undoes_a_loaded_dump(tmp_path):
    succeed("postgres.yml", "do=backup")
    query("CREATE TABLE marks AS SELECT 'dumped' AS mark")
    dump = tmp_path / "ledger.sql"
    dump.write_text(postgres.inside(postgres.primary(), MEMBER, "pg_dump ledger_main") + "\n")
    query("UPDATE marks SET mark = 'changed'")
    moment = query("SELECT now()").replace(" ", "T")
    succeed("postgres.yml", "do=load", "on_database=ledger_main", f"dump={dump}")
    assert query("TABLE marks") == "dumped"
    succeed("postgres.yml", "do=restore_all", f"to_time={moment}")
    postgres.forget_writes()
    postgres.wait_until_whole()
    assert query("TABLE marks") == "changed"
    query("DROP TABLE marks")


def test_a_new_limit_restarts_no_task_and_leaves_no_password(undo):
    node = cluster().managers[0]
    password = postgres.inside(node, "ledger_writer", "cat /run/secrets/main_password")
    image = cluster().service("ledger_writer")["TaskTemplate"]["ContainerSpec"]["Image"]
    tasks = "docker ps -q -f name=ledger_writer -f name=ledger_postgres-proxy"
    before = node.run(tasks)
    undo(succeed, "site.yml", "stack=ledger")
    changed = json.dumps({"ledger_env": {"IMAGE": image, "CONNECTIONS": 40}})
    run = succeed("site.yml", "stack=ledger", changed)
    assert node.run(tasks) == before
    limit = "SELECT rolconnlimit FROM pg_roles WHERE rolname = user"
    assert postgres.inside(node, "ledger_writer", f'psql -At "$DATABASE_URL" -c "{limit}"') == "40"
    assert "pg_buffercache" in query("SELECT extname FROM pg_extension")
    assert postgres.inside(node, "ledger_writer", "cat /proc/sys/net/ipv4/tcp_retries2") == "6"
    records = node.run("docker config inspect --pretty $(docker config ls -q -f name=ledger)")
    assert "DATABASE_URL" in records
    stored = "journalctl -o cat; grep -rIs '' /var/lib/monsterstack-swarm/stacks || :"
    texts = [run.output, str(run.result), records, *(one.run(stored) for one in cluster().nodes)]
    assert not any(password in text for text in texts)


@sampled
def test_a_preview_has_its_own_database_until_its_teardown():
    image = cluster().service("ledger_writer")["TaskTemplate"]["ContainerSpec"]["Image"]
    preview = {"name": "pr-1", "from": "ledger", "env": {"IMAGE": image, "TAG": "preview"}}
    chosen = (json.dumps({"stacks": ["ledger", "postgres", preview]}), "stack=pr-1")
    succeed("site.yml", *chosen)
    assert query("TABLE version", "pr-1") == "preview" != query("TABLE version")
    lookup = "getent hosts ledger_writer postgres_member || :"
    assert not postgres.inside(cluster().nodes[0], "pr-1_writer", lookup)
    succeed("teardown.yml", *chosen, "confirm=pr-1", "volumes=true")
    assert {"ledger_main", "pr-1_main"} & set(postgres.databases()) == {"ledger_main"}


@sampled
def test_a_reinstalled_node_gets_a_new_copy():
    for verb in ("wipe", "on"):
        cluster().lab(verb, "m3")
    succeed("node_replace.yml", "node=m3")


@sampled
def test_the_cluster_comes_back_from_the_repository():
    version = query("TABLE version")
    succeed("postgres.yml", "do=backup")
    tasks = "$(docker ps -q -f label=com.docker.stack.namespace=postgres)"
    for node in cluster().nodes:
        node.run(f"docker pause {tasks}")
    for node in cluster().nodes:
        node.run(f"rm -r /var/lib/docker/volumes/postgres_pgcluster/_data/*; docker rm -f {tasks}")
    assert "data=lost" in play("site.yml").errors
    postgres.forget_writes()
    succeed("site.yml", "data=lost")
    postgres.wait_for_writes(cluster().nodes)
    assert query("TABLE version") == version


# It is the last test, because a later site.yml would restart the members again.
@sampled
def test_a_wrong_parameter_is_rejected_and_a_right_one_is_rolled_out():
    def release(value):
        return play(
            "site.yml", "stack=postgres", json.dumps({"postgres_parameters": {"work_mem": value}})
        )

    tasks = cluster().stack_tasks("postgres")
    assert release("much").code != 0
    assert cluster().stack_tasks("postgres") == tasks
    assert release("6MB").verdicts["member"] == "converged"
    assert query("SHOW work_mem") == "6MB"
    note("postgres", "release", gap=postgres.longest_gap(cluster().nodes))
