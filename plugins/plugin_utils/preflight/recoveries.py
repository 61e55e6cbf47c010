# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keep a release from starting a stack before a recovery has brought its data back."""

from __future__ import annotations

from ...module_utils.model.check_names import skipped
from ...module_utils.model.findings import Finding, error, warning
from ...module_utils.model.run import flag
from ...module_utils.recovery.plan import COMMAND, LIMITS, PLACEHOLDERS, Swarm
from ..runtime.tags import selects
from .context import Context
from .skip_checks import skip_checks

CHECK = "stack-recovery"


def swarm_of(context: Context) -> Swarm:
    """Read the facts of the first manager that has listed its services."""
    seen = map(context.hosts.facts, context.run.managers)
    return Swarm.of(next((facts for facts in seen if "ports" in facts), {}))


def findings(context: Context) -> list[Finding]:
    values, swarm = context.values, swarm_of(context)
    deploys_placeholders = values.get("release_do") == PLACEHOLDERS
    if not (swarm.record or deploys_placeholders) or "several_stacks" in context.hosts.groups:
        return []  # preflight has checked several stacks at once
    if not (flag(values, "survey_release") and selects("stack", (), values)):
        return []
    is_rehearsal = bool(swarm.record and swarm.record.is_rehearsal)
    command = f"{COMMAND} -e rehearsal=true" if is_rehearsal else COMMAND
    found = [
        error(f"stack {stack}", text, f"Run: {command}", CHECK)
        for stack in context.stacks
        if (text := swarm.obstacle(stack, deploys_placeholders))
    ]
    # The further runs of recover.yml get its extra variable, and it has said this already.
    if is_rehearsal and not flag(values, "rehearsal"):
        found.append(warning("cluster", "it is a rehearsal", LIMITS))
    return skipped(found, skip_checks(values.templar, values.raw))
