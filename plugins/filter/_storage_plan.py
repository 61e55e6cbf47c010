# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter storage_plan."""

DOCUMENTATION = r"""
name: _storage_plan
short_description: "[PRIVATE] What a host needs for the shared storage"
description:
  - Validates the inputs of the role C(shared_storage), and compares them with a host's files.
"""

from collections.abc import Callable, Mapping
from typing import Any

from ..module_utils.volumes import storage


def storage_plan(seen: Mapping[str, Any], host: str, wanted: Mapping[str, Any]) -> dict[str, Any]:
    return storage.plan(host, seen, storage.Wanted(**wanted))


class FilterModule:
    def filters(self) -> dict[str, Callable[..., dict[str, Any]]]:
        return {"_storage_plan": storage_plan}
