# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A filter of the playbooks: thin over module_utils/cluster/certificates.py."""

from __future__ import annotations

DOCUMENTATION = r"""
name: acme_names
author: the monsterstack.swarm contributors
version_added: 0.1.0
short_description: The names that can be ordered from an ACME server
description:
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
    ordered: "{{ ['shop.example.com', 'shop.local', '192.0.2.1'] | monsterstack.swarm.acme_names }}"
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
        return {"acme_names": acme_names}
