#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _status_report
short_description: "[INTERNAL] The cluster as a person wants to see it"
version_added: 0.1.0
description:
  - Prints a table, and makes one self-contained HTML page, from what
    M(monsterstack.swarm._swarm_info) registered on the managers, as C(__swarm_status). The
    leader's answer is preferred.
  - Fails when no manager answered, and says what each said.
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
  releases:
    description: Name of a stack whose recorded releases are printed instead.
    type: str
  template:
    description:
      - The page's template, in Jinja. It gets one variable, C(view). Values are escaped.
      - Needed for O(page).
    type: path
  page:
    description: File on the controller that the page is written to.
    type: path
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
lines:
  description: What was printed.
  returned: success
  type: list
  elements: str
view:
  description: What the page shows, as data. C(drift) is that of M(monsterstack.swarm._swarm_info).
  returned: without O(releases)
  type: dict
"""
