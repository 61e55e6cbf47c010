# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _node_specs; module_utils/model/hosts.py implements it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _node_specs
version_added: 0.1.0
short_description: "[INTERNAL] What the inventory says of every node"
description:
  - Makes the list that P(monsterstack.swarm._swarm_nodes#module) takes from the host variables
    C(zone), C(node_labels) and C(node_availability), and from what each host called itself.
positional: _input, nodes, pins, replaced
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
  pins:
    description: Labels of which exactly one node has each, with the nodes that may have it.
    type: dict
    required: true
  replaced:
    description: Hosts that were installed anew, with C(name) and the C(id) of the earlier node.
    type: list
    elements: dict
    default: []
"""

RETURN = r"""
_value:
  description: For each node what P(monsterstack.swarm._swarm_nodes#module) takes.
  type: list
  elements: dict
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.model import hosts


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_node_specs": hosts.node_specs}
