# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An extra variable that may contain spaces and braces, exactly as it was passed with -e."""

DOCUMENTATION = r"""
name: _typed_phrase
short_description: "[PRIVATE] An extra variable as it was typed, with spaces and braces"
description:
  - Ansible ends the value of C(-e cmd=…) at the first space, and evaluates braces in it. This is
    the whole text, as plain data.
options:
  _terms:
    description: Names of words.
    type: list
    elements: str
    required: true
"""

from typing import Any

from ansible.plugins.lookup import LookupBase

from ..plugin_utils import _compat
from ..plugin_utils.preflight.phrases import whole_phrases


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(self, terms: list[Any], **_kwargs: Any) -> list[str]:
        typed, _taken = whole_phrases(_compat.extra_variables(), terms)
        return [str(typed.get(name, "")) for name in terms]
