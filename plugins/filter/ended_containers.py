# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter ended_containers; module_utils/rollout/ended.py implements it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: ended_containers
version_added: 0.1.0
short_description: "[INTERNAL] Why containers ended, for people"
description:
  - Says what the swarm does not know of a task that failed. Only the node knows what the health
    check said, whether the kernel ended the process for its memory, and why a pull failed.
options:
  _input:
    description:
      - What P(community.docker.docker_container_info#module) returned in a loop over
        RV(monsterstack.swarm.stack_verdict#module:ended).
      - Also what M(ansible.builtin.command) returned in a loop over
        RV(monsterstack.swarm.stack_verdict#module:unpulled), with the engine's log as its output.
    type: list
    elements: dict
    required: true
"""

RETURN = r"""
_value:
  description: A line for each container of which its node knows more.
  type: list
  elements: str
"""

from collections.abc import Callable

from ..module_utils.rollout.ended import explain


class FilterModule:
    def filters(self) -> dict[str, Callable[..., list[str]]]:
        return {"ended_containers": explain}
