# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the places where a console, a browser or a package manager leaves its files.

Files there get a saved copy, and block no command. The backup program runs this file too.
"""

from __future__ import annotations

import glob
import re
from collections.abc import Mapping
from contextlib import suppress
from functools import cached_property
from typing import Any

from .container_data import is_under
from .container_layers import open_file
from .container_walk import Walk

MOST_BYTES = 2**23  # of a file that is parsed
_PROGRAMS = r"s?bin|lib(32|64|x32|exec)?"
# The group `root` is the folder that a finding names.
_SYSTEM = re.compile(
    rf"(?P<root>/({_PROGRAMS}|etc)|/usr/(local/)?({_PROGRAMS}|bundle|etc|games|include|man|share)"
    r"|/var/(cache|log)|/var/lib/(alternatives|apk|apt|dnf|dpkg|pam|rpm|systemd|ucf|yum))(/.*)?"
)
_PYTHON = re.compile(r"(?P<root>.*?/(\.?venv|site-packages))(/.*)?")
_PACKAGES_OWN = re.compile(r"(?P<root>/(opt|var/lib)/[^/]+)(/.*)?")
_SERVED = re.compile(r"/usr/share/nginx/html(/.*)?|.*/uploads(/.*)?")
_HOME = re.compile(r"(/root|/home/[^/]+)?")


class Leftovers:
    """The dot folders of a container's homes, and its system's folders."""

    def __init__(self, walk: Walk, container: Mapping[str, Any]) -> None:
        self._walk, self._places = walk, walk.places
        self._environment = container["Config"].get("Env") or ()

    def is_home(self, folder: str) -> bool:
        """The root is the home of a user whom /etc/passwd lacks."""
        return bool(_HOME.fullmatch(folder)) or folder in self._homes

    def root_of(self, path: str) -> str:
        """Return the dot folder, dot file or system's folder with a path in it, or ""."""
        if self._walk.top:  # an image declares a volume for its data
            return ""
        working = self._places.working_folder
        for dot in re.finditer(r"/\.[^/]+", path):
            home, root = path[: dot.start()], path[: dot.end()]
            # A program's own folder may be a home too, with a build such as .next in it.
            is_build = home and home == working and self._places.lower_with(root)
            if self.is_home(home) and not (is_build or is_under(working, [root])):
                return root
        if _SERVED.fullmatch(path):
            return ""
        match = _SYSTEM.fullmatch(path) or _PYTHON.fullmatch(path)
        if not match and (own := _PACKAGES_OWN.fullmatch(path)) and own["root"] in self._unpacked:
            match = own
        if not match or (is_under(working, [match["root"]]) and is_under(path, [working])):
            return ""
        return match["root"]

    @cached_property
    def _homes(self) -> set[str]:
        layers = (self._walk.layers.upper, *self._walk.layers.lower)
        users = next(filter(None, (_lines(layer, "/etc/passwd") for layer in layers)), [])
        homes = {fields[5] for user in users if len(fields := user.split(":")) > 5}
        homes |= {one[5:] for one in self._environment if one.startswith("HOME=")}
        return {home.rstrip("/") for home in homes}

    @cached_property
    def _unpacked(self) -> set[str]:
        """The folders below /opt and /var/lib of the packages that dpkg has installed here."""
        upper = self._walk.layers.upper
        lists = glob.glob(f"{glob.escape(upper)}/var/lib/dpkg/info/*.list")
        paths = (path for file in lists for path in _lines(upper, file[len(upper) :]))
        return {match["root"] for path in paths if (match := _PACKAGES_OWN.fullmatch(path))}


def _lines(layer: str, path: str) -> list[str]:
    with suppress(OSError), open_file(layer, path) as file:
        return file.read(MOST_BYTES).decode(errors="replace").splitlines()
    return []
