# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _expired_nodes."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _expired_nodes
author: the monsterstack.swarm contributors
version_added: 0.2.0
short_description: "[PRIVATE] The nodes whose certificates need an extension"
description:
  - Private to the role C(survey).
positional: names, managers
options:
  _input:
    description: The variable C(hostvars), with the hosts' facts.
    type: dict
    required: true
  names:
    description: The hosts that respond.
    type: list
    elements: str
    required: true
  managers:
    description: The inventory's managers.
    type: list
    elements: str
    required: true
"""

RETURN = r"""
_value:
  description: The C(nodes), and the manager that is their C(signer).
  type: dict
"""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ..module_utils.cluster.expired_nodes import plan_extension
from ..module_utils.model.addresses import HOST_INFO
from ..module_utils.model.api import Api


def expired_nodes(
    hostvars: Mapping[str, Api], names: Sequence[str], managers: Sequence[str]
) -> dict[str, str | list[str]]:
    plan = plan_extension({name: hostvars[name].get(HOST_INFO) or {} for name in names}, managers)
    return {"signer": plan.signer, "nodes": list(plan.nodes)}


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_expired_nodes": expired_nodes}
