"""From outside, only the site and the declared port are open, and nodes exchange no plain text."""

import asyncio
import contextlib
import json
import re
import shutil
import subprocess
import time
import uuid

import pytest

from tests.machines import postgres
from tests.machines.cluster import cluster, open_ports, until
from tests.machines.defaults import redis_image
from tests.machines.growth import VARIABLES
from tests.machines.servers import DEFINITION
from tests.machines.walls import arriving, as_command, scan

pytestmark = [pytest.mark.machines, pytest.mark.usefixtures("bucket")]

DECLARED, REDIS, DATA_PORT = 9000, 6379, 4789
PUBLIC, CLUSTERS = {22, 80, 443, DECLARED}, {2377, 7946, 5443}
SERVICE = "monsterstack-swarm-ports"
# This counts the packets on a node's network card until its input ends.
CAPTURE = """
import json, select, socket, sys
card = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(3))
card.setsockopt(socket.SOL_SOCKET, 33, 2**25)  # SO_RCVBUFFORCE
card.bind(("{card}", 3))
counts = dict(esp=0, plain=0)
print("listening", flush=True)
while sys.stdin not in select.select([card, sys.stdin], [], [])[0]:
    packet = card.recv(65535)
    counts["esp"] += packet[9] == 50
    counts["plain"] += b"{text}" in packet
print(json.dumps(counts))
"""


def card_of(node):
    """Return the network card that has the node's address, as `ip -json` describes it."""
    cards = json.loads(node.run("ip -json address"))
    return next(card for card in cards if node.address in (a["local"] for a in card["addr_info"]))


def ipv6_address(node):
    """Return the node's link-local address, as this computer reaches it."""
    route = subprocess.check_output(["ip", "-json", "route", "get", node.address], text=True)
    (address,) = [a["local"] for a in card_of(node)["addr_info"] if a["family"] == "inet6"]
    return f"{address}%{json.loads(route)[0]['dev']}"


def assert_only_public_ports(node):
    peer = postgres.others(node)[0]
    for port in CLUSTERS:
        peer.run(f"timeout 20 bash -c '</dev/tcp/{node.address}/{port}'")
    assert asyncio.run(open_ports(node.address, range(1, 65536), 10)) == PUBLIC
    udp = {line for line in arriving(peer, node, DATA_PORT) if not line.endswith("esp")}
    assert udp == {f"{peer.address} {port}" for port in (DATA_PORT, 7946)}
    # Docker listens on these ports for both protocols. SSH shows that IPv6 reaches the node.
    node.run("bash -c '</dev/tcp/::1/2377'")
    assert scan(ipv6_address(node), {22, REDIS, *CLUSTERS}) == {22}


@contextlib.contextmanager
def capture(node, text):
    """Yield a dictionary that gets the number of packets that are `esp`, or have `plain` text."""
    program = as_command(CAPTURE.format(card=card_of(node)["ifname"], text=text))
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    counts = {}
    with subprocess.Popen([*node.ssh, f"sudo {program}"], **pipes) as process:
        assert process.stdout.readline() == "listening\n"
        yield counts
        time.sleep(2)  # the capture reads the last packets
        counts |= json.loads(process.communicate(timeout=120)[0])


def network_options(name):
    return cluster().managers[0].docker(f"network inspect {name}")[0]["Options"]


def doctor_errors(shop):
    run = shop.run("doctor")
    findings = json.loads((shop.folder / "artifacts/doctor.json").read_text())["findings"]
    return run, [finding for finding in findings if finding["level"] == "error"]


def test_a_later_redis_stays_closed_and_a_declared_port_opens(shop):
    with shop.editing("compose.yml") as document:
        services = document["services"]
        services["redis"] = {"image": redis_image(), "ports": [f"{REDIS}:{REDIS}"]}
        services["echo"] = {"build": services["web"]["build"], "ports": [f"{DECLARED}:8000"]}
    with shop.editing(DEFINITION) as document:
        document["stack_definition"]["public_ports"] = {"echo": [8000]}
    shop.succeed("deploy", "--stack", "shop")
    shop.commit("Add Redis and a public port")
    for node in cluster().nodes:
        assert_only_public_ports(node)


def test_no_text_of_a_query_passes_between_the_nodes(shop):
    assert "encrypted" in network_options("shop_default")
    primary, text = postgres.primary(), uuid.uuid4().hex
    clients = {node for node, _container in cluster().containers("shop_web")} - {primary}
    assert clients
    with capture(primary, text) as counts:
        for node in clients:
            insert = f"INSERT INTO notes VALUES ('{text}')"
            script = f'PGSSLMODE=disable psql "$DATABASE_URL" -c "{insert}"'
            postgres.inside(node, "shop_web", script)
            shop.send(text, node)
    assert text in shop.stored()
    assert counts["plain"] == 0 < counts["esp"]


def test_an_older_network_stays_plain_until_the_doctors_command_encrypts_it(shop, undo):
    def query_between_nodes():
        text = uuid.uuid4().hex
        with capture(server, text) as counts:
            answer = postgres.inside(client, "cache_client", f"redis-cli -h server echo {text}")
        assert answer == text
        return counts

    server, client, _third = cluster().managers
    settings = f"{VARIABLES}/cluster.yml"
    undo(shop.git, "checkout", "HEAD", "--", settings)
    undo(shutil.rmtree, shop.folder / "stacks/cache")
    undo(shop.succeed, "teardown", "cache", "--volumes", "--yes")
    shop.edit(settings, "[shop, ", "[shop, cache, ")
    services = {
        name: {
            "image": redis_image(),
            "deploy": {"placement": {"constraints": [f"node.hostname == {node.name}"]}},
            "command": ["redis-server", "--protected-mode", "no", "--save", ""],
        }
        for name, node in (("server", server), ("client", client))
    }
    shop.write("stacks/cache/docker-stack.yml", json.dumps({"services": services}))
    label = "--label com.docker.stack.namespace=cache"
    server.run(f"docker network create --driver overlay {label} cache_default")
    shop.succeed("deploy", "--stack", "cache")
    assert query_between_nodes()["plain"] > 0

    run, errors = doctor_errors(shop)
    assert (run.code, [error["check"] for error in errors]) == (2, ["network-plain"]), run.output
    (command,) = re.findall(r"volumes stay: monsterstack (.*)", run.output)
    shop.succeed(*command.split(), "--yes")
    counts = query_between_nodes()
    assert counts["plain"] == 0 < counts["esp"]
    assert shop.succeed("deploy", "--stack", "cache").changed == 0


def test_rules_that_a_reload_removes_come_back():
    node = cluster().managers[2]
    node.run("iptables -t mangle -F PREROUTING && ip6tables -t mangle -F PREROUTING")
    for address in (node.address, ipv6_address(node)):
        until(lambda address=address: not scan(address, CLUSTERS), 60, "closed ports")


def test_new_servers_install_their_updater_with_the_nightly_job():
    node = cluster().managers[2]
    engine = "systemctl show --property InvocationID docker"
    before = node.run(engine)
    assert 'APT::Periodic::Unattended-Upgrade "1";' in node.run("apt-config dump")
    node.run("systemctl start apt-daily-upgrade.service", 900)
    assert "Starting unattended upgrades" in node.run("cat /var/log/unattended-upgrades/*es.log")
    assert node.run(engine) == before


def test_the_ports_are_closed_during_and_after_a_reboot(shop):
    def is_back():
        seen_open.extend(scan(node.address, CLUSTERS))
        return scan(node.address, PUBLIC) == PUBLIC and node.run("docker node ls")

    node, seen_open = postgres.others(postgres.primary())[-1], []
    boot = node.run("cat /proc/sys/kernel/random/boot_id")
    cluster().lab("off", node.name)
    cluster().lab("on", node.name)
    until(is_back, 600, f"the return of {node.name}")
    assert node.run("cat /proc/sys/kernel/random/boot_id") != boot
    assert not seen_open
    closed = node.run(f"systemctl show -P ActiveEnterTimestampMonotonic {SERVICE}")
    assert (
        0 < int(closed) < int(node.run("systemctl show -P ExecMainStartTimestampMonotonic docker"))
    )
    postgres.wait_for_members()
    assert_only_public_ports(node)
    shop.assert_intact(node, 120)
    assert shop.change_nothing("apply").changed == 0
