# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Merge two versions of a stack's vault file, variable by variable."""

import posixpath
import re
from collections import Counter
from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any

from ...module_utils.stackfile.definition import inventory_variable
from ...module_utils.stackfile.schema import as_mapping
from ..stackfile import env_text
from ..stackfile.env_files import NOTES, PART, Notes
from ..stackfile.env_text import Format
from . import revisions
from .encrypted_files import literal

_REST_OF_LINE = re.compile(r"[^\n]*\n?")


@dataclass(frozen=True)
class Clash:
    """A value that both sides have changed. A file without variables has its key as `name`."""

    key: str
    name: str
    ours_removes: bool
    theirs_removes: bool


TakesTheirs = Callable[[Clash], bool]


@dataclass(frozen=True)
class _Line:
    """A variable's text, and the comments above it. Only the `value` counts as a change."""

    value: str | None
    text: str = field(compare=False)
    above: str = field(compare=False)


_Lines = dict[tuple[str, int], _Line]  # by name and occurrence; the file's end has no name


def merged(
    stack: str,
    base: Mapping[str, Any],
    ours: Mapping[str, Any],
    theirs: Mapping[str, Any],
    takes_theirs: TakesTheirs,
) -> dict[str, Any]:
    """Return the variables of the merged vault file. Its revision follows those of both sides."""
    part, noted = inventory_variable(stack, PART), inventory_variable(stack, NOTES)
    versions = (base, ours, theirs)
    content = {
        name: _chosen("", name, [one.get(name) for one in versions], takes_theirs)
        for name in {**ours, **theirs}
        if name not in (part, noted)
    }
    files = [as_mapping(one.get(part)) for one in versions]
    texts = {}
    for key in {**files[1], **files[2]}:
        if (text := _file(key, [one.get(key) for one in files], takes_theirs)) is not None:
            texts[key] = text
    notes = [Notes.of(one.get(noted)) for one in versions]
    separate = {
        key: _names([one.separate.get(key, ()) for one in notes])
        for key in {**notes[1].separate, **notes[2].separate}
    }
    removed = _names([one.removed for one in notes])
    both = Notes(separate, removed, _names([one.partial for one in notes]))
    both = revisions.raised(both, texts, (files[1], notes[1]), (files[2], notes[2]))
    others = {name: value for name, value in content.items() if value is not None}
    return {**others, part: literal(texts), noted: literal(both.for_vault())}


def _chosen[T](
    key: str, name: str, versions: Sequence[T | None], takes_theirs: TakesTheirs
) -> T | None:
    """Return the changed one of (base, ours, theirs), where None is a missing value."""
    base, ours, theirs = versions
    if theirs in (base, ours):
        return ours
    if ours == base or takes_theirs(Clash(key, name, ours is None, theirs is None)):
        return theirs
    return ours


def _names(versions: Sequence[Collection[str]]) -> list[str]:
    base, ours, theirs = map(set, versions)
    return sorted((ours & theirs) | ((ours | theirs) - base))


def _file(key: str, texts: Sequence[str | None], takes_theirs: TakesTheirs) -> str | None:
    is_clash = None not in texts[1:] and len(set(texts)) == len(texts)
    versions = _variables(key, [text or "" for text in texts]) if is_clash else None
    if not versions:
        return _chosen(key, key, texts, takes_theirs)
    base, ours, theirs = versions
    # A value may refer to a variable above it, so a new line stays before its successor.
    order, place = list(ours), len(ours)
    for name in reversed(theirs):
        if name in ours:
            place = order.index(name)
        else:
            order.insert(place, name)
    result = ""
    for name in order:
        lines = [one.get(name) for one in (base, ours, theirs)]
        if line := _chosen(key, name[0], lines, takes_theirs):
            alike = [one if one == line else line for one in lines[1:]]
            result += _edited([one.above if one else "" for one in lines])
            result += _edited([one.text if one else "" for one in (lines[0], *alike)])
    return result


def _edited(versions: Sequence[str]) -> str:
    """Return the edited one of three comments or spellings, which are worth no question."""
    base, ours, theirs = versions
    return theirs if ours == base else ours


def _variables(key: str, texts: Sequence[str]) -> list[_Lines] | None:
    """Return the lines of each version, or None for a file that is one value.

    The inventory cannot be read, so only the name and the texts show what the file is. A key in
    Base64 looks like a variable, but one without a value or with another name in each version.
    """
    versions = [lines for text in texts if (lines := _lines(text)) is not None]
    if len(versions) < len(texts):
        return None
    if "env" in re.split(r"[._-]", posixpath.basename(key).lower()):
        return versions
    _base, ours, theirs = (
        {name for (name, _number), line in lines.items() if (line.value or "").strip("=")}
        for lines in versions
    )
    with suppress(ValueError):
        if ours & theirs and all(env_text.is_env_file("", text) for text in texts[1:]):
            return versions
    return None


def _lines(text: str) -> _Lines | None:
    for kind in (Format.DOTENV, Format.RAW):
        with suppress(ValueError):
            return _split(text if text.endswith("\n") or not text else f"{text}\n", kind)
    return None


def _split(text: str, kind: Format) -> _Lines:
    """Raises ValueError."""
    entries, lines, seen, end = env_text.entries(text, kind), _Lines(), Counter[str](), 0
    limits = [*(entry.start for entry in entries[1:]), len(text)]
    for entry, limit in zip(entries, limits, strict=False):
        above, rest = text[end : entry.start], _REST_OF_LINE.match(text, entry.span[1], limit)
        end = rest.end() if rest else limit
        own = text[entry.start : end].removesuffix("\n") + "\n"
        # Docker's env_file takes quotes and a comment as parts of the value.
        value = text[entry.span[0] : end].rstrip("\r\n") if entry.value is not None else None
        lines[entry.name, seen[entry.name]] = _Line(value, own, above)
        seen[entry.name] += 1
    return lines | {("", 0): _Line(None, "", text[end:])}
