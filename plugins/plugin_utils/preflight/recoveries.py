# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keep a release from starting a stack before a recovery has brought its data back."""

from ...module_utils.model.check_names import skipped
from ...module_utils.model.findings import Finding, error, warning
from ...module_utils.model.run import flag
from ...module_utils.recovery.plan import COMMAND, LIMITS, RECOVERY, Swarm
from ..runtime.tags import selects
from .context import Context
from .skip_checks import skip_checks

CHECK = "stack-recovery"


def swarm_of(context: Context) -> Swarm:
    return Swarm.of_nodes({name: context.hosts.facts(name) for name in context.run.nodes})


def in_order(context: Context, stacks: list[str]) -> list[str]:
    """Return the stacks that site.yml releases: all, or those that recover.yml has chosen."""
    waves = context.values.get(RECOVERY, {}).get("waves")
    return [name for wave in waves for name in wave] if waves and stacks else stacks


def findings(context: Context) -> list[Finding]:
    values, swarm = context.values, swarm_of(context)
    if not swarm.record or "several_stacks" in context.hosts.groups:
        return []  # preflight has checked several stacks at once
    if not (flag(values, "preflight_release") and selects("stack", (), values)):
        return []
    is_rehearsal = bool(swarm.record and swarm.record.is_rehearsal)
    command = f"{COMMAND} -e rehearsal=true" if is_rehearsal else COMMAND
    restored = values.get(RECOVERY, {}).get("restores", ())
    found = [
        error(f"stack {stack}", text, f"Run: {command}", CHECK)
        for stack in in_order(context, list(context.stacks))
        if stack not in restored and (text := swarm.obstacle(stack))
    ]
    # The further runs of recover.yml get its extra variable, and it has said this already.
    if is_rehearsal and not flag(values, "rehearsal"):
        found.append(warning("cluster", "it is a rehearsal", LIMITS))
    return skipped(found, skip_checks(values.templar, values.raw))
