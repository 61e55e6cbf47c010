# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _image_references; module_utils/images/resolution.py implements it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _image_references
version_added: 0.1.0
short_description: "[INTERNAL] References with tag and digest from what the registries answered"
description:
  - Joins the list of wanted images with the answers of P(monsterstack.swarm._image_info#module).
  - An image without a digest (a dry run builds none) gets its name and tag.
positional: _input, answers
options:
  _input:
    description: The result of P(monsterstack.swarm._wanted_images#filter).
    type: list
    elements: dict
    required: true
  answers:
    description: RV(monsterstack.swarm._image_info#module:images); the last answer counts.
    type: list
    elements: dict
    required: true
"""

RETURN = r"""
_value:
  description: For each key of the wanted images its reference.
  type: dict
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.images.resolution import image_references


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_image_references": image_references}
