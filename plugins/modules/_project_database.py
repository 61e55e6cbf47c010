#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _project_database
short_description: "[PRIVATE] Replace a Compose database in the project's files, and release them"
description:
  - Adds the stack postgres, an override file and the definition's database. The release of these
    files moves the data.
  - The result has C(is_moved). After a failed release, V(reverted) restores the definition.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  service:
    description: The old service.
    type: str
    required: true
  found:
    description: The results of C(_database_copy), by node.
    type: dict
    required: true
  state:
    description: V(reverted) always fails.
    type: str
    choices: [moved, reverted]
    default: moved
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
