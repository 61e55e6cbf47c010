# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _is_transient; module_utils/engine/transient.py implements it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _is_transient
author: the monsterstack.swarm contributors
version_added: 0.1.0
short_description: "[PRIVATE] Whether a failed deployment is worth another attempt"
description: Private to the collection.
positional: _input
options:
  _input:
    description: The result of M(community.docker.docker_stack).
    type: dict
    required: true
"""

RETURN = r"""
_value:
  description: True during a leader election, and if the module lost the client's output.
  type: bool
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.engine.transient import is_transient


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_is_transient": is_transient}
