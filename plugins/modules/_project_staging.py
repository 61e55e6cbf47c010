#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _project_staging
short_description: "[PRIVATE] Add a staging instance of the run's stack to the project"
description:
  - Adds an entry to the inventory's list C(stacks), and a vault file with the instance's env files.
  - Those get new passwords, and no secret or outside address of the stack itself.
  - An instance that exists keeps its values, and gets only the env files that it lacks.
  - It then runs the offline lint, which compares the two stacks, and fails if a release would.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  name:
    description: The instance's name. By default it is the stack's with C(-staging).
    type: str
    default: ""
  domain:
    description: The host name of its first route.
    type: str
    default: ""
  public:
    description: Whether the site is open from its first release.
    type: bool
    default: false
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
