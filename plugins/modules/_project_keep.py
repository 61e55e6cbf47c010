#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _project_keep
short_description: "[PRIVATE] Add volumes for the data in containers, and release them"
description:
  - The release stops the services and merges the data.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  state:
    description: V(planned) returns the C(plan), and rejects what cannot work. It also returns the
      merges whose sources must be C(compared), and their C(nodes). V(decided) returns the C(plan)
      with the winners of the conflicts. V(verified) fails if the new task still writes to a path
      that has moved.
    type: str
    choices: [planned, decided, released, verified]
    required: true
  found:
    description: The results of C(_volume_keep), by node.
    type: dict
    default: {}
  task:
    description: The starts of the IDs of the sources that win conflicts, separated by commas.
    type: str
    default: ""
  path:
    description: The path that the user has named.
    type: str
    default: ""
  listings:
    description: Each node's listings of the compared sources.
    type: list
    elements: dict
    default: []
  plan:
    description: The result of V(planned) or V(decided).
    type: dict
    default: {}
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
