# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter cis_table; module_utils/diagnostics/audit.py implements it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: cis_table
version_added: 0.1.0
short_description: "[INTERNAL] The CIS checks of all nodes as one table"
description:
  - B(Deprecated), and removed in version 2.0.0. Use M(monsterstack.swarm.cis_report).
  - Merges what P(monsterstack.swarm.cis_checks#module) registered on the nodes.
  - A check passes, fails, is an exception with its reason, or applies nowhere.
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
  variable:
    description: Name of the variable with the result of P(monsterstack.swarm.cis_checks#module).
    type: str
    default: __cis_checks
  exceptions:
    description:
      - Exceptions of an inventory, by the number of the check. Each has a C(reason), and in
        C(problems) a regular expression for the problems that it excuses.
    type: dict
"""

RETURN = r"""
_value:
  description:
    - C(rows) with C(number), C(title), C(result), C(problems) and C(reason), and C(counts) of the
      results.
    - C(markdown) is the table as text, C(failed) has one sentence for each check that fails.
    - C(nodes) are those that were looked at.
  type: dict
"""

from collections.abc import Callable, Iterable, Mapping
from typing import Any

from ansible.errors import AnsibleFilterError

from ..module_utils.diagnostics import audit
from ..plugin_utils.runtime import deprecated


def cis_table(
    hostvars: Mapping[str, Mapping[str, Any]],
    nodes: Iterable[str],
    variable: str = "__cis_checks",
    exceptions: Mapping[str, Mapping[str, str]] | None = None,
) -> dict[str, Any]:
    found = {name: (hostvars[name].get(variable) or {}).get("checks") for name in nodes}
    try:
        return audit.table(found, exceptions)
    except ValueError as error:
        raise AnsibleFilterError(f"audit_exceptions: {error}") from error


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"cis_table": deprecated.announcing("cis_table", cis_table)}
