# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which paths a .dockerignore leaves out, as Docker decides it (moby/patternmatcher)."""

from __future__ import annotations

import functools
import posixpath
import re
from collections.abc import Sequence

_TOKEN = re.compile(r"\*\*/?|\\.|\[(?:\\.|[^]\\])+\]|.", re.DOTALL)
_STARS = ("**", "**/")


def ignore_patterns(dockerignore: str) -> tuple[str, ...]:
    """The patterns of a .dockerignore in their order; an exception begins with `!`."""
    patterns = []
    for line in dockerignore.split("\n"):
        if line.strip() and not line.startswith("#"):
            mark = "!" if line.strip().startswith("!") else ""
            path = posixpath.normpath(line.strip().removeprefix(mark).strip())
            patterns.append(mark + (path.lstrip("/") or "/"))
    return tuple(patterns)


def is_ignored(path: str, patterns: Sequence[str]) -> bool:
    """Whether a path (relative, with `/`) is left out of a build context.

    The last pattern that matches the path, or that has decided about a folder above it, counts.
    Raises ValueError for a pattern that Docker rejects too.
    """
    if not _any_pattern(tuple(patterns)).fullmatch(path):
        return False
    parts = path.split("/")
    decided: set[int] = set()
    ignored = False
    for depth in range(len(parts)):
        candidate, ignored = "/".join(parts[: depth + 1]), False
        for number, pattern in enumerate(patterns):
            exception = pattern.startswith("!")
            if number in decided or (
                exception == ignored and _expression(pattern.removeprefix("!")).fullmatch(candidate)
            ):
                decided.add(number)
                ignored = not exception
    return ignored


@functools.cache
def _any_pattern(patterns: tuple[str, ...]) -> re.Pattern[str]:
    """Match the paths in or below any pattern. Most of a context's paths need no further test."""
    expressions = (_expression(pattern.removeprefix("!")).pattern for pattern in patterns)
    return re.compile(f"(?:{'|'.join(expressions)})(?:/.*)?", re.DOTALL)


@functools.cache
def _expression(pattern: str) -> re.Pattern[str]:
    """Compile a pattern. `*` stays within a name, and `**` stands for folders. At the end of a
    pattern, or at its start before plain text only, `**` matches any text."""
    tokens = _TOKEN.findall(pattern)
    plain = not any(len(one) > 1 or one in "*?]" for one in tokens[1:])
    parts = []
    for number, token in enumerate(tokens):
        if token in _STARS:
            anything = number == len(tokens) - 1 or (number == 0 and plain and token == "**")
            parts.append(".*" if anything else "(?:.*/)?")
        elif token in ("*", "?"):
            parts.append("[^/]*" if token == "*" else "[^/]")
        elif token.startswith("["):
            parts.append("[" + re.sub(r"(?<!\\)\[", r"\\[", token[1:]))
        else:
            parts.append(re.escape(token[-1]))
    try:
        return re.compile("".join(parts), re.DOTALL)
    except re.error:
        raise ValueError(f"{pattern} in its .dockerignore is not a pattern. Correct it.") from None
