# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _local_address; module_utils/model/addresses.py implements it."""

DOCUMENTATION = r"""
name: _local_address
short_description: "[PRIVATE] An address that a host itself has"
description:
  - The address given, where one of the host's interfaces has it. Else the one that the host has in
    its Swarm, else its first one.
  - The address by which the world reaches a host (NAT, a name) need not be one that it has.
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.model.addresses import local_address


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_local_address": local_address}
