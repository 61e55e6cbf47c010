# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_task_cause_info: see the module of that name for its documentation."""

from typing import Any

from ansible.errors import AnsibleConnectionFailure
from ansible.plugins.action import ActionBase


class ActionModule(ActionBase):
    """Tolerates an unreachable host. Ansible would skip `always`, and the lock would stay."""

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        try:
            super().run(tmp, task_vars)
            return dict(self._execute_module(task_vars=task_vars))
        except AnsibleConnectionFailure as error:
            return {"changed": False, "msg": str(error)}
