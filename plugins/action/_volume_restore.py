# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_volume_restore: see the module of that name for its documentation.

meta/runtime.yml gives this action to the other modules that copy volumes too.
"""

from __future__ import annotations

from typing import Any

from ..plugin_utils.output import printing, progress


class ActionModule(printing.Speaking):
    """Prints the module's events, prefixed with the host's name."""

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        with progress.following(self, task_vars, f"{printing.machine(self, task_vars or {})}: "):
            return super().run(tmp, task_vars)
