#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _backup_plan
short_description: "[INTERNAL] Plan a backup or a restore"
version_added: 0.1.0
description:
  - Without O(archives) it plans a backup from what M(monsterstack.swarm._host_info) and
    M(monsterstack.swarm._node_archive) registered on every host, the former as C(preflight_host).
  - With O(archives) it plans how those are restored onto the hosts of the inventory.
  - Refuses, with one sentence each, what would lose a quorum, overwrite data or leave a part out.
    Otherwise says what is going to happen.
extends_documentation_fragment:
  - monsterstack.swarm.internal
  - monsterstack.swarm.attributes
  - monsterstack.swarm.attributes.reads
  - monsterstack.swarm.attributes.controller
  - monsterstack.swarm.backup_keys
options:
  managers:
    description: The inventory's managers. Default is the group C(managers).
    type: list
    elements: str
  workers:
    description: The inventory's workers. Default is the group C(workers).
    type: list
    elements: str
  looked_variable:
    description:
      - The same of M(monsterstack.swarm._node_archive), with its state V(looked) for a backup and
        V(found) for a restore.
    type: str
    default: __looked
  keys:
    description:
      - For a backup. It is refused where nothing can be encrypted to them, before any engine stands
        still. Nothing is made yet.
  volumes:
    description: The volumes to keep, as M(monsterstack.swarm._node_archive) takes them.
    type: list
    elements: dict
    default: []
  stack:
    description: The stack that is kept. What else it and others have in volumes is named.
    type: str
    default: ""
  stacks:
    description: The stacks that are kept, if there are several.
    type: list
    elements: str
    default: []
  state:
    description: Copy the swarm's state too. Without it no engine stops.
    type: bool
    default: true
  aside:
    description:
      - To restore, what a volume holds that nobody uses is moved to another one of its node first,
        instead of refusing.
    type: bool
    default: false
  force:
    description: Copy the state also where that leaves the swarm without a quorum for some seconds.
    type: bool
    default: false
  without:
    description: Stacks that may begin with empty volumes, because there is no archive of theirs.
    type: list
    elements: str
    default: []
  archives:
    description:
      - What RV(monsterstack.swarm._sealed_archive#module:archives) says of the archives that are to
        be restored, of one swarm and different stacks.
      - The newest one lends the swarm's state and the registry's volume.
    type: list
    elements: dict
    default: []
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
copied_from:
  description: The manager whose state is copied; empty without O(state).
  returned: when O(archives) is not given
  type: str
through:
  description: A manager whose engine keeps running, if there is one.
  returned: when O(archives) is not given
  type: str
without_quorum:
  description:
    - Whether the other managers are too few for a quorum while the engine of RV(copied_from) stands
      still. Of two managers they always are.
  returned: when O(archives) is not given
  type: bool
manifest:
  description: What the archive will say of itself, but for the volumes.
  returned: when O(archives) is not given
  type: dict
target:
  description: The manager that gets the state.
  returned: when O(archives) is given
  type: str
resumed:
  description: Whether the archives' swarm is there already, so that its state is left alone.
  returned: when O(archives) is given
  type: bool
force:
  description: Whether the manager still has to become a cluster of its own.
  returned: when O(archives) is given
  type: bool
state_file:
  description: The file with the state, below C(local_dir). Empty where none is put back.
  returned: when O(archives) is given
  type: str
pins:
  description: Labels that no node carries, with the one host that is to get each.
  returned: when O(archives) is given
  type: dict
volumes:
  description: Volumes to put back, by host, as M(monsterstack.swarm._node_archive) takes them.
  returned: when O(archives) is given
  type: dict
steps:
  description: The same in words.
  returned: always
  type: list
  elements: str
errors:
  description: What forbids to go on, each with its remedy.
  returned: always
  type: list
  elements: str
notices:
  description: What a person should know.
  returned: always
  type: list
  elements: str
"""
