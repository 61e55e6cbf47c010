# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reject a wrong command line. This is the first task of every playbook."""

import contextlib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError, AnsibleOptionsError
from ansible.plugins.loader import lookup_loader

from ...module_utils.backup import checks as backups
from ...module_utils.engine.signatures import CallError
from ...module_utils.model.check_names import VARIABLE as SKIP_CHECKS
from ...module_utils.model.check_names import check_skipped, named, rejections
from ...module_utils.model.findings import Finding, error
from ...module_utils.model.registries import check_own_registry
from ...module_utils.preflight import command_line, refusals
from ...module_utils.preflight.inventory import check_nobody
from ...module_utils.preflight.refusals import Asked, Stack
from ...module_utils.preflight.stacks import check_asked, check_unlisted
from ...module_utils.preflight.variables import check_inputs, check_own, check_typed, stack_names
from ...module_utils.preflight.words import Word, check_words
from ...module_utils.release import inputs
from ...module_utils.results import notifications
from ...module_utils.stackfile.definition import inventory_variable
from ...module_utils.stackfile.definition_data import Definition
from .. import _compat
from ..output import notifier, reports
from ..output.subcommands import Invocation
from ..preflight.phrases import dropped, whole_phrases
from ..preflight.skip_checks import skip_checks
from ..release.stack_inputs import describe
from ..runtime import early_login
from ..runtime.controller_calls import Controller
from ..runtime.vocabulary import (
    COLLECTION,
    TARGETS,
    inputs_of,
    known_variables,
    of_all_stacks,
    role_variables,
    vocabulary,
)
from ..stackfile.selection import asked_stack, listed_stacks

NAME = "monsterstack.swarm."
# The names that vars/words.yml has for these playbooks.
IN_TABLE = {"deploy.yml": "rolling_update.yml"}
REGISTRY_VARIABLES = (
    "images_mode",
    *(
        f"registry_{name}"
        for name in ("mode", "host", "port", "path", "push_user", "push_password")
    ),
)


@dataclass(frozen=True)
class CommandLine:
    typed: list[str]  # the names of the extra variables


def check(
    controller: Controller,
    *,
    tags: Sequence[str] = (),
    operation: str = "",
    reads_stack: bool = False,
) -> CommandLine:
    """Evaluates no extra variable. `tags` are those that the playbook has."""
    task_vars = controller.variables
    # Read as a file: as a variable it would come with everything that is evaluated beside it.
    words, playbooks = vocabulary()
    words = {
        name: word
        for name, word in words.items()
        if not word.scoped or f"{operation}.yml" in word.playbooks
    }
    phrases = [name for name, word in words.items() if word.kind == "phrase"]
    typed, taken = whole_phrases(_compat.extra_variables(), phrases)
    others = controller.templar.template(task_vars.get("other_variables") or [])
    run = _playbooks(controller, _compat.cli_option("args"), Path.cwd())
    groups, hostvars = task_vars["groups"], task_vars["hostvars"]
    nodes = list(dict.fromkeys([*groups.get("managers", []), *groups.get("workers", [])]))
    findings = [
        *command_line.check_phrases(taken),
        *command_line.check_dropped(dropped(phrases)),
        *command_line.check_typed_words(typed, words, typed if operation == "scale" else ()),
        *command_line.check_readers(set(typed) - set(others), words, run or ()),
        *command_line.check_inherited(
            typed,
            # init.yml reads no inventory, so an inventory may use these names for itself.
            {name: word for name, word in words.items() if word.playbooks != ["init.yml"]},
            {name: set(hostvars[name]) for name in nodes},
            set(task_vars),
        ),
        *command_line.check_tags_typed(
            task_vars.get("ansible_run_tags") or (),
            task_vars.get("ansible_skip_tags") or (),
            # Whoever imports this playbook may have given all of it a tag.
            [*tags, *(tag for tag in controller.task.tags if tag != "always")],
        ),
    ]
    if limit := task_vars.get("ansible_limit"):
        played = task_vars.get("ansible_play_hosts_all") or []
        by_node = bool(set(words["node"].playbooks) & set(run or ()))
        findings += command_line.check_limit(str(limit), nodes, played, by_node)
    findings += _check_files(typed, words)
    findings += check_own(typed, TARGETS)  # also where other_variables names them
    # What a playbook gives where it imports the preflight.
    findings += check_inputs("preflight", controller.task.get_play().vars, inputs_of("preflight"))
    if operation not in ("help", "init"):
        findings += named("inventory-groups", check_nobody(groups))
    if findings:
        raise CallError(*rejections("command-line", findings))
    # What the inventory says is evaluated only when nothing that was typed is bad.
    unknown = sorted(set(typed) - set(words) - set(others))
    try:
        entries = listed_stacks(task_vars, controller.templar)
        if "add_staging.yml" in (run or ()):  # an instance cannot have staging of its own
            entries = [entry for entry in entries if entry.name == entry.folder]
        listed = [entry.name for entry in entries]
        # A run from the cluster's record goes on without a definition; preflight says so.
        recorded = bool(task_vars.get("preflight_from_record"))
        judging = reads_stack and not recorded
        if judging and "stack" not in task_vars:
            _stack_file(controller).run([""], task_vars, all=True)  # judges the file of each
        inherited = "stack" in task_vars and "stack" not in typed
        of_all = of_all_stacks()
        findings = check_asked(listed, typed, run or (), of_all, inherited, bool(limit))
        if not (entries or "stack" in task_vars):
            own = stack_names(["stacks"])
            findings += check_unlisted(own, words["stack"].default, run or ())
        if findings:
            raise CallError(*rejections("stack-choice", findings))
        reading = bool(unknown) or refusals.reads_stack(operation, typed)
        asked = asked_stack(task_vars, words["stack"].default, controller.templar)
        stack = Stack(asked.name)
        with contextlib.suppress(*([AnsibleError] if recorded else [])):
            stack = _stack(controller, asked.name, judging, reading, typed.get("tag"))
    except AnsibleOptionsError as problem:
        raise CallError(*rejections("stack-files", [str(problem)])) from None
    # Unlike an extra variable, an argument of `monsterstack scale` can only mean a service.
    if operation == "scale" and not stack.faulty and (invocation := Invocation.current()):
        findings = command_line.check_scaled(invocation.scaled, stack.scalable)
        if findings:
            raise CallError(*rejections("command-line", findings))
    if unknown:
        stacks = stack_names([str(COLLECTION / "stacks"), str(Path(stack.folder).parent)])
        stacks |= set(listed)
        known = known_variables([*words, *others], role_variables()[0], stacks)
        known |= set(stack.scalable)
        own = role_variables(operations=True)[0]
        findings = [*check_own(unknown, own), *check_typed(set(unknown) - own, known)]
        unknown = [name for name in unknown if name not in known]
        reported = {finding.where for finding in findings}
        findings += command_line.check_synonyms(
            {name: typed[name] for name in unknown if name not in reported},
            {n for n, word in words.items() if set(word.playbooks) & set(run or ())} - {*typed},
            str(typed.get("do")).endswith((".yml", ".yaml")),
            [*nodes, *groups],
        )
    wrong = _check_settings(controller, typed, words, nodes)
    findings += named("inventory-variables", wrong)
    if not any(finding.where == SKIP_CHECKS for finding in findings):
        wrong = check_skipped(skip_checks(controller.templar, task_vars))
        findings += wrong if SKIP_CHECKS in typed else named("inventory-variables", wrong)
    if task_vars.get("preflight_release") or task_vars.get("preflight_lint"):
        findings += named("inventory-variables", _prepare_release(controller, others))
    if {"backup.yml", "restore.yml"} & set(run or ()):
        # What needs the plays' own variables cannot be evaluated yet, and is checked later.
        given, _later = _of_manager(controller, backups.VARIABLES)
        wrong = backups.check_backup(given, writing="backup.yml" in (run or ()))
        findings += named("inventory-variables", wrong)
    instances = {entry.name: entry.folder for entry in entries if entry.name != entry.folder}
    outside = next((entry.outside for entry in entries if entry.name == stack.name), None)
    about = Asked(typed, stack, nodes, groups, unknown, playbooks, instances, outside)
    if said := rejections("command-line", [*findings, *refusals.refusals(operation, about)]):
        raise CallError(*said)
    may_stay_local = "preflight_offline" in task_vars or "add_staging.yml" in (run or ())
    if reads_stack and not (may_stay_local or "dead" in typed):
        early_login.start(controller, [node for node in nodes if not limit or node in played])
    return CommandLine(sorted(typed))


def _stack(controller: Controller, name: str, judging: bool, reading: bool, tag: Any) -> Stack:
    """The stack of this run; `reading`: with its file and what the inventory lays over it, and
    the services that the typed `tag` is for.

    Raises AnsibleOptionsError where the file is missing or is not right, if it is judged.
    """
    if not (judging or reading):
        return Stack(name)
    lookup, task_vars = _stack_file(controller), controller.variables
    (file,) = lookup.run([name], task_vars)
    if not reading:
        return Stack(name)
    (folder,) = lookup.run([name], task_vars, folder=True)
    definition = Definition.of(controller.loader.load_from_file(file)["stack_definition"])
    # What is wrong with a plain stack file is said later, by the check of the inventory.
    templar = controller.templar.copy_with_new_env(available_variables=task_vars)
    asked = inputs.Asked(tag=None if tag is None else str(tag))
    located = {"name": name, "folder": folder, "file": file}
    described = describe(templar, located, definition, asked, {})
    definition = described.definition
    settings = task_vars.get(inventory_variable(name, "settings")) or {}
    if not isinstance(settings, Mapping):
        # One template for all of it, which may begin with what the stack says.
        known = {**task_vars, "stack_definition": definition.written}
        settings = controller.templar.copy_with_new_env(available_variables=known).template(
            settings
        )
    settings = settings if isinstance(settings, Mapping) else {}
    return Stack(name, folder, definition, settings, described.tagged, bool(described.findings))


def _prepare_release(controller: Controller, others: Sequence[str]) -> list[Finding]:
    """Validates the registry's variables and the receivers, which it keeps for the callback."""
    names = [name for name in (*REGISTRY_VARIABLES, *notifications.VARIABLES) if name not in others]
    given, findings = _of_manager(controller, names)
    findings = findings or check_own_registry(given)
    receivers: list[notifications.Receiver] = []
    for name in notifications.VARIABLES:
        found, wrong = notifications.read_receivers(name, given.get(name))
        receivers += found
        findings += wrong
    if receivers:
        notifier.remember(receivers)
    return findings


def _of_manager(
    controller: Controller, names: Sequence[str]
) -> tuple[dict[str, Any], list[Finding]]:
    """(those of these variables that the first manager has, those that cannot be evaluated)."""
    managers = controller.variables["groups"].get("managers") or ["localhost"]
    of_manager = controller.variables["hostvars"][managers[0]]
    given: dict[str, Any] = {}
    findings: list[Finding] = []
    for name in names:
        try:
            if name in of_manager:
                given[name] = controller.templar.template(of_manager[name])
        except AnsibleError as problem:
            text = f"it cannot be evaluated: {problem.message}"
            findings.append(error(name, text, "Correct it, or define what it needs."))
    return given, findings


def _stack_file(controller: Controller) -> Any:
    """Return the lookup plugin `_stack_file`."""
    return lookup_loader.get(
        "monsterstack.swarm._stack_file", loader=controller.loader, templar=controller.templar
    )


def _check_settings(
    controller: Controller,
    typed: Mapping[str, Any],
    words: Mapping[str, Word],
    nodes: Sequence[str],
) -> list[Finding]:
    """Settings of the inventory that are not what they must be, each said once."""
    task_vars = controller.variables
    settings = {name: word for name, word in words.items() if word.inventory}
    findings: list[Finding] = []
    for name in settings.keys() - set(typed):
        here = [task_vars[name]] if name in task_vars else []
        there = [task_vars["hostvars"][node] for node in nodes]
        values = [*here, *(host[name] for host in there if name in host)]
        for value in controller.templar.template(values):
            findings += check_words({name: value}, settings)
    return list(dict.fromkeys(findings))


def _playbooks(controller: Controller, names: Sequence[str], folder: Path) -> set[str] | None:
    """Those of ours that are run by playbooks in a folder; None where nobody can tell."""
    found: set[str] = set()
    for name in names:
        if command_line.has_braces(name):
            return None
        file = (folder / name).resolve()
        if name.startswith(NAME):
            found.add(f"{name.removeprefix(NAME)}.yml")
        elif file.parent == COLLECTION / "playbooks":
            found.add(file.name)
        elif file.is_file():  # another collection's has no path here, and reads none of ours
            plays = controller.loader.load_from_file(str(file), cache="none")
            imports = [
                play[key]
                for play in plays
                for key in ("ansible.builtin.import_playbook", "import_playbook")
                if key in play
            ]
            more = _playbooks(controller, imports, file.parent)
            if more is None:
                return None
            found |= more
    return {IN_TABLE.get(name, name) for name in found}


def _check_files(typed: Mapping[str, Any], words: Mapping[str, Word]) -> list[Finding]:
    """Reject a file to write that is a folder, or that holds something other than our output."""
    findings = []
    for name in [name for name, word in words.items() if word.kind == "file" and name in typed]:
        path = Path(str(typed[name])).expanduser()
        if path.is_dir():
            findings.append(error(name, f"{typed[name]} is a folder", "Name a file in it."))
        elif reports.is_foreign(name, path):
            text = f"{typed[name]} exists, and is no earlier output of this option"
            findings.append(error(name, text, "Name another file, such as one in artifacts/."))
    return findings


CALLS = (check,)
