"""Each system has the engine, the settings and the firewall rules that suit it."""

import re

import pytest

from tests.machines.cluster import cluster
from tests.machines.walls import DATA_PORT, private

pytestmark = [pytest.mark.machines, pytest.mark.read_only]


@pytest.mark.parametrize(("name", "suite"), [("w2", "noble"), ("w3", "bookworm")])
def test_a_new_engine_is_the_newest_without_a_known_bug(name, suite):
    node = cluster().node(name)
    assert "29.1.3" in node.run("apt-cache madison docker-ce")
    assert re.fullmatch(rf"docker-ce\s5:28\.5\..*~{suite}\n", node.run("dpkg-query -W docker-ce"))


def test_a_kernel_limit_is_raised_and_a_higher_one_stays():
    limit = "sysctl -n fs.inotify.max_user_instances"
    assert [cluster().node(name).run(limit) for name in ("w2", "w3")] == ["1024\n", "8192\n"]


def test_every_overlay_network_fits_the_links():
    for node in cluster().nodes:
        # VXLAN's headers take 50 bytes, and encryption takes more.
        assert max(node.overlay_mtus()) == cluster().machines.mtu - 50


def test_the_swarm_uses_the_private_network_and_its_own_data_port():
    manager = cluster().managers[0]
    nodes = manager.docker("node inspect m1 w1 w2 w3")
    assert nodes[0]["ManagerStatus"]["Addr"] == f"{private('m1')}:2377"
    assert [node["Status"]["Addr"] for node in nodes[1:]] == [*map(private, ("w1", "w2", "w3"))]
    assert manager.docker("info --format json")["Swarm"]["Cluster"]["DataPathPort"] == DATA_PORT


@pytest.mark.parametrize(
    ("name", "listing", "rule"),
    [
        ("m1", "firewall-cmd --list-rich-rules", r'address="(\S+)" port port="{}" protocol="{}"'),
        ("w3", "ufw status", r"(?m)^{}/{} +ALLOW +(\S+)"),
    ],
    ids=["firewalld", "ufw"],
)
def test_a_systems_own_firewall_admits_the_other_nodes_and_nobody_else(name, listing, rule):
    rules = cluster().node(name).run(listing)
    others = [node for node in cluster().nodes if node.name != name]
    needed = {private(node.name) for node in others}
    for port in ((2377, "tcp"), (7946, "tcp"), (7946, "udp"), (DATA_PORT, "udp")):
        allowed = set(re.findall(rule.format(*port), rules))
        assert needed <= allowed <= needed | {node.address for node in others}, (port, rules)
