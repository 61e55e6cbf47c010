# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _firewall_rules; module_utils/hosts/firewall.py implements it."""

DOCUMENTATION = r"""
name: _firewall_rules
short_description: "[PRIVATE] The rules of a node's firewall, as nftables reads them"
description:
  - Closes the host to all but SSH, ICMP, answers of DHCP and, for the nodes, the ports of Swarm.
  - Of what is published, some ports are for nodes alone and the others for the networks named.
  - A name instead of an address is an error, since nftables would look it up at each boot.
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
