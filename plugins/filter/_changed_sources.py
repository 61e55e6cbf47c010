# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A filter of the playbooks: thin over module_utils/release/images.py."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _changed_sources
author: the monsterstack.swarm contributors
version_added: 0.1.0
short_description: "[PRIVATE] A warning of images built from other sources than today's"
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
  stack:
    description: The stack's name.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Print what has changed
  monsterstack.swarm.say:
    lines: "{{ builds | monsterstack.swarm._changed_sources(images, seeds, '.', {}, 'shop') }}"
"""

RETURN = r"""
_value:
  description: One line, or none.
  type: list
  elements: str
"""

from collections.abc import Callable, Iterable, Mapping
from typing import Any

from ansible_collections.monsterstack.swarm.plugins.module_utils.release.images import (
    changed_sources,
)


def _warning(
    build: Mapping[str, Mapping[str, Any]],
    references: Mapping[str, str],
    seeds: Iterable[Mapping[str, str]],
    sources: str,
    build_args: Mapping[str, Any],
    stack: str,
) -> list[str]:
    if not (changed := changed_sources(build, references, seeds, sources, build_args)):
        return []
    return [
        f"Warning: the sources or build arguments of {', '.join(changed)} differ from what runs. "
        "A tag is built only once, so release them under a new one: "
        f"ansible-playbook playbooks/rolling_update.yml -e stack={stack} -e tag=NEW_TAG"
    ]


class FilterModule:
    """What Ansible looks for in a file of filters."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_changed_sources": _warning}
