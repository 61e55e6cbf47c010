# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""service_spread: see the module of that name for its documentation.

The module waits on the manager, and renews the locks of this run meanwhile.
"""

from collections.abc import Mapping
from typing import Any

from ..plugin_utils.output import progress
from ..plugin_utils.release.run_locks import OwnedAction


class ActionModule(OwnedAction):
    """Passes the owner of the run's locks to the module, and prints its events."""

    says_lines = True

    def owned(self, args: Mapping[str, Any], task_vars: dict[str, Any] | None) -> dict[str, Any]:
        with progress.following(self, task_vars):
            return super().owned(args, task_vars)
