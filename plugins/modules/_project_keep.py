#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _project_keep
short_description: "[PRIVATE] Add volumes for the data in a task's container, and release them"
description:
  - The release stops the service and copies the data.
extends_documentation_fragment:
  - monsterstack.swarm.internal.private
options:
  state:
    description: V(planned) returns the C(plan), and rejects what cannot work. V(verified) fails if
      the new task still writes to a path that has moved.
    type: str
    choices: [planned, released, verified]
    required: true
  found:
    description: The results of P(monsterstack.swarm._volume_keep#module), by node.
    type: dict
    default: {}
  task:
    description: The start of the ID of the task whose data to keep.
    type: str
    default: ""
  plan:
    description: The result of V(planned).
    type: dict
    default: {}
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
