# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read and change the variables in an env file's text, and keep everything else as it is.

No error has a value in its message.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from enum import Enum, auto

from ...module_utils.stackfile import dotenv
from ...module_utils.stackfile.dotenv import Entry
from ...module_utils.stackfile.interpolation import read_env_file

_UNQUOTED = re.compile(r"[\w@%+=:,./*-]*")
_RAW_LINE = re.compile(r"^\ufeff?[^\S\n]*([^\s=#\ufeff][^\s=]*)(?:=(.*?))?\r?$", re.MULTILINE)


class Format(Enum):
    DOTENV = auto()  # as Compose reads it
    RAW = auto()  # NAME=VALUE, where quotes and dollars belong to the value
    SECRET = auto()  # the whole file is one value
    TEXT = auto()  # any other mounted file

    @property
    def has_variables(self) -> bool:
        return self in (Format.DOTENV, Format.RAW)


def entries(text: str, kind: Format) -> list[Entry]:
    """Return a file's entries. Raises ValueError with the line number."""
    if kind is not Format.RAW:
        return list(dotenv.entries(text)) if kind.has_variables else []
    read_env_file(text, {})
    return [
        Entry(
            name=found[1],
            value=found[2],
            is_literal=True,
            line=text.count("\n", 0, found.start()) + 1,
            start=found.start(1),
            span=(found.end(1), found.end(1)) if found[2] is None else found.span(2),
        )
        for found in _RAW_LINE.finditer(text)
    ]


def templates(text: str, kind: Format) -> dict[str, str | None]:
    """Return the values before interpolation, where `$$` is a dollar. Raises ValueError."""
    return {
        one.name: one.value.replace("$", "$$") if one.value and one.is_literal else one.value
        for one in entries(text, kind)
    }


def is_env_file(name: str, text: str) -> bool:
    """Return whether a mounted file has variables, such as .env.production. Raises ValueError."""
    found = entries(text, Format.DOTENV)
    if any(one.value is None or "=" not in text[one.start : one.span[0]] for one in found):
        return False
    is_named = "env" in re.split(r"[._-]", name.lower())
    return is_named or (bool(found) and all(one.name.isupper() for one in found))


def differing_names(one: str, other: str, kind: Format) -> list[str]:
    """Return the variables that two texts do not have alike. Raises ValueError."""
    first, second = templates(one, kind), templates(other, kind)
    return [name for name in first | second if first.get(name, 0) != second.get(name, 0)]


def with_value(text: str, name: str, value: str, kinds: Sequence[Format]) -> str:
    """Return the text with a value that each of `kinds` reads unchanged. Raises ValueError."""
    wanted = [templates(text, kind) | {name: value.replace("$", "$$")} for kind in kinds]
    if wanted == [templates(text, kind) for kind in kinds]:
        return text
    for written in _spellings(value):
        new = _assigned(text, name, written, kinds[0])
        with suppress(ValueError):
            if [templates(new, kind) for kind in kinds] == wanted:
                return new
    raise ValueError(
        f"the value of {name} needs quotes, which Swarm would keep as a part of it. Put the value "
        "into a secret, or set `dialect: compose` in definition.yml"
    )


def _spellings(value: str) -> Iterator[str]:
    """Yield the ways to write a value, first those that most programs read alike."""
    if _UNQUOTED.fullmatch(value):
        yield value
    if not re.search(r"['\\\r\n]", value):
        yield f"'{value}'"
    escaped = re.sub(r'[\\"$]', r"\\\g<0>", value).replace("\n", "\\n").replace("\r", "\\r")
    yield f'"{escaped}"'
    yield value


def _assigned(text: str, name: str, written: str, kind: Format) -> str:
    text = dotenv.with_line_feeds(text) if kind is Format.DOTENV else text
    found = [one for one in entries(text, kind) if one.name == name]
    for entry in reversed(found):
        start, end = entry.span
        start = len(text[:start].rstrip("\r"))  # an empty value begins after its line's \r
        end = len(text[:end].rstrip("\r"))
        text = f"{text[:start]}{'=' if entry.value is None else ''}{written}{text[end:]}"
    if found:
        return text
    newline = "\r\n" if "\r\n" in text else "\n"
    text += newline if text and not text.endswith("\n") else ""
    return f"{text}{name}={written}{newline}"


def without(text: str, name: str, kind: Format) -> str:
    """Return the text without a variable's lines. Raises ValueError."""
    text = dotenv.with_line_feeds(text) if kind is Format.DOTENV else text
    for entry in reversed([one for one in entries(text, kind) if one.name == name]):
        before, after = text[: entry.start].rstrip(" \t"), text[entry.span[1] :]
        # A quoted value may have another entry on its line.
        if before.removeprefix("\ufeff")[-1:] in ("", "\n"):
            after = re.sub(r"\A[^\S\n]*(?:#.*)?\n?", "", after)
        text = before + after
    return text
