# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _on_interfaces; module_utils/model/addresses.py implements it."""

DOCUMENTATION = r"""
name: _on_interfaces
short_description: "[PRIVATE] Virtual IPs with the interface that is in their network"
description:
  - Returns one line for each address. C(usual) is the interface of the VRRP instance.
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.model.addresses import on_interfaces


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_on_interfaces": on_interfaces}
