# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The stack's name, which stands in the paths of files that Ansible reads before any task runs."""

DOCUMENTATION = r"""
name: _stack_name
short_description: "[PRIVATE] The name of the stack that was asked for"
description:
  - Takes the variable C(stack), or the first of the list C(stacks) that is not C(edge).
  - C(command_line.check) refuses a C(stack) that is no name.
options:
  _terms:
    description: The name where neither is set.
    type: list
    elements: str
    required: true
"""

from collections.abc import Mapping
from typing import Any

from ansible.plugins.lookup import LookupBase

from ..plugin_utils.stackfile.selection import asked_stack


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(
        self, terms: list[Any], variables: Mapping[str, Any] | None = None, **_kwargs: Any
    ) -> list[str]:
        if variables and "stack" in variables:  # then the list is not evaluated
            return [str(self._templar.template(variables["stack"]))]
        return [asked_stack(variables or {}, terms[0], self._templar).name]
