# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _expired_nodes."""

DOCUMENTATION = r"""
name: _expired_nodes
short_description: "[PRIVATE] The nodes whose certificates need an extension"
description:
  - Returns those of the responding hosts as C(nodes), and the manager that is their C(signer).
"""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ..module_utils.model.addresses import HOST_INFO
from ..module_utils.model.api import Api
from ..module_utils.nodes.expired import plan_extension


def expired_nodes(
    hostvars: Mapping[str, Api], names: Sequence[str], managers: Sequence[str]
) -> dict[str, str | list[str]]:
    plan = plan_extension({name: hostvars[name].get(HOST_INFO) or {} for name in names}, managers)
    return {"signer": plan.signer, "nodes": list(plan.nodes)}


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_expired_nodes": expired_nodes}
