#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _doctor
short_description: "[INTERNAL] What is wrong with the cluster, and what to do"
version_added: 0.1.0
description:
  - Weighs what M(monsterstack.swarm._host_info), M(monsterstack.swarm._node_checkup) and
    M(monsterstack.swarm._swarm_info) registered on the nodes, as C(preflight_host),
    C(swarm_checkup) (or C(__node_checkup)) and C(__swarm_status).
  - What follows from another finding is left out.
  - Runs on the controller and contacts no host. Prints the findings, and fails if one is an error.
extends_documentation_fragment:
  - monsterstack.swarm.internal
  - monsterstack.swarm.attributes
  - monsterstack.swarm.attributes.reads
  - monsterstack.swarm.attributes.controller
options:
  managers:
    description: Hosts of the inventory that are managers.
    type: list
    elements: str
    required: true
  workers:
    description: Hosts of the inventory that are workers.
    type: list
    elements: str
    required: true
  data_port:
    description:
      - UDP port of the overlay networks.
    type: int
    required: true
  shared:
    description: Addresses that move among the nodes, with or without the length of their network.
    type: list
    elements: str
    default: []
  report:
    description: File on the controller that the report is written to, as JSON.
    type: path
  preflight:
    description:
      - Findings to report too, as RV(monsterstack.swarm._preflight#module:findings) has them.
      - An error that is not about a host becomes a warning.
    type: list
    elements: dict
    default: []
    version_added: 0.2.0
  paths:
    description: Judge only the paths between the nodes, which have just joined.
    type: dict
    suboptions:
      encrypted:
        description: Whether blocked ESP is an error.
        type: bool
        default: true
      fail:
        description: Whether an error fails the task.
        type: bool
        default: true
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
findings:
  description:
    - Each with C(level) (error, warning, notice), C(where), C(problem) and C(remedy).
    - Each error, and some warnings, have the name of their C(check). Checks that the variable
      C(skip_checks) names only warn.
    - O(report) has them in any case.
  returned: success
  type: list
  elements: dict
node_loss:
  description:
    - For each live C(node), whether its failure C(loses_quorum), and the C(outages) that it causes.
    - An outage has C(service), C(outcome), C(cause) and C(remedy).
  returned: success
  type: list
  elements: dict
  version_added: 0.2.0
counts:
  description: How many findings of each level there are.
  returned: success
  type: dict
checked:
  description: Nodes that were looked at.
  returned: success
  type: list
  elements: str
lines:
  description: What was printed.
  returned: success
  type: list
  elements: str
"""
