#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _release_summary
short_description: "[PRIVATE] Print the summary of a release"
description:
  - Also returns the images that nodes must pull or can remove.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  record:
    description: The C(stack_record) of the role C(stack). Without it, only warnings are printed.
    type: dict
    default: {}
  inputs:
    description: The stack's resolved configuration.
    type: dict
    required: true
  nodes:
    description: Inventory names of the nodes.
    type: list
    elements: str
    required: true
  summary:
    description: Further arguments of C(release_summary) in C(module_utils/release/summary.py).
    type: dict
    default: {}
  images:
    description: The release's images by name.
    type: dict
    default: {}
  sources:
    description: The folder of the sources, to warn of changes that the images do not have.
    type: str
    default: ""
  registry:
    description: The address of the cluster's own registry; empty if the registry is external.
    type: str
    default: ""
  standby:
    description: The stack's standby images by host name, for a run that recorded no release.
    type: dict
    default: {}
  lost:
    description: Fail if this number of lost requests is not 0.
    type: int
    default: 0
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
standby_images:
  description: The images from O(registry) that nodes lack and may have to run, by node.
  returned: with O(registry), outside check mode
  type: dict
old_images:
  description: Images that no release names any more, by the nodes that have some.
  returned: success
  type: dict
"""
