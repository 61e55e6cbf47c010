# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read a plain stack as a release does: with its definition and the inventory's values."""

from __future__ import annotations

from collections.abc import Mapping

from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ...module_utils.stackfile.definition import VARIABLE, inventory_variable
from ...module_utils.stackfile.definition_data import COMPOSE_KEYS, STACK_FILE_KEYS, Definition
from ..stackfile import instances, plain_stacks
from ..stackfile.selection import content_of, defined, entry_of
from .stack_inputs import stored_files, with_env


def read_stack(
    loader: DataLoader, templar: Templar, stack: Mapping[str, str], tag: str | None = None
) -> plain_stacks.PlainStack:
    """Read the stack {name, folder, file}, where `file` is its definition or ""."""
    name, folder, file = stack["name"], stack["folder"], stack["file"]
    own = content_of(loader, file)[VARIABLE] if file else {}
    templar, given = with_env(templar, stack, own)
    values, _findings = plain_stacks.given_values(given, inventory_variable(name, "env"))
    written = defined(loader, templar, file, STACK_FILE_KEYS) if file else {}
    definition = Definition.of(written)
    if definition.is_compose:
        names = {**templar.available_variables, "stack": name, "__stack": name, VARIABLE: own}
        templar = templar.copy_with_new_env(available_variables=names)
        definition = Definition.of(written | defined(loader, templar, file, COMPOSE_KEYS))
        definition = instances.with_domain(definition, entry_of(name, templar).domain)
    if tag is not None:
        values[str(definition.tag_variable or plain_stacks.TAG_VARIABLE)] = tag
    return plain_stacks.read(folder, definition, values, name, stored_files(templar, stack))
