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
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
