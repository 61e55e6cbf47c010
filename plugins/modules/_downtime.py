#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _downtime
short_description: "[PRIVATE] Announce the services that a run will stop, and ask in a terminal"
description:
  - Does nothing if every service keeps a task. A dry run, and a run without a terminal, only print.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  interruption:
    description: Whether the run stops engines, drains nodes or restarts services.
    type: str
    choices: [engine, drain, restart]
    required: true
  nodes:
    description: Inventory names of the nodes that it works on, one at a time.
    type: list
    elements: str
    default: []
  stack:
    description: The stack that it restarts.
    type: str
    default: ""
  services:
    description: The services that it restarts; by default all.
    type: list
    elements: str
    default: []
  alternative:
    description: A sentence about a way without downtime.
    type: str
    default: ""
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
