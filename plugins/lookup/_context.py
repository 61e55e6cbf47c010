# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION = r"""
name: _context
short_description: "[PRIVATE] A part of the run's context"
description:
  - Computes the part from the task's variables. C(playbooks/vars/common.yml) explains the parts.
  - Some parts have secret values.
options:
  _terms:
    description: Names of parts.
    type: list
    elements: str
    required: true
"""

from collections.abc import Mapping
from typing import Any

from ansible.plugins.lookup import LookupBase

from ..plugin_utils.preflight.context import Context, as_variable


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(
        self, terms: list[str], variables: Mapping[str, Any] | None = None, **_kwargs: Any
    ) -> list[Any]:
        context = Context(self._loader, self._templar, variables or {})
        return [as_variable(getattr(context, term)) for term in terms]
