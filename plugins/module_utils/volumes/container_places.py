# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tell what a folder of a container is for, by its name and by what the image has around it.

A name only excuses ordinary files, and never a database. The backup program runs this file too.
"""

from __future__ import annotations

import os
import posixpath
import re
from collections.abc import Sequence
from contextlib import suppress
from enum import IntEnum
from functools import cache

# These folders belong to the system even where an image leaves them empty.
SYSTEM = re.compile(r"/(home(/[^/]+)?|media|mnt|opt|root|srv|usr(/[^/]+)?|var(/[^/]+)?)?")


class Kind(IntEnum):
    """Which files of a folder are data, besides its databases."""

    UPLOADS = 1  # all, whatever their names
    PLAIN = 2  # all but those with a throwaway name
    LOGS = 3  # only documents
    CACHE = 4  # none
    TEMPORARY = 5  # none, and a database may be a cache too


_UPLOADS = re.compile(r"(?i)(.*[._-])?(uploads?|attachments?)|media|documents?|files")
# The paths that a framework or the system prescribes. s6 and runit keep their state in `supervise`.
_PRESCRIBED = {
    Kind.TEMPORARY: re.compile(r"(/var)?/(run|lock)|.*/(var|runtime|storage|writable)/te?mp"),
    Kind.CACHE: re.compile(
        r"/var/log|/var/lib/(apt|dpkg|logrotate|nginx|php\d*/sessions?)"
        r"|.*/(bootstrap|runtime|storage|var|wp-content|writable)/cache"
        r"|.*/(\.next(/dev)?/(cache|server)|storage/framework|work/Catalina|node_modules/\.vite)"
        r"|.*/(supervise|flask_session|\.([^/]*[._-])?caches?)"
        r"|.*/[^/]*static[^/]*/CACHE"  # django-compressor
        r"|.*/\.(mongodb|npm|nuxt|pm2|pnpm-store|yarn)"
    ),
    Kind.LOGS: re.compile(r".*/(runtime|storage|var|writable)/logs?"),
}
# These names count only beside the program. Elsewhere, a user may have chosen them.
_CUSTOMARY = {
    Kind.TEMPORARY: re.compile(r"(?i)\.?te?mp"),
    Kind.CACHE: re.compile(r"(?i)caches?"),
    Kind.LOGS: re.compile(r"(?i)logs?|.*[._-]caches?"),
}
_ALL_BUT_DOCUMENTS = re.compile(
    r"(?is)(?!.*\.(jpe?g|png|gif|webp|avif|heic|svg|tiff?|pdf|csv|gpx|docx?|xlsx?|pptx?|od[tsp]"
    r"|zip|mp[34]|m4a|mov|ogg|wav|webm)$).*"
)
# LevelDB and RocksDB keep their newest data in a file such as 000003.log.
LOG = re.compile(r"(?!0\d{5}\.log).*\.log([.-][\d.-]+)?(\.gz)?")
_STATE = re.compile(
    r".*\.(py[co]|pid|lock|te?mp|swp)|\.\w+_history|\.(viminfo|lesshst|wget-hsts)|nohup\.out"
    r"|celerybeat-schedule.*|(sess_|ci_session)[\w,-]{22,}"
)
SIDE_FILE = re.compile(r"(.*)-(shm|wal|journal)")
THROWAWAY = re.compile(rf"{LOG.pattern}|{_STATE.pattern}|.*\.cache")
_THROWAWAY_IN_LOGS = re.compile(rf"{LOG.pattern}|{_STATE.pattern}")
# session-file-store names its files in this way.
_THROWAWAY_IN_SESSIONS = re.compile(rf"{THROWAWAY.pattern}|[\w-]{{32}}\.json")
_EVERY_NAME, _NO_NAME = re.compile("(?s).*"), re.compile("(?!)")


class Places:
    """The folders of a container's layer, or of its anonymous volume at `top`. The root is ""."""

    def __init__(self, lower: Sequence[str], top: str, working_folder: str) -> None:
        self._lower, self._top, self.working_folder = list(lower), top, working_folder.rstrip("/")
        self.lower_with = cache(self._lower_with)
        self.image_names = cache(self._image_names)
        self.folder_for = cache(self._folder_for)
        self.is_beside_program = cache(self._is_beside_program)

    def kind_of(self, folder: str, outer: Kind) -> Kind:
        """Return the kind of a folder whose parent has the kind `outer`."""
        above, _slash, name = folder.rpartition("/")
        if folder == self.working_folder and name != "tmp" and self._has_image_file(folder):
            return Kind.PLAIN
        if outer >= Kind.CACHE:
            return outer
        if name == "__pycache__":
            return Kind.CACHE
        if outer is Kind.UPLOADS:
            return outer
        for kind, paths in _PRESCRIBED.items():
            if paths.fullmatch(folder):
                return kind
        for kind, names in _CUSTOMARY.items():
            if names.fullmatch(name) and (self.is_beside_program(above) or self.lower_with(folder)):
                return kind
        return Kind.UPLOADS if _UPLOADS.fullmatch(name) else outer

    def throwaway_in(self, folder: str, kind: Kind) -> re.Pattern[str]:
        """Return the pattern of the names that are no data in a folder."""
        if kind is not Kind.PLAIN:
            return {Kind.UPLOADS: _NO_NAME, Kind.LOGS: _ALL_BUT_DOCUMENTS}.get(kind, _EVERY_NAME)
        above, _slash, name = folder.rpartition("/")
        if name in ("session", "sessions") and self.is_beside_program(above):
            return _THROWAWAY_IN_SESSIONS
        if self.is_beside_program(folder):
            return THROWAWAY
        return _THROWAWAY_IN_LOGS if name in ("log", "logs") else _STATE

    def _is_beside_program(self, folder: str) -> bool:
        """Return whether the entries of a folder have their names from a program's author."""
        return (
            bool(self._top)  # nothing shows which files of a volume are from the image
            or folder.count("/") < 2
            or folder == self.working_folder
            or bool(SYSTEM.fullmatch(folder))
            or posixpath.dirname(folder) in ("/var/lib", "/opt")
            or self._has_image_file(folder)
        )

    def _has_image_file(self, folder: str) -> bool:
        for layer in self.lower_with(folder):
            with suppress(OSError), os.scandir(layer + folder) as entries:
                if any(
                    one.name[0] != "." and one.is_file(follow_symlinks=False) for one in entries
                ):
                    return True
        return False

    def sources_in(self, folder: str) -> set[str]:
        """Return some of the image's names that a volume at a folder would hide."""
        folder = folder.rstrip("/")
        return self.image_names(folder) - self._only_child(folder)

    def is_shared(self, folder: str) -> bool:
        """Return whether a folder has files of the image, or belongs to the system."""
        return not self._top and bool(SYSTEM.fullmatch(folder or "/") or self.sources_in(folder))

    def code_folder(self, folder: str) -> str:
        """Return the innermost shared folder at or around this one."""
        while folder.strip("/") and not self.is_shared(folder):
            folder = posixpath.dirname(folder)
        return folder or "/"

    def _lower_with(self, folder: str) -> list[str]:
        """Return the image's layers that have this folder."""
        above = self.lower_with(posixpath.dirname(folder).rstrip("/")) if folder else self._lower
        return [layer for layer in above if os.path.isdir(layer + folder)]

    def _image_names(self, folder: str) -> set[str]:
        """Return up to two visible names that the image has in a folder."""
        names: set[str] = set()
        for layer in self.lower_with(folder):
            with suppress(OSError), os.scandir(layer + folder) as entries:
                for entry in entries:
                    if len(names) > 1:
                        return names
                    if not entry.name.startswith("."):
                        names.add(entry.name)
        return names

    def _folder_for(self, folder: str) -> str:
        """Return the highest folder around this one in which the image has nothing else."""
        if self._top or not folder:
            return self._top or "/"
        above, _slash, name = folder.rpartition("/")
        if SYSTEM.fullmatch(above or "/") or self.image_names(above) - {name}:
            return folder
        return (
            folder
            if self.image_names(folder) - self._only_child(folder)
            else self.folder_for(above)
        )

    def _only_child(self, folder: str) -> set[str]:
        """Return the image's only entry of a folder if that is an empty tree of folders."""
        names = self.image_names(folder)
        path = f"{folder}/{next(iter(names), '')}"
        is_empty = (
            len(names) == 1
            and self.lower_with(path)
            and self.image_names(path) == self._only_child(path)
        )
        return names if is_empty else set()
