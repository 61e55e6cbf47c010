#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _cluster_plan
short_description: "[PRIVATE] Decide who starts the swarm, who joins it and through whom"
description:
  - Compares what C(_host_info) registered on every host, as
    C(preflight_host), with the inventory.
  - Refuses, with one sentence each, whatever would join a host to the wrong swarm.
  - With C(survivor), decides instead how a swarm without quorum is recovered.
extends_documentation_fragment:
  - monsterstack.swarm.private
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
