#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _password_rotation
short_description: "[PRIVATE] Give a stack's databases new passwords in the vault, and release them"
description:
  - The release is a further run of C(rolling_update.yml), which changes only values.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  service:
    description: The database's service. By default all databases get new passwords.
    type: str
    default: ""
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
