#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _stack_render
short_description: "[PRIVATE] Write the stack file that would be deployed"
description:
  - Writes a file on the controller that only its owner can read, also in check mode.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  path:
    description: The file to write.
    type: str
    required: true
  folder:
    description: The stack's folder. Its own files are never replaced.
    type: path
    required: true
  text:
    description: The text that a release has planned.
    type: str
  draft:
    description: Instead of O(text), the stack file without digests, pins and names of secrets.
    type: dict
  inputs:
    description: The stack's resolved configuration.
    type: dict
    default: {}
  pins:
    description: With O(draft), labels that one node each will get, with the hosts for it.
    type: dict
    default: {}
  registry:
    description: With O(draft), the registry that built images are pushed to.
    type: str
    default: ""
  supplied:
    description: The values from outside of a plain stack file, as its lookup returns them.
    type: dict
    default: {}
  show_secrets:
    description: Leaves the values of O(supplied) and of vaults unmasked.
    type: bool
    default: false
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
