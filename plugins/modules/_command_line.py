#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _command_line
short_description: "[PRIVATE] Refuse a command line that cannot be meant, before any of it is used"
description:
  - The first task of every playbook of this collection.
  - Words (C(-e volumes=true)) count only where they are typed. One that the inventory or a playbook
    around this one sets is refused. So are words with braces, without a value, or with a value that
    they cannot have.
  - Refuses a C(--limit) that leaves out nodes, or the controller, where most checks are made.
  - Refuses tags that the playbook does not have, and such as would leave out half of a release.
  - Refuses misspelt words, and what the playbook cannot do with the words that were typed, such as
    C(teardown.yml) without the name of the stack.
  - Refuses variables of the play that begin with C(preflight_) and are no inputs of that role.
  - Before a release, validates the variables of an external registry and C(notifications).
  - Evaluates none of the words. Runs on the controller and contacts no host.
extends_documentation_fragment:
  - monsterstack.swarm.private
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
