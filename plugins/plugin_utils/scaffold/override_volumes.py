# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Add volumes to a stack file or an override file, and keep the rest of its text as it is."""

import json
import os
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, Protocol

import yaml

from ...module_utils.volumes.keep_model import Addition
from ..applications.data import OVERRIDE
from .server_override import yaml_key
from .stack_list import inserted


class Stack(Protocol):
    """A stack's folder, and the names of its plain stack files."""

    @property
    def folder(self) -> str: ...

    @property
    def files(self) -> Sequence[str]: ...


def stack_files(stack: Stack) -> list[Path]:
    """Return the stack's files in the order in which they are merged. A template has none."""
    return [Path(os.path.abspath(Path(stack.folder, name))) for name in stack.files]


def file_to_edit(stack: Stack) -> Path:
    """Return the override file, or else the last stack file. Raises ValueError for a template."""
    files = stack_files(stack)
    if not files:
        raise ValueError("the stack file is a template")
    return next((file for file in files if file.name == OVERRIDE), files[-1])


def with_volumes(text: str, additions: Sequence[Addition]) -> str:
    """Return the text with more mounts and their volumes.

    Raises ValueError if the file's form defeats the edit.
    """
    with suppress(yaml.YAMLError, LookupError, TypeError, AttributeError):
        expected = yaml.load(text, yaml.BaseLoader)
        for addition in additions:
            entry = _entry(addition)
            text = with_entry(text, ("services", addition.service, "volumes"), [entry])
            service = _section(expected, "services", addition.service)
            service["volumes"] = [*(service.get("volumes") or ()), entry]
            if addition.key not in _section(expected, "volumes"):
                text = with_entry(text, ("volumes", addition.key), {})
                expected["volumes"][addition.key] = {}
        if yaml.load(text, yaml.BaseLoader) == expected:
            return text
    raise ValueError("it is not written as plain blocks of lines")


def _entry(addition: Addition) -> str | dict[str, str]:
    folder = addition.folder.replace("$", "$$")
    if ":" not in folder:
        return f"{addition.key}:{folder}{':ro' * addition.read_only}"
    mode = {"read_only": "true"} if addition.read_only else {}
    return {"type": "volume", "source": addition.key, "target": folder, **mode}


def _section(document: dict[str, Any], *keys: str) -> dict[str, Any]:
    for key in keys:
        document[key] = document.get(key) or {}
        document = document[key]
    return document


def _block(keys: Sequence[str], value: object, column: int, newline: str) -> str:
    lines = [f"{' ' * (column + 2 * depth)}{yaml_key(key)}:" for depth, key in enumerate(keys)]
    return f"{newline.join(lines)} {json.dumps(value, ensure_ascii=False)}"


def with_entry(text: str, path: Sequence[str], value: list[Any] | dict[str, Any] | str) -> str:
    """Return the text with a value at a path of keys. A list there gets the value's entry."""
    newline = "\r\n" if "\r\n" in text else "\n"
    node: Any = yaml.compose(text)
    column, line_start = 0, 0
    for depth, name in enumerate(path):
        start, end = node.start_mark.index, node.end_mark.index
        if not node.value:  # {} or nothing
            block = _block(path[depth:], value, column + 2, newline)
            return f"{text[:start].rstrip(' ')}{newline}{block}{text[end:]}"
        pairs = {key.value: (key, inner) for key, inner in node.value}
        if name not in pairs and depth == 0:
            return f"{text.rstrip()}{newline}{_block(path, value, 0, newline)}{newline}"
        if name not in pairs:
            # The new key comes first, before the comment of the present first key.
            block = _block(path[depth:], value, node.value[0][0].start_mark.column, newline)
            end = text.index(newline, line_start)
            return f"{text[:end]}{newline}{block}{text[end:]}"
        key, node = pairs[name]
        column, line_start = key.start_mark.column, key.end_mark.index
    if node.value and node.tag != "!reset":
        return inserted(text, node, json.dumps(next(iter(value)), ensure_ascii=False))
    tag = "!override " if node.tag in ("!reset", "!override") else ""
    before = text[: node.start_mark.index].rstrip(" ")
    return f"{before} {tag}{json.dumps(value, ensure_ascii=False)}{text[node.end_mark.index :]}"
