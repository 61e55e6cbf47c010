# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION = r"""
name: _edge_trust
short_description: "[PRIVATE] The certificates that the edge's clients trust"
description:
  - Returns the private CA or the certificates of C(edge_certificates), and C(ACME_ROOT).
  - The result is one PEM text without keys, which is empty if the controller has none of these.
"""

from collections.abc import Mapping
from contextlib import suppress
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase

from ..plugin_utils.preflight.context import Context


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(
        self, _terms: list[str], variables: Mapping[str, Any] | None = None, **_kwargs: Any
    ) -> list[str]:
        context = Context(self._loader, self._templar, variables or {})
        values, texts = context.values, []
        # Preflight reports invalid settings, and status must work despite them.
        with suppress(AnsibleError):
            texts.append(str(context.edge_env.get("ACME_ROOT") or ""))
            texts += context.lookup(
                "monsterstack.swarm.certificates",
                authority=True,
                folder=values["credentials_folder"],
                given=values.get("edge_certificates", []),
                ca_key=values.get("edge_ca_key", ""),
                ca_certificate=values.get("edge_ca_certificate", ""),
            )
        return ["\n".join(filter(None, texts))]
