# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A filter of the role virtual_address: thin over module_utils/model/addresses.py."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _on_interfaces
author: the monsterstack.swarm contributors
version_added: 0.1.0
short_description: "[PRIVATE] Virtual IPs with the interface that is in their network"
description:
  - B(This filter is private to the collection.) It can change or go at any time. Do not use it in
    your own playbooks.
positional: _input, info, usual
options:
  _input:
    description: The virtual IPs.
    type: list
    elements: str
    required: true
  info:
    description: The result of M(monsterstack.swarm.host_info).
    type: dict
    required: true
  usual:
    description: The interface of the VRRP instance.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Lines for keepalived
  ansible.builtin.debug:
    msg: "{{ ['192.0.2.10/24'] | monsterstack.swarm._on_interfaces(survey_host, 'eth1') }}"
"""

RETURN = r"""
_value:
  description: One line for each address.
  type: list
  elements: str
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.model.addresses import on_interfaces


class FilterModule:
    """What Ansible looks for in a file of filters."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_on_interfaces": on_interfaces}
