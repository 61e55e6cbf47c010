#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _sealed_archive
short_description: "[INTERNAL] Make the encrypted files of a backup, and open them"
version_added: 0.1.0
description:
  - A backup is a pair of files. C(STACK-TIME.cluster) holds the swarm's state and the volumes that
    M(monsterstack.swarm._node_archive) copied, C(STACK-TIME.credentials) the credentials folder.
  - Both are gzipped tars in the format of age, see U(https://age-encryption.org). Whatever is
    changed in them or cut off is noticed. Each is read back as a whole before it gets its name,
    with an identity that is made for that and never written down.
  - Archives of earlier versions, which had a format of their own, can still be opened.
  - Says what was kept, or what is passed over. No secret key stands in a result.
extends_documentation_fragment:
  - monsterstack.swarm.internal
  - monsterstack.swarm.attributes
  - monsterstack.swarm.attributes.controller
  - monsterstack.swarm.backup_keys
requirements:
  - pyrage >= 1.2
  - cryptography, for archives of earlier versions
options:
  state:
    description:
      - V(sealed) makes a pair of files of what was copied, and removes older pairs, see O(keep).
        Without a copy of the swarm's state, as after a failure, no file is made.
      - V(opened) says what archives hold. An empty O(credentials_dir) gets the newest credentials
        that lie beside them.
      - V(read) returns the same, and leaves the credentials alone.
      - V(unpacked) unpacks them into O(local_dir).
      - All need O(keys), O(local_dir), O(credentials_dir) and O(stack).
    type: str
    choices: [sealed, opened, read, unpacked]
    required: true
  folder:
    description: The folder of the encrypted files.
    type: path
    required: true
  local_dir:
    description:
      - The folder of unencrypted copies, as M(monsterstack.swarm._node_archive) takes it.
      - V(sealed) removes it at its end, also where no file is made.
      - V(unpacked) makes it anew, with a folder for each archive. Whoever needs it removes it.
    type: path
  credentials_dir:
    description:
      - The credentials folder. A link to a file goes in as that file.
      - The files that O(keys) names stay outside, and count as nothing when the folder is empty.
    type: path
  stack:
    description: The stack that the pair is of, or one of those that the archives have to be of.
    type: str
  manifest:
    description:
      - What RV(monsterstack.swarm._backup_plan#module:manifest) says of the backup.
      - Needed for V(sealed).
    type: dict
  packed_variables:
    description:
      - Names under which the results of M(monsterstack.swarm._node_archive) were registered on the
        hosts of the groups C(managers) and C(workers).
    type: list
    elements: str
    default: []
  members:
    description: With V(unpacked), only these files, by their paths below O(local_dir).
    type: list
    elements: str
  keep:
    description:
      - How many pairs stay in O(folder) when a new one is whole. V(0) keeps all.
      - Only archives of the same stack and cluster count, as their manifests name them, and the
        newest are those with the latest time in their names. The files C(.credentials) and C(.json)
        go with the file C(.cluster) of the same name.
      - What is encrypted to O(keys.recipients) cannot be opened here. So a file C(.json) beside it
        says of which stack and cluster it is.
      - None is removed if O(manifest) names something under C(lacks).
    type: int
    default: 0
  archives:
    description:
      - The files C(.cluster) to open. A relative path begins in the working directory.
      - Needed for V(opened) and V(unpacked).
    type: list
    elements: str
attributes:
  check_mode:
    support: full
    details: Opening reads everything and writes nothing. Sealing does nothing.
  diff_mode:
    support: none
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
archives:
  description:
    - Per archive its C(path), its C(manifest), and the C(folder) that V(unpacked) fills.
  returned: when O(state=opened)
  type: list
  elements: dict
volumes:
  description: The C(name) of each volume that is in one of them.
  returned: when O(state=opened)
  type: list
  elements: dict
path:
  description: The file with the state and the volumes.
  returned: when O(state=sealed) has made one
  type: str
lines:
  description: What was said.
  returned: when something was said
  type: list
  elements: str
"""
