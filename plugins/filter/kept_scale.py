# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter kept_scale; module_utils/records/history.py implements it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: kept_scale
version_added: 0.1.0
short_description: "[INTERNAL] The replicas that scale.yml set and that still hold"
description:
  - B(Deprecated), and removed in version 2.0.0. Use M(monsterstack.swarm.stack_inputs).
  - A recorded number holds until the inventory names another number than it did then.
positional: _input
options:
  _input:
    description: The inventory's settings, with C(replicas) under each service's name.
    type: dict
    required: true
  recorded:
    description: What is recorded, C({service -> {replicas, instead_of}}).
    type: dict
    required: true
  asked:
    description: Replicas that are asked for now, by service.
    type: dict
    required: true
"""

RETURN = r"""
_value:
  description: For each scaled service C(replicas), and C(instead_of) for what the inventory says.
  type: dict
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.records.history import kept_scale
from ..plugin_utils.runtime import deprecated


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"kept_scale": deprecated.announcing("kept_scale", kept_scale)}
