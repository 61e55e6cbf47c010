# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _snapshot_lines; module_utils/backup/report.py implements it."""

DOCUMENTATION = r"""
name: _snapshot_lines
short_description: "[PRIVATE] The snapshots of a repository as a table"
description:
  - Takes the result of C(_volume_backup_info) with the snapshots.
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.backup.report import snapshot_lines


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_snapshot_lines": snapshot_lines}
