# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _restore_plan; module_utils/backup/restores.py implements it."""

DOCUMENTATION = r"""
name: _restore_plan
short_description: "[PRIVATE] Decide which backup of a volume is restored on which node"
description:
  - Takes the extra variables of C(volume_restore.yml), and what the modules found on the hosts.
  - Returns the volumes by host, the services to stop and to start, lines and errors.
"""

from collections.abc import Callable
from functools import partial
from typing import Any

from ..module_utils.backup import restores
from ..module_utils.volumes import saved_restore


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_restore_plan": partial(restores.plan_from_results, planner=saved_restore.plan)}
