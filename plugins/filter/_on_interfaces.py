# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _on_interfaces; module_utils/model/addresses.py implements it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _on_interfaces
author: the monsterstack.swarm contributors
version_added: 0.1.0
short_description: "[PRIVATE] Virtual IPs with the interface that is in their network"
description: Private to the collection.
positional: _input, info, usual
options:
  _input:
    description: The virtual IPs.
    type: list
    elements: str
    required: true
  info:
    description: The result of M(monsterstack.swarm.host_info).
    type: dict
    required: true
  usual:
    description: The interface of the VRRP instance.
    type: str
    required: true
"""

RETURN = r"""
_value:
  description: One line for each address.
  type: list
  elements: str
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.model.addresses import on_interfaces


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_on_interfaces": on_interfaces}
