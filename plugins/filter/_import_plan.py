# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _import_plan; module_utils/cluster/imports.py implements it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _import_plan
author: the monsterstack.swarm contributors
version_added: 0.1.0
short_description: "[PRIVATE] Decide which node gets the data of an import"
description:
  - Private to the playbooks.
positional: _input, target, seen
options:
  _input:
    description: The fields of C(Request).
    type: dict
    required: true
  target:
    description: That result of M(monsterstack.swarm._volume_import).
    type: dict
    required: true
  seen:
    description: That result of M(monsterstack.swarm._volume_import), by host.
    type: dict
    required: true
"""

RETURN = r"""
_value:
  description: The volumes by host, the services to stop and to start, lines and errors.
  type: dict
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.cluster import imports


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_import_plan": imports.plan_from_results}
