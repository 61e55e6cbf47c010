# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""node_checkup: see the module of that name for its documentation."""

from __future__ import annotations

import time
from typing import Any

from ..plugin_utils import printing

# Longer than a checkup may take: the node may have been switched off meanwhile.
WAIT_SECONDS = 900.0


class ActionModule(printing.Speaking):
    """Runs the module; with `job` it waits for a checkup in the background instead."""

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        job = self._task.args.get("job")
        if not job:
            return super().run(tmp, task_vars)
        end = time.monotonic() + WAIT_SECONDS
        result = self._status(task_vars, jid=job)
        while not result.get("finished") and time.monotonic() < end:
            time.sleep(1)
            result = self._status(task_vars, jid=job)
        # Ansible leaves its note of the job on the node.
        self._status(task_vars, jid=job, mode="cleanup")
        if not result.get("finished"):
            result |= {"failed": True, "msg": "the checkup in the background has not ended"}
        return printing.told(self, result, task_vars)

    def _status(self, task_vars: dict[str, Any] | None, **args: str) -> dict[str, Any]:
        """What Ansible's own action async_status says."""
        task = self._task.copy()
        task.args = args
        action = self._shared_loader_obj.action_loader.get(
            "ansible.builtin.async_status",
            task=task,
            connection=self._connection,
            play_context=self._play_context,
            loader=self._loader,
            templar=self._templar,
            shared_loader_obj=self._shared_loader_obj,
        )
        return dict(action.run(task_vars=task_vars))
