# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _registry_logins; module_utils/model/registries.py implements it."""

DOCUMENTATION = r"""
name: _registry_logins
short_description: "[PRIVATE] The inventory's logins at registries, checked"
description:
  - Reads the list C(registries) of an inventory. Nothing is asked of a registry.
"""

import time
from collections.abc import Callable, Iterable
from typing import Any

from ..module_utils.model import registries
from ..module_utils.model.findings import Finding


def registry_logins(given: Any, own: str = "") -> dict[str, Any]:
    logins, errors = registries.read_logins(given, own)
    ending = registries.check_lasting(logins, time.time())
    return {"logins": logins, "errors": _as_data(errors), "ending": _as_data(ending)}


def _as_data(findings: Iterable[Finding]) -> list[dict[str, str]]:
    return [{"where": one.where, "problem": one.problem, "remedy": one.remedy} for one in findings]


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_registry_logins": registry_logins}
