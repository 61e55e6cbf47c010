# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter image_refusals; module_utils/images/resolution.py implements it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: image_refusals
version_added: 0.1.0
short_description: "[INTERNAL] Why a release cannot have its images"
description:
  - Turns what the registries answered into sentences, all at once. Empty when all can be had.
positional: _input
options:
  _input:
    description: RV(monsterstack.swarm.image_info#module:images).
    type: list
    elements: dict
    required: true
  may_build:
    description: Names of the images that are built when they are missing.
    type: list
    elements: str
    required: true
  host:
    description: Who asked.
    type: str
    required: true
  sources:
    description: Names of the images that could be built.
    type: list
    elements: str
    default: []
"""

RETURN = r"""
_value:
  description: Sentences.
  type: list
  elements: str
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.images.resolution import refusals


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"image_refusals": refusals}
