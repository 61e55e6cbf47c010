# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION = r"""
name: route_names
author: The monsterstack.swarm contributors (@monsterstack)
version_added: 0.1.0
short_description: The host names of all routes, by the source of their certificates
description:
  - Reads the C(routes) of every stack in the inventory's list C(stacks), and the variables
    C(edge_names), C(edge_certificates) and C(edge_env).
  - Adds the names that the running edge has for other routes in the cluster.
  - For C(secrets) and C(derived_secrets) of a C(definition.yml). Its other keys cannot use it,
    because the lookup evaluates them.
options:
  _terms:
    description:
      - V(all) are the hosts of the routes and C(edge_names).
      - V(ordered) are those that C(edge_certificates) do not cover; with ACME only those of them
        that its CA can issue.
      - V(signed) are those that need a certificate of the private CA or of C(edge_certificates).
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Print the names that need a DNS record
  monsterstack.swarm.say:
    lines: "{{ query('monsterstack.swarm.route_names', 'all') }}"
"""

RETURN = r"""
_raw:
  description: The names, in the order of the stacks; sorted if the cluster adds any.
  type: list
  elements: str
"""

from collections.abc import Callable, Mapping
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase

from ..module_utils.edge.certificates import CertificateError, RouteNames
from ..plugin_utils.edge.names import EdgeNames
from ..plugin_utils.preflight.context import Context

KINDS: dict[str, Callable[[RouteNames], list[str]]] = {
    "all": lambda names: names.all,
    "ordered": lambda names: names.ordered,
    "signed": lambda names: names.signed,
}


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(
        self, terms: list[str], variables: Mapping[str, Any] | None = None, **_kwargs: Any
    ) -> list[str]:
        if not terms or any(term not in KINDS for term in terms):
            raise AnsibleError(f"route_names takes one of {', '.join(KINDS)}.")
        try:
            names = EdgeNames(Context(self._loader, self._templar, variables or {})).route_names()
        except CertificateError as problem:
            raise AnsibleError(f"edge_certificates: {problem}.") from problem
        return [name for term in terms for name in KINDS[term](names)]
