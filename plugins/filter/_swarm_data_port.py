# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _swarm_data_port; module_utils/model/hosts.py implements it."""

DOCUMENTATION = r"""
name: _swarm_data_port
short_description: "[PRIVATE] The UDP port of the cluster's overlay networks"
description:
  - The one that the Swarm was made with, as its managers tell
    C(_host_info). It never changes.
  - Before there is a Swarm, the one that the inventory wishes (C(swarm_data_path_port)), else
    Swarm's own.
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.model.hosts import swarm_data_port


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_swarm_data_port": swarm_data_port}
