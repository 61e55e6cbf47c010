# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A filter of the role docker_engine: thin over module_utils/engine/settings.py."""

from __future__ import annotations

DOCUMENTATION = r"""
name: engine_refusals
author: the monsterstack.swarm contributors
version_added: 0.1.0
short_description: Why an engine must not get these settings
description:
  - With some settings an engine can be in no swarm, with others it starts without its data.
    Empty when nothing is wrong.
positional: _input
options:
  _input:
    description: The settings that C(daemon.json) would have.
    type: dict
    required: true
  info:
    description: What M(monsterstack.swarm.host_info) returned for the host.
    type: dict
    required: true
  host:
    description: Whose engine it is.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Refuse what would part the engine from its data
  monsterstack.swarm.say:
    lines: "{{ __settings | monsterstack.swarm.engine_refusals(info=survey_host, host='m1') }}"
    refuse: true
  vars:
    __settings: {data-root: /srv/docker}
"""

RETURN = r"""
_value:
  description: Sentences, each with its remedy.
  type: list
  elements: str
"""

from collections.abc import Callable
from typing import Any

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.settings import (
    engine_refusals,
)


class FilterModule:
    """What Ansible looks for in a file of filters."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"engine_refusals": engine_refusals}
