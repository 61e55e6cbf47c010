#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _container_keep
short_description: "[PRIVATE] Run volume_keep.yml for a release that waits for it"
description:
  - The user has chosen this in a terminal. The release must have unlocked its stack.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  stack:
    description: Name of the stack.
    type: str
    required: true
  services:
    description: The short names of the services with data.
    type: list
    elements: str
    required: true
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
