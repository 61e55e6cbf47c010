# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether the nodes that a manager lists already match the inventory."""

DOCUMENTATION = r"""
name: _nodes_as_wanted
short_description: "[PRIVATE] Whether all nodes have the wanted labels and availability"
description:
  - Says so without a call to a manager, from what C(_host_info) saw there.
"""

from collections.abc import Callable

from ..module_utils.model.nodes import as_wanted


class FilterModule:
    def filters(self) -> dict[str, Callable[..., bool]]:
        return {"_nodes_as_wanted": as_wanted}
