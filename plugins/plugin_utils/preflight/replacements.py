# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keep other runs from starting services before a dead node's data and images are back."""

from ...module_utils.engine.replacement_record import Replacement
from ...module_utils.model.api import Api
from ...module_utils.model.check_names import skipped
from ...module_utils.model.findings import Finding, error, warning
from ...module_utils.model.run import flag
from ..runtime.tags import selects
from .context import Context
from .skip_checks import skip_checks

CHECK = "stack-recovery"


def record_of(context: Context) -> Replacement:
    return Replacement.in_facts(_facts(context))


def _facts(context: Context) -> Api:
    """Return the facts of the first manager that has listed its services."""
    seen = map(context.hosts.facts, context.run.managers)
    return next((facts for facts in seen if "ports" in facts), {})


def findings(context: Context) -> list[Finding]:
    values, record = context.values, record_of(context)
    if record.is_back or "several_stacks" in context.hosts.groups:
        return []  # preflight has checked several stacks at once
    stopped = {
        f"{stack}_{name}"
        for stack, body in _facts(context)["stacks"].items()
        for name, service in body["services"].items()
        if service["stopped"]
    }
    remedy = f"Run: {record.command}"
    applies = flag(values, "preflight_join") and selects("stack", (), values)
    starts = flag(values, "preflight_started") or flag(values, "preflight_resumes")
    # site.yml leaves a stopped stack alone, and may have to label a node for it.
    level = error if starts else warning
    problems = [
        level(f"stack {item.stack}", f"{item.name} is not back yet", remedy, CHECK)
        for item in record.data
        if (applies or starts) and item.stack in context.stacks
        if stopped & set(item.services)
    ]
    if applies and record.lacks_images:
        problems.append(error("registry", "it has not got its images back yet", remedy, CHECK))
    return skipped(problems, skip_checks(values.templar, values.raw))
