# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _on_serving_nodes; module_utils/release/ports.py implements it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _on_serving_nodes
author: the monsterstack.swarm contributors
version_added: 0.1.0
short_description: "[PRIVATE] A smoke test or a probe for the nodes that have its port"
description:
  - With a port in mode C(host), only the nodes that run a task. Otherwise all.
positional: _input, names, hosts, ports
options:
  _input:
    description: The options, with C(port), C(addresses) and C(inside).
    type: dict
    required: true
  names:
    description: Inventory names of the nodes, in the order of the addresses.
    type: list
    elements: str
    required: true
  hosts:
    description: Inventory names by host name.
    type: dict
    required: true
  ports:
    description: RV(monsterstack.swarm.stack_verdict#module:ports).
    type: dict
    required: true
"""

RETURN = r"""
_value:
  description: The same options.
  type: dict
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.release import ports


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_on_serving_nodes": ports.on_serving_nodes}
