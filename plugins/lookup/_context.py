# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
name: _context
author: The monsterstack.swarm contributors (@monsterstack)
version_added: 0.1.0
short_description: "[PRIVATE] A part of the run's context"
description:
  - B(This lookup is private to the collection.) It can change or go at any time. Do not use it in
    your own playbooks.
  - Computes the part from the task's variables. C(playbooks/vars/common.yml) explains the parts.
options:
  _terms:
    description: Names of parts.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Print the registry's address
  monsterstack.swarm.say:
    lines: "{{ lookup('monsterstack.swarm._context', 'run').registry }}"
"""

RETURN = r"""
_raw:
  description: One value for each part. Some have secret values.
  type: list
  elements: raw
"""

from collections.abc import Mapping
from typing import Any

from ansible.plugins.lookup import LookupBase

from ..plugin_utils.context import Context, as_variable


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(
        self, terms: list[str], variables: Mapping[str, Any] | None = None, **_kwargs: Any
    ) -> list[Any]:
        context = Context(self._loader, self._templar, variables or {})
        return [as_variable(getattr(context, term)) for term in terms]
