# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A `.env` or `env_file` as Docker Compose reads it. interpolation.py has the client's rules."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field

from .yaml_parser import MAX_ALIASED_CHARACTERS, MAX_DEPTH

# The value below this comment is the rest of its line, as Docker's client reads an env_file.
LITERAL = "# monsterstack: literal"
_MARK_ABOVE = re.compile(rf"(?m)^{LITERAL}\r?\n\Z")
_BLANK = r"[ \t\v\f\r\x85\xa0]*"
_BETWEEN = re.compile(r"(?:\s+|#.*)*")
_KEY = re.compile(rf"(?:export\s{_BLANK})?([\w.\[\]-]+){_BLANK}(?:([=:]){_BLANK}|\n|\Z)")
_QUOTED = {quote: re.compile(rf"{quote}((?:[^{quote}\\]|\\.)*){quote}", re.S) for quote in "'\""}
_ESCAPE = re.compile(r"\\(0[0-3][0-7]{2}|.)", re.S)
_ESCAPES = {
    "'": {"'": "'"},
    '"': {**dict(zip('abfnrtv"\\', '\a\b\f\n\r\t\v"\\')), "$": "$$"},
}
_DOLLAR = re.compile(r"\$(?:(\$)|([_a-zA-Z]\w*)|\{(?:([_a-zA-Z]\w*)(\}|:?[-+?]))?)", re.ASCII)
_BRACE = re.compile(r"[{}\n]")


@dataclass
class DotEnv:
    """A parsed `.env`. `incomplete` has the line of each value with an unset variable or a broken
    `${`. Compose omits that part with a warning, or stops."""

    values: dict[str, str] = field(default_factory=dict)
    incomplete: dict[str, int] = field(default_factory=dict)


@dataclass(frozen=True)
class Entry:
    """A variable as it is written. `value` is None for a name alone, and is not interpolated.

    `start` is the index of the entry or of its LITERAL, and `span` has the indexes of its value.
    """

    name: str
    value: str | None
    is_literal: bool
    line: int
    start: int
    span: tuple[int, int]


def entries(text: str) -> Iterator[Entry]:
    """Yield the entries of a `.env` file. Raises ValueError with the line number."""
    text = re.sub(r"\r(?!\r*\n)", "\n", text)  # universal newlines that keep the indexes valid
    place = counted = 0
    line = 1
    while (between := _BETWEEN.match(text, place)) and (place := between.end()) < len(text):
        line, counted = line + text.count("\n", counted, place), place
        key = _KEY.match(text, place)
        if not key:
            raise ValueError(f"line {line} is not NAME=VALUE")
        place = key.end()
        if not key[2]:
            yield Entry(key[1], None, False, line, key.start(), (key.end(1), key.end(1)))
            continue
        if mark := _MARK_ABOVE.search(text, *between.span()):
            start = text.index(key[2], key.end(1)) + 1
            value = text[start:].partition("\n")[0].removesuffix("\r")
            place = start + len(value)
            yield Entry(key[1], value, True, line, mark.start(), (start, place))
            continue
        try:
            value, place, is_literal = _value(text, place)
        except ValueError as problem:
            raise ValueError(f"line {line} {problem}") from None
        # An unquoted value ends before its comment.
        end = place if text[key.end() : key.end() + 1] in _QUOTED else key.end() + len(value)
        yield Entry(key[1], value, is_literal, line, key.start(), (key.end(), end))


def read_dotenv(
    text: str,
    given: Mapping[str, str],
    defaults: Mapping[str, str],
    *,
    overrides: bool = True,
    bare: bool = False,
) -> DotEnv:
    """Parse a `.env` file. Raises ValueError with the line number, never with a value.

    `given` stands for Compose's shell: it overrides the file, also inside other values. `defaults`
    apply to variables that are in neither `given` nor the file. Without `overrides`, `given` counts
    only inside values. With `bare`, a name alone gets its value from `given`.
    """
    result = DotEnv()
    filler = Filler(given, result, defaults)
    for entry in entries(text):
        name, line = entry.name, entry.line
        if entry.value is None:
            if bare and name in given:
                result.values[name] = given[name]
            continue
        try:
            filler.complete = True
            value = entry.value if entry.is_literal else filler.fill(entry.value)
        except ValueError as problem:
            raise ValueError(f"line {line} {problem}") from None
        result.values[name] = given.get(name, value) if overrides else value
        result.incomplete.pop(name, None)
        if not filler.complete and not (overrides and name in given):
            result.incomplete[name] = line
    return result


def is_read_as_written(value: str) -> bool:
    """Return whether a value needs no quotes."""
    with suppress(ValueError):
        return read_dotenv(f"NAME={value}", {}, {}) == DotEnv({"NAME": value})
    return False


def _value(text: str, place: int) -> tuple[str, int, bool]:
    """Return (the unquoted and unescaped value, its end index, whether it is literal)."""
    quote = text[place : place + 1]
    if quote not in _QUOTED:
        end = len(text) if (end := text.find("\n", place)) < 0 else end
        return text[place:end].partition(" #")[0].rstrip(), end, False
    quoted = _QUOTED[quote].match(text, place)
    if not quoted:
        raise ValueError("has a quote that nothing closes")

    def unescaped(found: re.Match[str]) -> str:
        if quote == '"' and len(found[1]) > 1:
            return chr(int(found[1], 8))
        return _ESCAPES[quote].get(found[1], found[0])

    return _ESCAPE.sub(unescaped, quoted[1]), quoted.end(), quote == "'"


@dataclass
class Filler:
    """Compose's interpolation. Unlike in a stack file, `$A-b` has no default and `$1` is text."""

    given: Mapping[str, str]
    above: DotEnv
    defaults: Mapping[str, str]
    complete: bool = True
    characters: int = 0
    unset: set[str] = field(default_factory=set)
    required: dict[str, str] = field(default_factory=dict)  # the messages of ${NAME:?message}
    broken: str = ""  # the start of an invalid expression

    def fill(self, text: str, depth: int = 0) -> str:
        if depth > MAX_DEPTH:
            raise ValueError(f"has variables nested more than {MAX_DEPTH} levels deep")
        parts, place = [], 0
        while found := _DOLLAR.search(text, place):
            parts.append(text[place : found.start()])
            dollar, bare, name, operator = found.groups()
            place = found.end()
            if dollar:
                parts.append(dollar)
            elif bare or operator == "}":
                parts.append(self._variable(bare or name, "", "", depth))
            elif name and (end := _closing(text, place)) >= 0:
                parts.append(self._variable(name, operator, text[place:end], depth))
                place = end + 1
            else:
                self.complete, self.broken = False, found[0]
                break
        return "".join([*parts, text[place:]])

    def _variable(self, name: str, operator: str, argument: str, depth: int) -> str:
        value = self.given.get(name, self.above.values.get(name, self.defaults.get(name)))
        is_set = bool(value) if operator.startswith(":") else value is not None
        self.complete &= name not in self.above.incomplete
        if operator.endswith("+" if is_set else "-"):
            return self.fill(argument, depth + 1)
        if not (is_set or operator.endswith("+")):
            self.complete = False
            self.unset.add(name)
            if operator:
                self.required[name] = argument
        self.characters += len(value or "")
        if self.characters > MAX_ALIASED_CHARACTERS:
            raise ValueError(
                f"expands variables to more than {MAX_ALIASED_CHARACTERS:,} characters"
            )
        return value or ""


def _closing(text: str, place: int) -> int:
    """Return the index of the matching `}`, else of the line's last `}`, else -1."""
    depth, last = 1, -1
    for brace in _BRACE.finditer(text, place):
        if brace[0] == "\n":
            break
        depth += 1 if brace[0] == "{" else -1
        last = brace.start() if brace[0] == "}" else last
        if not depth:
            break
    return last
