#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _smoke_outage
short_description: "[PRIVATE] Evaluate a failed smoke test without the nodes that are down"
description:
  - Runs on a manager. A node that Swarm reports as ready still has to respond.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  result:
    description: The result of C(_http_smoke).
    type: dict
    required: true
  smoke:
    description: The test's C(addresses), C(inside) and C(port), and the names of its C(nodes).
    type: dict
    required: true
  hosts:
    description: The inventory names of the nodes, by the host names that Swarm knows.
    type: dict
    required: true
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
result:
  description: O(result) without the requests that nodes which are down did not respond to.
  returned: success
  type: dict
left_out:
  description: The nodes that are down, each with that cause.
  returned: if a request got no response
  type: dict
"""
