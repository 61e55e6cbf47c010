# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_volume_probe: see the module of that name for its documentation."""

from typing import Any

from ansible.errors import AnsibleConnectionFailure

from ..plugin_utils.output import printing


class ActionModule(printing.Speaking):
    """Turns an unreachable host into a failure, so that `always` still unlocks the stack."""

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        try:
            return super().run(tmp, task_vars)
        except AnsibleConnectionFailure as error:
            host = printing.machine(self, task_vars or {})
            lines = [f"{host}: its volumes cannot be inspected: {error}"]
            return printing.refuse(self, [*lines, "Restore SSH access to it, then run this again."])
