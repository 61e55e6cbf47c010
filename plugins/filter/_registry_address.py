# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _registry_address; module_utils/model/registries.py implements it."""

DOCUMENTATION = r"""
name: _registry_address
short_description: "[PRIVATE] The address of the registry for built images"
description:
  - Returns host and port as image names and logins have them, without the namespace C(path).
  - The port is 443 with a namespace, and is then left out. Otherwise its default is 5443.
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.model.registries import address_of


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_registry_address": address_of}
