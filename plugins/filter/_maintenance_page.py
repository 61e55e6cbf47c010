# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _maintenance_page; module_utils/stackfile/routes.py implements it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _maintenance_page
version_added: 0.1.0
short_description: "[INTERNAL] Labels that lead a stack's visitors to the edge's own page"
description:
  - They belong to a service of the network C(edge). While it is there, they count more than the
    routes of the stack.
positional: _input, stack
options:
  _input:
    description: Labels of the stack's routes by the names of its services.
    type: dict
    required: true
  stack:
    description: Name of the stack.
    type: str
    required: true
  message:
    description: What the page says, as plain text. Without it that is what the edge has for it.
    type: str
    default: ''
  allow:
    description: Addresses and networks of those who go on seeing the stack.
    type: list
    elements: str
    default: []
"""

RETURN = r"""
_value:
  description: Values by the names of the labels.
  type: dict
"""

from collections.abc import Callable, Iterable, Mapping
from typing import Any

from ansible.errors import AnsibleFilterError

from ..module_utils.stackfile.routes import closed


def maintenance_page(
    routes: Mapping[str, Mapping[str, str]],
    stack: str,
    message: str = "",
    allow: Iterable[str] = (),
) -> dict[str, str]:
    """Call routes.closed. Raises AnsibleFilterError for an invalid network."""
    try:
        return closed(stack, routes, message, allow)
    except ValueError as problem:
        raise AnsibleFilterError(f"allow: {problem}. Write addresses or networks.") from problem


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_maintenance_page": maintenance_page}
