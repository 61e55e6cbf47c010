#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _preflight_steps
short_description: "[PRIVATE] Run steps of the role preflight in one task"
description:
  - Reads the inventory, the extra variables and the role's inputs, and passes them to
    C(_cluster_plan) and the functions in C(plugin_utils/preflight).
  - Runs on the controller.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  steps:
    description:
      - The steps in their order. The first one that rejects something fails the task.
      - V(values) stores those of C(monsterstack env set --deploy).
      - V(inputs) resolves the stacks. V(inventory), V(hosts) and V(together) validate.
      - V(awake) skips the rest if an engine has to be started or unlocked first.
      - V(plan), V(credentials) and V(work) plan the cluster, the credentials and the roles' work.
      - V(protections) rejects what an older checkout would end or weaken.
      - V(groups) decides which hosts the later plays have.
    type: list
    elements: str
    required: true
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
variables:
  description: The results of the other steps and the run's context, by their variables' names.
  returned: without the step V(inputs)
  type: dict
groups:
  description: The groups to add hosts to, by host.
  returned: without the step V(inputs)
  type: dict
locked_groups:
  description: The same for the time when the cluster is locked.
  returned: with the step V(groups)
  type: dict
stack_hosts:
  description: The stacks that get a host of their own.
  returned: with the step V(groups)
  type: list
  elements: str
independent:
  description: Whether each stack may be released at its own speed.
  returned: with the step V(together)
  type: bool
done:
  description: Whether the run needs neither such hosts nor the cluster's lock.
  returned: without the step V(inputs)
  type: bool
"""
