# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _node_set; module_utils/model/addresses.py implements it."""

DOCUMENTATION = r"""
name: _node_set
short_description: "[PRIVATE] Every address by which a packet of a node may come"
description:
  - Takes the inventory's C(ansible_host) and C(swarm_advertise_address), and from what
    C(_host_info) registered the addresses of the hosts' interfaces and
    those that the Swarm uses.
  - Only literal addresses, never a name.
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.model.addresses import node_set


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_node_set": node_set}
