#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _renewed_secrets
short_description: "[INTERNAL] New values for secrets, beside the ones that the cluster has"
version_added: 0.1.0
description:
  - A secret's value is the file C(STACK.NAME) in the folder of the credentials. While a new one is
    handed out, the earlier one is in C(STACK.NAME.previous) there, and both are right.
  - The earlier value is put aside before the new one is written, so an interrupted run loses
    neither, and the next one goes on from there.
  - Prints what an interruption would leave, before the first change. Never prints a value.
extends_documentation_fragment:
  - monsterstack.swarm.internal
  - monsterstack.swarm.attributes
  - monsterstack.swarm.attributes.controller
options:
  folder:
    description: Folder of the credentials on the controller.
    type: path
    required: true
  stack:
    description: Name of the stack whose secrets they are.
    type: str
    required: true
  instance:
    description:
      - Whether the stack is a further instance of another one, as for
        M(monsterstack.swarm._credentials_plan).
    type: bool
    default: false
  names:
    description: The secrets that can be renewed.
    type: list
    elements: str
    required: true
  given:
    description: Those that the inventory gives; they are left alone. Refused when no other is left.
    type: list
    elements: str
    default: []
  state:
    description:
      - V(begun) makes new values; refused where one was never made.
      - V(ended) forgets the earlier values.
    type: str
    choices: [begun, ended]
    required: true
attributes:
  check_mode:
    support: full
    details: Refuses what would be refused, and writes nothing.
  diff_mode:
    support: none
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
lines:
  description: What an interruption would leave.
  returned: when O(state=begun)
  type: list
  elements: str
"""
