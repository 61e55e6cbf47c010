# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An application's services as Compose reads them, with the file and line of each setting."""

import io
import os
import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import lru_cache
from pathlib import Path
from typing import Any

from ...module_utils.dialect import includes
from ...module_utils.dialect.files import Interpolation
from ...module_utils.images.dockerignore import ignore_patterns, is_ignored
from ...module_utils.model.references import image_name
from ...module_utils.stackfile import builds, compose, yaml_parser
from ...module_utils.stackfile.compose import Port, Volume
from ...module_utils.stackfile.dotenv import read_dotenv
from ...module_utils.stackfile.schema import as_list, as_mapping, networks_of, pairs
from ...module_utils.stackfile.values import profiles_of
from ..stackfile.selection import bytes_of, text_of
from . import image
from .image import Image
from .owner_jobs import is_owner_job

_SECTIONS = ("services", "networks", "volumes", "configs")
_NAME = re.compile(r"[ \t]*(?:export +)?([^\s=:#]+) *[=:]")


@dataclass(frozen=True)
class Target:
    """A service, and a port in its container."""

    service: str
    port: int

    def __str__(self) -> str:
        return f"{self.service}:{self.port}"


@dataclass(frozen=True)
class Service:
    """One merged service. `body` is its Compose mapping, with the variables filled in."""

    name: str
    body: Mapping[str, Any]
    environment: Mapping[str, str]
    env_files: Sequence[Path]
    context: Path | None = None
    dockerfile: Path | None = None
    built: Image = field(default_factory=Image)
    arguments: Mapping[str, str] = field(default_factory=dict)
    copied_files: Sequence[Path] = ()  # the env files in its image
    mounted_files: Sequence[Path] = ()  # those that only a mount supplies

    @property
    def program(self) -> str:
        """The last part of the name of its image, or of its build's base image."""
        return image_name(self.built.base or str(self.body.get("image") or ""))

    @property
    def command(self) -> str:
        """The words of the entrypoint and the command, from the file or else the Dockerfile."""
        entrypoint, command = (self.body.get(key) for key in ("entrypoint", "command"))
        if entrypoint is None:
            entrypoint, command = self.built.entrypoint, command or self.built.command
        return " ".join(map(str, [*as_list(entrypoint), *as_list(command)]))

    @property
    def labels(self) -> dict[str, str]:
        given = pairs(as_mapping(self.body.get("deploy")).get("labels"))
        return _texts(pairs(self.body.get("labels")) | given)

    @property
    def ports(self) -> list[Port]:
        return [port for entry in as_list(self.body.get("ports")) for port in ports_of(entry)]

    @property
    def mounts(self) -> list[Volume]:
        return [mount_of(entry) for entry in as_list(self.body.get("volumes"))]

    @property
    def needs(self) -> list[str]:
        links = (str(link).partition(":")[0] for link in as_list(self.body.get("links")))
        return [*networks_of(self.body.get("depends_on")), *links]


def ports_of(entry: Any) -> list[Port]:
    """Parse an entry of `ports`. An invalid one has none, and the lint reports it."""
    try:
        ports = compose.ports_of(entry, "")
    except ValueError:
        return []
    address = str(as_mapping(entry).get("host_ip") or "")
    return [replace(port, address=port.address or address) for port in ports]


def mount_of(entry: Any) -> Volume:
    return compose._volume(entry)


def _texts(values: Mapping[str, Any]) -> dict[str, str]:
    return {
        name: str(value).lower() if isinstance(value, bool) else str(value)
        for name, value in values.items()
        if value is not None
    }


class Application:
    """The services that the profiles select. Raises ValueError if a file cannot be parsed.

    `given` overrides .env, and `planned` has the texts of files that are not written yet.
    """

    def __init__(
        self,
        paths: Sequence[Path],
        given: Mapping[str, str] | None = None,
        planned: Mapping[Path, str] | None = None,
        profiles: Sequence[str] = (),
    ) -> None:
        self.paths, self.planned = list(paths), dict(planned or {})
        self.folder, self.dotenv = paths[0].parent, paths[0].parent / ".env"
        self.check_encoding(self.dotenv)
        self.values = {"PWD": str(self.folder), **self.pairs_in(self.dotenv, given or {})}
        self.values |= given or {}
        self.interpolation = Interpolation()
        names = [str(path) for path in paths]
        self.project = includes.load(names, self.values, self._read, self.interpolation)
        if self.project.findings:
            raise ValueError("\n".join(map(str, self.project.findings)))
        self._written: dict[str, Any] = {}
        self._trees: dict[str, yaml_parser.Node | None] = {}
        self._patterns: dict[Path, Sequence[str]] = {}
        self.document = self._merged()
        active = set(profiles or self.values.get("COMPOSE_PROFILES", "").replace(",", " ").split())
        self.services = {
            name: self._service(name, body)
            for name, body in self.document["services"].items()
            if not (own := profiles_of(body)) or {"*", *own} & active
        }

    def _read(self, path: str) -> str:
        file = Path(path)
        return self.planned[file] if file in self.planned else text_of(file)

    def text(self, path: Path) -> str:
        """Return a file's text for inspection, with bad bytes replaced; "" if it is unreadable."""
        if path in self.planned:
            return self.planned[path]
        with suppress(OSError):
            return bytes_of(path).decode("utf-8-sig", "replace") if path.is_file() else ""
        return ""

    def check_encoding(self, path: Path) -> None:
        """Raise ValueError if a file of values is not UTF-8. The lint reports an unreadable one."""
        try:
            with suppress(OSError):
                if path.is_file():
                    self._read(str(path))
        except UnicodeDecodeError:
            raise ValueError(f"{path}: it is not saved as UTF-8. Save it as UTF-8.") from None

    def path(self, name: object) -> Path:
        return Path(os.path.normpath(self.folder / os.path.expanduser(str(name))))

    def pairs_in(self, path: Path, given: Mapping[str, str]) -> dict[str, str]:
        """Return the variables of an env file; none if it is invalid, which the lint reports."""
        return dict(_pairs(self.text(path), tuple(given.items()), path == self.dotenv))

    def _merged(self) -> dict[str, dict[str, Any]]:
        result: dict[str, dict[str, Any]] = {}
        for path, document in self.project.documents.items():
            includes.forget(result, self.project.replaced.get(path, ()))
            for key in _SECTIONS:
                for name, written in as_mapping(document.get(key)).items():
                    body = self.interpolation.fill(as_mapping(written), self.values, escape=False)
                    before = result.setdefault(key, {}).get(name)
                    result[key][name] = includes.extended("", before, body)
                    for part in ("ports", "volumes", "command"):
                        lists = (as_list(as_mapping(one).get(part)) for one in (body, written))
                        for entry, original in zip(*lists, strict=False):
                            self._written[f"{name} {entry!r}"] = original
        return {key: result.get(key, {}) for key in _SECTIONS}

    def as_written(self, service: Service, entry: Any) -> Any:
        """Return an entry of `ports`, `volumes` or `command` with its variables."""
        return self._written.get(f"{service.name} {entry!r}", compose.escaped(entry))

    def _service(self, name: str, body: Mapping[str, Any]) -> Service:
        entries = as_list(body.get("env_file"))
        files = [self.path(as_mapping(entry).get("path", entry)) for entry in entries]
        environment: dict[str, Any] = {}
        for file in files:
            self.check_encoding(file)
            environment |= self.pairs_in(file, self.values)
        for key, value in pairs(body.get("environment")).items():
            environment[key] = self.values.get(key) if value is None else value
        service = Service(name, body, _texts(environment), files)
        # A worker often runs the image that another service builds.
        builders = (
            other
            for other in (body, *self.document["services"].values())
            if other.get("build") and other.get("image") == body.get("image")
        )
        if is_owner_job(body) or not (builder := next(builders, None)):
            return service
        build = builds.build_of(builder["build"], self.values, {})
        context = self.path(build["context"])
        file = context / build["dockerfile"]
        text = build.get("dockerfile_inline") or self.text(file)
        built = image.read(text, build["target"], build["args"])
        arguments = build["args"] if builder is body else {}
        service = replace(service, context=context, dockerfile=file, built=built)
        dotenv = context / ".env"
        binds = [self.path(mount.source) for mount in service.mounts if mount.kind == "bind"]
        if built.places_of(".env") and not self.is_left_out(service, ".env"):
            service = replace(service, copied_files=[dotenv])
        elif context in binds or dotenv in binds:
            service = replace(service, mounted_files=[dotenv])
        # Many frameworks read the .env beside their code, for what the environment lacks.
        own = self.pairs_in(dotenv, {}) if service.copied_files or service.mounted_files else {}
        return replace(service, environment=own | dict(service.environment), arguments=arguments)

    def is_left_out(self, service: Service, name: str) -> bool:
        """Return whether a service's .dockerignore excludes a path of its context."""
        own = Path(f"{service.dockerfile}.dockerignore")
        if own not in self._patterns:
            shared = (service.context or self.folder) / ".dockerignore"
            self._patterns[own] = ignore_patterns(self.text(own) or self.text(shared))
        with suppress(ValueError):
            return is_ignored(name, self._patterns[own])
        return True

    def written(self, service: Service, key: str) -> Any:
        """Return a service's merged value with its variables, or None."""
        result = None
        for document in self.project.documents.values():
            body = as_mapping(as_mapping(document.get("services")).get(service.name))
            result = includes.extended(key, result, body.get(key))
        return result

    def _nodes(self, *keys: str) -> Iterator[tuple[str, yaml_parser.Node]]:
        """Yield each file's node at a path, the file that wins first. A list has NAME=VALUE."""
        for path in dict.fromkeys([*reversed(self.project.documents), *self.project.texts]):
            if path not in self._trees:
                self._trees[path] = yaml_parser.parse(self.project.texts[path])
            node = self._trees[path]
            for key in keys:
                inner = node.value if node else {}
                if isinstance(inner, list):
                    texts = [one for one in inner if isinstance(one.value, str)]
                    inner = {one.value.partition("=")[0]: one for one in texts}
                node = inner.get(key) if isinstance(inner, dict) else None
            if node:
                yield path, node

    def place(self, service: Service, *keys: str) -> str:
        """Return FILE:LINE of a service's key, or of the service if no file has that key."""
        for path, node in self._nodes("services", service.name, *keys):
            return f"{path}:{node.line}"
        return self.place(service, *keys[:-1]) if keys else str(self.paths[0])

    def place_of_variable(self, service: Service, name: str, is_argument: bool = False) -> str:
        """Return FILE:LINE where a variable of the environment or of the build gets its value."""
        keys = ("build", "args") if is_argument else ("environment",)
        for path, node in self._nodes("services", service.name, *keys, name):
            text = str(node.value).removeprefix(name).removeprefix("=")
            passed = re.fullmatch(r"\$\{?(\w+)(?:[^}]*\})?", text or f"${name}")
            return (passed and self.line_in(self.dotenv, passed[1])) or f"{path}:{node.line}"
        files = (*reversed(service.env_files), *service.copied_files, *service.mounted_files)
        places = (self.line_in(file, name) for file in files)
        return next(filter(None, places), "") or self.place(service)

    def line_in(self, file: Path, name: str) -> str:
        """Return FILE:LINE of a variable in an env file, or ""."""
        line = _lines(self.text(file)).get(name)
        return f"{file}:{line}" if line else ""


# The checks ask about each variable of each service, and all services may read one file.
@lru_cache(maxsize=32)
def _pairs(text: str, given: tuple[tuple[str, str], ...], overrides: bool) -> dict[str, str]:
    with suppress(ValueError):
        return read_dotenv(text, dict(given), {}, overrides=overrides).values
    return {}


@lru_cache(maxsize=32)
def _lines(text: str) -> dict[str, int]:
    """Return the last line of each variable in an env file."""
    lines = enumerate(io.StringIO(text, newline=None), 1)
    return {found[1]: number for number, line in lines if (found := _NAME.match(line))}


def place_in(file: object, text: str, index: int) -> str:
    line = text.count("\n", 0, index) + 1
    return f"{file}:{line}"
