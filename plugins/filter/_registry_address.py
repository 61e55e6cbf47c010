# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _registry_address; module_utils/model/registries.py implements it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _registry_address
author: the monsterstack.swarm contributors
version_added: 0.1.0
short_description: "[PRIVATE] The address of the registry for built images"
description:
  - Returns host and port as image names and logins have them.
positional: port, path
options:
  _input:
    description: The registry's host.
    type: str
    required: true
  port:
    description: Its port. The default is 443 with O(path), and 5443 without.
    type: int
  path:
    description: The namespace of the images. With one, port 443 is left out of the address.
    type: str
    default: ""
"""

RETURN = r"""
_value:
  description: The address, without the namespace.
  type: str
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.model.registries import address_of


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_registry_address": address_of}
