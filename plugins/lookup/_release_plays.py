# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION = r"""
name: _release_plays
short_description: "[PRIVATE] The hosts and the work of a play in release.yml"
description:
  - Reads the groups that preflight has filled, and the results of the releases.
options:
  _terms:
    description: Names of properties of C(ReleasePlays).
    type: list
    elements: str
    required: true
"""

import os
from collections.abc import Mapping
from typing import Any

from ansible import constants
from ansible.plugins.lookup import LookupBase

from ..plugin_utils.release.plays import ReleasePlays


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(
        self, terms: list[str], variables: Mapping[str, Any] | None = None, **_kwargs: Any
    ) -> list[Any]:
        given = variables or {}
        plays = ReleasePlays(
            groups=given.get("groups", {}),
            hostvars=given.get("hostvars", {}),
            usual_strategy=constants.DEFAULT_STRATEGY,
            only_lints=given.get("release_do") == "lint",
            waves=given.get("stack_recovery", {}).get("waves", ()),
            # Ansible selects a play's hosts in its own process, which has the user's terminal.
            in_terminal=os.isatty(0) and os.isatty(1) and "CI" not in os.environ,
        )
        return [getattr(plays, term) for term in terms]
