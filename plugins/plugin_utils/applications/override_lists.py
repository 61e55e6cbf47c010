# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide which mounts a service has on a server, from the user's files and the override file.

Only the mounts for development are left out. Until version 1.2, `init` left them out with a list
that replaces the user's, so such a list also lacks every later mount.
"""

import json
import posixpath
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ...module_utils.dialect.includes import Project
from ...module_utils.engine import git_command
from ...module_utils.model.findings import Finding, error, notice
from ...module_utils.stackfile import yaml_parser
from ...module_utils.stackfile.compose import Volume
from ...module_utils.stackfile.mounts import is_within
from ...module_utils.stackfile.relative_mounts import ELSEWHERE
from ...module_utils.stackfile.schema import as_list, as_mapping
from . import development_setup, mounts
from .model import Application, Service, mount_of

RULE = "volume-overridden"
# `init` ends its comment on a list that only adds mounts with this sentence.
OTHERS_STAY = "Its other mounts stay."
_INIT_COMMENT = re.compile(
    r"# (?:The image (?:has the code|lacks)|It has no use for|PostgreSQL 18 starts|It shares"
    r"|No server has|The volume dir-).*"
)
_INIT_LIST = re.compile(r'volumes: (?:(?P<reset>!reset \[\])|!override \[["{].*\])')


@dataclass
class ServerMounts:
    """A service's entries of `volumes` on a server, with their variables.

    `added` and `doubtful` are the user's mounts that a replacing list lacks, and only `added`
    arrive. `folders` has the local folder that each of the override file's volumes replaces.
    """

    entries: list[Any] = field(default_factory=list)
    added: list[Any] = field(default_factory=list)
    doubtful: list[Any] = field(default_factory=list)
    folders: dict[str, Path] = field(default_factory=dict)


class OverrideLists:
    """`before` has the user's files, and `project` also the file `override`.

    `home` is the stack's folder. With `as_listed`, a replacing list gets no further mount.
    """

    def __init__(
        self, before: Application, project: Project, override: Path, home: Path, as_listed: bool
    ) -> None:
        self._before, self._project, self._override = before, project, override
        self._home, self._as_listed = home, as_listed
        self._bodies = as_mapping(project.documents[str(override)].get("services"))
        self.services = {name: self._decide(service) for name, service in before.services.items()}

    def apply(self) -> None:
        """Give the project's override file each service's whole list."""
        bodies = dict(self._bodies)
        for name, decided in self.services.items():
            if self._before.services[name].mounts and self._is_readable(name):
                bodies[name] = {**as_mapping(bodies.get(name)), "volumes": decided.entries}
                self._project.replaced[str(self._override)].append(("services", name, "volumes"))
        self._project.documents[str(self._override)]["services"] = bodies

    def findings(self, after: Application) -> Iterator[Finding]:
        for name in sorted(self.services.keys() & after.services.keys()):
            place = after.place(after.services[name], "volumes")
            for entry in self.services[name].added:
                text = f"{name} also mounts {json.dumps(entry)}, which this list lacks"
                yield notice(place, text, RULE)
            for entry in self.services[name].doubtful:
                text = f"this list replaces the volumes of {name}, and lacks one of its mounts"
                remedy = (
                    f"Add {json.dumps(entry)} to it. If the server must not have that mount, "
                    f"list {RULE} under lint.ignore in definition.yml."
                )
                yield error(place, text, remedy, RULE)

    def explained(self, findings: Sequence[Finding]) -> list[Finding]:
        """Return the errors of mounts that cannot be carried, with what the Dockerfiles add."""
        by_place = {f"service {name}": name for name in self.services}
        result = []
        for found in findings:
            name = by_place.get(found.where) if found.remedy == ELSEWHERE else None
            result += (self._large_mounts(name) if name else []) or [found]
        return list(self._project_mounts()) or list(dict.fromkeys(result))

    def _project_mounts(self) -> Iterator[Finding]:
        """Report the mounts of the whole project that would reach a server."""
        for name, service in self._before.services.items():
            entries = self.services[name].entries
            yield from development_setup.check_project(self._before, service, entries, self._home)

    def _large_mounts(self, service: str) -> list[Finding]:
        """Report a service's mounts that are too large, although its image has their files."""
        before = self._before
        entries = before.interpolation.fill(
            self.services[service].entries, before.values, escape=False
        )
        found = (
            mounts.check_large(before, before.services[service], mount_of(one)) for one in entries
        )
        return list(filter(None, found))

    def _is_readable(self, name: str) -> bool:
        """Return whether the override file keeps a service, and has no invalid value for it."""
        body = self._bodies.get(name) or {}
        if not isinstance(body, Mapping) or not isinstance(body.get("volumes") or [], list):
            return False
        return not (self._is_replaced("services") or self._is_replaced("services", name))

    def _is_replaced(self, *path: str) -> bool:
        return path in self._project.replaced[str(self._override)]

    def _decide(self, service: Service) -> ServerMounts:
        before, result = self._before, ServerMounts()
        if not self._is_readable(service.name):
            return result
        listed = {}
        for entry in as_list(as_mapping(self._bodies.get(service.name)).get("volumes")):
            mount = mount_of(before.interpolation.fill(entry, before.values, escape=False))
            listed[_target(mount)] = entry
            if folder := _replaced_folder(before, service, mount):
                result.folders[mount.source] = folder
        left_out = mounts.for_development(before, service, self._home, listed)
        users = {
            mount: before.as_written(service, entry)
            for entry in as_list(service.body.get("volumes"))
            if (mount := mount_of(entry)) not in left_out
        }
        if not self._is_replaced("services", service.name, "volumes"):
            by_target = {_target(mount): entry for mount, entry in users.items()}
            result.entries = list((by_target | listed).values())
            return result
        comment, is_reset = self._written_by_init(service.name)
        for mount, entry in users.items():
            is_project = mount.kind == "bind" and mounts.holds_project(before, mount, before.folder)
            is_laptops = is_project or (mount.read_only and mount.source.startswith("~"))
            if _target(mount) in listed or is_laptops or _is_named(comment, mount):
                continue
            is_later = comment and not self._as_listed and (is_reset or self._is_later(mount))
            (result.added if is_later else result.doubtful).append(entry)
        result.entries = [*listed.values(), *result.added]
        return result

    def _written_by_init(self, name: str) -> tuple[str, bool]:
        """Return the comment on a list in the form of `init` or "", and whether it is empty."""
        text = self._project.texts[str(self._override)]
        lines = [line.strip() for line in text.split("\n")]
        number = _list_line(text, name)
        if number < 2:
            return "", False
        comment, listed = lines[number - 2], _INIT_LIST.fullmatch(lines[number - 1])
        if listed and _INIT_COMMENT.fullmatch(comment) and OTHERS_STAY not in comment:
            return comment, bool(listed["reset"])
        return "", False

    def _is_later(self, mount: Volume) -> bool:
        """Return whether a mount is newer than the list of `init`, which had all others.

        Without git's history, only a mount that stores data arrives. It gives no access to a node.
        """
        if (first := _first_texts(self._before, self._override)) is not None:
            return not re.search(rf"{re.escape(_target(mount))}/?(?![\w./-])", first)
        if mount.kind == "volume":
            return bool(mount.source)
        is_file = self._before.path(mount.source).is_file()
        return mount.source.startswith(".") and not (mount.read_only or is_file)


def _target(mount: Volume) -> str:
    return posixpath.normpath(mount.target)


def _is_named(comment: str, mount: Volume) -> bool:
    """Return whether the comment of `init` says that it has left a mount out."""
    targets = re.search(r"nothing is mounted at (.*?)\.(?: |$)", comment)
    return bool(targets and mount.target in targets[1].split(", "))


def _list_line(text: str, service: str) -> int:
    """Return the number of the line where a service's list of volumes begins, or 0."""
    node = yaml_parser.parse(text)
    for key in ("services", service, "volumes"):
        node = node.value.get(key) if node and isinstance(node.value, dict) else None
    return node.line if node else 0


def _first_texts(before: Application, override: Path) -> str | None:
    """Return the user's files as of the commit that added the override file; None if unknown."""
    folder = override.parent
    if git_command.text(folder, "rev-parse", "--is-shallow-repository") != "false":
        return None
    added = ("log", "-1", "--diff-filter=A", "--format=%H", "--", override.name)
    if not (commit := git_command.text(folder, *added)):
        return None
    texts = []
    for path in map(Path, before.project.texts):
        try:
            texts.append(git_command.output(path.parent, "show", f"{commit}:./{path.name}"))
        except git_command.GitError:
            return None
    return b"\n".join(texts).decode(errors="replace")


def _replaced_folder(before: Application, service: Service, volume: Volume) -> Path | None:
    """Return the local folder that a volume from `init` stands for."""
    if volume.kind != "volume" or not volume.source.startswith("dir-"):
        return None
    above = [mount for mount in service.mounts if is_within(_target(volume), _target(mount))]
    nearest = max(above, key=lambda mount: len(_target(mount)), default=None)
    if not nearest or not nearest.source.startswith((".", "~", str(before.folder))):
        return None
    return before.path(f"{nearest.source}/{posixpath.relpath(volume.target, nearest.target)}")
