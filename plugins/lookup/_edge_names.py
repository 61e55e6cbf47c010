# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION = r"""
name: _edge_names
short_description: "[PRIVATE] What the edge needs for the host names of a release"
description:
  - Returns one value for each part. Some have secret values.
options:
  _terms:
    description: Keys of C(PARTS).
    type: list
    elements: str
    required: true
"""

from collections.abc import Callable, Mapping
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase

from ..module_utils.edge.certificates import CertificateError
from ..plugin_utils.edge.names import EdgeNames
from ..plugin_utils.preflight.context import Context

PARTS: dict[str, Callable[[EdgeNames], object]] = {
    "first_orders": lambda names: names.first_orders,
    "kept_secrets": lambda names: names.kept_secrets,
    "lint_rules": lambda names: names.lint_rules,
    "ordered": lambda names: names.ordered,
    "secrets": lambda names: names.secrets,
    "urls": lambda names: names.urls,
}


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(
        self, terms: list[str], variables: Mapping[str, Any] | None = None, **_kwargs: Any
    ) -> list[Any]:
        names = EdgeNames(Context(self._loader, self._templar, variables or {}))
        try:
            return [PARTS[term](names) for term in terms]
        except CertificateError as problem:
            raise AnsibleError(f"edge_certificates: {problem}.") from problem
