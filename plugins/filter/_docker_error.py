# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _docker_error; module_utils/model/redaction.py implements it."""

DOCUMENTATION = r"""
name: _docker_error
short_description: "[PRIVATE] Why a task failed, without environment values"
description:
  - Docker quotes values of environment variables in its errors, and they may be passwords.
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.model import redaction


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_docker_error": redaction.docker_error}
