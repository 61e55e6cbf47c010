# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Values that are meant as text, and that Ansible's YAML 1.1 changes: 0022, NO, 12:30, 3.10.

Ansible keeps no trace of what was typed, so the files are read once more.
"""

import contextlib
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import yaml
from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader

from ...module_utils.lint import readings
from ...module_utils.model.findings import Finding, error
from ...module_utils.preflight.stacks import LIST
from ...module_utils.stackfile import yaml_parser
from ...module_utils.stackfile.definition import SCHEMA, VARIABLE, Key, inventory_variable
from ...module_utils.stackfile.yaml_parser import Node

ENDINGS = ("", ".yml", ".yaml")


def check_inventory(
    loader: DataLoader, variables: Mapping[str, Any], stack: str, part: str, given: Any
) -> list[Finding]:
    """The values of a stack's `env`, `build_args` or `secrets` that differ from what was typed.

    A finding with a rule is for the lint, which lets a recovery pass. The others stop every run.
    """
    if not isinstance(given, Mapping) or all(isinstance(one, str) for one in given.values()):
        return []
    variable = inventory_variable(stack, part)
    findings = []
    for file, name, node in _in_inventory(loader, variables, stack, part):
        where, value = f"{file}:{node.line}: {variable}.{name}", _changed(node)
        # The type too: False equals 0. Another value is one that something else overrides.
        if value is not None and repr(value) == repr(given.get(name)):
            findings.append(_secret(where) if part == "secrets" else _finding(where))
        elif isinstance(given.get(name), bool) and _is_capitalised_boolean(node):
            findings.append(_lower_case(where, node.value))
    return findings


def places(
    loader: DataLoader, variables: Mapping[str, Any], stack: str, part: str
) -> dict[str, tuple[Path, int]]:
    """Return the inventory's file and line for each name under a stack's `part`, such as `env`."""
    found = _in_inventory(loader, variables, stack, part)
    return {name: (file, node.line) for file, name, node in found}


def _in_inventory(
    loader: DataLoader, variables: Mapping[str, Any], stack: str, part: str
) -> Iterator[tuple[Path, str, Node]]:
    variable = inventory_variable(stack, part)
    for file in _inventory_files(variables):
        with contextlib.suppress(AnsibleError, OSError, yaml_parser.YamlError):
            text = loader.get_text_file_contents(str(file))
            if variable in text or LIST in text:
                for name, node in _entries(yaml_parser.parse(str(text)), variable, stack, part):
                    yield file, name, node


def check_definition(file: str, root: Node | None) -> list[Finding]:
    """The same for the keys of a definition.yml that take a text or a number."""

    def walk(where: str, key: Key, node: Node) -> Iterator[Finding]:
        if key.kind == "value" and _changed(node) is not None:
            yield _finding(f"{file}:{node.line}: {where}")
        for name, inner in _children(node):
            if one := key.keys.get(name, key.each):
                yield from walk(f"{where}.{name}" if name else where, one, inner)

    own = dict(_children(root)).get(VARIABLE)
    return list(walk(VARIABLE, SCHEMA, own)) if own else []


def _finding(where: str) -> Finding:
    text = "YAML reads it as a number, a time or true or false, which changes its text"
    return error(where, text, "Write it in quotes.")


def _secret(where: str) -> Finding:
    problem = "YAML reads it as a number, a time or true or false, so the secret has another text"
    remedy = "Write it in quotes. If data was created with the running secret, write that instead."
    return error(where, problem, remedy, readings.NUMBER)


def _is_capitalised_boolean(node: Node) -> bool:
    return isinstance(yaml_parser.retyped(node), bool) and not node.value.islower()


def _lower_case(where: str, typed: str) -> Finding:
    remedy = f'Write {typed.lower()}, or "{typed}" in quotes.'
    return error(where, f"YAML makes {typed.lower()} of {typed}", remedy, readings.NUMBER)


def _changed(node: Node) -> Any:
    """What Ansible makes of a plain scalar, if its text is then another; else None."""
    if not node.plain or node.tag:
        return None
    try:
        value = yaml.safe_load(node.value)
    except yaml.YAMLError, ValueError:
        return None
    return None if isinstance(value, str) or str(value).lower() == node.value.lower() else value


def _children(node: Node | None) -> list[tuple[str, Node]]:
    """(key, node) of a mapping; a list's entries have no key."""
    if node is None or isinstance(node.value, str):
        return []
    if isinstance(node.value, dict):
        return list(node.value.items())
    return [("", inner) for inner in node.value]


def _entries(node: Node | None, variable: str, stack: str, part: str) -> Iterator[tuple[str, Node]]:
    """What stands under the variable at any depth, or in the stack's entry of the list."""
    for key, inner in _children(node):
        if key == variable:
            yield from _children(inner)
        elif key == LIST:
            for entry in (dict(_children(one)) for _key, one in _children(inner)):
                if "name" in entry and entry["name"].value == stack:
                    yield from _children(entry.get(part))
        else:
            yield from _entries(inner, variable, stack, part)


def _inventory_files(variables: Mapping[str, Any]) -> list[Path]:
    found: list[Path] = []
    for source in map(Path, variables.get("ansible_inventory_sources") or ()):
        folder = source if source.is_dir() else source.parent
        found += source.glob("[!.]*") if source.is_dir() else [source]
        found += [*folder.glob("group_vars/**/[!.]*"), *folder.glob("host_vars/**/[!.]*")]
    return sorted({one for one in found if one.suffix in ENDINGS and one.is_file()})
