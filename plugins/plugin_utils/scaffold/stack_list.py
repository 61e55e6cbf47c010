# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Add an entry to the inventory's list `stacks`, and keep the rest of its file as it is."""

import json
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path

import yaml

from ...module_utils.preflight.stacks import LIST

type Entry = str | bool | list[str] | Mapping[str, Entry]


def lists_in(inventory: Path) -> list[tuple[Path, str, yaml.Node]]:
    """Return each file that sets the list, with its text and the list. Raises OSError."""
    variables = inventory / "group_vars"
    files = [*variables.glob("all.y*ml"), *variables.glob("all/**/*.y*ml")]
    texts = {file: file.read_bytes().decode(errors="replace") for file in files}
    return [(file, text, node) for file, text in texts.items() if (node := _list_in(text))]


def with_entry(inventory: Path, entry: Entry) -> tuple[Path, str]:
    """Return the file that sets the list, and its new text. Raises OSError and ValueError."""
    variables, found, written = inventory / "group_vars", lists_in(inventory), _flow(entry)
    if len(found) == 1 and isinstance(node := found[0][2], yaml.SequenceNode) and node.value:
        file, old, _node = found[0]
        text = inserted(old, node, written)
        # Anchors and block scalars can move the insertion, so the result is read again.
        with suppress(yaml.YAMLError):
            before, after = (yaml.load(one, yaml.BaseLoader) for one in (old, text))
            if after == {**before, LIST: [*before[LIST], yaml.load(written, yaml.BaseLoader)]}:
                return file, text
    raise ValueError(
        f"{LIST}: it must be a plain list in one file of {variables}/all, so that {written} can be "
        "added. Move it there, or add that entry yourself and run this again."
    )


def _list_in(text: str) -> yaml.Node | None:
    with suppress(yaml.YAMLError):
        if isinstance(top := yaml.compose(text), yaml.MappingNode):
            return next((value for key, value in top.value if key.value == LIST), None)
    return None


def _flow(entry: Entry) -> str:
    if isinstance(entry, bool):
        return json.dumps(entry)
    if isinstance(entry, list):
        return f"[{', '.join(map(_flow, entry))}]"
    if not isinstance(entry, str):
        return f"{{{', '.join(f'{key}: {_flow(value)}' for key, value in entry.items())}}}"
    return entry if ":" not in entry and yaml.safe_load(entry) == entry else json.dumps(entry)


def inserted(text: str, node: yaml.SequenceNode, written: str) -> str:
    """Return YAML with one more entry in the list `node`, which must not be empty."""
    last = node.value[-1]
    if node.flow_style:
        end = last.end_mark.index
        return f"{text[:end]}, {written}{text[end:]}"
    # A block ends only where the next key starts, which is after that key's comments.
    while isinstance(last, yaml.CollectionNode) and not last.flow_style:
        last = last.value[-1][1] if isinstance(last, yaml.MappingNode) else last.value[-1]
    rest = text[last.end_mark.index :]
    end = len(text) - len(rest) + len(rest.splitlines()[0] if rest else "")
    newline = "\r\n" if "\r\n" in text else "\n"
    return f"{text[:end]}{newline}{' ' * node.start_mark.column}- {written}{text[end:]}"
