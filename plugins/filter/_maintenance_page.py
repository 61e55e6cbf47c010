# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _maintenance_page; module_utils/stackfile/routes.py implements it."""

DOCUMENTATION = r"""
name: _maintenance_page
short_description: "[PRIVATE] Labels that lead a stack's visitors to the edge's own page"
description:
  - They belong to a service of the network C(edge). While it is there, they count more than the
    routes of the stack.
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
