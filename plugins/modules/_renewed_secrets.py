#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _renewed_secrets
short_description: "[PRIVATE] New values for secrets, beside the ones that the cluster has"
description:
  - A secret's value is the file C(STACK.NAME) in the folder of the credentials. While a new one is
    handed out, the earlier one is in C(STACK.NAME.previous) there, and both are right.
  - The earlier value is put aside before the new one is written, so an interrupted run loses
    neither, and the next one goes on from there.
  - Prints what an interruption would leave, before the first change. Never prints a value.
extends_documentation_fragment:
  - monsterstack.swarm.private
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
