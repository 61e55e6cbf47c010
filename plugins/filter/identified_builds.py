# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter identified_builds; module_utils/images/resolution.py implements it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: identified_builds
version_added: 0.1.0
short_description: "[INTERNAL] Builds with the identity of what they will give"
description:
  - The identity is a hash of sources, arguments and digests of the base images. Where the registry
    has it, the same was built before.
positional: _input
options:
  _input:
    description: What P(monsterstack.swarm.planned_builds#filter) returned.
    type: list
    elements: dict
    required: true
  answers:
    description: RV(monsterstack.swarm.image_info#module:images) for the base images.
    type: list
    elements: dict
    required: true
  local:
    description: What the builder's engine says of those that no registry has.
    type: list
    elements: dict
    required: true
  kept:
    description: For the key of an image, the digests of its base images by reference.
    type: dict
    version_added: 0.2.0
"""

RETURN = r"""
_value:
  description:
    - The entries with C(image.source_hash), missing where a base image is known nowhere.
    - C(bake) is a C(name) for the build and its C(target) for C(docker buildx bake), as JSON.
  type: list
  elements: dict
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.images.resolution import identified_builds


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"identified_builds": identified_builds}
