# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read a bounded part of a folder with an application's sources."""

import os
import re
from collections import deque
from collections.abc import Iterator
from contextlib import suppress
from functools import cached_property
from itertools import islice
from pathlib import Path

from ...module_utils.engine import git_command
from ...module_utils.stackfile.relative_mounts import DATA
from .model import Application, Service

# A release's lint reads the folder too. The entries nearest to the top come first.
MOST_ENTRIES, MOST_TEXTS, MOST_BYTES = 3000, 300, 64 * 1024
CODE = re.compile(r".*\.(?:py|[cm]?[jt]sx?|rb|go|rs|java|kt|exs?|cs|php|sh)")
_SETTINGS = re.compile(
    r".*\.(?:ini|toml|prisma|properties)|(?:database|storage|config|framework)\.ya?ml"
)
# These names belong to packages, builds, caches, tests and developers' tools.
PASSED_OVER = re.compile(
    r"\..*|node_modules|bower_components|vendor|v?env|site-packages|__\w+__|.*\.egg-info|dist"
    r"|_?build|deps|out|target|obj|coverage|htmlcov|te?mp|logs?|cache|(?:test|spec|doc|example)s?"
    r"|e2e|cypress|fixtures|testdata|test_.*|.*[._](?:test|spec|min)\.\w+"
)
_COMMENT = re.compile(r"(?m)^[ \t]*(?:#|//|\* ).*")


def head_of(file: Path, size: int) -> bytes:
    """Return the start of a regular file, or nothing if it cannot be read."""
    with suppress(OSError, ValueError):
        if file.is_file():
            with file.open("rb") as opened:
                return opened.read(size)
    return b""


def mounted_texts(application: Application, service: Service) -> Iterator[tuple[Path, str]]:
    """Yield the files that a service mounts from the repository, alone or at a folder's top."""
    for mount in service.mounts:
        path = application.path(mount.source)
        is_local = mount.kind == "bind" and mount.source.startswith(".")
        if is_local and not (
            application.folder.is_relative_to(path) or DATA.fullmatch(mount.target)
        ):
            for file in (path, *sorted(islice(path.glob("*"), 20))):
                if (text := head_of(file, MOST_BYTES)) and b"\0" not in text:
                    yield file, text.decode(errors="replace")


class Sources:
    """The files and folders below `folder`, without links and without those in `skipped`.

    Before `git init`, a .gitignore above the folder counts only up to `top`.
    """

    def __init__(
        self, folder: Path, skipped: frozenset[Path] = frozenset(), top: Path | None = None
    ) -> None:
        self.folder, self._tops = folder, {folder, top or folder}
        self.files: list[Path] = []
        self.folders: list[Path] = []
        self._lines: dict[re.Pattern[str], list[tuple[Path, str]]] = {}
        waiting = deque([folder])
        while waiting and len(self.files) + len(self.folders) < MOST_ENTRIES:
            with suppress(OSError), os.scandir(waiting.popleft()) as entries:
                # One folder of uploads must not use up the limit.
                for entry in sorted(entries, key=lambda one: one.name)[: MOST_ENTRIES // 10]:
                    path = Path(entry.path)
                    if PASSED_OVER.fullmatch(entry.name) or path in skipped:
                        continue
                    if entry.is_dir(follow_symlinks=False):
                        self.folders.append(path)
                        waiting.append(path)
                    elif entry.is_file(follow_symlinks=False):
                        self.files.append(path)

    @cached_property
    def texts(self) -> dict[Path, str]:
        """The code and the settings by file, with empty lines in place of comments."""
        return self.matching(re.compile(""), MOST_TEXTS)

    def matching(self, pattern: re.Pattern[str], most: int = 40) -> dict[Path, str]:
        """Return such texts for the files whose path below the folder has a pattern."""
        start = len(str(self.folder))
        files = (f for f in self.files if CODE.fullmatch(f.name) or _SETTINGS.fullmatch(f.name))
        return {
            file: _COMMENT.sub("", head_of(file, MOST_BYTES).decode(errors="replace"))
            for file in islice((f for f in files if pattern.search(str(f)[start:])), most)
        }

    def lines(self, pattern: re.Pattern[str]) -> list[tuple[Path, str]]:
        """Return the lines that match, with their files. Long lines are generated code."""
        if pattern not in self._lines:
            self._lines[pattern] = [
                (file, line)
                for file, text in self.texts.items()
                for line in text.splitlines()
                if len(line) < 300 and ("'" in line or '"' in line or ": " in line)
                if pattern.search(line)
            ]
        return self._lines[pattern]

    @cached_property
    def _ignored(self) -> set[Path]:
        return {top / name for top in self._tops for name in git_command.ignored(top)}

    def is_ignored(self, path: Path) -> bool:
        """Return whether git ignores a path that exists."""
        return not self._ignored.isdisjoint((path, *path.parents))

    def authored_in(self, folder: Path) -> list[Path]:
        """Return the files below a folder that git does not ignore."""
        start = f"{folder}{os.sep}"
        return [f for f in self.files if str(f).startswith(start) and not self.is_ignored(f)]

    @cached_property
    def _quoted(self) -> dict[Path, set[str]]:
        return {
            file: {
                part
                for path in re.findall(r"[\"'`]([\w./@-]+)(?=[\"'`${])", text)
                for part in path.split("/")
            }
            for file, text in self.texts.items()
        }

    def naming(self, name: str) -> list[Path]:
        """Return the files that have a name in quotes, alone or as a part of a path."""
        return [file for file, names in self._quoted.items() if name in names]
