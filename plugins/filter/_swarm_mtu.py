# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A filter of the playbooks: thin over module_utils/model/hosts.py."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _swarm_mtu
author: the monsterstack.swarm contributors
version_added: 0.1.0
short_description: "[PRIVATE] The MTU of the links between the nodes"
description:
  - B(This filter is private to the collection.) It can change or go at any time. Do not use it in
    your own playbooks.
  - Private to the playbooks.
  - The inventory's C(swarm_mtu), else what the engines of a running cluster have, else the smallest
    MTU of the interfaces that the nodes will use, 1500 at most.
positional: _input, nodes
options:
  _input:
    description: The variable C(hostvars).
    type: dict
    required: true
  nodes:
    description: Inventory names of the nodes.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: The MTU of the links between the nodes
  ansible.builtin.debug:
    msg: "{{ hostvars | monsterstack.swarm._swarm_mtu(groups['all']) }}"
"""

RETURN = r"""
_value:
  description: The MTU in bytes.
  type: int
"""

from collections.abc import Callable
from typing import Any

from ansible_collections.monsterstack.swarm.plugins.module_utils.model.hosts import swarm_mtu


class FilterModule:
    """What Ansible looks for in a file of filters."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_swarm_mtu": swarm_mtu}
