# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Describe some files by the narrowest patterns that also take their successors.

They are the values that a message proposes for the label. The backup program runs this file too.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable, Collection, Mapping

from .container_data import as_pattern

MOST_PATTERNS = 8
# More files of a folder are described by their endings alone.
MOST_SHAPED = 1000

_SCRATCH = re.compile(r"(?i)(.*[._-])?(te?mp|caches?|logs?|sessions?|thumb(nail)?s?|previews?)")
_ENDING = re.compile(r"\.[A-Za-z]\w{0,7}$")
# A UUID, a hash or another generated name; or a counter or a time.
_VARYING = re.compile(
    r"(?a)(?P<random>[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}"
    r"|(?<![A-Za-z\d])(?=\d*[A-Za-z])(?=[A-Za-z]*\d)([\da-f]{8,}|[A-Za-z\d]{16,})(?![A-Za-z\d]))"
    r"|\d([\d.?T_-]*\d)?"
)


def of_files(
    names: Mapping[str, Collection[str]], top: str, is_shared: Callable[[str], bool]
) -> tuple[str, ...]:
    """Return the patterns for these names by folder, which lie at or below `top`.

    A folder that `is_shared` has the image's files or the system's, and no pattern takes it whole.
    """
    top, patterns = top.rstrip("/"), set[str]()
    scratch = {folder: _scratch_around(folder, top, is_shared) for folder in names}
    others = {folder: own for folder, own in names.items() if not scratch[folder]}
    is_few = len(others) <= MOST_SHAPED
    for by_ending, by_depth in ((False, False), (True, False), (True, True))[0 if is_few else 2 :]:
        patterns = {_folder(folder, top, by_depth) for folder in scratch.values() if folder}
        for folder, own in others.items():
            start, shared = _folder(folder, top, by_depth), folder == top and is_shared(folder)
            patterns.update(f"{start}/{name}" for name in _names(own, by_ending, shared))
        if len(patterns) <= MOST_PATTERNS:
            break
    return tuple(sorted(patterns))


def _scratch_around(folder: str, top: str, is_shared: Callable[[str], bool]) -> str:
    """Return the innermost folder whose name says that all its files pass, or ""."""
    while len(folder) >= max(len(top), 2):
        if _SCRATCH.fullmatch(posixpath.basename(folder)) and not is_shared(folder):
            return folder
        folder = posixpath.dirname(folder)
    return ""


def _folder(folder: str, top: str, by_depth: bool) -> str:
    inner = folder[len(top) :].split("/")[1:]
    is_kept = _SCRATCH.fullmatch(posixpath.basename(folder))
    parts = ("*" if by_depth and not is_kept else _shape(part, False) for part in inner)
    return "/".join([as_pattern(top), *parts])


def _names(names: Collection[str], by_ending: bool, is_shared: bool) -> set[str]:
    by_ending = by_ending or (len(names) > MOST_SHAPED and not is_shared)
    patterns, endings = set(), set()
    for name in names:
        ending = match[0] if (match := _ENDING.search(name)) else ""
        if by_ending and (ending or not is_shared):
            endings.add(ending)
            continue
        stem = name.removesuffix(ending)
        # A pattern without a letter would take the folders beside the file too.
        is_bare = not (ending or re.search("[^\\W\\d_]", _VARYING.sub("", stem)))
        patterns.add(_shape(stem, is_shared or is_bare, is_bare) + as_pattern(ending))
    return patterns | {f"*{as_pattern(ending)}" for ending in endings}


def _shape(text: str, keeps_length: bool, keeps_digits: bool = False) -> str:
    """Return the pattern for a name in which the generated parts vary."""

    def wildcard(match: re.Match[str]) -> str:
        if match["random"]:
            return "?" * len(match[0]) if keeps_length else "*"
        return re.sub(r"\d", "[0-9]", match[0]) if keeps_digits else "[0-9]*"

    return _VARYING.sub(wildcard, as_pattern(text))
