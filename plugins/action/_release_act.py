# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_release_act: see the module of that name for its documentation."""

from typing import Any

from ..module_utils.engine import lock
from ..module_utils.engine.stack_deploy import Deployment
from ..module_utils.model import passwords
from ..module_utils.model.codec import decode
from ..module_utils.release.comparison import Comparison
from ..module_utils.release.config import ReleaseRequest
from ..module_utils.release.plan import ReleasePlan
from ..module_utils.stackfile import databases
from ..plugin_utils._compat import controller_pid
from ..plugin_utils.release.early_steps import step_calls
from ..plugin_utils.release.run_locks import RunLocks
from . import _release_plan


class ActionModule(_release_plan.ActionModule):
    """Pushes and stages what the plan has left, and deploys, in one call."""

    def work(self) -> dict[str, Any]:
        if RunLocks(controller_pid()).lost():
            return {"failed": True, "is_unstaged": True, "msg": lock.LOST}
        planned = self.registered("stack_plan")
        plan, compared = decode(ReleasePlan, planned["work"]), decode(Comparison, planned)
        request = decode(ReleaseRequest, planned["request"])
        stage = self._stage_call(request, compared, plan.deploy.parts)
        steps = step_calls(request, compared, plan, self._inputs) if plan.deploy.runs_steps else []
        return self._act(stage, planned["pending"], self._deployment(plan, compared), steps)

    def _deployment(self, plan: ReleasePlan, compared: Comparison) -> Deployment:
        text, piped = compared.handed_over or compared.text, ""
        # The stored stack file has no database passwords, so Docker gets a copy that has them.
        if passwords.PLACEHOLDER.search(text):
            key = str(self._inputs.value("secret_key"))
            piped = databases.with_passwords(text, plan.stack, key)
        deploy = plan.deploy
        return Deployment(plan.stack, deploy.file, deploy.registry_auth, compared.variables, piped)
