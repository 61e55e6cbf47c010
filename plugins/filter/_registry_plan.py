# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _registry_plan; module_utils/registry/plan.py implements it."""

DOCUMENTATION = r"""
name: _registry_plan
short_description: "[PRIVATE] What the registry needs on a host"
description:
  - Compares what C(_host_info) saw with the inputs of the role
    C(registry).
  - The answer has names of secrets, which are keyed hashes, and no value.
"""

from collections.abc import Callable, Mapping
from dataclasses import asdict
from typing import Any

from ansible.errors import AnsibleFilterError

from ..module_utils.registry import plan as registry


def registry_plan(given: Mapping[str, Any]) -> dict[str, Any]:
    """See DOCUMENTATION. Raises AnsibleFilterError for secrets that Swarm would not take."""
    try:
        return asdict(registry.make_plan(given))
    except ValueError as problem:
        raise AnsibleFilterError(f"secrets of the stack registry: {problem}") from problem


class FilterModule:
    def filters(self) -> dict[str, Callable[..., dict[str, Any]]]:
        return {"_registry_plan": registry_plan}
