#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _backup_plan
short_description: "[PRIVATE] Plan a backup or a restore"
description:
  - Without C(archives) it plans a backup from what C(_host_info) and
    C(_node_archive) registered on every host, the former as C(preflight_host).
  - With C(archives) it plans how those are restored onto the hosts of the inventory.
  - Refuses, with one sentence each, what would lose a quorum, overwrite data or leave a part out.
    Otherwise says what is going to happen.
extends_documentation_fragment:
  - monsterstack.swarm.private
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
