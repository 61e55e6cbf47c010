# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the arguments of add_host that give each stack its own alias of one manager."""

DOCUMENTATION = r"""
name: _stack_host
short_description: "[PRIVATE] Arguments of add_host for a host that stands for a stack"
description:
  - The host is a manager under another name, C(stack NAME), with that manager's variables and with
    C(stack). So a play can release several stacks at the same time, and one that fails stops no
    other.
  - The variables are handed on as they are, without being evaluated. They may hold passwords.
    Only those of the connection are evaluated, because they may use the manager's name.
options:
  _terms:
    description: Name of the stack.
    type: list
    elements: str
    required: true
  through:
    description: Name of the manager.
    type: str
    required: true
  group:
    description: The group that the host is in.
    type: str
    required: true
"""

from collections.abc import Mapping
from typing import Any

from ansible.plugins.lookup import LookupBase
from ansible.template import trust_as_template

from ..module_utils.preflight.variables import is_result
from ..plugin_utils import _compat
from ..plugin_utils.runtime.variables import Variables

# Ansible's magic variables, which the new host gets by itself.
MAGIC = frozenset(
    (
        *("ansible_facts", "group_names", "groups", "hostvars", "inventory_hostname"),
        *("inventory_hostname_short", "omit", "playbook_dir", "vars"),
    )
)
# Other names that add_host has for its own arguments.
ARGUMENTS = frozenset(("group", "groupname", "host", "hostname"))


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(
        self, terms: list[str], variables: Mapping[str, Any] | None = None, **kwargs: Any
    ) -> list[dict[str, Any]]:
        """Return one dictionary for each stack."""
        self.set_options(var_options=variables, direct=kwargs)
        manager = self.get_option("through")
        given = _compat.host_variables((variables or {})["hostvars"], manager)
        for name in MAGIC | ARGUMENTS:
            given.pop(name, None)
        own = Variables(self._templar, variables or {}).of_host(manager)
        for name, value in given.items():
            # Refer to the manager's registered results, so that they are current when read.
            if is_result(name):
                given[name] = trust_as_template(f"{{{{ hostvars[{manager!r}][{name!r}] }}}}")
            elif name.startswith("ansible_") and isinstance(value, str) and "{{" in value:
                given[name] = own.get(name, value)
        given.setdefault("ansible_host", manager)
        return [
            {**given, "name": f"stack {name}", "groups": [self.get_option("group")], "stack": name}
            for name in terms
        ]
