#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _cis_report
short_description: "[PRIVATE] The CIS checks of all nodes as one table"
description:
  - Merges what C(_cis_checks) registered on the nodes, as C(__cis_checks), and
    prints it as a table.
  - A check passes, fails, is an exception with its reason, or applies nowhere.
  - Fails when a check fails, and says which.
extends_documentation_fragment:
  - monsterstack.swarm.private
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
