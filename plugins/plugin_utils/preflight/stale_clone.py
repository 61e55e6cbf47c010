# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Stop a release from a clone that lacks the values or the code of the running release."""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from ansible.utils.display import Display

from ...module_utils.engine.git_command import GitError
from ...module_utils.model.check_names import skipped
from ...module_utils.model.codec import decode
from ...module_utils.model.findings import Finding, Level, error
from ...module_utils.model.run import flag
from ..env import revisions
from ..env.revisions import Revision
from ..output import printing
from ..output.advice import as_typed
from ..output.questions import is_confirmed
from ..runtime import git
from ..runtime.git import Relation
from ..runtime.released_work import Work
from ..stackfile import env_files
from ..stackfile.selection import asked_stack
from .context import DEFAULT_STACK, Context
from .env_choice import vault_content
from .skip_checks import is_return, skip_checks

CHECK = "stale-clone"  # listed in model/check_names.py
SKIP = f"add -e skip_checks={CHECK}"
ON_PURPOSE = f"To replace that work on purpose, {SKIP}."


@dataclass(frozen=True)
class Gap:
    """Work that a checkout lacks, or may lack."""

    problem: str
    remedy: str
    is_certain: bool = False


def check(display: Display, context: Context) -> list[Finding]:
    """Ask or warn, and return the errors that are left. Only a release is checked."""
    if "guard_running" not in context.values or context.from_record or is_return(context.values):
        return []
    if context.scales_record:
        return []
    of_values, of_code = findings(display, context, flag(context.values, "values_only"))
    if of_values:  # nobody can see which value would be lost, so there is no question
        return [of_values, *filter(None, [of_code])]
    if not of_code:
        return []
    question = f"{of_code.where}: {of_code.problem}. Release it anyway?"
    return [] if is_confirmed(display, question) else [of_code]


def findings(
    display: Display, context: Context, values_only: bool
) -> tuple[Finding | None, Finding | None]:
    """Return the errors about the vault file and about git. A skipped one is printed instead."""
    values, where = context.values, f"stack {context.run.stack}"
    current = values["__stack_running"].get("current") or {}
    of_values, of_code = _vault_gap(context, current), None
    if (commit := current.get("commit")) and not _is_preview(context):
        folder = context.inputs["folder"]
        if git.is_outside(folder):
            running = f"the commit {commit[:12]}, from which the running release was made"
            text = f"without a full git clone, it is unknown whether you have {running}"
            display.warning(f"{where}: {text}.")
        else:
            of_code = code_gap(folder, current, values_only)
    # The pipeline's number rejects an older pipeline instead.
    if of_code and not of_code.is_certain and "pipeline_number" in values:
        printing.say(display, f"{where}: {of_code.problem}.")
        of_code = None

    def unless_skipped(gap: Gap | None) -> Finding | None:
        if not gap:
            return None
        names = skip_checks(values.templar, values.raw)
        (finding,) = skipped([error(where, gap.problem, gap.remedy, CHECK)], names)
        if finding.level == Level.ERROR:
            return finding
        display.warning(as_typed(str(finding)))
        return None

    return unless_skipped(of_values), unless_skipped(of_code)


def _vault_gap(context: Context, current: Mapping[str, Any]) -> Gap | None:
    if not current.get("revision"):
        return None
    texts, notes = vault_content(context, context.run.stack)
    if not (reason := revisions.lack(texts, notes, decode(Revision, current["revision"]))):
        return None
    file = env_files.vault_path(Path(), context.run.stack).name
    return Gap(
        f"this release may bring a replaced value back from the vault file {file}: {reason}",
        "Run git pull, once the clone that released those values has pushed them. If you have "
        f"reverted that file or edited it by hand, {SKIP}.",
        is_certain=True,
    )


def _works(record: Mapping[str, Any], values_only: bool) -> list[Work]:
    """Return the git work behind the running release. A record of 2.0 names only a commit."""
    code = decode(Work, record.get("code_work") or {"commit": record.get("commit") or ""})
    files = decode(Work, record.get("files_work") or {})
    if files.commit and values_only:
        return [files]
    if files.commit == code.commit:  # the code's commits include those of the files
        files = replace(code, edits=files.edits, clone=files.clone)
    return [work for work in (code, files) if work.commit]


def code_gap(folder: str, record: Mapping[str, Any], values_only: bool) -> Gap | None:
    """Return the most certain of the gaps in a stack's checkout."""
    gaps = list(filter(None, (_gap(folder, work) for work in _works(record, values_only))))
    return max(gaps, key=lambda gap: gap.is_certain, default=None)


def _gap(folder: str, work: Work) -> Gap | None:
    running = f"the commit {work.commit[:12]}, from which the running release was made"
    try:
        relation = work.commits_in(folder)
        if relation is Relation.HAS and work.has_edits_in(folder):
            return None
    except (GitError, OSError) as failure:
        problem = f"git cannot tell whether this checkout has {running} ({failure})"
        return Gap(problem, f"Correct that, or {SKIP}.")
    if relation is Relation.LACKS:
        problem = f"this checkout lacks {running}, so this release may undo newer work"
        return Gap(problem, f"Run git pull. {ON_PURPOSE}", is_certain=True)
    if relation is Relation.HAS:
        problem = "the running release has another clone's uncommitted edits, which git cannot find"
        return Gap(f"{problem} here", f"Run git pull once they are pushed. {ON_PURPOSE}")
    if git.is_shallow(git.top_of(folder)):
        problem = f"this clone is shallow, so git cannot tell whether it has {running}"
        return Gap(problem, f"Run git pull --unshallow. {ON_PURPOSE}")
    return Gap(
        f"git cannot tell whether this checkout has the work of {running}",
        f"If it has, as after a squash, confirm that in a terminal, or {SKIP}.",
    )


def _is_preview(context: Context) -> bool:
    """Return whether the stack is an instance without a domain, which any branch may replace."""
    entry = asked_stack(context.values.raw, DEFAULT_STACK, context.values.templar)
    return entry.name != entry.folder and not entry.domain
