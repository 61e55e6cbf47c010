# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION = r"""
name: _release_plays
short_description: "[PRIVATE] The hosts and the work of a play in release.yml"
description:
  - Reads the groups that preflight has filled, and the results of the releases.
options:
  _terms:
    description: Keys of C(PARTS).
    type: list
    elements: str
    required: true
"""

import os
from collections.abc import Callable, Mapping
from typing import Any

from ansible import constants
from ansible.plugins.lookup import LookupBase

from ..plugin_utils.release.plays import ReleasePlays

PARTS: dict[str, Callable[[ReleasePlays], object]] = {
    "clean_up_hosts": lambda plays: plays.clean_up_hosts,
    "clean_ups": lambda plays: plays.clean_ups,
    "link_hosts": lambda plays: plays.link_hosts,
    "private_sites": lambda plays: plays.private_sites,
    "receivers": lambda plays: plays.receivers,
    "serial": lambda plays: plays.serial,
    "stack_hosts": lambda plays: plays.stack_hosts,
    "standby_hosts": lambda plays: plays.standby_hosts,
    "standby_images": lambda plays: plays.standby_images,
    "strategy": lambda plays: plays.strategy,
    "timer_hosts": lambda plays: plays.timer_hosts,
}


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
        return [PARTS[term](plays) for term in terms]
