# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Take the mark off a site that has been opened, and keep the rest of its file as it is."""

from collections.abc import Iterator
from pathlib import Path

import yaml

from ...module_utils.preflight.stacks import Listed
from ...module_utils.stackfile.definition import VARIABLE
from . import stack_list

KEY = "private"


def removed(entry: Listed, definition: Path, inventory: Path) -> tuple[Path, str]:
    """Return the file that marks a stack, and its text without the mark.

    An instance shares the definition with its stack, so its entry in `stacks` says `false`.
    Raises OSError and ValueError.
    """
    if entry.private is None and entry.name == entry.folder:
        text = definition.read_bytes().decode()
        if mark := _pair(_value(_parsed(text), VARIABLE), KEY):
            return definition, _without(text, *mark)
        raise ValueError(f"{definition} has no plain `{KEY}: true`. Take its mark out yourself.")
    for file, text, body in _entries(inventory, entry.name):
        if mark := _pair(body, KEY):
            return file, _replaced(text, mark[1], "false")
        name = _value(body, "name")
        if name and body.flow_style:
            return file, _replaced(text, name, f"{_source(text, name)}, {KEY}: false")
        if name:
            newline = "\r\n" if "\r\n" in text else "\n"
            line = f"{newline}{' ' * body.start_mark.column}{KEY}: false"
            return file, _replaced(text, name, _source(text, name) + line)
    raise ValueError(f"Write `{KEY}: false` into the entry of {entry.name} in `stacks` yourself.")


def _parsed(text: str) -> yaml.Node | None:
    try:
        node: yaml.Node | None = yaml.compose(text)
    except yaml.YAMLError as problem:
        raise ValueError(str(problem)) from None
    return node


def _entries(inventory: Path, name: str) -> Iterator[tuple[Path, str, yaml.MappingNode]]:
    for file, text, node in stack_list.lists_in(inventory):
        for body in node.value if isinstance(node, yaml.SequenceNode) else ():
            if (named := _value(body, "name")) and named.value == name:
                yield file, text, body


def _pair(mapping: yaml.Node | None, key: str) -> tuple[yaml.Node, yaml.Node] | None:
    pairs = mapping.value if isinstance(mapping, yaml.MappingNode) else ()
    return next(((name, value) for name, value in pairs if name.value == key), None)


def _value(mapping: yaml.Node | None, key: str) -> yaml.Node | None:
    return pair[1] if (pair := _pair(mapping, key)) else None


def _source(text: str, node: yaml.Node) -> str:
    return text[node.start_mark.index : node.end_mark.index]


def _replaced(text: str, node: yaml.Node, new: str) -> str:
    return f"{text[: node.start_mark.index]}{new}{text[node.end_mark.index :]}"


def _without(text: str, key: yaml.Node, value: yaml.Node) -> str:
    """Delete a key's line with its comment. Where the line has more, set the key to false."""
    before, _newline, start = text[: key.start_mark.index].rpartition("\n")
    end, _newline, after = text[value.end_mark.index :].partition("\n")
    is_alone = not start.strip() and end.strip()[:1] in ("", "#")
    return f"{before}\n{after}" if is_alone else _replaced(text, value, "false")
