# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Variables in stack files (`${TAG:-1.0}`), and the files that give them values."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field

from .yaml_parser import MAX_DEPTH

_NAME = re.compile(r"[_a-zA-Z][_a-zA-Z0-9]*")
_OPERATOR = re.compile(r":?[-?+]")
# Docker's client takes these for operators even behind a name without braces: `$TAG-alpine` is the
# value of TAG, and `alpine` where it has none (seen with 28.2).
_BARE_OPERATOR = re.compile(r":?[-?]")


class FormatError(ValueError):
    """A dollar sign does not start a valid variable."""


@dataclass
class Values:
    """The known variables, and a record of the variables that had no value.

    `missing` maps a name to the message that the file has for it, or to an empty text.
    """

    known: Mapping[str, str]
    missing: dict[str, str] = field(default_factory=dict)

    def fill(self, text: str, depth: int = 0) -> str:
        """Return the text with its variables replaced. Raises FormatError.

        As in Docker's client, `$$` is a dollar, `${A}` and `$A` are values, `${A-B}` and `${A?B}`
        test whether A is set, and `${A:-B}` and `${A:?B}` whether it is non-empty. As in the
        Compose specification, `${A+B}` and `${A:+B}` give B if A passes that test. B may contain
        variables in braces; a bare dollar is literal, as in `${HASH:-$2y$05$…}`. An unset variable
        becomes "" and is added to `missing`. A dollar that starts no variable (`$?`) is always an
        error here; Docker's client drops it if a variable follows.
        """
        if depth > MAX_DEPTH:
            raise FormatError(f"a dollar inside more than {MAX_DEPTH} defaults")
        result, place = "", 0
        while (dollar := text.find("$", place)) >= 0:
            result += text[place:dollar]
            value, place = self._variable(text, dollar + 1, depth)
            result += value
        return result + text[place:]

    def _variable(self, text: str, start: int, depth: int) -> tuple[str, int]:
        """Return (value, end index) of the expression after a dollar sign."""
        if text.startswith("$", start):
            return "$", start + 1
        braces = text.startswith("{", start)
        name = _NAME.match(text, start + braces)
        if not name:
            raise FormatError(_excerpt(text, start))
        place = name.end()
        operator = (_OPERATOR if braces else _BARE_OPERATOR).match(text, place)
        argument = ""
        if operator:
            end = _end(text, operator.end()) if braces else _bare_end(text, operator.end())
            if end < 0:
                raise FormatError(_excerpt(text, start))
            argument, place = text[operator.end() : end], end
        if braces:
            if not text.startswith("}", place):
                raise FormatError(_excerpt(text, start))
            place += 1
        return self._value(name[0], operator[0] if operator else "", argument, depth), place

    def _value(self, name: str, operator: str, argument: str, depth: int) -> str:
        value = self.known.get(name)
        is_set = bool(value) if operator.startswith(":") else value is not None
        if operator.endswith("+"):
            return self.fill(argument, depth + 1) if is_set else ""
        if is_set:
            return value or ""
        if operator.endswith("-"):
            return self.fill(argument, depth + 1) if "${" in argument else argument
        self.missing.setdefault(name, argument)
        return ""


def _end(text: str, place: int) -> int:
    """Return the index of the matching closing brace, or -1."""
    depth = 0
    while place < len(text):
        if text.startswith("${", place):
            depth += 1
            place += 1
        elif text[place] == "}":
            if not depth:
                return place
            depth -= 1
        place += 1
    return -1


def _bare_end(text: str, place: int) -> int:
    brace = text.find("}", place)
    return len(text) if brace < 0 else brace


def _excerpt(text: str, start: int) -> str:
    """Return just enough text to locate the dollar sign: the rest may be a password."""
    end = start + (20 if text.startswith("{", start) else 1)
    return text[start - 1 : end].split("\n", 1)[0]


def line_of(text: str, name: str) -> int:
    """Return the number of the first line that uses a variable, from 1, or 0 if none does."""
    use = re.compile(rf"(?<!\$)\$(?:\$\$)*\{{?{re.escape(name)}(?![_a-zA-Z0-9])")
    for number, line in enumerate(text.splitlines(), 1):
        if not line.lstrip().startswith("#") and use.search(line):
            return number
    return 0


def read_env_file(text: str, known: Mapping[str, str]) -> dict[str, str]:
    """Parse an `env_file` as Docker's client does. Raises ValueError with the line number.

    Quotes and dollars belong to the value. A name alone takes its value from `known`.
    """
    found: dict[str, str] = {}
    for number, line in enumerate(re.split(r"\r\n?|\n", text), 1):
        line = line.lstrip()
        if not line or line.startswith("#"):
            continue
        name, equals, value = line.partition("=")
        if not name or re.search(r"\s", name):
            raise ValueError(f"line {number} is not NAME=VALUE")
        if equals:
            found[name] = value
        elif name in known:
            found[name] = known[name]
    return found
