"""From outside, only the site and the declared port are open, and nodes exchange no plain text."""

import asyncio
import contextlib
import json
import subprocess
import time
import uuid

import pytest

from tests.machines import postgres
from tests.machines.cluster import cluster, open_ports, until
from tests.machines.growth import orders
from tests.machines.life import boot_id
from tests.machines.servers import DEFINITION
from tests.machines.walls import arriving, as_command, scan

pytestmark = pytest.mark.machines

DECLARED, UNDECLARED, DATA_PORT = 9000, 9001, 4789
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


def assert_only_public_ports(node, ports=PUBLIC | CLUSTERS | {UNDECLARED, 5432, 8000}):
    peer = postgres.others(node)[0]
    for port in CLUSTERS:
        peer.run(f"timeout 20 bash -c '</dev/tcp/{node.address}/{port}'")
    assert asyncio.run(open_ports(node.address, ports, 10)) == PUBLIC
    udp = {line for line in arriving(peer, node, DATA_PORT) if not line.endswith("esp")}
    assert udp == {f"{peer.address} {port}" for port in (DATA_PORT, 7946)}
    # Docker listens on these ports for both protocols. SSH shows that IPv6 reaches the node.
    node.run("bash -c '</dev/tcp/::1/2377'")
    assert scan(ipv6_address(node), {22, UNDECLARED, *CLUSTERS}) == {22}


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


def test_a_later_port_stays_closed_unless_it_is_declared(shop):
    """The tests of the dead server need this release's page, and the uploads' own image."""
    shop.write("page.txt", "two\n")
    with shop.editing("compose.yml") as document:
        services = document["services"]
        build = services["web"]["build"]
        services["files"]["build"] = {**build, "labels": {"role": "files"}}
        services["admin"] = {"build": build, "ports": [f"{UNDECLARED}:8000"]}
        services["echo"] = {"build": build, "ports": [f"{DECLARED}:8000"]}
    with shop.editing(DEFINITION) as document:
        document["stack_definition"]["public_ports"] = {"echo": [8000]}
    shop.commit("Add a closed and a public port")
    shop.succeed("deploy")
    *others, last = cluster().nodes
    for node in others:
        assert_only_public_ports(node)
    assert_only_public_ports(last, range(1, 65536))


def test_no_text_of_a_query_passes_between_the_nodes(shop):
    assert "encrypted" in cluster().managers[0].docker("network inspect shop_default")[0]["Options"]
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
    with capture(primary, text) as control:  # the capture does find a text outside the overlay
        clients.pop().run(f"bash -c 'echo {text} >/dev/udp/{primary.address}/9'")
    assert control["plain"] > 0


def test_rules_that_a_reload_removes_come_back():
    node = cluster().managers[2]
    node.run("iptables -t mangle -F PREROUTING && ip6tables -t mangle -F PREROUTING")
    for address in (node.address, ipv6_address(node)):
        until(lambda address=address: not scan(address, CLUSTERS), 60, "closed ports")


def test_a_power_loss_of_the_primary_loses_no_write_and_its_boot_opens_no_port(shop, undo):
    def is_back():
        seen_open.extend(scan(node.address, CLUSTERS))
        return scan(node.address, PUBLIC) == PUBLIC and node.run("docker node ls")

    node, seen_open = postgres.primary(), []
    boot, upload = boot_id(node), shop.upload()
    undo(cluster().lab, "on", node.name)
    with orders(shop, postgres.others(node)[0]):
        cluster().lab("off", node.name)
    cluster().lab("on", node.name)
    until(is_back, 600, f"the return of {node.name}")
    assert boot_id(node) != boot
    assert not seen_open
    closed = node.run(f"systemctl show -P ActiveEnterTimestampMonotonic {SERVICE}")
    engine = node.run("systemctl show -P ExecMainStartTimestampMonotonic docker")
    assert 0 < int(closed) < int(engine)
    postgres.wait_for_members()
    assert_only_public_ports(node)
    shop.assert_intact(node, 120)
    until(lambda: upload in shop.uploads(node), 120, "the last upload")


def test_apply_then_changes_nothing(shop):
    assert shop.change_nothing("apply").changed == 0
