# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter htpasswd; plugin_utils/stackfile/secret_values.py implements it."""

DOCUMENTATION = r"""
name: htpasswd
author: the monsterstack.swarm contributors
version_added: 0.1.0
short_description: A line of an htpasswd file with a bcrypt hash
description:
  - The salt is made from a seed, so that the same input gives the same line with every version of
    Ansible. P(ansible.builtin.password_hash#filter) reads the same salt in different ways with
    ansible-core 2.19 and 2.21.
  - Needs the Python library C(bcrypt) on the controller.
positional: _input
options:
  _input:
    description: The user's name.
    type: str
    required: true
  password:
    description: The user's password, 72 bytes at most, since bcrypt reads no more.
    type: str
    required: true
  seed:
    description: A long random text that the salt is made from.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: The registry's users
  ansible.builtin.set_fact:
    users: "{{ 'swarm' | monsterstack.swarm.htpasswd(password, seed=secret_key) }}"
  no_log: true
"""

RETURN = r"""
_value:
  description: The line, with a line break at its end.
  type: str
"""

from collections.abc import Callable

from ..plugin_utils.stackfile.secret_values import htpasswd


class FilterModule:
    def filters(self) -> dict[str, Callable[..., str]]:
        return {"htpasswd": htpasswd}
