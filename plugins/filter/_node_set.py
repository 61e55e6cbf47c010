# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _node_set; module_utils/model/addresses.py implements it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _node_set
version_added: 0.1.0
short_description: "[INTERNAL] Every address by which a packet of a node may come"
description:
  - Takes the inventory's C(ansible_host) and C(swarm_advertise_address), and from what
    P(monsterstack.swarm._host_info#module) registered the addresses of the hosts' interfaces and
    those that the Swarm uses.
  - Only literal addresses, never a name.
positional: _input, nodes
options:
  _input:
    description: The variable C(hostvars).
    type: dict
    required: true
  nodes:
    description: Inventory names of the nodes.
    type: list
    elements: str
    required: true
"""

RETURN = r"""
_value:
  description: Addresses, IPv4 first.
  type: list
  elements: str
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.model.addresses import node_set


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_node_set": node_set}
