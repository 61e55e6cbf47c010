# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Replace mounts of files and folders beside the stack file, which do not exist on the nodes.

Files that services read become configs, one for each file. A folder that they write to becomes a
named volume. The caller supplies all file access.
"""

from __future__ import annotations

import hashlib
import posixpath
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Protocol

from ..model.findings import error, notice, warning
from . import compose
from .conversion import StackFile
from .dialect import ADVICE
from .mounts import is_within
from .objects import CONFIG_LIMIT, Content, content_of
from .schema import as_list, as_mapping, source_of

# These limits apply per stack. Managers keep the configs of every recorded release in memory, and
# each task carries the list of its configs.
MOST_FILES, MOST_BYTES = 500, 10 * 2**20
# These container folders count as data, even if the source folder has files.
DATA = re.compile(
    r"/var/(?:lib|opt)/[^/]+|/(?:bitnami|var/log)(?:/[^/]+)?|/var/lib/postgresql/.*"
    r"|.*/(?:[^/]*[-_.]|pg)?(?:backups?|cache|data|db|logs?|storage|uploads)"
)
# Programs only read these container folders, even if the mount lacks :ro.
READ = re.compile(
    r"/(?:etc/(?:apache2|caddy|grafana|haproxy|mysql|nginx|prometheus|ssl)|usr/share/nginx"
    r"|usr/local/(?:apache2|etc))(?:/.*)?|.*(?:\.d|/dashboards|/provisioning)"
)
# Files that only keep a folder in Git.
PLACEHOLDERS = (".gitignore", ".gitkeep", ".keep", ".DS_Store")
# This pattern tells a missing file from a folder that does not exist yet, such as conf.d.
_FILE = re.compile(r".*[^/]\.(?!data$)[a-zA-Z][a-zA-Z0-9]+|.*/(?:\.env|[A-Z][a-z]+file)")
_WRITTEN = re.compile(r".*(?:\.(?:db|log|sqlite3?)|/acme\.json)")
# Programs only read these files: settings of the system, code and certificates.
_ONLY_READ = re.compile(
    r"/etc/.*|.*(?:\.d/[^/]+|/Caddyfile|\.(?:conf|cnf|ini|sh|sql|py|js|rb|html|pem|crt|key|template))"
)
NOT_IMPORTED = "data-not-imported"
# Swarm rejects an empty config, but mounts a template that expands to nothing.
EMPTY = content_of(b'{{""}}', "golang")
ELSEWHERE = "Put it into the image with `build`, or mount the full path of a folder on the nodes."


class Disk(Protocol):
    """File access with paths relative to the stack file. Each method may raise OSError."""

    def kind(self, path: str) -> str:
        """Return "file", "folder", or "" if the path does not exist."""

    def files(self, path: str) -> Iterator[str]:
        """The files at any depth of a folder, relative to it, always in the same order."""

    def read(self, path: str, most: int) -> tuple[bytes, bool]:
        """Return up to `most` bytes of a file, and whether the file is executable."""

    def databases(self, path: str) -> list[str]:
        """The files of databases in a folder, relative to it. A file that is one gives ["."]."""

    def tracked(self, path: str) -> list[str]:
        """The files in a folder that git tracks, relative to it."""


@dataclass(frozen=True)
class _Bind:
    service: str
    entry: Any
    source: str
    target: str
    read_only: bool

    @property
    def shown(self) -> str:
        return self.source if self.source.split("/")[0] in (".", "..") else f"./{self.source}"


class _RejectedError(Exception):
    """A mount cannot be replaced. The arguments are the problem and the remedy."""


def carry(stack: StackFile, disk: Disk, as_compose: bool = False) -> None:
    """Replace the relative mounts of a stack's services, and add a remark for each.

    With `as_compose`, a folder without :ro stays writable, and a missing folder is empty.
    """
    services = as_mapping(stack.document.get("services"))
    by_source: dict[str, list[_Bind]] = {}
    for name, body in services.items():
        for entry in as_list(as_mapping(body).get("volumes")):
            if bind := _relative(name, entry):
                by_source.setdefault(bind.source, []).append(bind)
    carrier = _Carrier(stack, disk, as_compose)
    for binds in by_source.values():
        where = f"service {binds[0].service}"
        try:
            carrier.convert(binds)
        except _RejectedError as problem:
            stack.findings.append(error(where, *problem.args))
        except OSError as problem:
            text = f"the mount {binds[0].shown}:{binds[0].target} cannot be carried to the nodes"
            cause = (
                ": ".join(map(str, filter(None, [problem.filename, problem.strerror]))) or problem
            )
            remedy = (
                "Correct that, or take the mount out. An override file does that with "
                "`volumes: !reset []`, or with `volumes: !override` and the mounts that stay."
            )
            stack.findings.append(error(where, f"{text}: {cause}", remedy))


def _parts(entry: Any) -> tuple[str, str, bool]:
    """Split an entry of `volumes` into (a bind mount's source or "", target, read-only)."""
    if isinstance(entry, Mapping):
        source = str(entry.get("source") or "") if entry.get("type") == "bind" else ""
        target, read_only = str(entry.get("target") or ""), bool(entry.get("read_only"))
    else:
        source, target, options = compose.mount(str(entry))
        source = source if source.startswith(".") or "/" in source else ""
        read_only = "ro" in options.split(",")
    return source, posixpath.normpath(target), read_only


def _relative(service: str, entry: Any) -> _Bind | None:
    """Return a relative bind mount, or None. The lint reports `~` paths and Swarm templates."""
    source, target, read_only = _parts(entry)
    if not source or re.match(r"[/\\~]|[a-zA-Z]:", source) or "{{" in source + target:
        return None
    return _Bind(service, entry, posixpath.normpath(source.replace("\\", "/")), target, read_only)


class _Carrier:
    def __init__(self, stack: StackFile, disk: Disk, as_compose: bool) -> None:
        self.stack, self.disk, self.as_compose = stack, disk, as_compose
        self.services = as_mapping(stack.document.get("services"))
        self.targets = {name: _targets(as_mapping(body)) for name, body in self.services.items()}
        self.volumes: list[str] = []
        self.mounted = self.size = 0

    def convert(self, binds: Sequence[_Bind]) -> None:
        """Replace all mounts of one source path. Raises _RejectedError and OSError."""
        first, writers = binds[0], [one for one in binds if not one.read_only]
        if any(not one.target.startswith("/") or one.target == "/" for one in binds):
            text = f"{first.shown} has no proper place in the container"
            raise _RejectedError(text, "Write a full path other than / as its target.")
        kind = self.disk.kind(first.source)
        if self.as_compose and not (kind or writers or _FILE.fullmatch(first.target)):
            self._as_volume(binds, filled=False)
            text = f"{first.shown} is not beside the stack file, so none of its files arrive"
            self._warn(first, text, "Put it there, or take the mount out.")
            return
        if not kind and (not writers or _FILE.fullmatch(writers[0].target)):
            text = f"it mounts {first.shown}, which is not beside the stack file"
            raise _RejectedError(text, "Put it there, or correct the path.")
        if kind != "file" and writers:
            known = any(DATA.fullmatch(one.target) for one in writers)
            try:
                filled = bool(kind) and self._is_filled(first.source)
            except OSError:
                if not known:
                    raise
                filled = True  # a database that ran on the controller left an unreadable folder
            if known or not filled:
                self._as_volume(binds, filled or self._has_tracked_folders(first.source))
                return
            if not all(READ.fullmatch(one.target) for one in writers):
                if self.as_compose:
                    self._as_writable(binds)
                    return
                if self.disk.databases(first.source):
                    self._as_volume(binds, filled)
                    return
                where, text = f"service {writers[0].service}", f"{first.shown} becomes read-only"
                remedy = f"Add :ro if the service only reads it. {ADVICE}"
                self.stack.remarks.append(warning(where, text, remedy, "compose-meaning"))
        for bind in binds:
            if kind == "file":
                self._file(bind)
            else:
                self._folder(bind)

    def _is_filled(self, folder: str) -> bool:
        files = self.disk.files(folder)
        proper = (one for one in files if posixpath.basename(one) not in PLACEHOLDERS)
        return any(self.disk.read(f"{folder}/{one}", 1)[0] for one in proper)

    def _has_tracked_folders(self, folder: str) -> bool:
        """Return whether git keeps empty files or subfolders there, which a service may expect."""
        return self.disk.kind(folder) == "folder" and bool(self.disk.tracked(folder))

    def _as_volume(self, binds: Sequence[_Bind], filled: bool) -> None:
        """With `filled`, a first release gives the volume the folder's content, or asks."""
        first = binds[0]
        words = re.findall(r"[a-zA-Z0-9_]+", first.source.replace("..", "up"))
        name = "-".join(("dir", *words))
        defined = as_mapping(self.stack.document.get("volumes"))
        if name in defined:
            text = f"{first.shown} would become the volume {name}, which the stack has already"
            raise _RejectedError(text, "Rename the folder, or mount a named volume in its place.")
        self.stack.document["volumes"] = {**defined, name: {}}
        for bind in binds:
            mount = {"type": "volume", "source": name, "target": bind.target}
            self._replace(bind, {**mount, "read_only": True} if bind.read_only else mount)
        text = f"{first.shown} is data, and becomes the volume {name}"
        where = f"service {first.service}"
        self.stack.remarks.append(notice(where, text, "bind-data"))
        if filled:
            self.stack.data_folders[name] = first.source
            text = (
                f"{first.shown} has files. The first release with {name} copies those that git "
                "tracks, and asks whether to import a database or other files"
            )
            self.stack.remarks.append(notice(where, text, NOT_IMPORTED))
        for other in self.volumes:
            if is_within(other, first.source) or is_within(first.source, other):
                text = f"{first.shown} and ./{other} become two volumes that share no files"
                self._warn(first, text, "Mount the same folder in both places if they must.")
        self.volumes.append(first.source)

    def _file(self, bind: _Bind) -> None:
        content = self._config(bind, bind.source, bind.target)
        self._replace(bind)
        text = f"{bind.shown} is carried to the nodes as a read-only config"
        where = f"service {bind.service}"
        if not bind.read_only and self.disk.databases(bind.source):
            remedy = (
                "Add :ro if the service only reads it. Otherwise move it into a folder named data, "
                "and mount that folder."
            )
            text = f"{bind.shown} is a database, and would be a read-only config on the nodes"
            self.stack.remarks.append(error(where, text, remedy, "mount-data"))
        elif not bind.read_only and (content == EMPTY or self._may_write(bind)):
            self._warn(bind, text, f"Add :ro if the service only reads it. {self._writable(bind)}")
        else:
            self.stack.remarks.append(notice(where, text, "bind-carried"))

    def _writable(self, bind: _Bind) -> str:
        """Return how to keep a written file. A volume at its folder could hide the image's code."""
        if _WRITTEN.fullmatch(bind.target):  # journals and rotated logs lie beside such a file
            return "Otherwise point the service to a folder without code, and mount a volume there."
        name = posixpath.basename(bind.target)
        folder = "${COMPOSE_PROJECT_NAME}" if self.as_compose else "STACK"
        file = "the override file" if self.as_compose else "the stack file"
        return (
            f"Otherwise put production's copy on the server as /srv/STACK/{name}, writable for the "
            f"service's user, and mount `/srv/{folder}/{name}:{bind.target}` in {file}. Releases "
            "keep that file, and backups include it."
        )

    def _may_write(self, bind: _Bind) -> bool:
        """Return whether a service may write to a file that it mounts without :ro."""
        body = self.services[bind.service]
        words = [*as_list(body.get("entrypoint")), *as_list(body.get("command"))]
        name = re.escape(posixpath.basename(bind.target))
        writing = rf"(?:>|\b(?:tee|sed -i)\b[^;&|\n]*) *[^\s;&|]*{name}(?![\w.])"
        if _WRITTEN.fullmatch(bind.target) or re.search(writing, " ".join(map(str, words))):
            return True
        return not (READ.fullmatch(bind.target) or _ONLY_READ.fullmatch(bind.target))

    def _as_writable(self, binds: Sequence[_Bind]) -> None:
        """Mount a volume for what the services write, and the folder's files inside it.

        Beside a database that git does not track, only the tracked files are carried.
        """
        source = binds[0].source
        databases = self.disk.databases(source)
        tracked = self.disk.tracked(source) if databases else []
        is_data = not set(databases) <= set(tracked)
        self._as_volume(binds, filled=is_data)
        for bind in binds:
            self._files(bind, tracked if is_data else None)
        if is_data and not tracked:
            return
        text = f"can add files to {binds[0].shown}, but cannot change or remove the carried ones"
        remedy = "Add :ro if it only reads; copy files that it must change into the volume instead."
        self._warn(binds[0], text, remedy)

    def _files(self, bind: _Bind, only: Sequence[str] | None = None) -> None:
        others = self.targets[bind.service] - {bind.target}
        inner = [one for one in others if is_within(one, bind.target)]
        for file in self.disk.files(bind.source) if only is None else only:
            target = f"{bind.target}/{file}"
            if not any(is_within(target, one) for one in inner):
                self._config(bind, posixpath.normpath(f"{bind.source}/{file}"), target)

    def _folder(self, bind: _Bind) -> None:
        self._files(bind)
        # A read-only tmpfs hides the image's files like a bind mount, and loses no write silently.
        self._replace(bind, {"type": "tmpfs", "target": bind.target, "read_only": True})
        text = f"{bind.shown} is carried to the nodes as read-only configs"
        text += "" if bind.read_only else "; if the service writes there, mount a volume instead"
        self.stack.remarks.append(notice(f"service {bind.service}", text, "bind-carried"))

    def _config(self, bind: _Bind, path: str, target: str) -> Content:
        data, executable = self.disk.read(path, CONFIG_LIMIT)
        if len(data) >= CONFIG_LIMIT:
            text = f"{path} is too large to be carried: Swarm takes less than {CONFIG_LIMIT} bytes"
            raise _RejectedError(text, ELSEWHERE)
        stem = re.sub(r"[^a-z0-9]", "", posixpath.basename(path).lower())[:12] or "file"
        name = f"{stem}-{hashlib.sha256(path.encode()).hexdigest()[:10]}"
        self.mounted += 1
        self.size += 0 if name in self.stack.configs else len(data)
        if self.mounted > MOST_FILES or self.size > MOST_BYTES:
            text = f"with {bind.shown} the stack carries more than {MOST_FILES} files or "
            raise _RejectedError(f"{text}{MOST_BYTES // 2**20} MiB to the nodes", ELSEWHERE)
        content = self.stack.configs[name] = content_of(data) if data else EMPTY
        document, body = self.stack.document, self.services[bind.service]
        document["configs"] = {**as_mapping(document.get("configs")), name: {"file": path}}
        mount = {"source": name, "target": target, **({"mode": 0o555} if executable else {})}
        body["configs"] = [*as_list(body.get("configs")), mount]
        return content

    def _replace(self, bind: _Bind, *entries: Mapping[str, Any]) -> None:
        body = self.services[bind.service]
        at = body["volumes"].index(bind.entry)
        body["volumes"][at : at + 1] = entries
        if not body["volumes"]:
            del body["volumes"]

    def _warn(self, bind: _Bind, text: str, remedy: str) -> None:
        self.stack.remarks.append(warning(f"service {bind.service}", text, remedy, "bind-written"))


def _targets(body: Mapping[str, Any]) -> set[str]:
    """Return the targets of a service's mounts, configs and secrets, which hide other files."""
    found = {_parts(use)[1] for use in as_list(body.get("volumes"))}
    for section, folder in (("configs", "/"), ("secrets", "/run/secrets")):
        for use in as_list(body.get(section)):
            found.add(posixpath.join(folder, str(as_mapping(use).get("target") or source_of(use))))
    return found
