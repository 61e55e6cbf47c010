# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION = r"""
name: _context
short_description: "[PRIVATE] A part of the run's context"
description:
  - Computes the part from the task's variables. C(playbooks/vars/common.yml) explains the parts.
  - Some parts have secret values.
options:
  _terms:
    description: Keys of C(PARTS).
    type: list
    elements: str
    required: true
"""

from collections.abc import Callable, Mapping
from typing import Any

from ansible.plugins.lookup import LookupBase

from ..plugin_utils.preflight.context import Context, as_variable

PARTS: dict[str, Callable[[Context], object]] = {
    "archived_volumes": lambda context: context.archived_volumes,
    "cluster": lambda context: context.cluster,
    "draft": lambda context: context.draft,
    "endpoint": lambda context: context.endpoint,
    "for_template": lambda context: context.for_template,
    "inputs": lambda context: context.inputs,
    "kept_secrets": lambda context: context.kept_secrets,
    "located": lambda context: context.located,
    "logins": lambda context: context.logins,
    "own_secrets": lambda context: context.own_secrets,
    "plain": lambda context: context.plain,
    "registries": lambda context: context.registries,
    "run": lambda context: context.run,
    "secrets": lambda context: context.secrets,
    "smoke_from_nodes": lambda context: context.smoke_from_nodes,
    "stack_config": lambda context: context.stack_config,
    "stacks": lambda context: context.stacks,
    "urls": lambda context: context.urls,
}


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(
        self, terms: list[str], variables: Mapping[str, Any] | None = None, **_kwargs: Any
    ) -> list[Any]:
        context = Context(self._loader, self._templar, variables or {})
        return [as_variable(PARTS[term](context)) for term in terms]
