#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _rehearsal_release
short_description: "[PRIVATE] Load production's data into an instance, and release to it"
description:
  - Returns the C(seconds) of each job and service in that release.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  snapshot:
    description: The time of production's snapshot, or V(now). The default is the last one.
    type: str
    default: ""
  from_cluster:
    description: The cluster that made the snapshot. The default is this one.
    type: str
    default: ""
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
