#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _cluster_plan
short_description: "[INTERNAL] Decide who starts the swarm, who joins it and through whom"
version_added: 0.1.0
description:
  - Compares what M(monsterstack.swarm._host_info) registered on every host, as
    C(preflight_host), with the inventory.
  - Refuses, with one sentence each, whatever would join a host to the wrong swarm.
  - With O(survivor), decides instead how a swarm without quorum is recovered.
extends_documentation_fragment:
  - monsterstack.swarm.internal
  - monsterstack.swarm.attributes
  - monsterstack.swarm.attributes.reads
  - monsterstack.swarm.attributes.controller
options:
  managers:
    description: Hosts that are to be managers. Default is the group C(managers).
    type: list
    elements: str
  workers:
    description: Hosts that are to be workers. Default is the group C(workers).
    type: list
    elements: str
  pins:
    description: Labels that stand for data on one node's disk.
    type: list
    elements: str
    default: []
  stacks_dir:
    description:
      - Folder of stacks on the controller. The labels that any of them pins stand for data too.
      - So do labels that services with data are bound to, of which one node has each.
      - A C(definition.yml) in it that cannot be read is named in a warning, and refused where nodes
        are removed or replaced or their labels purged.
    type: path
  labels:
    description:
      - Whether this run sets the nodes' labels. Then it is refused to go on while no node carries
        one of O(pins) that a service with data is bound to; else that is only a warning.
    type: bool
    default: true
  remove:
    description:
      - Nodes that are to be removed, by inventory name. By host name only those that no host of the
        inventory can be, by its id, its host name or its address.
    type: list
    elements: str
    default: []
  dead:
    description: The nodes to be removed will never answer again.
    type: bool
    default: false
  replace:
    description: Hosts that must have been installed anew. Without any it is an error.
    type: list
    elements: str
    default: []
  lose_data:
    description:
      - Remove or replace a node though it holds one of O(pins) or of other stacks' pins, and give a
        pin that no node carries any more to another node.
    type: bool
    default: false
  restores:
    description: As O(lose_data) for dead nodes only, whose data the run restores or asks about.
    type: bool
    default: false
  survivor:
    description:
      - The manager that makes a quorum of its own, when the others are lost.
      - Refused while there is a quorum. The result is then RV(survivor), RV(cluster_id), RV(force),
        RV(rejoin), RV(answering), RV(steps), RV(errors) and RV(notices).
    type: str
  unlocks:
    description: Whether a run like this one, but without check mode, unlocks locked managers.
    type: bool
    default: false
  joins:
    description: Whether a run like this one lets hosts join that are in no swarm.
    type: bool
    default: true
  guest:
    description: Whether another project owns the nodes, so that this inventory changes no role.
    type: bool
    default: false
  needs_cluster:
    description: Refuse where there is no cluster yet.
    type: bool
    default: false
  works_on:
    description:
      - Nodes that are to be taken out of work. Refused unless all of them answer and are in the
        swarm in their roles. Empty for all that the plan does not leave out.
    type: list
    elements: str
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
exists:
  description: Whether the managers are in a swarm already.
  returned: always
  type: bool
cluster_id:
  description: Its ID, or null.
  returned: always
  type: str
primary:
  description:
    - The manager to work through, the first that answers. Equals RV(init) for a new swarm.
    - Null when there is none.
  returned: always
  type: str
primary_address:
  description: Address and port at which others join through RV(primary).
  returned: always
  type: str
leader:
  description: The manager that leads now, or null.
  returned: always
  type: str
init:
  description: The host that is to start a new swarm, or null.
  returned: always
  type: str
join_managers:
  description: Hosts that are to join as managers.
  returned: always
  type: list
  elements: str
join_workers:
  description: Hosts that are to join as workers.
  returned: always
  type: list
  elements: str
already:
  description: Hosts that are in the swarm in the role they should have.
  returned: always
  type: list
  elements: str
promote:
  description: Workers that the inventory wants as managers.
  returned: always
  type: list
  elements: str
demote:
  description: Managers that the inventory wants as workers.
  returned: always
  type: list
  elements: str
replace:
  description:
    - Hosts that were installed anew, with C(name), and C(id) and C(role) of the earlier node.
  returned: always
  type: list
  elements: dict
remove:
  description:
    - Nodes to be removed, with C(name), C(id), C(role), C(called) (host name and address in the
      swarm), and C(alive) if it can be drained.
  returned: always
  type: list
  elements: dict
silent:
  description: Hosts without information or without a running engine. They are left out.
  returned: always
  type: list
  elements: str
outside:
  description: Hosts that are in no swarm, where O(joins=false). They are left out.
  returned: when O(survivor) is not given
  type: list
  elements: str
node_ids:
  description: Node ID by host, of the hosts that are in the swarm.
  returned: always
  type: dict
data_labels:
  description: Labels that stand for data on one node's disk, of all stacks.
  returned: always
  type: list
  elements: str
given_up:
  description: Those of them whose data go with O(remove), by the operator's word (O(lose_data)).
  returned: when O(survivor) is not given
  type: list
  elements: str
zeros:
  description:
    - Settings of the swarm itself that are 0 and must not be, such as C(Raft.SnapshotInterval).
      P(monsterstack.swarm._swarm_settings#module) repairs them.
  returned: always
  type: list
  elements: str
heartbeat:
  description: The swarm's heartbeat period in seconds; 0 where that is not known.
  returned: when O(survivor) is not given
  type: int
autolock:
  description: Whether the swarm locks managers that restart; null where that is not known.
  returned: when O(survivor) is not given
  type: bool
unlocks:
  description: The same as O(unlocks).
  returned: when O(survivor) is not given
  type: bool
survivor:
  description: The same as O(survivor).
  returned: when O(survivor) is given
  type: str
force:
  description: Whether the survivor still has to become a cluster of its own.
  returned: when O(survivor) is given
  type: bool
rejoin:
  description: Managers that believe in the old quorum, and have to leave before they join again.
  returned: when O(survivor) is given
  type: list
  elements: str
answering:
  description: Hosts that can be worked with.
  returned: when O(survivor) is given
  type: list
  elements: str
steps:
  description: What is going to happen, in words. It is said.
  returned: when O(survivor) is given
  type: list
  elements: str
errors:
  description: What forbids to go on, each with its remedy.
  returned: always
  type: list
  elements: str
notices:
  description: What a person should know. Each is a warning, or said with RV(steps).
  returned: always
  type: list
  elements: str
"""
