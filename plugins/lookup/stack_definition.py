# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A part of a stack's definition.yml, for what M(stack_inputs) leaves out: values of secrets."""

from __future__ import annotations

DOCUMENTATION = r"""
name: stack_definition
version_added: 0.1.0
short_description: "[INTERNAL] What a stack's own file says under one key"
description:
  - Evaluates what stands there, and nothing else of the file. Whoever asks for C(secrets) may make
    them.
options:
  _terms:
    description: Names of keys under C(stack_definition).
    type: list
    elements: str
    required: true
  file:
    description: The file, as P(monsterstack.swarm.stack_file#lookup) gives it.
    type: path
    required: true
"""

RETURN = r"""
_raw:
  description: One dictionary for each key. Empty where the file does not have it.
  type: list
  elements: dict
"""

from collections.abc import Mapping
from typing import Any

from ansible.plugins.lookup import LookupBase

from ..plugin_utils.stackfile.selection import defined


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(
        self, terms: list[str], variables: Mapping[str, Any] | None = None, **kwargs: Any
    ) -> list[dict[str, Any]]:
        self.set_options(var_options=variables, direct=kwargs)
        found = defined(self._loader, self._templar, self.get_option("file"), terms)
        return [found.get(key) or {} for key in terms]
