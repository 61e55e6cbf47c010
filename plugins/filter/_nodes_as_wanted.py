# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether the nodes that a manager lists already match the inventory."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _nodes_as_wanted
short_description: "[INTERNAL] Whether all nodes have the wanted labels and availability"
version_added: 0.1.0
description:
  - Says so without a call to a manager, from what P(monsterstack.swarm._host_info#module) saw there.
positional: _input, listed
options:
  _input:
    description: The nodes as P(monsterstack.swarm._swarm_nodes#module) takes them.
    type: list
    elements: dict
    required: true
  listed:
    description: The nodes as P(monsterstack.swarm._host_info#module) lists them on a manager.
    type: list
    elements: dict
    required: true
  purge_labels:
    description: Whether labels that are not named are to go.
    type: bool
    default: false
  protected:
    description: Labels that stay all the same, because they stand for data on a node's disk.
    type: list
    elements: str
    default: []
"""

RETURN = r"""
_value:
  description: Whether labels, availability and pins are right and every node is ready.
  type: bool
"""

from collections.abc import Callable

from ..module_utils.model.nodes import as_wanted


class FilterModule:
    def filters(self) -> dict[str, Callable[..., bool]]:
        return {"_nodes_as_wanted": as_wanted}
