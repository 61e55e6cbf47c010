#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _volume_fill
short_description: "[PRIVATE] Decide which backups the volumes get before their services start"
description:
  - Works on the controller, for C(fill.yml) of the role C(stack).
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  step:
    description: V(volumes) lists the mounts, and V(plan) chooses their snapshots and nodes.
    type: str
    choices: [volumes, plan]
    required: true
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
