# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read and change the variables in an env file's text, and keep everything else as it is.

No error has a value in its message.
"""

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from enum import Enum, auto

from ...module_utils.stackfile import dotenv
from ...module_utils.stackfile.dotenv import Entry
from ...module_utils.stackfile.interpolation import read_env_file

_UNQUOTED = re.compile(r"[\w@%+=:,./*-]*")
_RAW_LINE = re.compile(
    rf"(?<![^\r\n])(?:({dotenv.LITERAL})\r?\n)?[^\S\r\n]*([^\s=#][^\s=]*)(?:=([^\r\n]*))?"
)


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
            name=found[2],
            value=found[3],
            is_literal=True,
            line=text.count("\n", 0, found.start(2)) + 1,
            start=found.start(1 if found[1] else 2),
            span=(found.end(2), found.end(2)) if found[3] is None else found.span(3),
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
    for new in _texts_with(text, name, value, kinds):
        with suppress(ValueError):
            if [templates(new, kind) for kind in kinds] == wanted:
                return new
    raise ValueError(
        f"the value of {name} has several lines, which Docker's env_file cannot hold. Put the "
        "value into a secret, or set `dialect: compose` in definition.yml"
    )


def _texts_with(text: str, name: str, value: str, kinds: Sequence[Format]) -> Iterator[str]:
    """Yield the texts that may give a variable its value, those with the least change first."""
    # Without the mark, the lint would ask which of Docker's and Compose's readings is meant.
    if Format.RAW not in kinds or dotenv.is_read_as_written(value):
        yield text
        yield from (_assigned(text, name, written, kinds[0]) for written in _spellings(value))
    if Format.RAW in kinds:
        yield _marked(_assigned(text, name, value, Format.RAW), name)
    else:  # the line of a marked value holds no line break
        rest = without(text, name, kinds[0])
        yield from (_assigned(rest, name, written, kinds[0]) for written in _spellings(value))


def _marked(text: str, name: str) -> str:
    """Return a raw text with the mark for a literal value above a variable's lines."""
    for entry in reversed(entries(text, Format.RAW)):
        if entry.name == name and not text.startswith(dotenv.LITERAL, entry.start):
            before = text[: entry.start].rstrip(" \t")
            text = _appended(before, dotenv.LITERAL) + text[entry.start :]
    return text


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
    found = [one for one in entries(text, kind) if one.name == name]
    for entry in reversed(found):
        start, end = entry.span
        start = len(text[:start].rstrip("\r"))  # an empty value begins after its line's \r
        end = len(text[:end].rstrip("\r"))
        text = f"{text[:start]}{'=' if entry.value is None else ''}{written}{text[end:]}"
    if found:
        return text
    return _appended(text, f"{name}={written}")


def _appended(text: str, line: str) -> str:
    newline = "\r\n" if "\r\n" in text else "\n"
    text += newline if text and not text.endswith("\n") else ""
    return text + line + newline


def without(text: str, name: str, kind: Format) -> str:
    """Return the text without a variable's lines. Raises ValueError."""
    for entry in reversed([one for one in entries(text, kind) if one.name == name]):
        before, after = text[: entry.start].rstrip(" \t"), text[entry.span[1] :]
        # A quoted value may have another entry on its line.
        if before[-1:] in ("", "\r", "\n"):
            after = re.sub(r"\A[^\S\r\n]*(?:#[^\r\n]*)?\r*\n?", "", after)
        text = before + after
    return text
