# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _probe_part; module_utils/probe/sender.py implements it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _probe_part
version_added: 0.1.0
short_description: "[INTERNAL] The probe for one part of a run"
description:
  - A run that asks for the page several times keeps what it saw apart, and does not ask through
    nodes that are away meanwhile.
positional: _input, part
options:
  _input:
    description: The option O(monsterstack.swarm._availability_probe#module:probe); empty for none.
    type: dict
    required: true
  part:
    description: What the part is called, at the end of the folder's name.
    type: str
    required: true
  without:
    description: Addresses that are not asked.
    type: list
    elements: str
    default: []
"""

RETURN = r"""
_value:
  description: The same option; empty where nobody is left to ask.
  type: dict
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.probe.sender import part_of


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_probe_part": part_of}
