# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _swarm_data_port; module_utils/model/hosts.py implements it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _swarm_data_port
version_added: 0.1.0
short_description: "[INTERNAL] The UDP port of the cluster's overlay networks"
description:
  - The one that the Swarm was made with, as its managers tell
    P(monsterstack.swarm._host_info#module). It never changes.
  - Before there is a Swarm, the one that the inventory wishes (C(swarm_data_path_port)), else
    Swarm's own.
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
  description: The port.
  type: int
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.model.hosts import swarm_data_port


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_swarm_data_port": swarm_data_port}
