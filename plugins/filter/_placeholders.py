# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _placeholders."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _placeholders
short_description: "[PRIVATE] The text of a stack file whose services only have mounts"
description:
  - Takes a release's C(compose) and C(jobs). The text is empty if no service has a mount.
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.release.placeholders import stack_text


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_placeholders": stack_text}
