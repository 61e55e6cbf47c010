# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ask whether production gets the edits of the env files on the disk."""

from collections.abc import Iterator, Mapping
from contextlib import suppress
from functools import partial
from pathlib import Path

from ansible.errors import AnsibleOptionsError
from ansible.parsing.dataloader import DataLoader
from ansible.utils.display import Display

from ...module_utils.model.codec import encode
from ...module_utils.model.findings import Finding
from ...module_utils.model.run import flag
from ..env import local_edits, revisions, stack_vault
from ..env.changes import UnreachedError
from ..env.local_edits import RULE, Edits
from ..env.stack_vault import StackVault
from ..output import printing, questions
from ..output.advice import env_options
from ..release.stack_inputs import as_data
from ..release.stack_reader import of_inventory, stored_files
from ..release.stack_values import StackValues
from ..stackfile.env_files import NOTES, PART, Notes, Stored
from .context import Context, Stacks
from .skip_checks import is_return, skip_checks

QUESTION = "An edit on the disk {}. Does production get that edit? [yes/no]"
KEPT = "The disk has its own {}, and {} keeps its values."
ANSWERS = {"y": True, "yes": True, "n": False, "no": False}
# These operations release the working tree; site.yml has no name.
RELEASES = ("", "rolling_update")


def settled(display: Display, context: Context) -> tuple[Stacks, list[Finding]]:
    """Return the run's stacks after the answers, and the errors of the edits without one.

    A lint gets these errors as remarks. A stack whose vault file has a revision gets the key
    `revision`, for its record. Raises what Context.resolve raises.
    """
    stacks, errors = _answered(display, context)
    for name, inputs in stacks.items():
        if (revision := revisions.of(*vault_content(context, name))).number:
            inputs["revision"] = encode(revision)
    return stacks, errors


def vault_content(context: Context, stack: str) -> tuple[Mapping[str, str], Notes]:
    """Return the texts and the notes of a stack's own vault file, with this run's changes."""
    given = of_inventory(context.values.templar, stack, (PART, NOTES))[0]
    stored = Stored.of(context.run.here, given.get(PART), given.get(NOTES))
    return stored.texts, stored.notes


def _answered(display: Display, context: Context) -> tuple[Stacks, list[Finding]]:
    stacks, values = context.resolve(), context.values
    lints = flag(values, "preflight_lint") or values.get("release_do") == "lint"
    if not (lints or _releases_files(context)):
        return stacks, []
    is_dry, has_changed, errors = flag(values, "ansible_check_mode"), False, []
    for vault in _vaults(context, stacks):
        try:
            local = vault.local_files()
            edits = local.edits()
            for key, names in () if lints else local.passed_over().items():
                printing.say(display, KEPT.format(local_edits.describe(key, names), vault.stack))
            if not is_dry:
                with suppress(OSError):  # a read-only clone keeps its earlier baseline
                    local.remember(edits)
            if edits and not (lints or is_dry):
                unanswered = _ask(display, context, vault, edits)
                has_changed, edits = has_changed or unanswered != edits, unanswered
        except (OSError, ValueError) as problem:
            raise AnsibleOptionsError(f"the values of {vault.stack}: {problem}") from None
        findings = local_edits.findings(local, edits, env_options(vault.stack))
        if lints:
            stacks[vault.stack]["remarks"] += as_data(findings, "level", "rule")
        else:
            errors += findings
    return context.resolve() if has_changed else stacks, errors


def _releases_files(context: Context) -> bool:
    values = context.values
    return (
        flag(values, "preflight_release")
        and values.get("preflight_operation", "") in RELEASES
        and not (is_return(values) or context.from_record or flag(values, "values_only"))
        and RULE not in skip_checks(values.templar, values.raw)
    )


def _vaults(context: Context, stacks: Stacks) -> Iterator[StackVault]:
    """Yield the vaults of the stacks whose files on the disk must be compared."""
    for name, inputs in stacks.items():
        is_instance = name != Path(inputs["folder"]).name
        if is_instance or not inputs["files"] or RULE in (inputs["lint"].get("ignore") or ()):
            continue
        own = context.beside(stack=name, __stack=name)
        stored = stored_files(own.values.templar, inputs)
        if stored.texts:
            inventory = context.values.of_host(context.run.managers[0])["inventory_dir"]
            yield StackVault(Path(inventory), name, own.read(inputs).value_files, stored)


def _ask(
    display: Display, context: Context, vault: StackVault, edits: Edits
) -> dict[str, list[str]]:
    """Ask about each file, store the answers, and return the edits without one."""
    imported, ignored, unanswered = {}, {}, {}
    for key, names in edits.items():
        question = QUESTION.format(vault.local_files().difference(key, names))
        answer = questions.choose(display, question, ANSWERS)
        if answer is None:
            unanswered[key] = names
        elif ANSWERS[answer]:
            imported[key] = names
        else:
            ignored[key] = names
    if not (imported or ignored):
        return unanswered
    texts = vault.imported(imported)
    stack = context.locate(vault.stack)
    own = StackValues(DataLoader(), context.values.templar, stack, vault.inventory)
    ask = partial(questions.is_confirmed, display)
    try:
        with (
            stack_vault.locked(vault.stored.root),
            own.planned(lambda values: values.imported(texts), ask) as change,
        ):
            stored = vault.store(texts, ignored)
    except UnreachedError as problem:
        raise ValueError(f"{problem}\n{local_edits.IGNORE_ADVICE}") from None
    for changed, content in {**own.further_vaults, vault.stack: stored}.items():
        stack_vault.note_for_this_run(changed, content)
    files = [stored.key(vault.path)] if stored != vault.stored else []
    files += own.further_files
    commit = [f"Commit and push {', '.join(files)}."] if files else []
    for line in (*own.lines, *change.lines, *commit):
        printing.say(display, line)
    return unanswered
