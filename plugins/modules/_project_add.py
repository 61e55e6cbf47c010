#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _project_add
short_description: "[PRIVATE] Add a Compose application to the project or to its cluster"
description:
  - A directory inside the project becomes a further stack in the inventory's list C(stacks).
  - Any other directory becomes a project of its own, with this cluster's servers, and with its
    settings and credentials in a vault file. If it is a project already, only those are renewed.
  - It then runs the offline lint, and fails if a release would.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  path:
    description: The directory with the Compose file.
    type: path
    required: true
  stack:
    description: The new stack's name. By default it is made from the directory's name.
    type: str
  domain:
    description: The route's host name.
    type: str
  service:
    description: The route's service.
    type: str
  port:
    description: The port in that service's container.
    type: int
  expose:
    description: What ports of the containers become, each as C(SERVICE:PORT=ANSWER).
    type: list
    elements: str
  compose_file:
    description: The Compose files. By default they are those for production, if there are any.
    type: list
    elements: str
  public:
    description: Whether the site is open from its first release.
    type: bool
    default: false
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
