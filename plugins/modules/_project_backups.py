#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _project_backups
short_description: "[PRIVATE] Add a backup repository and its login to the project"
description:
  - Returns the C(settings) for the role C(volume_backup), the encrypted text of the C(vault) file,
    and C(advice). The text is empty if the inventory already has all of it.
  - That call needs C(no_log), so it returns a C(problem) instead of failing.
  - A new password waits in the credentials folder until that text is stored.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  repository:
    description: The restic repository.
    type: str
    required: true
  path:
    description: The vault file.
    type: path
    required: true
  key_file:
    description: The private key for SFTP.
    type: path
    default: ""
  store:
    description: Write this result C(vault) of an earlier call.
    type: str
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
