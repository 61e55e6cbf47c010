# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter release_summary, a thin wrapper around module_utils/release/summary.py."""

from __future__ import annotations

DOCUMENTATION = r"""
name: release_summary
version_added: 0.1.0
short_description: "[INTERNAL] The lines that a playbook ends with"
description:
  - Says what runs where, by which digest, where to look at it, and what was kept or changed.
positional: _input
options:
  _input:
    description: The result of P(monsterstack.swarm.stack_verdict#module).
    type: dict
    required: true
  stack:
    description: Name of the stack.
    type: str
    required: true
  tag:
    description: Tag of the release.
    type: str
    required: true
  asked:
    description: Whether the tag was asked for on the command line.
    type: bool
    required: true
  running:
    description: The result of P(monsterstack.swarm.stack_release#module) before the release.
    type: dict
    required: true
  hostvars:
    description: The variable C(hostvars), for zones and addresses.
    type: dict
    required: true
  nodes:
    description: Inventory names of the nodes.
    type: list
    elements: str
    required: true
  port:
    description: The published port of the page; V(0) for a stack without one.
    type: int
    required: true
  cluster:
    description: Whether there are workers and zones.
    type: dict
    required: true
  scale:
    description: Replicas that scale.yml set, as M(monsterstack.swarm.stack_inputs) has them.
    type: dict
  files:
    description: What M(monsterstack.swarm.stack_inputs) says of the stack, for its files.
    type: dict
  credentials:
    description: The credentials folder, which has the passwords of the stack's links.
    type: str
  given:
    description: Names of the secrets that the inventory gives instead.
    type: list
    elements: str
  is_instance:
    description: Whether the stack is a further instance of another one.
    type: bool
    default: false
  is_restore:
    description: Whether the run restored an archive, so that a stack without a record is not new.
    type: bool
    default: false
    version_added: 1.0.0
  dry:
    description: Whether this is a dry run, of which no line may say that something was released.
    type: bool
    default: false
  differs:
    description: Whether the dry run found changes.
    type: bool
    default: true
  scheduled:
    description: The services that run on a schedule.
    type: list
    elements: str
    default: []
"""

RETURN = r"""
_value:
  description: Lines of text.
  type: list
  elements: str
"""

from collections.abc import Callable
from typing import Any

from ..plugin_utils.release.summary import summary


class FilterModule:
    """Registers the filter with Ansible."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"release_summary": summary}
