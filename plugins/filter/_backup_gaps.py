# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _backup_gaps; module_utils/backup/report.py implements it."""

DOCUMENTATION = r"""
name: _backup_gaps
short_description: "[PRIVATE] Warnings about the data that no backup takes"
description:
  - Takes the results of C(_volume_backup) with V(preflight), by host.
"""

from collections.abc import Callable, Mapping
from typing import Any

from ..module_utils.backup.report import check_gaps


def backup_gaps(results: Mapping[str, Mapping[str, Any]]) -> list[str]:
    found = check_gaps({host: result.get("gaps", []) for host, result in results.items()})
    return [f"WARNING {one.with_rule()}" for one in found]


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_backup_gaps": backup_gaps}
