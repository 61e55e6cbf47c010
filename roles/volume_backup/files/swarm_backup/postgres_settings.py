"""Adapt PostgreSQL's configuration files in a volume to another version and another layout."""

from __future__ import annotations

import os
import re
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from pathlib import Path

from .databases import Server
from .volumes import is_within

MAIN_FILES = ("postgresql.conf", "postgresql.auto.conf")
# A name with a dot belongs to an extension, and every server accepts it.
_SETTING = re.compile(r"\s*(\w+)(?:\s*=\s*|\s+)(?:'([^']*)'|([^\s#]+))")
# A server accepts these names, although it does not list them.
_UNLISTED = ("include", "include_dir", "include_if_exists", "ssl_ecdh_curve", "sort_mem")


@dataclass(frozen=True)
class Move:
    """The volume at `root` goes from the server `old` to `new`.

    `known` are the new server's settings in lower case. They are empty if its version is the same.
    """

    root: Path
    old: Server
    new: Server
    known: Collection[str]

    def adapt(self, more: Sequence[str] = ()) -> list[str]:
        """Edit the main files, the files at the paths `more`, and all that they include.

        Return the settings that were turned off. Raises OSError.
        """
        waiting = [f"{self.new.data}/{name}" for name in MAIN_FILES] + list(more)
        seen, removed = set(), []
        while waiting:
            path = os.path.normpath(waiting.pop())
            file = self._on_node(path)
            if path in seen or not file:
                continue
            seen.add(path)
            if file.is_dir():
                waiting += [f"{path}/{one.name}" for one in file.glob("*.conf")]
                continue
            lines = file.read_bytes().decode("latin-1").split("\n")
            edited = [self._edited(line) for line in lines]
            for before, after in zip(lines, edited):
                if found := _SETTING.match(after):
                    if found[1].lower().startswith("include"):
                        waiting.append(os.path.join(os.path.dirname(path), _value(found)))
                elif found := _SETTING.match(before):
                    removed.append(found[1])
            if edited != lines:
                file.write_bytes("\n".join(edited).encode("latin-1"))
        return sorted(set(removed))

    def _edited(self, line: str) -> str:
        if not (found := _SETTING.match(line)):
            return line
        if self.known and found[1].lower() not in (*self.known, *_UNLISTED):
            return f"# This version has no such setting: {line}"
        path = _value(found)
        if path.startswith("/") and not self._on_node(path):
            for old, new in ((self.old.data, self.new.data), (self.old.target, self.new.target)):
                if is_within(path, old) and self._on_node(moved := new + path[len(old) :]):
                    return line.replace(path, moved, 1)
        return line

    def _on_node(self, path: str) -> Path | None:
        """Return the file behind a path of the new container. A link could lead to the host's."""
        if not is_within(path, self.new.target):
            return None
        file = (self.root / os.path.relpath(path, self.new.target)).resolve()
        is_plain = file.is_file() or file.is_dir()
        return file if is_plain and file.is_relative_to(self.root.resolve()) else None


def _value(setting: re.Match[str]) -> str:
    return setting[2] or setting[3] or ""
