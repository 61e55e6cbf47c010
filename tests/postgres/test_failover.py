"""Three members under failures, while a client numbers its writes."""

import signal
import time
from unittest.mock import ANY

import pytest

from tests.postgres.stack import secrets_of
from tests.postgres.swarm import until

pytestmark = pytest.mark.machines


@pytest.fixture(scope="module", autouse=True)
def grown_from_one(stack):
    stack.env["REPOSITORY"] = "/mnt/backups"
    stack.seed("a")
    stack.start("a")
    stack.start_application()
    with stack.losing_nothing("growth"):
        stack.start("b", "c")
        until(lambda: stack.member.admin("status")["status"]["strict"], pause=5)


@pytest.fixture(autouse=True)
def at_full_strength(stack):
    until(lambda: not stack.errors(), pause=5)


def replicas(stack):
    return sorted({node for node, task in stack.members.items() if task.running} - {stack.primary})


def test_the_check_finds_a_lost_write(stack):
    writer, number = (row := stack.writes()[2].row).split()
    stack.query(f"DELETE FROM ledger WHERE number = {number}")
    assert stack.lost() == {row}
    stack.query(f"INSERT INTO ledger VALUES ('{writer}', {number})")


def test_a_switchover_moves_the_primary(stack):
    before = stack.primary
    assert stack.member.admin("switchover", dry=True)["changed"]
    assert stack.metrics(before)["postgres_members_in_service"] == 3
    with stack.losing_nothing("switchover"):
        stack.members[before].admin("leave")
    assert stack.primary != before
    assert stack.metrics(before) == {"postgres_primary": 0, "postgres_disk_free_bytes": ANY}


def test_the_proxy_finds_a_primary_that_dns_lacks(stack):
    for task in stack.members.values():
        task.withdrawn = True
    stack.swarm.stop([stack.proxy])
    with stack.losing_nothing("new proxy"):
        stack.start_proxy()
    with stack.losing_nothing("switchover without DNS"):
        stack.member.admin("switchover")
    for task in stack.members.values():
        task.withdrawn = False


def test_a_slow_primary_keeps_its_sessions(stack):
    """The proxy's requests to Patroni get no response, while SQL works."""
    with stack.proxy.blocking(8008):
        assert stack.query("SELECT 1 FROM pg_sleep(25)") == "1"
        assert stack.query("SELECT 2") == "2"


def test_status_and_metrics_show_a_proxy_that_cannot_reach_the_primary(stack):
    def working():
        return stack.member.admin("status")["status"]["paths"]["shop"]["working"]

    assert working() == 1
    with stack.proxy.blocking(5432):
        assert working() == 0
        primary, name = stack.primary, 'postgres_proxies_working{application="shop"}'
        until(lambda: stack.metrics(primary).get(name) == 0, pause=5)


@pytest.mark.parametrize(
    ("states", "expected"),
    [
        pytest.param({0: "streaming", 59: "streaming", 60: "streaming"}, [60], id="calm"),
        pytest.param(
            {0: "streaming", 50: "stopped", 70: "streaming", 110: "streaming"}, [110], id="rewind"
        ),
        pytest.param({0: "starting", 899: "starting", 900: "starting"}, [900], id="never calm"),
    ],
)
def test_the_backup_after_a_failover_waits_for_a_calm_minute(stack, states, expected):
    script = f"""
from pgcluster import duties, patroni
calm = duties.Calm(0)
for now, state in {states}.items():
    if calm.is_reached([patroni.Member("b", "", patroni.Role.SYNCHRONOUS, state, 0, False)], now):
        print(now)
"""
    printed = stack.member.output("env", "-C", "/srv", "python3", "-c", script)
    assert list(map(int, printed.split())) == expected


def test_a_stopped_primary_hands_over(stack):
    node = stack.primary
    with stack.losing_nothing("stop"):
        stack.swarm.stop(stack.swarm.on(node))
    assert "received switchover request" in stack.members[node].log.read_text()
    with stack.losing_nothing("return"):
        stack.start(node)


def test_a_killed_primary_is_replaced_and_returns(stack):
    node = stack.primary
    with stack.losing_nothing("kill"):
        stack.swarm.kill(node)
    assert stack.errors() == {"postgres-member"}
    stack.member.rejection("leave")
    stack.start(node)


def test_a_replica_catches_up_after_two_promotions_in_one_wal_segment(stack):
    first, (second, away) = stack.primary, replicas(stack)
    stack.swarm.stop([stack.members[away]])
    with stack.losing_nothing("first promotion"):
        stack.members[first].admin("switchover")
    # Patroni promotes only a replica that it has recorded as synchronous since the switchover.
    time.sleep(6)  # three of its cycles
    until(lambda: "Quorum" in stack.member.output("patronictl", "-c", "/tmp/patroni.yml", "list"))
    stack.swarm.stop([stack.members[second]], signal.SIGKILL)
    until(lambda: stack.metrics(first)["postgres_primary"])
    with stack.losing_nothing("second promotion"):  # a commit needs the returning replica
        stack.members[away] = stack.task(away, "member")
    wal = stack.swarm.volume(first) / "postgres/pg_wal"
    assert max(wal.glob("*.partial")).with_suffix("").exists()
    stack.members[second] = stack.task(second, "member")


def test_a_member_whose_rewind_was_interrupted_gets_a_new_copy(stack):
    node = stack.primary
    task, data = stack.members[node], stack.swarm.volume(node) / "postgres"
    with stack.swarm.partition(node), stack.losing_nothing("partition"):
        until(lambda: "demoted self" in task.log.read_text())
        stack.swarm.stop([task])
    for segment in data.glob("pg_wal/" + "?" * 24):  # pg_rewind empties them before it copies
        segment.write_bytes(b"")
    stack.members[node] = stack.task(node, "member")
    until(lambda: stack.members[node].healthy)
    assert not stack.lost()


def test_a_partitioned_primary_acknowledges_nothing(stack):
    node = stack.primary
    url = secrets_of("shop")["main_url"].replace("postgres-proxy", "127.0.0.1")
    insert = ("timeout", "60", "psql", url, "-c", "INSERT INTO ledger VALUES ('direct', 0)")
    assert stack.members[node].run(*insert).returncode == 0
    with stack.swarm.partition(node), stack.losing_nothing("partition"):
        assert stack.members[node].run(*insert).returncode != 0
    until(lambda: not stack.errors(), pause=5)
    count = "SELECT count(*) FROM ledger WHERE writer = 'direct'"
    assert stack.members[node].output("psql", "-At", url, "-c", count) == "1"


def test_all_members_start_again_with_new_addresses(stack):
    nodes = [stack.primary, *replicas(stack)]
    with stack.losing_nothing("cold start"):
        for node in nodes:
            stack.swarm.kill(node)
        stack.start(*nodes)


@pytest.mark.parametrize("new_name", ["", "d"], ids=["reinstalled", "another node"])
def test_an_empty_node_replaces_a_lost_one(stack, new_name):
    nodes = [stack.primary, *replicas(stack)]
    lost = nodes.pop()
    nodes.append(new_name or lost)
    with stack.losing_nothing("replacement"):
        stack.destroy(lost)
        stack.start(nodes[-1])
    wanted = dict.fromkeys(nodes, True)
    until(lambda: stack.member.admin("status")["status"]["voters"] == wanted, pause=5)


def test_resync_copies_a_replica_that_cannot_catch_up(stack):
    primary, node = stack.members[stack.primary], replicas(stack)[0]
    assert not primary.admin("resync", node=node)["changed"]
    stack.swarm.stop(stack.swarm.on(node))
    for segment in stack.swarm.volume(node).glob("postgres/pg_wal/0*"):
        segment.unlink()
    (stack.swarm.volume(node) / "postgres/global/pg_filenode.map").unlink()
    stack.start(node, wait=False)
    until(lambda: "postmaster pid" in stack.members[node].log.read_text())
    until(lambda: "postgres-member" in stack.errors(), pause=5)
    assert primary.admin("resync", node=node)["changed"]
    until(lambda: stack.members[node].healthy)


def test_the_last_replica_rebuilds_the_cluster(stack):
    survivor, other = replicas(stack)
    lost = [other, stack.primary]
    stack.destroy(other)
    stack.wait_for_writes()
    with stack.losing_nothing("two lost"):
        stack.destroy(lost[1])
        stack.start(*lost, wait=False)
        assert stack.errors() == {"postgres-quorum"}
        assert not any((stack.swarm.volume(node) / "postgres").exists() for node in lost)
        stack.seed(survivor, *lost)
        stack.swarm.stop(stack.swarm.on(survivor))
        stack.start(survivor)
        until(lambda: all(stack.members[node].healthy for node in lost))
