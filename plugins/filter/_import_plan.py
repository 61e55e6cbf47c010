# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _import_plan; module_utils/volumes/imports.py implements it."""

DOCUMENTATION = r"""
name: _import_plan
short_description: "[PRIVATE] Decide which node gets the data of an import"
description:
  - Takes the fields of C(Request), and C(target) and C(seen) of
    C(_volume_import).
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.volumes import imports


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_import_plan": imports.plan_from_results}
