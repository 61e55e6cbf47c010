# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ask which copy to release, if an env file on the disk differs from the vault's."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleOptionsError, AnsiblePromptInterrupt, AnsiblePromptNoninteractive
from ansible.utils.display import Display

from ...module_utils.model.findings import Finding
from ...module_utils.model.run import flag
from ..env import stack_vault
from ..output import printing
from ..output.subcommands import Invocation
from ..release.stack_inputs import stored_files
from ..stackfile import env_files
from ..stackfile.selection import bytes_of
from .context import Context

QUESTION = (
    "{where}: {problem}.\n"
    "The vault may have a colleague's newer values; 'disk' replaces its copy with your file.\n"
    "Which do you want to release? [vault]/disk: "
)
ANSWERS = {"": False, "v": False, "vault": False, "disk": True}
# A pipeline may have a terminal too. After these seconds, the release uses the vault's copy.
PATIENCE = 120


def ask(display: Display, context: Context, stacks: Mapping[str, Mapping[str, Any]]) -> bool:
    """Ask which copies to release, once in a run. Return whether the vault has changed.

    Raises AnsibleOptionsError.
    """
    found = {name: env_files.differences(inputs) for name, inputs in stacks.items()}
    values, invocation = context.values, Invocation.current()
    if not any(found.values()) or not flag(values, "survey_release") or context.from_record:
        return False
    if flag(values, "ansible_check_mode") or (invocation and invocation.yes):
        return False
    if (asked := printing.run_file("asked-env")).exists():
        return False
    asked.touch()
    chosen = {
        name: [f.where for f in own if _takes_disk(display, f)] for name, own in found.items()
    }
    for name in filter(chosen.get, chosen):
        try:
            file = _store(context, stacks[name], chosen[name])
        except (OSError, ValueError) as problem:
            why = "it is not saved as UTF-8" if isinstance(problem, UnicodeError) else problem
            raise AnsibleOptionsError(f"{', '.join(chosen[name])} was not stored: {why}") from None
        printing.say(display, f"{file} now has {', '.join(chosen[name])}. Commit and push it.")
    return any(chosen.values())


def _takes_disk(display: Display, found: Finding) -> bool:
    question, answer = QUESTION.format(where=found.where, problem=found.problem), "?"
    while answer.strip() not in ANSWERS:
        try:
            answer = display.prompt_until(question, seconds=PATIENCE).decode(errors="replace")
        except AnsiblePromptNoninteractive:
            return False
        except AnsiblePromptInterrupt:
            raise AnsibleOptionsError("The release was cancelled.") from None
    return ANSWERS[answer.strip()]


def _store(context: Context, stack: Mapping[str, Any], keys: list[str]) -> Path:
    """Copy files from the disk into the vault, and return its file."""
    name = stack["name"]
    stored = stored_files(context.beside(stack=name).values.templar, stack)
    inventory = context.values.of_host(context.run.managers[0])["inventory_dir"]
    file, paths = env_files.vault_path(Path(inventory), name), {k: stored.root / k for k in keys}
    with stack_vault.locked(stored.root):
        texts = {key: bytes_of(path).decode() for key, path in paths.items()}
        stack_vault.write(file, stack_vault.with_texts(file, name, stored, texts))
    stack_vault.note_for_this_run(name, paths)
    return file
