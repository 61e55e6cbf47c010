# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _has_changed; module_utils/engine/transient.py implements it."""

DOCUMENTATION = r"""
name: _has_changed
short_description: "[PRIVATE] Whether a deployment changed a service"
description:
  - It counts the earlier attempts of M(community.docker.docker_stack) too.
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.engine.transient import has_changed


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_has_changed": has_changed}
