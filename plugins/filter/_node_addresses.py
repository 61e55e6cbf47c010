# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _node_addresses; module_utils/model/hosts.py implements it."""

DOCUMENTATION = r"""
name: _node_addresses
short_description: "[PRIVATE] The address by which each node is known"
description:
  - In the Swarm, from what C(_host_info) registered. A host that is in no
    Swarm goes by the inventory's C(swarm_advertise_address) or C(ansible_host). Hosts that were
    not looked at are left out.
  - With C(known_to=controller) the address or name by which Ansible reaches each.
  - With C(known_to=nodes) the same as in the Swarm, and a host that was not looked at goes by the
    inventory.
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.model import hosts


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_node_addresses": hosts.node_addresses}
