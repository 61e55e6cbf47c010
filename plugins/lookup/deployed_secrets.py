# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION = r"""
name: deployed_secrets
author: The monsterstack.swarm contributors (@monsterstack)
version_added: 0.1.0
short_description: The names under which Swarm has a secret of the stack
description:
  - For C(secrets) and C(derived_secrets) of a C(definition.yml), to tell a first release from a
    later one.
  - Reads what preflight has seen, and contacts no host. Before that it finds nothing.
options:
  _terms:
    description: Names of secrets as the stack file has them.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Print the versions of a secret
  monsterstack.swarm.say:
    lines: "{{ query('monsterstack.swarm.deployed_secrets', 'db_password') }}"
"""

RETURN = r"""
_raw:
  description: The full names, such as C(shop_db_password_0123456789ab).
  type: list
  elements: str
"""

from collections.abc import Mapping
from typing import Any

from ansible.plugins.lookup import LookupBase

from ..module_utils.stackfile.objects import short_name
from ..plugin_utils.preflight.context import Context


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(
        self, terms: list[str], variables: Mapping[str, Any] | None = None, **_kwargs: Any
    ) -> list[str]:
        context = Context(self._loader, self._templar, variables or {})
        stored = context.hosts.facts(context.hosts.primary).get("secrets") or ()
        return [name for name in stored if short_name(context.run.stack, name) in terms]
