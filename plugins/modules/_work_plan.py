#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _work_plan
short_description: "[PRIVATE] Find the hosts on which roles have something to do"
description:
  - Evaluates the variable C(ROLE_needs) of each role for every host of the play, with that host's
    variables. The inputs of the roles stand under C(vars) of the task.
  - C(ROLE_needs) stands in the role's C(vars/main.yml). It is a dictionary with C(work), and where
    they apply C(lock), C(turn), C(kept) and C(refusals).
  - One task does it for all hosts, so a host without work costs no task, not even a skipped one.
  - Fails if a role refuses its inputs for a host. Names the engines that keep other settings.
extends_documentation_fragment:
  - monsterstack.swarm.private
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
