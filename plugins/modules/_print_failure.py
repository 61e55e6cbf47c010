#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _print_failure
short_description: "[PRIVATE] Run another module, and print why it fails"
version_added: 0.2.0
description:
  - B(This module is private to the collection.) It can change or go at any time. Do not use it in
    your own playbooks.
  - No task names it. C(meta/runtime.yml) routes modules to its action.
author: The monsterstack.swarm contributors (@monsterstack)
"""

EXAMPLES = r"""
- name: Run a module that is routed to this action
  monsterstack.swarm.swarm_info:
"""

RETURN = ""
