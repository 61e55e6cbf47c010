#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _preflight_report
short_description: "[PRIVATE] Collect the findings of site.yml's preflight for the doctor"
description:
  - Runs the steps of C(_preflight_steps) for every stack, with the variables of the
    first manager and the facts that the nodes registered.
  - Runs on the controller and contacts no host. It prints nothing, writes nothing and never fails.
extends_documentation_fragment:
  - monsterstack.swarm.private
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
debug_pages:
  description: Whether each stack's definition.yml accepts a debug page.
  returned: always
  type: dict
images:
  description: The images that stacks keep until a pull, each with its C(reference) and C(digest).
  returned: always
  type: list
  elements: dict
"""
