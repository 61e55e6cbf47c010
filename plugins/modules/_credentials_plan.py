#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _credentials_plan
short_description: "[PRIVATE] Reject a controller that lacks the cluster's credentials"
description:
  - Compares what the controller has (a folder of files, values of the inventory) with what the
    services of the cluster use, by the names of their secrets. Values stand in no argument.
  - Refuses what is missing, what is another cluster's, and what is older than what runs.
  - A secret that must never change and is not here stays under the name that it has in Swarm.
  - Without a cluster there is nothing to compare, and whatever is missing is made later.
extends_documentation_fragment:
  - monsterstack.swarm.private
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
