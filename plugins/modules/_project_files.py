#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _project_files
short_description: "[PRIVATE] Create a project with an inventory, a stack and a CI/CD pipeline"
description:
  - Writes the missing files of a project around a Compose file, and runs the offline lint.
  - A new project also gets a random vault password.
  - Without O(host), a directory without an application gets that of C(examples/project), and a
    pipeline. With O(host), the task fails if a release would.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  path:
    description: The project's directory. A relative path begins in the working directory.
    type: path
    required: true
  stack:
    description: The stack's name. By default it is made from the directory's name.
    type: str
  collection_url:
    description:
      - The git URL that the project installs this collection from, optionally with C(,VERSION).
      - Without it the project gets an archive of the collection, in C(vendor/).
    type: str
  host:
    description: The servers, each as C([USER@]ADDRESS[:PORT]).
    type: list
    elements: str
  domain:
    description: The route's host name. By default it is the first server's address.
    type: str
  email:
    description: The address for Let's Encrypt.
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
  pipeline:
    description: Whether a project around a Compose file gets the CI/CD pipeline.
    type: bool
    default: false
  public:
    description: Whether the site is open from its first release.
    type: bool
    default: false
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"
