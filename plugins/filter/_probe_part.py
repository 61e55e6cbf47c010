# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _probe_part; module_utils/probe/sender.py implements it."""

DOCUMENTATION = r"""
name: _probe_part
short_description: "[PRIVATE] The probe for one part of a run"
description:
  - A run that asks for the page several times keeps what it saw apart, and does not ask through
    nodes that are away meanwhile.
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.probe.sender import part_of


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_probe_part": part_of}
