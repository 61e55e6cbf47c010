# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A filter of the playbooks: thin over module_utils/cluster/certificates.py."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _acme_names
author: the monsterstack.swarm contributors
version_added: 0.1.0
short_description: "[PRIVATE] The names that can be ordered from an ACME server"
description:
  - B(This filter is private to the collection.) It can change or go at any time. Do not use it in
    your own playbooks.
  - Leaves out IP addresses. For a public CA also leaves out names without a dot and names under
    reserved or private top-level domains, such as C(.local) and C(.internal).
options:
  _input:
    description: Host names, wildcards and IP addresses.
    type: list
    elements: str
    required: true
  private_ca:
    description: Whether the ACME server is a private one, which may issue any name.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Keep shop.example.com only
  ansible.builtin.set_fact:
    ordered: "{{ ['shop.example.com', 'shop.local'] | monsterstack.swarm._acme_names }}"
"""

RETURN = r"""
_value:
  description: The names, in their order.
  type: list
  elements: str
"""

from collections.abc import Callable
from typing import Any

from ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.certificates import (
    acme_names,
)


class FilterModule:
    """What Ansible looks for in a file of filters."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_acme_names": acme_names}
