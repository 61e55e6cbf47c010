# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ports that the Swarm itself uses."""

from __future__ import annotations

CLUSTER_PORT, GOSSIP_PORT = 2377, 7946
DATA_PORT = 4789  # of the overlay networks (VXLAN), unless the Swarm was made with another one
SWARM_TCP_PORTS = (CLUSTER_PORT, GOSSIP_PORT)
# The nftables table in which the role docker_engine filters a node's ports.
FIREWALL_TABLE = "inet monsterstack_swarm"


def swarm_udp_ports(data_port: int) -> tuple[int, int]:
    return GOSSIP_PORT, data_port
