# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The help text for the playbooks and their extra variables."""

DOCUMENTATION = r"""
name: _explained
short_description: "[PRIVATE] Explain the playbooks and their extra variables"
description:
  - Returns the lines that C(help.yml) prints.
options:
  _terms:
    description: A playbook, with or without C(.yml), that is shown alone. Empty for all.
    type: list
    elements: str
    required: true
"""

from typing import Any

from ansible.plugins.lookup import LookupBase

from ..module_utils.preflight.words import explain
from ..plugin_utils.output.subcommands import playbook_groups
from ..plugin_utils.runtime.vocabulary import vocabulary


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(self, terms: list[Any], **_variables: Any) -> list[str]:
        words, playbooks = vocabulary()
        name = str(terms[0]).removesuffix(".yml")
        return explain(words, playbooks, f"{name}.yml" if name else "", playbook_groups())
