#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _work_plan
short_description: "[INTERNAL] Find the hosts on which roles have something to do"
version_added: 0.1.0
description:
  - Evaluates the variable C(ROLE_needs) of each role for every host of the play, with that host's
    variables. The inputs of the roles stand under C(vars) of the task.
  - C(ROLE_needs) stands in the role's C(vars/main.yml). It is a dictionary with C(work), and where
    they apply C(lock), C(turn), C(kept) and C(refusals).
  - One task does it for all hosts, so a host without work costs no task, not even a skipped one.
  - Fails if a role refuses its inputs for a host. Names the engines that keep other settings.
extends_documentation_fragment:
  - monsterstack.swarm.internal
  - monsterstack.swarm.attributes
  - monsterstack.swarm.attributes.reads
  - monsterstack.swarm.attributes.controller
options:
  roles:
    description:
      - Roles of this collection. Their names count as their tags, so C(--tags) and C(--skip-tags)
        leave out here what they leave out later.
    type: list
    elements: str
    required: true
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
work:
  description: Hosts on which a role has something to do, by role. Other roles are left out.
  returned: when nothing is refused
  type: dict
turns:
  description: Nodes of a running cluster that have to be drained for it, one after the other.
  returned: when nothing is refused
  type: list
  elements: str
lock:
  description: Whether any of it needs the cluster's lock.
  returned: when nothing is refused
  type: bool
findings:
  description: Why the roles refuse their inputs.
  returned: when refused
  type: list
  elements: str
"""
