#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _env_files
short_description: "[PRIVATE] List or change a stack's env files for the command monsterstack"
description:
  - Changes the copy that releases read, in the vault or on the disk.
  - The request and the response pass through a socket of the command, so no value is logged.
extends_documentation_fragment:
  - monsterstack.swarm.private
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
