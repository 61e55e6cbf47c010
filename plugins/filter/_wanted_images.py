# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _wanted_images; module_utils/images/resolution.py implements it."""

DOCUMENTATION = r"""
name: _wanted_images
short_description: "[PRIVATE] The images of a release that have to be asked for"
description:
  - Turns what a stack is made of into the list that the role C(images) works through.
  - Reads no sources.
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.images.resolution import wanted_images


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_wanted_images": wanted_images}
