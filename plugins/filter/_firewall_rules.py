# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _firewall_rules; module_utils/hosts/firewall.py implements it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _firewall_rules
version_added: 0.1.0
short_description: "[INTERNAL] The rules of a node's firewall, as nftables reads them"
description:
  - Closes the host to all but SSH, ICMP, answers of DHCP and, for the nodes, the ports of Swarm.
  - Of what is published, some ports are for nodes alone and the others for the networks named.
  - A name instead of an address is an error, since nftables would look it up at each boot.
positional: _input
options:
  _input:
    description: Addresses of all nodes.
    type: list
    elements: str
    required: true
  ssh_ports:
    description: Ports that SSH comes in by.
    type: list
    elements: int
    required: true
  data_port:
    description: UDP port of the overlay networks.
    type: int
    required: true
    default: []
  peer_ports:
    description: TCP ports of the host itself that the nodes may reach, beside Swarm's.
    type: list
    elements: int
    default: []
  published_from:
    description: Networks that may reach the other published ports.
    type: list
    elements: str
    default: [0.0.0.0/0, "::/0"]
  extra:
    description: Rules of nftables for what comes in, before the others.
    type: list
    elements: str
    default: []
"""

RETURN = r"""
_value:
  description: The file.
  type: str
"""

from collections.abc import Callable
from typing import Any

from ansible.errors import AnsibleFilterError

from ..module_utils.hosts import firewall


def firewall_rules(nodes: list[str], **more: Any) -> str:
    """Return the firewall rules. Raises AnsibleFilterError for an invalid address."""
    try:
        return firewall.rules(nodes, **more)
    except ValueError as error:
        raise AnsibleFilterError(str(error)) from error


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_firewall_rules": firewall_rules}
