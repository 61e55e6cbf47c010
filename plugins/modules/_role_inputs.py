#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _role_inputs
short_description: "[PRIVATE] Refuse misspelt inputs of a role"
description:
  - Ansible checks the parameters under C(roles), but no names under C(vars). As the first task of a
    role, this action refuses C(vars) of the role's call that begin with the role's name and are not
    in its argument specification.
  - Variables of the inventory and of the play are not judged, because they may be somebody else's.
  - Runs on the controller, contacts no host and evaluates no value.
extends_documentation_fragment:
  - monsterstack.swarm.private
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
