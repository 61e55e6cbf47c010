# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _image_references; module_utils/images/resolution.py implements it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _image_references
short_description: "[PRIVATE] References with tag and digest from what the registries answered"
description:
  - Joins the list of wanted images with the answers of C(_image_info).
  - An image without a digest (a dry run builds none) gets its name and tag.
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.images.resolution import image_references


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_image_references": image_references}
