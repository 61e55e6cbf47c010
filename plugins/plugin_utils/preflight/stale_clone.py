# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Stop a release from a clone that lacks the commit of the running release."""

from ansible.utils.display import Display

from ...module_utils.engine import git_command
from ...module_utils.model.check_names import skipped
from ...module_utils.model.findings import Finding, Level, error
from ..output import printing
from ..output.advice import as_typed
from ..output.questions import is_confirmed
from ..runtime import git
from ..stackfile.selection import asked_stack
from .context import DEFAULT_STACK, Context
from .skip_checks import is_return, skip_checks

CHECK = "stale-clone"  # listed in model/check_names.py
REMEDY = f"Run git pull. To replace that work on purpose, add -e skip_checks={CHECK}."


def check(display: Display, context: Context) -> list[Finding]:
    """Ask or warn, and return the error that is left. Only a release is checked."""
    values, stack = context.values, context.run.stack
    state = values["__stack_running"] if "guard_running" in values else {}
    commit = (state.get("current") or {}).get("commit")
    if not commit or context.from_record or is_return(values) or _is_preview(context):
        return []
    running = f"the commit {commit[:12]}, from which the running release was made"
    problem = f"this checkout lacks {running}, so this release may undo newer work"
    remedy = REMEDY
    try:
        relation = git.relation(context.inputs["folder"], commit)
    except git_command.GitError as failure:
        relation = git.Relation.UNKNOWN if "pipeline_number" in values else git.Relation.LACKS
        problem = f"git cannot tell whether this checkout has {running} ({failure})"
        remedy = f"Correct that, or add -e skip_checks={CHECK}."
    if relation is git.Relation.UNKNOWN:
        text = f"stack {stack}: without a full git clone, it is unknown whether you have {running}."
        if "pipeline_number" in values:  # that number rejects an older pipeline instead
            printing.say(display, text)
        else:
            display.warning(text)
    if relation is not git.Relation.LACKS:
        return []
    names = skip_checks(values.templar, values.raw)
    (finding,) = skipped([error(f"stack {stack}", problem, remedy, CHECK)], names)
    if finding.level != Level.ERROR:
        display.warning(as_typed(str(finding)))
        return []
    if is_confirmed(display, f"stack {stack}: {problem}. Release it anyway?"):
        return []
    return [finding]


def _is_preview(context: Context) -> bool:
    """Return whether the stack is an instance without a domain, which any branch may replace."""
    entry = asked_stack(context.values.raw, DEFAULT_STACK, context.values.templar)
    return entry.name != entry.folder and not entry.domain
