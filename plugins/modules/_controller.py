#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _controller
short_description: "[PRIVATE] Call a function on the controller"
description:
  - Contacts no host. The functions are in C(plugin_utils/calls), and also run in check mode.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  call:
    description: The file and the function, such as C(downtime.confirm).
    type: str
    required: true
  arguments:
    description: The keyword arguments of that function.
    type: dict
    default: {}
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
