# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_release_step: see the module of that name for its documentation."""

from typing import Any

from ..module_utils.engine import lock
from ..module_utils.model.codec import decode
from ..module_utils.release.comparison import Comparison
from ..module_utils.release.config import ReleaseRequest
from ..module_utils.release.plan import ReleasePlan
from ..plugin_utils._compat import controller_pid
from ..plugin_utils.release import early_steps
from ..plugin_utils.release.inputs import RoleInputs
from ..plugin_utils.release.run_locks import RunLocks
from ..plugin_utils.release.stack_role import StackAction


class ActionModule(StackAction):
    """Lets the manager run one step of `stack_plan`, and prints its events and its log."""

    def work(self) -> dict[str, Any]:
        if RunLocks(controller_pid()).lost():
            return {"failed": True, "msg": lock.LOST}
        planned = self.registered("stack_plan")
        request = decode(ReleaseRequest, planned["request"])
        plan = decode(ReleasePlan, planned["work"])
        compared, inputs = decode(Comparison, planned), RoleInputs(self._templar)
        calls = early_steps.step_calls(request, compared, plan, inputs)
        return early_steps.run(self, [calls[int(self._task.args["number"]) - 1]])
