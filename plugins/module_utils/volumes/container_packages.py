# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Recognise what npm and its like have installed. The backup program runs this file too."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable
from functools import cache

from .container_layers import START_SECONDS

MODULES = "/node_modules"
# A package's files are unpacked within this time after its package.json.
UNPACKING_SECONDS = 5
# npm, Yarn and pnpm write one of these files last.
_RECORDS = (".package-lock.json", ".yarn-integrity", ".yarn-state.yml", ".modules.yaml")
# Tools also generate scripts long after the installation. The rest are package managers' own files.
_TOOLS_FILE = re.compile(
    r"\.([cm]?[jt]s|map)$|/node_modules/(\.[^/]+|\.bin/[^/]+|\.pnpm/lock\.yaml)$"
)


def is_tools_file(path: str) -> bool:
    return bool(_TOOLS_FILE.search(path))


def is_inside(folder: str) -> bool:
    return f"{MODULES}/" in f"{folder}/"


class Installations:
    """The packages that a container has installed. Times are in seconds since 1970.

    `written` returns when the container gave a file its content, or 0 if it did not.
    """

    def __init__(self, written: Callable[[str], float]) -> None:
        self._written = written
        self.end_of = cache(self._end_of)
        self._last_record = cache(self._read_last_record)

    def _end_of(self, folder: str) -> float:
        """Return the time up to which the files of a folder are from an installation, or 0.

        An installation replaces a package's whole folder. Its build scripts run before the package
        manager writes its own record.
        """
        if folder.endswith(MODULES) or not is_inside(folder):
            return 0
        outer = self.end_of(posixpath.dirname(folder))
        if outer or not (unpacked := self._written(f"{folder}/package.json")):
            return outer
        record = self._last_record(folder[: f"{folder}/".index(f"{MODULES}/")] + MODULES)
        return max(unpacked + UNPACKING_SECONDS, record if record < unpacked + START_SECONDS else 0)

    def _read_last_record(self, modules: str) -> float:
        return max(self._written(f"{modules}/{name}") for name in _RECORDS)
