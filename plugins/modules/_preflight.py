#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _preflight
short_description: "[INTERNAL] Refuse what cannot work, before anything is touched"
version_added: 0.1.0
description:
  - Stage V(inventory) looks at the inventory and the compose file alone. It checks the number of
    managers, groups, addresses, zones, ports, image tags, and variables that nothing reads.
  - Stage V(hosts) also uses what M(monsterstack.swarm._host_info) registered on every host, as
    C(preflight_host). It checks systems, memory, clocks, host names, engine settings, ports that are
    taken, and whether the services' reservations find room beside those of other stacks.
  - Stage V(together) looks at several stacks, whose ports and reservations must go together.
  - Every finding has its place, what is wrong and what to do, and all come at once.
extends_documentation_fragment:
  - monsterstack.swarm.internal
  - monsterstack.swarm.attributes
  - monsterstack.swarm.attributes.reads
  - monsterstack.swarm.attributes.controller
options:
  stage:
    description: What to check.
    type: str
    choices: [inventory, hosts, together]
    required: true
  managers:
    description: Hosts that are to be managers. Default is the group C(managers).
    type: list
    elements: str
  workers:
    description: Hosts that are to be workers. Default is the group C(workers).
    type: list
    elements: str
  stack:
    description: Name of the stack, whose own ports and reservations are no obstacle.
    type: str
    default: ''
  compose:
    description: The compose file, rendered and parsed.
    type: dict
  compose_variable:
    description:
      - Name of the variable that has O(compose).
      - It is evaluated with the other checks, so that a mistake in its template is a finding too.
    type: str
  services_named:
    description: Names of services that O(compose) must have, by the place where each list stands.
    type: dict
    default: {}
  stacks:
    description: C({name -> RV(services)}) of each stack, for the stage V(together).
    type: dict
    default: {}
  published_ports:
    description: TCP ports that are published beside the compose file's.
    type: list
    elements: int
    default: []
  data_port:
    description: UDP port of the overlay networks. Swarm's own where it is not given.
    type: int
  address_pool:
    description:
      - Networks that a new swarm's overlay networks are cut from. They must be none of the hosts'.
      - Those of a swarm that exists count instead.
    type: list
    elements: str
    default: []
  subnet_size:
    description: Length of the prefix of each overlay network.
    type: int
    default: 24
  pins:
    description:
      - Labels that exactly one node has or will get, with the hosts that may get it.
      - Constraints on them are then checked for the node that will have it.
    type: dict
    default: {}
  errors:
    description: What was found wrong before in the stacks' definitions.
    type: list
    elements: dict
    default: []
    suboptions: &finding
      where:
        description: Name of the variable or host.
        type: str
        required: true
      problem:
        description: What is wrong.
        type: str
        required: true
      remedy:
        description: What to do.
        type: str
        required: true
  stack_errors:
    description: The same about the stack's files.
    type: list
    elements: dict
    default: []
    suboptions: *finding
  from_record:
    description: The run does not deploy the stack's files, so errors in them are only warnings.
    type: bool
    default: false
  conditions:
    description: What else must hold, with what to say where it does not.
    type: list
    elements: dict
    default: []
    suboptions:
      where:
        description: Name of the variable or host.
        type: str
        required: true
      holds:
        description: Whether it holds.
        type: bool
        required: true
      problem:
        description: What is wrong.
        type: str
        required: true
      remedy:
        description: What to do.
        type: str
        required: true
  postgres:
    description: Whether the stack is the bundled PostgreSQL, whose members are checked too.
    type: bool
    default: false
  guest:
    description: Whether another project owns the nodes. Their labels and availability are then the
      swarm's, and the inventory may lack some of them.
    type: bool
    default: false
  edge:
    description: What the inventory says of the stack C(edge), with O(stage=inventory).
    type: dict
    default: {}
    suboptions:
      addresses:
        description: Addresses that one of its nodes has, each with the length of its network.
        type: list
        elements: str
        default: []
      nodes:
        description: The constraint of its proxies, empty for the stack's own.
        type: str
        default: ''
      names:
        description: Names by which its routes lead visitors to the stack, for V(hosts).
        type: list
        elements: str
        default: []
  stack_folders:
    description:
      - Folders on the controller that hold stacks, each a folder with a C(definition.yml).
      - What an inventory says of any of them, C(NAME_settings) and the like, is no mistake.
    type: list
    elements: str
    default: []
  known_variables:
    description:
      - Names of variables that are read beside the roles' inputs and the words of the command line.
    type: list
    elements: str
    default: []
  ignore:
    description: Rules of the lint whose findings are left out.
    type: list
    elements: str
    default: []
  force:
    description: Turn errors that belong to a rule of the lint into warnings, but C(port-reserved).
    type: bool
    default: false
  fail:
    description: Fail when there are errors. Without it they are only returned.
    type: bool
    default: true
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
errors:
  description: What cannot work, one text each.
  returned: always
  type: list
  elements: str
warnings:
  description: What may not be meant. Ansible prints them too. Absent when there are none.
  returned: when there are any
  type: list
  elements: str
notices:
  description: What a person should know.
  returned: always
  type: list
  elements: str
findings:
  description:
    - All of them in parts, with C(level), C(where), C(problem) and C(remedy).
    - An error has the name of its check in C(rule). Checks that the variable C(skip_checks) names
      only warn.
  returned: always
  type: list
  elements: dict
encrypted:
  description: Whether the compose file makes an encrypted network.
  returned: success
  type: bool
services:
  description: What O(stage=together) needs of the services of O(compose).
  returned: always
  type: dict
"""
