# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _registry_plan; module_utils/registry/plan.py implements it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _registry_plan
version_added: 0.1.0
short_description: "[INTERNAL] What the registry needs on a host"
description:
  - Compares what P(monsterstack.swarm._host_info#module) saw with the inputs of the role
    C(registry).
  - The answer has names of secrets, which are keyed hashes, and no value.
positional: _input
options:
  _input:
    description: The inputs by name, as C(vars/main.yml) of the role lists them.
    type: dict
    required: true
"""

RETURN = r"""
_value:
  description:
    - C(certificate) says whether a new certificate is wanted, and C(parts) what this host needs, of
      V(trust), V(image), V(service), V(login) and V(clean).
    - C(changes) says whether a service or a secret of the cluster's changes.
    - C(secret_names) are the full names of the registry's secrets by short name, C(missing) those
      that Swarm lacks, and C(keep) all secrets that are wanted now.
    - C(made_of) is a hash of what the service is made of. C(waits) are the services that cannot
      get the login yet.
  type: dict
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
