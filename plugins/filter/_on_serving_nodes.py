# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _on_serving_nodes; module_utils/rollout/ports.py implements it."""

DOCUMENTATION = r"""
name: _on_serving_nodes
short_description: "[PRIVATE] A smoke test or a probe for the nodes that have its port"
description:
  - With a port in mode C(host), only the nodes that run a task. Otherwise all.
  - C(names) are inventory names in the order of the addresses, and C(hosts) has them by host name.
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.rollout import ports


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_on_serving_nodes": ports.on_serving_nodes}
