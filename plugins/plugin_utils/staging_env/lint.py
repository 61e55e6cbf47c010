# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lint an instance against the stack that it is made from, by rendering both."""

import re
from collections.abc import Iterator, Mapping
from typing import Any

from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ...module_utils.model import bundled
from ...module_utils.model.findings import Finding, error
from ...module_utils.preflight.stacks import LIST, Listed
from ...module_utils.stackfile.definition import VARIABLE, inventory_variable
from ...module_utils.stackfile.definition_data import Definition
from ...module_utils.stackfile.schema import as_mapping
from ..env.instance_files import shared_names
from ..release.resolved_stack import ResolvedStack
from ..release.stack_inputs import as_data
from ..release.stack_reader import of_inventory, read_stack, route_hosts, stored_files, with_env
from ..stackfile import env_text
from ..stackfile.selection import content_of, defined, listed_stacks
from .comparison import Kind, Rendered, compare

RULE = "staging-equal"
OWN_VALUE = "Give it its own with `monsterstack env set --stack {}`; a fixed one needs a variable."
REMEDIES = {
    Kind.SECRET: OWN_VALUE,
    Kind.ADDRESS: OWN_VALUE,
    Kind.FILE: "Give it its own with `monsterstack env edit --stack {}` and --file.",
    Kind.NETWORK: "Write the network's name with a variable, and give {} another.",
}
# A secret's template gives each instance its own value if it has one of these words.
_OWN_SECRET = re.compile(r"\b(?:_*stack\w*|credentials?|password)\b")


def additions(loader: DataLoader, templar: Templar, stack: ResolvedStack) -> dict[str, Any]:
    """Return the stack's `lint` and `remarks`, if its entry in the list adds to them."""
    listed = {one.name: one for one in listed_stacks(templar.available_variables, templar)}
    if not (entry := listed.get(stack.name)):
        return {}
    added: dict[str, Any] = {}
    if entry.errors:
        added["lint"] = {**stack.lint, "errors": [*(stack.lint.get("errors") or ()), *entry.errors]}
    is_instance = entry.name != entry.folder
    is_bundled = entry.folder in {one.name for one in bundled.STACKS}
    if is_instance and stack.files and not (stack.errors or is_bundled):
        found = _check(loader, templar, stack, entry)
        added["remarks"] = [*stack.remarks, *as_data(found, "level", "rule")]
    return added


def _check(
    loader: DataLoader, templar: Templar, stack: ResolvedStack, entry: Listed
) -> Iterator[Finding]:
    name, origin, where = entry.name, entry.folder, f"stack {entry.name}"
    try:
        staging, production = (_rendered(loader, templar, stack, one) for one in (name, origin))
        if production.plain.read.findings:
            # Staging often gets a new required variable first.
            own = as_mapping(of_inventory(templar, name, ("env",))[0].get("env"))
            lacking = dict.fromkeys({*_names(staging), *own} - _names(production), "1")
            variable = inventory_variable(origin, "env")
            given = as_mapping(templar.available_variables.get(variable))
            completed = {**templar.available_variables, variable: {**lacking, **given}}
            production = _rendered(
                loader, templar.copy_with_new_env(available_variables=completed), stack, origin
            )
    except AnsibleError, OSError, ValueError:
        production = None
    if not production or production.plain.read.findings:
        text = f"it cannot be compared with {origin}, whose files have errors"
        remedy = f"To see them, run: ansible-playbook playbooks/lint.yml -e stack={origin}"
        yield error(where, text, remedy, RULE)
        return
    found = compare(staging, production)
    written = as_mapping(content_of(loader, stack.file)[VARIABLE].get("secrets"))
    found.setdefault(Kind.SECRET, []).extend(_equal_secrets(written, templar, entry))
    shared = shared_names(entry.shared, staging.plain, staging.stored)
    for kind, every in found.items():
        if names := [one for one in every if one not in shared]:
            text = f"it has {kind.value} in common with {origin}: {', '.join(names)}"
            listed = ", ".join([*entry.shared, *names])
            remedy = (
                f"{REMEDIES[kind].format(name)} If that is intended, write "
                f"`shared: [{listed}]` in the entry of {name} in `{LIST}`."
            )
            yield error(where, text, remedy, RULE)


def _rendered(loader: DataLoader, templar: Templar, stack: ResolvedStack, name: str) -> Rendered:
    """Read the stack's files as the stack `name`. Raises AnsibleError."""
    content = content_of(loader, stack.file)[VARIABLE]
    names = {**templar.available_variables, "stack": name, "__stack": name, VARIABLE: content}
    own = templar.copy_with_new_env(available_variables=names)
    located = {"name": name, "folder": stack.folder, "file": stack.file}
    plain = read_stack(loader, own, located, stack.tag_from.get("value"))
    hosts = route_hosts(loader, own, located)
    supplied = [*stack.secrets, *stack.derived_secrets]
    keys = ["before", "schedule"]
    jobs = Definition.of(defined(loader, with_env(own, located, content)[0], stack.file, keys))
    commands = {
        job: command
        for job, command in jobs.commands.items()
        if command.before or str(jobs.schedule[job].get("previews")).lower() == "true"
    }
    return Rendered(name, plain, stored_files(own, located), hosts, supplied, commands)


def _names(stack: Rendered) -> set[str]:
    """Return the variables of a stack's .env. Raises OSError and ValueError."""
    dotenv = stack.plain.env_files[0]
    content = stack.stored.read(dotenv.path) if stack.stored.is_file(dotenv.path) else b""
    text = content.decode("utf-8-sig")
    return set(env_text.templates(text, dotenv.format))


def _equal_secrets(written: Mapping[str, object], templar: Templar, entry: Listed) -> Iterator[str]:
    """Yield the definition's secrets that are written alike for both stacks.

    They are not evaluated, because that could generate a secret for the other stack.
    """
    variables = templar.available_variables
    own, theirs = (
        {**written, **as_mapping(variables.get(inventory_variable(name, "secrets")))}
        for name in (entry.name, entry.folder)
    )
    for name, value in own.items():
        is_template = "{{" in str(value)
        if str(value) == str(theirs.get(name)) and not (
            is_template and _OWN_SECRET.search(str(value))
        ):
            yield str(name)
