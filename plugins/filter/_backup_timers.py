# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter backup_timers."""

DOCUMENTATION = r"""
name: _backup_timers
short_description: "[PRIVATE] What a host needs for scheduled backups"
description:
  - Validates the inputs of the role C(volume_backup), and compares them with the C(files) and
    C(stopped_units) of C(_host_info).
  - The result's C(config) holds the repository's password.
"""

from collections.abc import Callable, Collection, Mapping
from typing import Any

from ..module_utils.backup import timers as backup_timers


def plan(
    files: Mapping[str, str], host: str, wanted: Mapping[str, Any], stopped: Collection[str] = ()
) -> dict[str, Any]:
    return backup_timers.plan(host, files, backup_timers.Wanted(**wanted), stopped)


class FilterModule:
    def filters(self) -> dict[str, Callable[..., dict[str, Any]]]:
        return {"_backup_timers": plan}
