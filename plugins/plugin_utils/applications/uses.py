# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find what an application stores, reads and shares through a mount of its sources."""

import os
import posixpath
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from enum import Enum, auto
from fnmatch import fnmatch
from functools import cached_property
from pathlib import Path

from ...module_utils.stackfile.compose import Volume
from ...module_utils.stackfile.mounts import is_within
from .development import commands_of, named_files
from .kinds import is_database
from .model import Application, Service
from .sources import CODE, PASSED_OVER, Sources, head_of

# A module's name, such as django.db.backends.sqlite3, has more dots than a file's.
_DATABASE = r"(?<![\w./-])(?:[\w./-]*/)?[\w-]+(?:\.(?!backends)[\w-]+)?\.(?:sqlite3?|db3?|duckdb)"
_HEADERS = re.compile(rb"SQLite format 3\0|.{8}DUCK", re.DOTALL)
_SERVER = re.compile(r"(?i)postgres|\bpg\b|psycopg|mysql|mariadb|mongo|mssql|DATABASE_UR[LI]")
_UPLOADS = re.compile(r"(?i)(?:.*[-_])?(?:upload(?:s|ed)?|attachments)(?:[-_].*)?")
_DATA = re.compile(r"(?i)(?:.*[-_])?(?:media(?:files)?|data|storage|instance|files|db)")
_FOLDER_SETTING = (
    r"(?:\w*_)?(?:UPLOAD|MEDIA|STORAGE|DATA|FILES|ATTACHMENT)\w*?"
    r"(?:DIR(?:ECTORY)?|PATH|ROOT|FOLDER|LOCATION|DEST)"
)
# A path in code is a chain of quoted parts, such as BASE_DIR / "data" / "db.sqlite3".
_PART = r"[\"'][\w./:-]+[\"']"
_CHAIN = re.compile(rf"(?:(\w+)(?:\(\))?\)? *[/,+] *)?({_PART}(?: *[/,] *{_PART})*)")
_NAMES_FOLDER = re.compile(rf"(?i)\b{_FOLDER_SETTING}[\"'\]]* *[=:]|\bmulter\(")
_MAKES_FOLDER = re.compile(r"\b(?:makedirs|[Mm]kdir(?:Sync|All|_p)?)\(")
_WRITES = re.compile(
    r"\b(?:[Ww]riteFile(?:Sync)?|appendFile(?:Sync)?|createWriteStream|file_put_contents"
    r"|File\.write)\(|\bf?open\((?=.*, *(?:mode *= *)?[\"'][wa][bt+]*[\"'])"
)
_HINTS = re.compile(
    r"\.(?:sqlite|db|duckdb)|open\(|[Ww]rite|appendFile|put_contents|[Mm]kdir|makedirs|multer"
    r"|UPLOAD|MEDIA|STORAGE|DATA|FILES|ATTACHMENT|(?:upload|media|storage|data)s?_?[DdPpFf]"
)
_TOP = re.compile(r"(?i)|__dirname|(?:get)?cwd|(?:base|root|project|app)_?(?:dir|path|root)?")
_DISPOSABLE = re.compile(r".*\.(?:log|pid|lock|tmp|sock|pyc|map)|.*-(?:wal|shm|journal)")
_FOR_DEVELOPERS = re.compile(
    r"(?i).*dockerfile.*|.*compose.*\.ya?ml|readme.*|licen[cs]e.*|makefile|.*\.md|.*[-.]lock.*"
)
# Frameworks read these folders without naming them.
_BY_CONVENTION = ("templates", "views", "static", "public", "locale", "locales", "migrations")
_BUILDS = re.compile(
    r"\b(?:webpack|esbuild|rollup|parcel|tailwindcss|sass|postcss|gulp|collectstatic|vite build)\b"
    r"|\b(?:npm|yarn|pnpm|bun)(?: run)? (?:build|watch)|\btsc\b.* -(?:w|-watch)\b"
)
_OUTPUT = re.compile(r"\s(?:-o|--out(?:put|file|dir|Dir|put-path)?)[= ]([\w./-]+)")


class Use(Enum):
    DATABASE = auto()
    FOLDER = auto()  # the application writes files into it
    WRITTEN = auto()  # a file or folder that it writes, and that no volume can replace
    SHARED = auto()  # the same, for another service
    READ = auto()  # the image lacks it


@dataclass(frozen=True)
class Used:
    """A path on the laptop, and its place in the container.

    `folder` is where a volume can keep it without hiding sources, if there is such a place.
    """

    use: Use
    path: Path
    target: str
    is_certain: bool = False
    folder: Path | None = None


class Mounted:
    """One folder of sources, as `service` sees it. `others` are the services that share it."""

    def __init__(
        self,
        application: Application,
        service: Service,
        mount: Volume,
        sources: Sources,
        others: Sequence[Service],
    ) -> None:
        self.application, self.service, self.sources = application, service, sources
        self.top, self.target = sources.folder, posixpath.normpath(mount.target)
        self.others = others
        self._in_image: dict[Path, bool] = {}
        self.working = posixpath.normpath(service.body.get("working_dir") or service.built.folder)
        self.recipe = application.text(service.dockerfile) if service.dockerfile else ""
        self.steps = " ".join(
            re.findall(r"(?im)^\s*(?:RUN|COPY +--from)\b(?:.*\\\r?\n)*.*", self.recipe)
        )
        # A folder that the service still mounts keeps its files.
        self.kept = [one.target for one in service.mounts if one != mount]
        self.kept += service.built.volumes

    def target_of(self, path: Path) -> str:
        return posixpath.normpath(posixpath.join(self.target, os.path.relpath(path, self.top)))

    def _path_of(self, target: str) -> Path | None:
        target = posixpath.normpath(posixpath.join(self.working, target))
        is_inside = is_within(target, self.target)
        return self.top / posixpath.relpath(target, self.target) if is_inside else None

    def is_kept(self, path: Path) -> bool:
        target = self.target_of(path)
        return any(is_within(target, one) and is_within(one, self.target) for one in self.kept)

    @cached_property
    def used(self) -> list[Used]:
        """What only the mount kept or supplied. The first use of a path counts."""
        found: dict[Path, Used] = {}
        for one in (*self._databases(), *self._folders(), *self._written(), *self._read()):
            is_covered = any(
                one.path.is_relative_to(other.folder) for other in found.values() if other.folder
            )
            if one.path != self.top and not (is_covered or self.is_kept(one.path)):
                found.setdefault(one.path, one)
        return list(found.values())

    def mounted_by_others(self) -> Iterator[Path]:
        """Yield the folders without sources that this service names, and that another mounts."""
        for other in self.application.services.values():
            for mount in other.mounts if other.name != self.service.name else ():
                path = self.application.path(mount.source)
                is_folder = mount.kind == "bind" and not (path.suffix or is_database(other))
                is_free = is_folder and self._as_volume(path) and not self.is_kept(path)
                if is_free and self.sources.naming(path.name):
                    yield path

    def _used(self, use: Use, path: Path, is_certain: bool, folder: Path | None = None) -> Used:
        return Used(use, path, self.target_of(path), is_certain, folder)

    def _as_volume(self, folder: Path, is_data: bool = False) -> Path | None:
        """Return a folder if a volume there hides no source. `is_data` allows files from git."""
        if folder == self.top or not folder.is_relative_to(self.top) or folder.is_file():
            return None
        authored = [f for f in self.sources.authored_in(folder) if not _is_database_file(f)]
        has_code = any(file in self.sources.texts or file.suffix == ".sql" for file in authored)
        return None if has_code or (authored and not is_data) else folder

    @cached_property
    def _lines(self) -> list[tuple[Path, str]]:
        """The lines of code that may name a path, unless a variable replaces their value."""
        given = self.service.environment.keys() | self.service.built.variables.keys()
        return [
            (file, line)
            for file, line in self.sources.lines(_HINTS)
            if given.isdisjoint(re.findall(r"(?i:env)\w*(?:\.\w+)?\W{1,3}([A-Z][A-Z_\d]+)", line))
        ]

    def _in_code(self, file: Path, text: str) -> tuple[Path | None, bool]:
        """Return the first path in a piece of code, and whether its start is known."""
        for chain in _CHAIN.finditer(text):
            parts = [one for one in re.findall(r"[\"']([^\"']+)", chain[2]) if one.strip("/, ")]
            parts = [p for p in parts if not re.fullmatch(r"[A-Z_\d]+|[rwa][bt]?|utf-?8", p)]
            if not parts or re.match(r"(?!sqlite|file)\w+://", parts[0]):
                continue
            name, base = _without_scheme("/".join(parts)), chain[1] or ""
            if name.startswith("/") and not base:
                return self._path_of(name), True
            above = [one for one in file.parents if one.is_relative_to(self.top)]
            starts = [one for one in above if (one / name.lstrip("/")).exists()]
            if base == "__dirname":
                starts = above
            elif base:
                starts += [one for one in above if (one / "manage.py").is_file()]
            start = starts[0] if starts else self._path_of(".") or self.top
            path = Path(os.path.normpath(start / name.lstrip("/")))
            return path if path.is_relative_to(self.top) else None, bool(_TOP.fullmatch(base))
        return None, False

    def _databases(self) -> Iterator[Used]:
        existing = list(filter(_is_database_file, self.sources.files))
        settings = {**self.service.built.variables, **self.service.environment}
        named = [
            found[0]
            for name, value in settings.items()
            if "HOST" not in name and "TEST" not in name
            if not re.match(r"(?!sqlite|file)[\w+]+://", value)
            if (found := re.search(rf"{_DATABASE}(?![\w./:-])", _without_scheme(value)))
        ]
        paths: dict[Path, bool] = {}
        for name in named:
            # Some drivers read sqlite:///data/a.db as a full path, and others as a relative one.
            is_full = any(is_within(f"/{name}", one) for one in (self.target, *self.kept))
            if path := self._path_of(f"/{name}" if is_full else name):
                paths[path if name.startswith("/") or is_full else _same(path, existing)] = True
        if not named:  # a variable replaces the default in the code
            paths = self._default_databases(existing, settings)
        for path, is_certain in paths.items():
            folder = self._as_volume(path.parent, bool(_DATA.fullmatch(path.parent.name)))
            yield self._used(Use.DATABASE, path, is_certain, folder)

    def _default_databases(
        self, existing: Sequence[Path], settings: dict[str, str]
    ) -> dict[Path, bool]:
        """Return the files in the code and on the disk, and whether each is certainly in use."""
        services = self.application.services.values()
        offered = " ".join([*(one.program for one in services), *settings, *settings.values()])
        texts = self.sources.texts.values()
        has_server = _SERVER.search(offered) and any(map(_SERVER.search, texts))
        is_moved = any(is_within(value, one) for value in settings.values() for one in self.kept)
        paths = {}
        for file, line in self._lines:
            line = re.sub(rf"^\s*database: *({_DATABASE})\s*$", r"'\1'", line)
            chains = (one[0] for one in _CHAIN.finditer(line))
            for chain in (one for one in chains if re.search(rf"{_DATABASE}[\"']", one)):
                path, is_known = self._in_code(file, chain)
                # A module such as "django.db" has the same form as a file.
                is_named = re.search(r"(?i)sqlite|duckdb|database|db_?(?:path|file|name)|/", line)
                is_file = is_named and not re.search(r"\b(?:import|require|from)\b", line)
                if path and is_file and not (has_server or re.search("test|develop", path.name)):
                    paths[_same(path, existing)] = is_known or not is_moved
                elif is_file and not path:
                    is_moved = True
        is_moved |= any(map(self.is_kept, paths))
        for file in () if is_moved else existing:
            if not re.search("test", file.name) and (not has_server or head_of(file, 1)):
                paths.setdefault(file, not has_server)
        return {path: is_certain for path, is_certain in paths.items() if is_certain or has_server}

    def _folders(self) -> Iterator[Used]:
        settings = {**self.service.built.variables, **self.service.environment}
        named = [
            (self._path_of(value), name)
            for name, value in settings.items()
            if re.fullmatch(_FOLDER_SETTING, name) and re.fullmatch(r"[\w./-]+", value)
        ]
        for file, line in self._lines:
            if found := _NAMES_FOLDER.search(line) or _MAKES_FOLDER.search(line):
                path, is_known = self._in_code(file, line[found.end() :])
                named += [(path, found[0])] if is_known else []
        for path, name in named:
            if not path or path.suffix or self._is_passed_over(path):
                continue
            is_data = bool(re.search("(?i)upload|media|attachment|multer", name))
            if folder := self._as_volume(path, is_data):
                yield self._used(Use.FOLDER, path, True, folder)
            elif is_data:
                yield self._used(Use.WRITTEN, path, False)
        for path in self.sources.folders:
            is_data = bool(_UPLOADS.fullmatch(path.name))
            # Git keeps a folder without files only so that the application can write there.
            is_used = is_data or bool(_DATA.fullmatch(path.name))
            if _is_placeholder(path) and (self.others or not self.is_built(path)):
                is_used = is_used or bool(self.sources.naming(path.name))
            if is_used and (folder := self._as_volume(path, is_data)):
                yield self._used(Use.FOLDER, path, False, folder)

    def _is_passed_over(self, path: Path) -> bool:
        parts = path.relative_to(self.top).parts
        return any(map(PASSED_OVER.fullmatch, parts)) or bool(_DISPOSABLE.fullmatch(path.name))

    def _written(self) -> Iterator[Used]:
        started = {one.name: named_files(one) for one in (self.service, *self.others)}
        for file, line in self._lines:
            found = _WRITES.search(line)
            path, is_known = self._in_code(file, line[found.end() :]) if found else (None, False)
            if not (path and is_known) or _DISPOSABLE.fullmatch(path.name):
                continue
            writers = [name for name, files in started.items() if file in files]
            readers = set(self.sources.naming(path.name)) - {file}
            if 0 < len(writers) < len(started) and readers:
                yield from [] if file.name in self.steps else [self._shared(path)]
            elif not self._is_passed_over(path) and (writers or path.exists() or _is_served(file)):
                is_certain = path.is_file() and (bool(writers) or self.sources.is_ignored(path))
                folder = self._as_volume(path.parent, bool(_DATA.fullmatch(path.parent.name)))
                yield self._used(Use.WRITTEN, path, is_certain, folder)
        for one in (self.service, *self.others) if self.others else ():
            for name in _OUTPUT.findall(self.building(one)):
                if (path := self._path_of(name)) and name not in self.steps:
                    yield self._shared(path)
        for path in self.sources.folders:
            # Git ignores what an application writes. The image has the laptop's copy, if any.
            is_own = self.sources.is_ignored(path) and not self.sources.is_ignored(path.parent)
            if is_own and self._is_named(path) and not self.is_built(path):
                yield self._used(Use.WRITTEN, path, False)

    def _shared(self, path: Path) -> Used:
        folder = self._as_volume(path.parent if path.suffix else path)
        return self._used(Use.SHARED, path, True, folder)

    def building(self, service: Service) -> str:
        """Return a service's commands if they build files for others, or else ""."""
        if service.ports or service.body.get("expose"):
            return ""
        text = " ".join(line for _place, line in commands_of(self.application, service))
        return text if _BUILDS.search(text) else ""

    def _is_named(self, path: Path) -> bool:
        words = " ".join([self.service.command, *self.service.environment.values()])
        is_given = re.search(rf"(?<![\w.-]){re.escape(path.name)}(?![\w.-])", words)
        readers = (one for one in self.sources.naming(path.name) if not one.is_relative_to(path))
        return bool(is_given and path.suffix) or any(map(self._is_in_image, readers))

    def is_built(self, path: Path) -> bool:
        return path.name in self.steps or path.name.startswith(("static", "assets", "public"))

    def _is_in_image(self, path: Path) -> bool:
        if path not in self._in_image:
            self._in_image[path] = self._is_copied(self._in_context(path))
        return self._in_image[path]

    def _is_copied(self, name: str) -> bool:
        is_copied = any(
            one == "." or is_within(name, one) or is_within(one, name) or fnmatch(name, f"{one}*")
            for one in self.service.built.sources
        )
        return is_copied and not self.application.is_left_out(self.service, name)

    def _is_imported(self, path: Path) -> bool:
        name = re.escape(path.stem)
        pattern = re.compile(rf"(?m)^\s*(?:from|import) +\.?{name}\b|[\"']\.\.?/{name}[\"'/]")
        texts = (text for f, text in self.sources.texts.items() if self._is_in_image(f))
        is_module = path.is_dir() or CODE.fullmatch(path.name)
        return bool(is_module) and any(path.stem in one and pattern.search(one) for one in texts)

    def _read(self) -> Iterator[Used]:
        dotenv = self.top / ".env"
        if dotenv in self.service.mounted_files and dotenv not in self.service.env_files:
            known = " ".join(self.application.project.texts.values())
            if any(name not in known for name in self.application.pairs_in(dotenv, {})):
                yield self._used(Use.READ, dotenv, True)
        for path in (*self.sources.folders, *self.sources.files):
            is_first = path.parent == self.top or self._is_in_image(path.parent)
            if not is_first or self._is_in_image(path) or path.name in self.steps:
                continue
            if _FOR_DEVELOPERS.fullmatch(path.name) or _DISPOSABLE.fullmatch(path.name):
                continue
            is_excluded = self.application.is_left_out(self.service, self._in_context(path))
            if is_excluded and path.is_dir() and self.is_built(path):
                continue
            is_usual = path.name in _BY_CONVENTION and not is_excluded
            if not _is_database_file(path) and (
                is_usual or self._is_named(path) or self._is_imported(path)
            ):
                yield self._used(Use.READ, path, not (is_excluded and path.is_dir()))

    def _in_context(self, path: Path) -> str:
        return os.path.relpath(path, self.service.context or self.top)


def is_disposable(file: Path) -> bool:
    return bool(_DISPOSABLE.fullmatch(file.name))


def may_be_data(folder: Path) -> bool:
    """Return whether a folder has a name that is usual for data."""
    return bool(_UPLOADS.fullmatch(folder.name) or _DATA.fullmatch(folder.name))


def _without_scheme(text: str) -> str:
    return re.sub(r"^(?:jdbc:)?(?:sqlite[\w+]*:(?:///?)?|file:(?://)?)", "", text)


def _is_database_file(file: Path) -> bool:
    if re.fullmatch(r".*\.(?:sqlite3?|duckdb)", file.name):
        return True
    may_be = file.suffix in ("", ".db", ".db3", ".dat", ".data", ".s3db", ".sl3")
    return may_be and bool(_HEADERS.match(head_of(file, 16)))


def _same(path: Path, existing: Sequence[Path]) -> Path:
    """Return the database with a path's name: a driver may start a relative path elsewhere."""
    found = [one for one in existing if one.name == path.name]
    return found[0] if found and not path.exists() and path.parent in found[0].parents else path


def _is_placeholder(folder: Path) -> bool:
    return any((folder / name).is_file() for name in (".gitkeep", ".keep"))


def _is_served(file: Path) -> bool:
    """Return whether a file of code may run in the server, unlike a developer's script."""
    return not re.search(r"(?i)^(?:scripts?|tools?|bin|commands)$", file.parent.name) and not (
        re.match(r"(?i)setup|gen|build|seed|gulp|.*\.config\.", file.name)
    )
