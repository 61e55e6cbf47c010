# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide which of a Compose file's mounts a service keeps on a server, and in what form."""

import os
import posixpath
import re
from dataclasses import dataclass, field
from itertools import islice
from pathlib import Path
from typing import Any

from ...module_utils.model.postgres_images import POSTGRES
from ...module_utils.stackfile.compose import Volume
from ...module_utils.stackfile.objects import CONFIG_LIMIT
from ...module_utils.stackfile.relative_mounts import DATA, READ
from ...module_utils.stackfile.schema import as_list
from ..applications import mounts as application_mounts
from ..applications import stored_data
from ..applications.data import dropped_folders
from ..applications.model import Application, Service, mount_of
from ..applications.uses import Mounted, Use

# A folder with more files belongs into the image.
MOST_CARRIED = 50


@dataclass
class Mounts:
    """A service's entries of `volumes`. Without `reasons`, they are those of the user's files."""

    kept: list[Any] = field(default_factory=list)  # the user's entries that stay
    entries: list[Any] = field(default_factory=list)  # those that the override file adds
    reasons: list[str] = field(default_factory=list)
    written: list[Any] = field(default_factory=list)  # the entries that replace writable folders


class MountPlan:
    """`services` has each service's mounts, and `volumes` the folder that each new one replaces."""

    def __init__(self, application: Application, root: Path) -> None:
        self.application, self.root = application, root
        self.volumes: dict[str, str] = {}
        self._folders: dict[Path, str] = {}
        added: dict[str, Mounts] = {name: Mounts() for name in application.services}
        self._staying = {name: self._find_data(one) for name, one in application.services.items()}
        folders = list(dropped_folders(application, staying=self._staying))
        for mounted in folders:
            self._find_volumes(mounted)
        for mounted in folders:
            self._add(mounted, added[mounted.service.name])
        self.services = {
            name: self._mounts(service, added[name])
            for name, service in application.services.items()
        }

    def _volume(self, source: str) -> str:
        """Return the volume for a folder. Services with the same folder share it."""
        short = source.replace("~", "home").replace("..", "up")
        name = "-".join(["dir", *re.findall(r"[a-zA-Z0-9]+", short)])
        while self.volumes.get(name, source) != source or name in self._defined:
            name += "-2"
        self.volumes[name] = source
        return name

    @property
    def _defined(self) -> set[str]:
        return set(self.application.document["volumes"])

    def _relative(self, path: Path) -> str:
        name = os.path.relpath(path, self.application.folder)
        return name if name.startswith("../") else f"./{name}"

    def _find_data(self, service: Service) -> dict[Volume, Path]:
        """Plan volumes for the data in subfolders of sources.

        Return the mounts that must stay, each with an example of the data among its sources.
        """
        staying = {}
        for mount in application_mounts.of_sources(self.application, service):
            stored = stored_data.of_mount(self.application, service, mount)
            if stored.example:
                staying[mount] = stored.example
            for folder in () if stored.example else stored.folders:
                self._folders[folder] = self._volume(self._relative(folder))
        return staying

    def _find_volumes(self, mounted: Mounted) -> None:
        folders = [one.folder for one in mounted.used if one.folder]
        for folder in (*folders, *mounted.mounted_by_others()):
            self._folders[folder] = self._volume(self._relative(folder))

    def _add(self, mounted: Mounted, added: Mounts) -> None:
        """Add the mounts that keep what a service wrote and read through a mount of sources."""
        for folder, volume in self._folders.items():
            if folder.is_relative_to(mounted.top) and not mounted.is_kept(folder):
                target = mounted.target_of(folder)
                added.written.append(f"{volume}:{target}")
                added.entries.append(f"{volume}:{target}")
                added.reasons.append(f"The volume {volume} keeps the files in {target}.")
        for used in mounted.used:
            is_free = not any(map(used.path.is_relative_to, self._folders))
            if used.use == Use.READ and used.is_certain and is_free and _is_small(used.path):
                source = self._relative(used.path)
                added.entries.append(f"{source.replace('$', '$$')}:{used.target}:ro")
                added.reasons.append(f"The image lacks {source}, so that stays mounted.")

    def _mounts(self, service: Service, added: Mounts) -> Mounts:
        application, result = self.application, Mounts()
        staying = self._staying[service.name]
        dropped = application_mounts.of_sources(application, service, staying)
        if targets := ", ".join(mount.target for mount in dropped):
            result.reasons.append(f"The image has the code, so nothing is mounted at {targets}.")
        for entry in as_list(service.body.get("volumes")):
            mount, written = mount_of(entry), application.as_written(service, entry)
            if mount in dropped:
                continue
            if application_mounts.is_unused_project(application, service, mount, self.root):
                result.reasons.append(f"It has no use for the project at {mount.target}.")
                continue
            new, reasons = self._replaced(service, mount)
            if mount in staying and not new:
                # A clone may lack the data, so the override file records this decision.
                example = self._relative(staying[mount])
                new, reasons = written, [f"It may write to {example}, so {mount.source} stays."]
            (result.entries if new else result.kept).append(new or written)
            result.reasons += reasons
            is_folder = new or _is_written_folder(application, mount)
            if is_folder and mount.kind == "bind" and not mount.read_only:
                result.written.append(new or written)
        result.entries += added.entries
        result.reasons += added.reasons
        result.written += added.written
        return result

    def _replaced(self, service: Service, mount: Volume) -> tuple[str, list[str]]:
        """Return the new entry for a mount that cannot work, or "", and the reasons."""
        place = mount.target + (":ro" if mount.read_only else "")
        source, path = mount.source, self.application.path(mount.source)
        if mount in application_mounts.for_new_postgres(service):
            reason = f"PostgreSQL 18 starts only with {POSTGRES}, not with {mount.target}."
            return f"{mount.source}:{POSTGRES}", [reason]
        if mount.kind == "bind" and (volume := self._folders.get(path)):
            return f"{volume}:{place}", [f"It shares {mount.source} through the volume {volume}."]
        if not (source.startswith("~/") and self._is_home_data(source, path)):
            return "", []
        volume = self._volume(source)
        reason = f"No server has {source}, so {mount.target} is a volume."
        return f"{volume}:{place}", [reason]

    def _is_home_data(self, source: str, path: Path) -> bool:
        """Return whether a service writes to a folder in the home directory."""
        mounts = [
            mount
            for service in self.application.services.values()
            for mount in service.mounts
            if mount.source == source and not mount.read_only
        ]
        is_file = path.is_file() or any(
            not path.is_dir() and posixpath.splitext(mount.target)[1] for mount in mounts
        )
        # An empty volume would silently take the place of the user's keys.
        return bool(mounts) and not (is_file or re.search(r"/\.(?:ssh|aws|kube|gnupg)", source))


def _is_small(path: Path) -> bool:
    """Return whether the nodes can get a file or folder as configs."""
    found = [path, *islice(path.rglob("*"), MOST_CARRIED)]
    try:
        return len(found) <= MOST_CARRIED and all(f.stat().st_size < CONFIG_LIMIT for f in found)
    except OSError:
        return False


def _is_written_folder(application: Application, mount: Volume) -> bool:
    """Return whether a release turns a mount into a volume."""
    path = application.path(mount.source)
    is_folder = path.is_dir() or not (path.exists() or posixpath.splitext(mount.target)[1])
    is_read = READ.fullmatch(mount.target) and not DATA.fullmatch(mount.target)
    is_relative = mount.source.startswith((".", str(application.folder)))
    return is_relative and is_folder and not (is_read or application.folder.is_relative_to(path))
