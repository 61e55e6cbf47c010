# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ask about the local data of new volumes before the run installs or builds anything."""

from ansible.utils.display import Display

from ...module_utils.model.run import flag
from ...module_utils.stackfile.relative_mounts import NOT_IMPORTED
from ..release import import_question
from ..runtime.tags import selects
from ..stackfile.selection import asked_stack
from .context import DEFAULT_STACK, Context
from .env_choice import RELEASES
from .skip_checks import is_return, skip_checks


def ask(display: Display, context: Context) -> None:
    """The release's lint reads the answer, and rejects a folder that has none.

    Raises CancelledError after Ctrl-C.
    """
    if not _releases_all_files(context) or not (folders := context.plain.get("data_folders")):
        return
    values, stack = context.values, context.run.stack
    entry = asked_stack(values.raw, DEFAULT_STACK, values.templar)
    passed = [*skip_checks(values.templar, values.raw), *(context.stack.lint.get("ignore") or ())]
    if entry.name != entry.folder or NOT_IMPORTED in passed:
        return
    declared = context.plain["document"].get("volumes") or {}
    facts = map(context.hosts.facts, context.run.nodes)
    new = import_question.new_folders(stack, folders, declared, facts)
    import_question.ask(display, stack, new, import_question.Answers.of(stack, values.raw))


def _releases_all_files(context: Context) -> bool:
    values = context.values
    others = ("ansible_check_mode", "preflight_lint", "values_only")
    return (
        flag(values, "preflight_release")
        and values.get("preflight_operation", "") in RELEASES
        and not (is_return(values) or context.from_record or values.get("services"))
        and not any(flag(values, name) for name in others)
        and selects("stack", (), values)
    )
