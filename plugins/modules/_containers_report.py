#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _containers_report
short_description: "[PRIVATE] Print the logs or the resource use of all nodes"
description:
  - Merges what C(_containers) registered on the nodes, and rejects a name that no node knows.
extends_documentation_fragment:
  - monsterstack.swarm.private
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
