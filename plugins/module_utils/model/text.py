# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Text helpers: terminal-safe lines, tables, spelling suggestions and hashes."""

from __future__ import annotations

import difflib
import hashlib
import re
from collections.abc import Container, Iterable, Sequence
from typing import Any


def as_lines(text: Any) -> list[str]:
    """Split a text, or a list of texts, into lines that are safe for a terminal.

    Unprintable characters are escaped, so that a log or a label cannot control the terminal.
    `changed=N` gets spaces, because molecule searches a run's output for that part of the recap.
    """
    if isinstance(text, str):
        parts: Iterable[str] = text.splitlines()
    elif isinstance(text, (list, tuple)):
        parts = [line for part in text for line in (as_lines(part) or [""])]
    else:
        parts = str(text).splitlines()
    shown = (
        "".join(c if c.isprintable() else c.encode("unicode_escape").decode() for c in line)
        for line in (part.expandtabs().rstrip() for part in parts)
    )
    return [re.sub(r"\bchanged=(?=\d)", "changed = ", line) for line in shown]


def headline(lines: Iterable[str]) -> str:
    """Return the first non-empty line, and the number of further lines."""
    filled = [line.strip() for line in lines if line.strip()]
    if len(filled) < 2:
        return "".join(filled)
    return f"{filled[0]} (and {len(filled) - 1} more line{'' if len(filled) == 2 else 's'})"


def listed_in(value: Any) -> list[Any]:
    """Return the entries of a variable that takes one value or a list of them."""
    if isinstance(value, (list, tuple)):
        return [entry for item in value for entry in listed_in(item)]
    return [value] if value else []


def sha256(text: str) -> str:
    """Return the text's SHA-256 in hex, the form in which host_info reports files."""
    return hashlib.sha256(text.encode()).hexdigest()


def table_lines(rows: Sequence[Sequence[str]], right_aligned: Container[int] = ()) -> list[str]:
    """Return rows as aligned lines. `right_aligned` holds column indexes, counted from 0."""
    widths = [max(map(len, column)) for column in zip(*rows)]
    return [
        "  ".join(
            cell.rjust(width) if index in right_aligned else cell.ljust(width)
            for index, (cell, width) in enumerate(zip(row, widths))
        ).rstrip()
        for row in rows
    ]


def closest(name: object, known: Iterable[object], cutoff: float = 0.6) -> str | None:
    """Return the known name most similar to `name`, if the similarity (0 to 1) reaches `cutoff`.

    Names are compared as text, because YAML keys may be numbers.
    """
    matches = difflib.get_close_matches(str(name), map(str, known), 1, cutoff)
    return matches[0] if matches else None


def did_you_mean(name: object, known: Iterable[object], cutoff: float = 0.6) -> str:
    """Return "Did you mean NAME?" for the closest known name, or "" if no name is close."""
    match = closest(name, known, cutoff)
    return f"Did you mean {match}?" if match else ""
