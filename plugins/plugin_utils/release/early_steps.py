# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The controller's side of the steps before a deployment: their calls, and their reports."""

from collections.abc import Sequence
from typing import Any

from ...module_utils.engine.stack_deploy import Deployment
from ...module_utils.model.codec import encode
from ...module_utils.model.detail import Detail
from ...module_utils.model.passwords import PLACEHOLDER
from ...module_utils.release.comparison import Comparison
from ...module_utils.release.config import ReleaseRequest
from ...module_utils.release.early_steps import StepCall
from ...module_utils.release.plan import ReleasePlan
from ...module_utils.rollout.convergence import Verdict
from ...module_utils.stackfile.databases import with_passwords
from .._compat import controller_pid
from ..output import printing, progress
from .inputs import RoleInputs
from .run_locks import RunLocks
from .secret_mask import SecretMask, with_masked_logs
from .stack_role import StackAction


def step_calls(
    request: ReleaseRequest, comparison: Comparison, plan: ReleasePlan, inputs: RoleInputs
) -> list[StepCall]:
    """Return the call of each of the plan's steps."""
    calls = []
    for step in plan.prepare.steps:
        text, deployment = step["text"], None
        if PLACEHOLDER.search(text):
            text = with_passwords(text, plan.stack, str(inputs.value("secret_key")))
        if text:
            file, auth = plan.deploy.file, plan.deploy.registry_auth
            deployment = Deployment(plan.stack, file, auth, comparison.variables, text)
        call = StepCall(
            stack=plan.stack,
            services=step["services"],
            job=step["job"],
            timeout=request.timeout or step["seconds"],
            deployment=deployment,
            relabelled=[name for name in plan.deploy.relabelled if name in step["services"]],
            before={} if step["job"] else request.state.versions,
            patience=inputs.number("patience"),
            optional=step.get("optional", False),
            pause=step.get("pause", 0.0),
        )
        calls.append(call)
    return calls


def run(action: StackAction, calls: Sequence[StepCall], **act: Any) -> dict[str, Any]:
    """Let the manager run the steps, inside the call `act` if that is given, and print them.

    The result has their verdicts as `early`. If a step fails, it is that step's result instead,
    with the step's place in `calls` as `failed_step`.
    """
    locks = RunLocks(controller_pid())
    call = {**act, "steps": [encode(step) for step in calls]}
    call["owner"] = locks.owner() if locks.names else None
    mask = SecretMask(action._templar, action.variables, action._display)
    with progress.following(action, action.variables, mask=mask):
        result = action.call("monsterstack.swarm._release_step", call=call)
    early: dict[str, Any] = {}
    for index, unmasked in enumerate(result.pop("steps", ())):
        step = with_masked_logs(unmasked, mask)
        printing.say(action._display, step.get("lines", []))
        result["changed"] = bool(result.get("changed") or step["changed"])
        # The outcome prints a failed step's report.
        if step.get("failed"):
            return {**step, "changed": result["changed"], "early": early, "failed_step": index}
        kind = Detail if step["verdict"] == Verdict.CONVERGED else str
        printing.say(action._display, [kind(line) for line in step["report"]])
        early |= step["services"]
    return {**result, "early": early}
