# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter backup_timers."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _backup_timers
short_description: "[PRIVATE] What a host needs for scheduled backups"
version_added: 0.1.0
author: The monsterstack.swarm contributors (@monsterstack)
description:
  - Validates the inputs of the role C(volume_backup), and compares them with a host's files.
positional: _input, host, wanted, stopped
options:
  _input:
    description: The C(files) of P(monsterstack.swarm.host_info#module).
    type: dict
    required: true
  host:
    description: The host's inventory name.
    type: str
    required: true
  wanted:
    description: The role's inputs.
    type: dict
    required: true
  stopped:
    description: The C(stopped_units) of P(monsterstack.swarm.host_info#module).
    type: list
    elements: str
"""

RETURN = r"""
_value:
  description: Whether there is C(work), the C(refusals), and what the role's tasks read.
    Its C(config) holds the repository's password.
  type: dict
"""

from collections.abc import Callable, Collection, Mapping
from typing import Any

from ..module_utils.cluster import backup_timers


def plan(
    files: Mapping[str, str], host: str, wanted: Mapping[str, Any], stopped: Collection[str] = ()
) -> dict[str, Any]:
    return backup_timers.plan(host, files, backup_timers.Wanted(**wanted), stopped)


class FilterModule:
    def filters(self) -> dict[str, Callable[..., dict[str, Any]]]:
        return {"_backup_timers": plan}
