# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The keys of archives: KEYS of backup/archive.py."""

from __future__ import annotations


class ModuleDocFragment:
    """To whom archives are encrypted, and what opens them."""

    DOCUMENTATION = r"""
options:
  keys:
    description: To whom archives are encrypted, and what opens them.
    type: dict
    suboptions:
      recipients:
        description:
          - Public keys (C(age1…) or C(ssh-ed25519 …)). Only their owners can open the archive.
          - Without any it is encrypted to the identity, which is then made if it is missing.
        type: list
        elements: str
        default: []
      identity_file:
        description: A file with secret keys of age, or an SSH private key without a passphrase.
        type: path
        required: true
      identity:
        description: The text of such a file. Then O(keys.identity_file) is neither read nor made.
        type: str
      key_file:
        description: The file with the key of earlier versions' archives. It is only read.
        type: path
        required: true
      key:
        description: That key itself. Then O(keys.key_file) is not read.
        type: str
"""
