# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The same as the action stack_inputs, for plays that begin before it ran."""

from __future__ import annotations

DOCUMENTATION = r"""
name: stack_inputs
version_added: 0.1.0
short_description: "[INTERNAL] What a run means by each of its stacks"
description:
  - Gives what M(monsterstack.swarm.stack_inputs) registers as C(stacks), computed anew each time it
    is asked for. It is for plays that refuse something before the survey.
options:
  _terms:
    description: Stacks, each with C(name) and the C(file) that says what it is made of.
    type: list
    elements: dict
    required: true
  asked:
    description: What is asked for in this run, with the keys that the module has.
    type: dict
    default: {}
  running:
    description: What runs, by the stack's name.
    type: dict
    default: {}
"""

RETURN = r"""
_raw:
  description: One dictionary, C({name -> what the run means by the stack}).
  type: list
  elements: dict
"""

from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ..module_utils.records.rollback import MissingReleaseError
from ..plugin_utils.release.stack_inputs import take


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(
        self,
        terms: list[Mapping[str, str]],
        variables: Mapping[str, Any] | None = None,
        **kwargs: Any,
    ) -> list[dict[str, Any]]:
        """Return one dictionary. Raises AnsibleLookupError for an unknown release."""
        self.set_options(var_options=variables, direct=kwargs)
        asked, running = self.get_option("asked"), self.get_option("running")
        try:
            return [take(self._loader, self._templar, variables or {}, terms, asked, running)]
        except MissingReleaseError as problem:
            raise AnsibleLookupError(str(problem)) from problem
