# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _node_specs; module_utils/model/hosts.py implements it."""

DOCUMENTATION = r"""
name: _node_specs
short_description: "[PRIVATE] What the inventory says of every node"
description:
  - Makes the list that C(_swarm_nodes) takes from the host variables
    C(zone), C(node_labels) and C(node_availability), and from what each host called itself.
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.model import hosts


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_node_specs": hosts.node_specs}
