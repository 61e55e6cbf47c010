# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter kept_images; module_utils/images/resolution.py implements it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: kept_images
version_added: 0.1.0
short_description: "[INTERNAL] The running references that a release keeps"
description:
  - B(Deprecated), and removed in version 2.0.0. Use M(monsterstack.swarm.stack_inputs).
  - What is built stays as long as the tag stays; what others build as long as its name and tag do.
positional: _input
options:
  _input:
    description: References that run now, C({name -> reference with digest}).
    type: dict
    required: true
  running_tag:
    description: The tag that runs now, empty when there is none.
    type: str
    required: true
  tag:
    description: The tag of this release.
    type: str
    required: true
  build:
    description: Names of the images that are built from sources.
    type: list
    elements: str
    required: true
  upstream:
    description: Images that others build, C({name -> reference}).
    type: dict
    required: true
  asked:
    description: Whether the tag was named for this run. What has another tag is not kept then.
    type: bool
    default: false
  only:
    description: Names of the images that alone may change.
    type: list
    elements: str
    default: []
  load:
    description: Whether images come from archives, so that what others build lies in our registry.
    type: bool
    default: false
"""

RETURN = r"""
_value:
  description: For each kept name its reference.
  type: dict
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.images.resolution import kept_images
from ..plugin_utils.runtime import deprecated


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"kept_images": deprecated.announcing("kept_images", kept_images)}
