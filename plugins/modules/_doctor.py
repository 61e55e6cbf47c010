#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _doctor
short_description: "[PRIVATE] What is wrong with the cluster, and what to do"
description:
  - Weighs what C(_host_info), C(_node_checkup) and
    C(_swarm_info) registered on the nodes, as C(preflight_host),
    C(swarm_checkup) (or C(__node_checkup)) and C(__swarm_status).
  - What follows from another finding is left out.
  - Runs on the controller and contacts no host. Prints the findings, and fails if one is an error.
extends_documentation_fragment:
  - monsterstack.swarm.private
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
