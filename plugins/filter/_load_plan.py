# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _load_plan; module_utils/backup/instance_data.py implements it."""

DOCUMENTATION = r"""
name: _load_plan
short_description: "[PRIVATE] Decide which of production's data an instance gets"
description:
  - Takes the original stack, and then the arguments of C(_restore_plan) without the archives.
"""

from collections.abc import Callable
from functools import partial
from typing import Any

from ..module_utils.backup import instance_data, restores
from ..module_utils.model.api import Api


def load_plan(
    origin: Api, request: Api, volumes: Api, hosts: Api, found: Api, snapshots: list[Api]
) -> dict[str, Any]:
    planner = partial(instance_data.plan, instance_data.Origin(**origin))
    return restores.plan_from_results(request, volumes, hosts, found, snapshots, [], planner)


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_load_plan": load_plan}
