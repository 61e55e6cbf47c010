# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _registry_container; module_utils/registry/plan.py implements it."""

DOCUMENTATION = r"""
name: _registry_container
short_description: "[PRIVATE] The image of the cluster's registry, and its settings"
description:
  - A new registry gets the default image. One that runs an earlier default keeps it, and is not
    restarted, until another image is named.
  - C(needs_digest) is true for a tag that the service does not run yet.
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.registry.plan import container


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_registry_container": container}
