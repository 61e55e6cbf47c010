# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_release_step: see the module of that name for its documentation."""

from __future__ import annotations

from typing import Any

from ..module_utils.engine import lock
from ..module_utils.model.codec import decode, encode
from ..module_utils.release.comparison import Comparison
from ..module_utils.release.config import ReleaseRequest
from ..module_utils.release.plan import ReleasePlan
from ..plugin_utils._compat import controller_pid
from ..plugin_utils.output import progress
from ..plugin_utils.release.early_steps import reported, step_calls
from ..plugin_utils.release.inputs import RoleInputs
from ..plugin_utils.release.run_locks import RunLocks
from ..plugin_utils.release.secret_mask import SecretMask
from ..plugin_utils.release.stack_role import StackAction


class ActionModule(StackAction):
    """Lets the manager run one step of `stack_plan`, and prints its events and its log."""

    def work(self) -> dict[str, Any]:
        locks = RunLocks(controller_pid())
        if locks.lost():
            return {"failed": True, "msg": lock.LOST}
        planned = self.registered("stack_plan")
        request = decode(ReleaseRequest, planned["request"])
        plan = decode(ReleasePlan, planned["work"])
        calls = step_calls(request, decode(Comparison, planned), plan, RoleInputs(self._templar))
        step = encode(calls[int(self._task.args["number"]) - 1])
        mask = SecretMask(self._templar, self.variables, self._display)
        with progress.following(self, self.variables, mask=mask):
            result = self.call(call={"step": step, "owner": locks.owner() if locks.names else None})
        return reported([result], mask, self._display)[0]
