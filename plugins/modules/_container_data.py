#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _container_data
short_description: "[PRIVATE] Protect the data in the containers of tasks that are about to end"
description:
  - Fails, or returns the tasks whose data must be saved first. The options select the tasks, and
    a task must meet all that are given.
  - Runs on the controller, and reads the nodes' facts from preflight.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  stack:
    description: The tasks' stack.
    type: str
  services:
    description: Their services, by full name, or with O(stack) also by short name.
    type: list
    elements: str
  secrets:
    description: Short names of secrets, one of which they mount.
    type: list
    elements: str
  nodes:
    description: Their hosts in the inventory.
    type: list
    elements: str
  node_changes:
    description:
      - They must leave a node that gets these C(specs), as C(_swarm_nodes) sets
        them with C(purge_labels) and C(protected), or that joins or leaves the C(managers).
    type: dict
  jobs:
    description: Whether the tasks of jobs count.
    type: bool
    default: true
  mode:
    description:
      - V(count) only returns the number of C(tasks) that have data, or were not scanned.
      - V(reject) fails for data, but saves a leftover, and a database that may be a cache.
      - V(save) never fails. V(remove) fails only for a task that was not scanned.
      - V(delete) only warns, because the user has asked to delete data.
      - The tasks of a node that O(node_changes) drain are always saved.
    type: str
    choices: [count, reject, save, remove, delete]
    default: reject
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
container_data:
  description: The entries of result.json.
  returned: with findings
  type: list
  elements: dict
to_save:
  description: Each C(node) with the C(tasks) for C(_container_save).
  returned: success
  type: list
  elements: dict
"""
