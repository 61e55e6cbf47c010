#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _upgrade_release
short_description: "[PRIVATE] Release a stack's files after a database's major upgrade"
description:
  - The release is a further run of C(rolling_update.yml), which builds and pulls nothing.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  trial:
    description: Only find out whether that release would pass, before the data is copied.
    type: bool
    default: false
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
