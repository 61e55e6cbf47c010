# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Delete variables from the override file, and keep the rest of its text as it is."""

import re
from collections.abc import Collection
from typing import Any

from ...module_utils.stackfile import yaml_parser
from ...module_utils.stackfile.schema import as_mapping, pairs
from .sources import ARGUMENTS, ENVIRONMENT, Setting

_KEY_ALONE = re.compile(r"\s*[^\s#].*:\s*")


def without(text: str, settings: Collection[Setting]) -> str | None:
    """Return the text without these entries, or None if their lines hold anything else."""
    lines = re.findall(r"[^\r\n]*(?:\r\n?|\n)|[^\r\n]+", text)
    for number, name in sorted({(one.line, one.name) for one in settings}, reverse=True):
        _delete(lines, number - 1, name)
    try:
        expected = _meaning(text, settings)
        return "".join(lines) if _meaning("".join(lines), ()) == expected else None
    except yaml_parser.YamlError:
        return None


def _delete(lines: list[str], index: int, name: str) -> None:
    """Delete an entry, the comment above it that names it, and the keys that it leaves empty."""
    depth = _depth("".join(lines[index : index + 1]))
    del lines[index : index + 1]
    while index < len(lines) and lines[index].strip() and _depth(lines[index]) > depth:
        del lines[index]  # the value goes on
    if index and lines[index - 1].lstrip().startswith(f"# {name} "):
        del lines[index := index - 1]
    while index and _KEY_ALONE.fullmatch(above := lines[index - 1]):
        below = next((line for line in lines[index:] if line.strip()[:1] not in ("", "#")), "")
        if _depth(below) > _depth(above) or below.lstrip().startswith("- "):
            break
        if not _depth(above):
            lines[index - 1] = above.replace(":", ": {}", 1)
            break
        del lines[index := index - 1]


def _depth(line: str) -> int:
    return len(line) - len(line.lstrip(" "))


def _meaning(text: str, deleted: Collection[Setting]) -> object:
    """Return a file's data without the `deleted` entries, and without empty keys of services."""
    document, replaced = yaml_parser.load_compose(text, lambda _problem: None)
    services: dict[str, Any] = {}
    for service, given in as_mapping(as_mapping(document).get("services")).items():
        body = {**as_mapping(given)}
        gone = {(one.part, one.name) for one in deleted if one.service == service}
        if isinstance(body.get("environment"), str):  # the rest of a deleted value
            raise yaml_parser.YamlError("`environment` has no entries")
        entries = pairs(body.pop("environment", None)).items()
        body["environment"] = {k: v for k, v in entries if (ENVIRONMENT, k) not in gone}
        if isinstance(build := body.get("build"), dict):
            arguments = pairs(build.get("args")).items()
            kept = {k: v for k, v in arguments if (ARGUMENTS, k) not in gone}
            body["build"] = _filled({**build, "args": kept})
        services[service] = _filled(body)
    rest = {k: v for k, v in as_mapping(document).items() if not k.startswith("x-")}
    return {**rest, "services": _filled(services)}, replaced


def _filled(mapping: dict[str, Any]) -> dict[str, Any]:
    return {key: value for key, value in mapping.items() if value != {}}
