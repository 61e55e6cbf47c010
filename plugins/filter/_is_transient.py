# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _is_transient; module_utils/engine/transient.py implements it."""

DOCUMENTATION = r"""
name: _is_transient
short_description: "[PRIVATE] Whether a failed deployment is worth another attempt"
description:
  - True if M(community.docker.docker_stack) met a leader election, or lost the client's output.
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.engine.transient import is_transient


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_is_transient": is_transient}
