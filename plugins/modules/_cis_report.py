#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _cis_report
short_description: "[INTERNAL] The CIS checks of all nodes as one table"
version_added: 0.1.0
description:
  - Merges what M(monsterstack.swarm._cis_checks) registered on the nodes, as C(__cis_checks), and
    prints it as a table.
  - A check passes, fails, is an exception with its reason, or applies nowhere.
  - Fails when a check fails, and says which.
extends_documentation_fragment:
  - monsterstack.swarm.internal
  - monsterstack.swarm.attributes
  - monsterstack.swarm.attributes.reads
  - monsterstack.swarm.attributes.controller
options:
  nodes:
    description: Inventory names of the nodes.
    type: list
    elements: str
    required: true
  exceptions:
    description:
      - Exceptions of an inventory, by the number of the check. Each has a C(reason), and in
        C(problems) a regular expression for the problems that it excuses.
    type: dict
    default: {}
  file:
    description:
      - File on the controller that the table is written to, as Markdown. Not in check mode.
    type: path
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
lines:
  description: What was printed.
  returned: success
  type: list
  elements: str
rows:
  description: Each check with C(number), C(title), C(result), C(problems) and C(reason).
  returned: success
  type: list
  elements: dict
counts:
  description: How many checks have each result.
  returned: success
  type: dict
"""
