#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _status_report
short_description: "[PRIVATE] The cluster as a person wants to see it"
description:
  - Prints a table, and makes one self-contained HTML page, from what
    C(_swarm_info) registered on the managers, as C(__swarm_status). The
    leader's answer is preferred.
  - Fails when no manager answered, and says what each said.
extends_documentation_fragment:
  - monsterstack.swarm.private
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
