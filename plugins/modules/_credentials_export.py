#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _credentials_export
short_description: "[PRIVATE] Write a cluster's credentials to an ansible-vault file"
description:
  - Writes the files of the credentials directory as the inventory variables that replace them.
  - Values that the vault file or the inventory has already are kept.
  - The env files, secrets' files and mounted files that git ignores go into one more vault file for
    each stack. The other ignored files that a clone needs are named.
  - Encrypts with C(ansible-vault) and the vault password file of this run.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  folder:
    description: The credentials directory.
    type: path
    required: true
  path:
    description: The vault file.
    type: path
    required: true
  stacks:
    description: The stacks, each with C(name) and C(folder).
    type: list
    elements: dict
    default: []
  secrets:
    description: The names of each stack's secrets, by stack.
    type: dict
    default: {}
  inventory:
    description: The inventory's folder, for the vault files of the stacks' env files.
    type: path
  replace_env:
    description: Whether an env file on the disk replaces its copy in the vault.
    type: bool
    default: false
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
