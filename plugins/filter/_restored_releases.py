# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _restored_releases; module_utils/backup/releases.py implements it."""

DOCUMENTATION = r"""
name: _restored_releases
short_description: "[PRIVATE] Say which snapshots of a restore are older than a migration"
description:
  - Takes the result of C(_volume_backup_info), and the IDs of the snapshots.
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.backup.releases import restore_lines


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_restored_releases": restore_lines}
