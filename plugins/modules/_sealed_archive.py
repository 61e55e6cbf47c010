#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _sealed_archive
short_description: "[PRIVATE] Make the encrypted files of a backup, and open them"
description:
  - A backup is a pair of files. C(STACK-TIME.cluster) holds the swarm's state and the volumes that
    C(_node_archive) copied, C(STACK-TIME.credentials) the credentials folder.
  - Both are gzipped tars in the format of age, see U(https://age-encryption.org). Whatever is
    changed in them or cut off is noticed. Each is read back as a whole before it gets its name,
    with an identity that is made for that and never written down.
  - Archives of earlier versions, which had a format of their own, can still be opened.
  - Says what was kept, or what is passed over. No secret key stands in a result.
extends_documentation_fragment:
  - monsterstack.swarm.private
requirements:
  - pyrage >= 1.2
  - cryptography, for archives of earlier versions
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
