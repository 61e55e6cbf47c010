# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Recognise a dotted word, such as shop.settings.dev, as the name of a project's own module."""

import glob
import os
from dataclasses import dataclass
from pathlib import Path
from typing import Self

from ..stackfile.env_files import Stored
from ..stackfile.plain_stacks import PlainStack

# A package may be below its build's context, such as in src/ or in backend/src/.
_ABOVE = ("", "*/", "*/*/")


@dataclass(frozen=True)
class ProjectCode:
    """The code below the `folders`."""

    folders: tuple[Path, ...] = ()

    @classmethod
    def of(cls, plain: PlainStack, stored: Stored) -> Self:
        contexts = (plain.beside / build["context"] for build in plain.read.builds.values())
        folders = (Path(os.path.normpath(folder)) for folder in (stored.root, *contexts))
        return cls(tuple(dict.fromkeys(folders)))

    def has_module(self, word: str) -> bool:
        """Return whether the parts of a word are the path of a file, without the file's ending.

        A file that has a host's whole name, such as its certificate, does not count.
        """
        *package, last = map(glob.escape, word.split("."))
        if not all([*package, last]):
            return False
        path = "/".join(package)
        patterns = [f"{path}/{last}.*", f"{path}/{last}/__init__.py"]
        patterns += [f"{path}.py", f"{path}/__init__.py"] if last.istitle() else []  # a class
        return any(
            any(folder.glob(above + pattern))
            for above in _ABOVE
            for folder in self.folders
            for pattern in patterns
        )


NO_CODE = ProjectCode()
