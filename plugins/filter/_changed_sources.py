# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A filter of the playbooks: thin over module_utils/release/images.py."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _changed_sources
author: the monsterstack.swarm contributors
version_added: 0.1.0
short_description: "[PRIVATE] The images that were built from other sources than today's"
description:
  - Private to the playbooks.
options:
  _input:
    description: The builds of a stack, by key.
    type: dict
    required: true
  references:
    description: The images of the release with their digests, by key.
    type: dict
    required: true
  seeds:
    description: RV(monsterstack.swarm.host_info#module:sources) of each host.
    type: list
    elements: dict
    required: true
  sources:
    description: The folder below which the contexts are.
    type: str
    required: true
  build_args:
    description: Build arguments of all builds.
    type: dict
    required: true
"""

EXAMPLES = r"""
- name: Print what has changed
  monsterstack.swarm.say:
    lines: "{{ my_builds | monsterstack.swarm._changed_sources(my_images, my_seeds, '.', {}) }}"
"""

RETURN = r"""
_value:
  description: Their keys.
  type: list
  elements: str
"""

from collections.abc import Callable
from typing import Any

from ansible_collections.monsterstack.swarm.plugins.module_utils.release.images import (
    changed_sources,
)


class FilterModule:
    """What Ansible looks for in a file of filters."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_changed_sources": changed_sources}
