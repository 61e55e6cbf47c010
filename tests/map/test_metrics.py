"""What `swarmwatch metrics` exports."""

import datetime
import re
import socket
import ssl
import subprocess
import sys
import threading
import time

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from prometheus_client.parser import text_string_to_metric_families

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import lock
from stacks.map.swarmwatch import metrics, model
from tests.map import standin

FRONTEND = "monsterstack_frontend"


def values(state, name, later=0, /, **labels):
    return [
        value
        for found, own, value in metrics.samples(state, [], time.time() + later)
        if found == name and labels.items() <= own.items()
    ]


def replicas(state, service):
    names = ("service_replicas_running", "service_replicas_desired")
    return tuple(value for name in names for value in values(state, name, service=service))


def test_a_task_on_a_dead_node_is_not_running(swarm, poller):
    assert replicas(poller.poll(), "monsterstack_redis") == (1, 1)
    # Before Swarm has given the task up, and after.
    swarm.nodes["w2"]["Status"]["State"] = "down"
    assert replicas(poller.poll(), "monsterstack_redis") == (0, 1)
    swarm.power_off("w2")
    swarm.task("monsterstack_redis", "", state="pending")
    state = poller.poll()
    assert replicas(state, "monsterstack_redis") == (0, 1)
    assert replicas(state, FRONTEND) == (2, 3)
    assert values(state, "service_tasks_pending", service="monsterstack_redis") == [1]
    assert (
        values(state, "node_up", node="w2") == values(state, "node_tasks_running", node="w2") == [0]
    )


def test_an_election_takes_no_task_away(swarm, poller):
    for node in swarm.nodes.values():
        node["Status"]["State"] = "unknown"
    state = poller.poll()
    assert replicas(state, FRONTEND) == (3, 3)
    assert values(state, "node_up") == values(state, "node_state", state="unknown") == [1] * 6


def test_a_dead_manager(swarm, poller):
    assert values(poller.poll(), "quorum_margin") == [1]
    swarm.power_off("m3")
    state = poller.poll()
    assert values(state, "managers") + values(state, "managers_reachable") == [3, 2]
    assert values(state, "quorum_margin") == [0]
    assert replicas(state, "edge_proxy") == (2, 2)


def test_a_global_task_that_waits_for_its_restart_is_desired(swarm, poller):
    swarm.end(swarm.wanted("edge_proxy")[0], "failed")
    swarm.task("edge_proxy", "m1", 0, "ready")["DesiredState"] = "ready"
    assert replicas(poller.poll(), "edge_proxy") == (2, 3)


@pytest.mark.parametrize(
    ("mode", "end", "counted"),
    [
        ("Replicated", "failed", 1),
        ("Replicated", "rejected", 1),
        ("Replicated", "complete", 1),
        ("Replicated", "shutdown", 0),
        ("ReplicatedJob", "complete", 0),
        ("ReplicatedJob", "failed", 1),
    ],
)
def test_each_failure_since_the_start_counts_once(swarm, poller, mode, end, counted):
    swarm.service("shop_web", "w1", mode=mode)
    swarm.end(swarm.task("shop_web", "w1"), end)
    seen = values(poller.poll(), "service_task_failures_total", service="shop_web")
    swarm.end(swarm.wanted("shop_web")[0], end)
    for _ in range(2):
        seen += values(poller.poll(), "service_task_failures_total", service="shop_web")
    assert seen == [0, counted, counted]
    assert bool(replicas(poller.state, "shop_web")) == (mode == "Replicated")


@pytest.mark.parametrize("mode", ["Replicated", "Global"])
def test_a_completed_job_of_a_release_is_no_failure_and_lacks_no_replica(swarm, poller, mode):
    swarm.service("shop_migrate", "w1", mode=mode)["Spec"]["Labels"][model.RUNS_ONCE] = "true"
    poller.poll()
    swarm.end(swarm.wanted("shop_migrate")[0], "complete")
    assert values(poller.poll(), "service_task_failures_total", service="shop_migrate") == [0]
    assert not replicas(poller.state, "shop_migrate")


def test_a_release_that_was_rolled_back_is_the_last_and_not_the_current(swarm, poller):
    swarm.release("monsterstack", 10, "2.0", "rolled_back")
    swarm.release("monsterstack", 9, "1.1")
    swarm.config("foreign", {model.RELEASE: "1"}, ["no record"])
    swarm.update(FRONTEND, "1.1", "rollback_completed")
    state = poller.poll()
    assert values(state, "release_info", stack="monsterstack", tag="1.1", number="9") == [1]
    assert values(state, "last_release_info", tag="2.0", verdict="rolled_back") == [1]
    assert values(state, "service_update_state", service=FRONTEND) == [0, 0, 0, 0, 0, 0, 1]


@pytest.mark.parametrize(
    ("stack", "age", "held", "planned"),
    [(None, 0, [1], 1), ("shop", 0, [1], 0), (None, 200, [], 0)],
    ids=["cluster", "stack", "lease over"],
)
def test_locks(swarm, poller, stack, age, held, planned):
    swarm.ago, spec = age, lock.new_config(stack, {})
    swarm.config(spec["Name"], spec["Labels"], {})
    state = poller.poll()
    assert values(state, "lock_held", stack=stack or "") == held
    assert values(state, "planned_work") == [planned]


@pytest.mark.parametrize(
    ("later", "nodes", "planned"), [(0, 6, 1), (60, 0, 1), (700, 0, 0)], ids=["now", "1m", "12m"]
)
def test_without_a_quorum_old_values_go(swarm, poller, later, nodes, planned):
    swarm.nodes["m1"]["Spec"]["Labels"][model.MAINTENANCE] = "active"
    poller.poll()
    swarm.failure = (500, standin.NO_LEADER)
    state = poller.poll()
    assert values(state, "api_up", later) + values(state, "quorum_lost", later) == [0, 1]
    assert len(values(state, "node_up", later)) == nodes
    assert values(state, "planned_work", later) == [planned]
    swarm.failure = None
    assert values(poller.poll(), "api_up") + values(poller.state, "quorum_lost") == [1, 0]


END = datetime.datetime(2021, 3, 4, tzinfo=datetime.UTC)


@pytest.fixture
def edge(tmp_path):
    """(port, PEM) of a TLS server on loopback whose certificate expired at END."""
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name.from_rfc4514_string("CN=shop.example")
    builder = x509.CertificateBuilder(name, name, key.public_key(), 1, END.replace(month=1), END)
    pem = builder.sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM)
    form = (serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8)
    (tmp_path / "pair").write_bytes(pem + key.private_bytes(*form, serialization.NoEncryption()))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "pair")
    context.num_tickets = 0
    with context.wrap_socket(socket.create_server(("127.0.0.1", 0)), server_side=True) as server:
        threading.Thread(target=lambda: server.accept()[0].close(), daemon=True).start()
        yield server.getsockname()[1], pem.decode()


def test_the_process_exports_every_metric_and_outlives_the_quorum(swarm, address, edge, tmp_path):
    port, pem = edge
    # m2's address has no listener; m3 is dead and is not asked.
    swarm.nodes["m1"]["ManagerStatus"]["Addr"] = "127.0.0.1:2377"
    swarm.nodes["m1"]["Status"]["Addr"] = "0.0.0.0"
    swarm.nodes["m2"]["Status"]["Addr"] = "127.0.0.2"
    swarm.nodes["m1"]["Description"]["TLSInfo"] = {"TrustRoot": pem}
    swarm.power_off("m3")
    swarm.services[FRONTEND]["Spec"]["Labels"]["traefik.http.routers.a.rule"] = (
        "Host(`shop.example`)"
    )
    swarm.config("shop_lock", lock.new_config("shop", {})["Labels"], {})
    env = {"POLL_SECONDS": "0.1", "EDGE_PORT": str(port)}
    with standin.running("metrics", address, tmp_path, **env) as (url, process):
        standin.until(lambda: "swarm_certificate_expiry" in standin.get(f"{url}/metrics"))
        text = standin.get(f"{url}/metrics")
        swarm.failure = (500, standin.NO_LEADER)
        standin.until(lambda: "swarm_quorum_lost 1.0" in standin.get(f"{url}/metrics"))
        check = [sys.executable, "-I", "-S", standin.STACK / "swarmwatch/healthcheck.py"]
        subprocess.run(check, env={"PORT": url.rpartition(":")[2]}, check=True)
    assert process.returncode == 0
    assert standin.SECRET not in text
    found = [one for family in text_string_to_metric_families(text) for one in family.samples]
    assert {one.name for one in found} == {f"swarm_{name}" for name in metrics.HELP}
    by_node = {(one.name, one.labels.get("node")): one.value for one in found}
    assert by_node["swarm_certificate_expiry_timestamp_seconds", "m1"] == END.timestamp()
    assert by_node["swarm_ca_expiry_timestamp_seconds", None] == END.timestamp()
    probed = [by_node.get(("swarm_certificate_probe_success", f"m{n}")) for n in (1, 2, 3)]
    assert probed == [1, 0, None]


def test_the_manual_lists_every_metric():
    page = (standin.ROOT / "docs/map.md").read_text()
    assert set(re.findall(r"`swarm_(\w+)`", page)) == set(metrics.HELP)
