#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _stats_report
short_description: "[PRIVATE] The resource use of all nodes' tasks as one table"
description:
  - Prints what C(_task_stats_info) registered on the nodes as C(__task_stats),
    and writes it as JSON. Nodes without it are named at the end.
  - Runs on the controller and contacts no host.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  nodes:
    description: Inventory names of the nodes.
    type: list
    elements: str
    required: true
  wanted:
    description: The stack or service that was asked for, named if none of its tasks runs.
    type: str
    default: ""
  report:
    description: File on the controller that the JSON is written to.
    type: path
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
tasks:
  description:
    - The tasks of C(_task_stats_info), each with its C(node).
    - C(near_limit) lists those of V(cpus), V(memory) and V(pids) that are at 90 % of their limit.
  returned: success
  type: list
  elements: dict
"""
