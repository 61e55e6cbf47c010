# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _restore_plan; module_utils/cluster/restores.py implements it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _restore_plan
author: the monsterstack.swarm contributors
version_added: 0.1.0
short_description: "[PRIVATE] Decide which backup of a volume is restored on which node"
description:
  - Private to the playbooks.
positional: _input, volumes, hosts, found, snapshots, archives
options:
  _input:
    description: The C(stack), a time C(stamp), and the extra variables of C(volume_restore.yml).
    type: dict
    required: true
  volumes:
    description: The result of M(monsterstack.swarm._volume_backup_info).
    type: dict
    required: true
  hosts:
    description: The results of M(monsterstack.swarm.host_info), by host.
    type: dict
    required: true
  found:
    description: The results of M(monsterstack.swarm._volume_restore), by host.
    type: dict
    required: true
  snapshots:
    description: The result of M(monsterstack.swarm._volume_backup_info).
    type: list
    elements: dict
    required: true
  archives:
    description: The result of M(monsterstack.swarm.sealed_archive).
    type: list
    elements: dict
    required: true
"""

RETURN = r"""
_value:
  description: The volumes by host, the services to stop and to start, lines and errors.
  type: dict
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.cluster import restores


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_restore_plan": restores.plan_from_results}
