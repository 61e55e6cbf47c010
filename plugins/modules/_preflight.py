#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _preflight
short_description: "[PRIVATE] Refuse what cannot work, before anything is touched"
description:
  - Stage V(inventory) looks at the inventory and the compose file alone. It checks the number of
    managers, groups, addresses, zones, ports, image tags, and variables that nothing reads.
  - Stage V(hosts) also uses what C(_host_info) registered on every host, as
    C(preflight_host). It checks systems, memory, clocks, host names, engine settings, ports that
    are taken, and whether the services' reservations find room beside those of other stacks.
  - Stage V(together) looks at several stacks, whose ports and reservations must go together.
  - Every finding has its place, what is wrong and what to do, and all come at once.
extends_documentation_fragment:
  - monsterstack.swarm.private
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
