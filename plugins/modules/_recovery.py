#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _recovery
short_description: "[PRIVATE] Decide the steps of recover.yml, and start its further runs"
description:
  - Works on the controller, from the hosts' facts and the results in O(results).
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  step:
    description: The step. Each is a method of the action.
    type: str
    choices: [plan, sources, cluster, repository, earlier_postgres, postgres, check_postgres,
              release, volumes, copies, report]
    required: true
  results:
    description: Results of earlier tasks.
    type: dict
    default: {}
  typed:
    description: The extra variables that choose the data and the code.
    type: dict
    required: true
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
