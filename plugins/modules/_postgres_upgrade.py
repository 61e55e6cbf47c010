#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _postgres_upgrade
short_description: "[PRIVATE] Take the stack postgres to the major version of its settings"
description:
  - Further runs of C(rolling_update.yml) do the work, the first with the stack's C(upgrade.yml).
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  versions:
    description: The primary's major version, as each member reports it.
    type: list
    elements: int
    required: true
  image:
    description: The members' image.
    type: str
    required: true
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
