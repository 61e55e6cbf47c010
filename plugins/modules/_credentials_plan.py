#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _credentials_plan
short_description: "[INTERNAL] Reject a controller that lacks the cluster's credentials"
version_added: 0.1.0
description:
  - Compares what the controller has (a folder of files, values of the inventory) with what the
    services of the cluster use, by the names of their secrets. Values stand in no argument.
  - Refuses what is missing, what is another cluster's, and what is older than what runs.
  - A secret that must never change and is not here stays under the name that it has in Swarm.
  - Without a cluster there is nothing to compare, and whatever is missing is made later.
extends_documentation_fragment:
  - monsterstack.swarm.internal
  - monsterstack.swarm.attributes
  - monsterstack.swarm.attributes.controller
options:
  folder:
    description: The folder with the credentials.
    type: path
    required: true
  earlier_folder:
    description:
      - Where an earlier version kept them. If O(folder) is missing and the cluster uses what is in
        there, it is copied.
    type: path
  stack:
    description: Name of the stack.
    type: str
    required: true
  instance:
    description:
      - Whether the stack is a further instance of another one. Such a stack has no files that an
        earlier version made without the stack's name.
    type: bool
    default: false
  secrets:
    description: Names of the stack's secrets.
    type: list
    elements: str
    default: []
  renewable:
    description: Those that may be replaced.
    type: list
    elements: str
    default: []
  given:
    description: Names of variables with which the inventory gives values; C(NAME_secrets.KEY) too.
    type: list
    elements: str
    default: []
  remarks:
    description: What a person should know beside that, for RV(warnings).
    type: list
    elements: str
    default: []
  managed:
    description: Whether the cluster has a registry of its own.
    type: bool
    default: true
  new_credentials:
    description: Make new ones for what is missing, instead of refusing.
    type: bool
    default: false
  ending:
    description:
      - The stack is about to be removed with its secrets. Refuses only what could not be made
        again, a secret that must never change and whose value is nowhere but in Swarm.
    type: bool
    default: false
  cluster_id:
    description: ID of the cluster. Empty where there is none yet.
    type: str
  primary:
    description: The manager whose C(preflight_host) says what the services use.
    type: str
  fail:
    description: Fail when there are errors. Without it they are only returned.
    type: bool
    default: true
attributes:
  check_mode:
    support: full
    details: The same, but nothing is written on the controller.
  diff_mode:
    support: none
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
folder:
  description: Where the credentials are.
  returned: success
  type: str
hosts:
  description: Addresses of the inventory's hosts, as they are noted beside the credentials.
  returned: success
  type: list
  elements: str
missing:
  description: What the cluster uses and the controller lacks, as names of files.
  returned: success
  type: list
  elements: str
given:
  description: What the inventory gives, as names of files.
  returned: success
  type: list
  elements: str
kept:
  description: Full names of secrets that stay as they are, by short name.
  returned: success
  type: dict
withheld:
  description: What P(monsterstack.swarm.credential#lookup) does not make.
  returned: success
  type: list
  elements: str
errors:
  description: What was found, one text each.
  returned: success
  type: list
  elements: str
warnings:
  description: What a person should know. Ansible prints them too. Absent when there are none.
  returned: when there are any
  type: list
  elements: str
"""
