# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The controller's side of the steps before a deployment: their calls, and their reports."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ...module_utils.engine.stack_deploy import Deployment
from ...module_utils.model.detail import Detail
from ...module_utils.model.passwords import PLACEHOLDER
from ...module_utils.release.comparison import Comparison
from ...module_utils.release.config import ReleaseRequest
from ...module_utils.release.early_steps import StepCall
from ...module_utils.release.plan import ReleasePlan
from ...module_utils.rollout.convergence import Verdict
from ...module_utils.stackfile.databases import with_passwords
from ..output import printing
from .inputs import RoleInputs
from .secret_mask import with_masked_logs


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


def reported(
    results: Sequence[Mapping[str, Any]], mask: Callable[[str], str], display: Any
) -> list[dict[str, Any]]:
    """Print what the steps did, and return their results without secrets in the logs.

    The report of a failed step is left to the release's outcome, which prints it once.
    """
    masked = [with_masked_logs(result, mask) for result in results]
    for result in masked:
        printing.say(display, result.get("lines", []))
        if not result.get("failed"):
            kind = Detail if result["verdict"] == Verdict.CONVERGED else str
            printing.say(display, [kind(line) for line in result["report"]])
    return masked
