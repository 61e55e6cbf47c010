# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Load a stack's files, and resolve Compose's `include` and `extends`.

The rules are the Compose Specification's. The caller supplies the function that reads files.
"""

from __future__ import annotations

import copy
import posixpath
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ..model.findings import Finding, error
from ..stackfile import compose, yaml_parser
from ..stackfile.dotenv import read_dotenv
from ..stackfile.interpolation import FormatError, Values
from ..stackfile.schema import as_list, pairs
from .files import Interpolation

_PAIRS = ("args", "environment", "labels", "sysctls")
_NAMES = ("depends_on", "networks")
_LISTS = ("dns", "dns_search", "env_file", "extra_hosts", "label_file", "tmpfs")
_REPLACED = ("command", "entrypoint", "test")


@dataclass
class Project:
    """The loaded files. `texts` has every file by path, the main file first. `documents` are in
    merge order, and their relative paths start at the main file's folder. `dotenvs` are the texts
    of the included files' .env. `replaced` has each file's keys with !reset or !override.
    `written` has every file's document before `include`, `extends` and variables apply."""

    texts: dict[str, str] = field(default_factory=dict)
    documents: dict[str, dict[str, Any]] = field(default_factory=dict)
    findings: list[Finding] = field(default_factory=list)
    remarks: list[Finding] = field(default_factory=list)
    dotenvs: list[str] = field(default_factory=list)
    replaced: dict[str, list[tuple[str, ...]]] = field(default_factory=dict)
    written: dict[str, dict[str, Any]] = field(default_factory=dict)


class _RejectedError(Exception):
    """A file is invalid. The arguments are the place, the problem and the remedy."""


@dataclass(frozen=True)
class _Source:
    """A file, the folder where its relative paths begin, and its variables."""

    path: str
    folder: str
    values: Mapping[str, str]


def load(
    paths: Sequence[str],
    values: Mapping[str, str],
    read: Callable[[str], str],
    dialect: Interpolation | None = None,
) -> Project:
    """Load these files, and every file that they include or extend.

    `read` gives a file's text, and may raise OSError and UnicodeDecodeError. With `dialect`,
    variables follow Compose too.
    """
    loader = _Loader(posixpath.dirname(paths[0]), read, dialect)
    for path in paths:
        try:
            loader.add(_Source(path, loader.folder, values), "`files` in definition.yml", ())
        except _RejectedError as rejected:
            loader.project.findings.append(error(*rejected.args))
    return loader.project


class _Loader:
    def __init__(
        self, folder: str, read: Callable[[str], str], dialect: Interpolation | None
    ) -> None:
        self.folder, self.read, self.dialect = folder, read, dialect
        self.fill = dialect.fill if dialect else _filled
        self.project = Project()
        self.parsed = self.project.written
        self.copied = 0

    def add(self, source: _Source, named_in: str, chain: tuple[str, ...]) -> None:
        """Adds a file after those that it includes. `chain` has the files that led to it."""
        _check_chain(f"{chain[-1]}: include" if chain else "", chain, source.path)
        if source.path in self.project.documents:
            return
        document = dict(self._document(source.path, named_in))
        for entry in as_list(self.fill(document.pop("include", None), source.values, escape=False)):
            for inner in self._included(source, entry):
                self.add(inner, f"`include` of {source.path}", (*chain, source.path))
        if isinstance(services := document.get("services"), Mapping):
            document["services"] = {
                name: self._service(source, name, ()) if chain or _extends(body) else body
                for name, body in services.items()
            }
        if chain:
            self._complete_included(source, document)
        if (replaced := self.project.replaced[source.path]) and not self.dialect:
            # Docker's rules of merging know no tags, so the earlier files lose these keys here.
            self.project.documents = copy.deepcopy(self.project.documents)
            for earlier in self.project.documents.values():
                forget(earlier, replaced)
        self.project.documents[source.path] = document

    def _text(self, path: str, named_in: str) -> str:
        try:
            return self.read(path)
        except UnicodeDecodeError:
            raise _RejectedError(path, "it is not saved as UTF-8", "Save it as UTF-8.") from None
        except (OSError, ValueError) as problem:
            text = f"it cannot be read: {getattr(problem, 'strerror', None) or problem}"
            remedy = f"Correct the file, or its name under {named_in}."
            raise _RejectedError(path, text, remedy) from None

    def _document(self, path: str, named_in: str) -> dict[str, Any]:
        def warn(problem: str) -> None:
            self.project.remarks.append(error(path, problem, "Take it out.", "yaml-dropped"))

        if path not in self.parsed:
            text = self.project.texts[path] = self._text(path, named_in)
            try:
                document, self.project.replaced[path] = yaml_parser.load_compose(text, warn)
            except yaml_parser.YamlError as problem:
                raise _RejectedError(path, f"invalid YAML: {problem}", "Correct it.") from None
            if not isinstance(document, dict):
                raise _RejectedError(path, "it has no services", "Write them under `services:`.")
            self.parsed[path] = compose.without_version(document)
        return self.parsed[path]

    def _included(self, source: _Source, entry: Any) -> list[_Source]:
        """Return the files of an `include` entry; the parent's values override their .env."""
        where = f"{source.path}: include"
        body = entry if isinstance(entry, Mapping) else {"path": entry}
        if set(body) - {"path", "env_file", "project_directory"} or not body.get("path"):
            remedy = "Write a path, or `path` with `env_file` and `project_directory` if needed."
            raise _RejectedError(where, "an entry has no path, or an unknown key", remedy)
        paths = [_path(where, source, one) for one in as_list(body["path"])]
        folder = _path(where, source, body.get("project_directory") or posixpath.dirname(paths[0]))
        named = [_path(where, source, one) for one in as_list(body.get("env_file"))]
        values: dict[str, str] = {}
        for path in named or [posixpath.join(folder, ".env")]:
            try:
                text = self._text(path, f"`include` of {source.path}")
            except _RejectedError as rejected:
                if named or not isinstance(rejected.__context__, FileNotFoundError):
                    raise
                continue
            self.project.dotenvs.append(text)
            try:
                found = read_dotenv(text, source.values, values)
            except ValueError as problem:
                raise _RejectedError(path, str(problem), "Correct it.") from None
            # An incomplete value is dropped, so using it is reported as a missing variable.
            values |= {k: v for k, v in found.values.items() if k not in found.incomplete}
        return [_Source(path, folder, {**values, **source.values}) for path in paths]

    def _complete_included(self, source: _Source, document: dict[str, Any]) -> None:
        """Apply an included file's folder and variables to the parts that `_service` skips."""
        for section in document.keys() - {"services"}:
            document[section] = self.fill(document[section], source.values)
        for section in ("configs", "secrets"):
            for body in _bodies(document.get(section)):
                if body.get("file"):
                    body["file"] = self._moved(source, body["file"])
                elif (name := str(body.get("environment"))) in source.values:
                    del body["environment"]
                    body["content"] = compose.escaped(source.values[name])
        for body in _bodies(document.get("services")):
            if isinstance(body.get("build"), dict):
                body["build"] = {"context": self._moved(source, "."), **body["build"]}
            if bare := [k for k, v in pairs(body.get("environment")).items() if v is None]:
                own = {k: compose.escaped(source.values[k]) for k in bare if k in source.values}
                body["environment"] = {**pairs(body["environment"]), **own}

    def _service(self, source: _Source, name: str, chain: tuple[str, ...]) -> Any:
        """Return a service merged with its base, with variables and paths resolved."""
        body = self.fill(self.parsed[source.path]["services"][name], source.values)
        if not isinstance(body, dict):
            return body
        self._move_paths(source, body)
        if (extends := body.pop("extends", None)) is None:
            return body
        replaced = self.project.replaced.get(source.path, ())
        here = f"{source.path}: services.{name}"
        where = f"{here}.extends"
        _check_chain(where, chain, here)
        wanted = extends if isinstance(extends, Mapping) else {"service": extends}
        if set(wanted) - {"file", "service"} or not wanted.get("service"):
            remedy = "Write `service: NAME`, and `file: PATH` if it is in another file."
            raise _RejectedError(where, "it names no service, or has an unknown key", remedy)
        if wanted.get("file"):
            path = _path(where, source, str(wanted["file"]).replace("$$", "$"))
            source = replace(source, path=path, folder=posixpath.dirname(path))
        services = self._document(source.path, f"`extends` of {here}").get("services")
        if not isinstance(services, Mapping) or (base := str(wanted["service"])) not in services:
            text = f"{source.path} has no service {wanted['service']}"
            raise _RejectedError(where, text, "Correct `service` or `file`.")
        self.copied += len(repr(services[base]))
        if self.copied > yaml_parser.MAX_BYTES * 2:
            text = f"`extends` copies more than {yaml_parser.MAX_BYTES * 2 // 2**20} MiB in all"
            raise _RejectedError(where, text, "Split the stack.")
        inherited = self._service(source, base, (*chain, here))
        forget({"services": {name: inherited}}, replaced)
        return extended("", inherited, body)

    def _moved(self, source: _Source, path: Any) -> Any:
        """Make a path from `source` relative to the main file's folder."""
        if source.folder == self.folder or not isinstance(path, str):
            return path
        if path.startswith(("/", "~", "git@")) or "://" in path:
            return path
        way = compose.escaped(posixpath.relpath(source.folder, self.folder))
        moved = posixpath.normpath(posixpath.join(way, path))
        return moved if moved.partition("/")[0] in (".", "..") else f"./{moved}"

    def _move_paths(self, source: _Source, body: dict[str, Any]) -> None:
        def moved(entry: Any, key: str) -> Any:
            if not isinstance(entry, Mapping):
                return self._moved(source, entry)
            return {**entry, key: self._moved(source, entry[key])} if key in entry else entry

        def mount(entry: Any) -> Any:
            if isinstance(entry, Mapping):
                return moved(entry, "source") if entry.get("type") == "bind" else entry
            path, colon, rest = str(entry).partition(":")
            return f"{moved(path, '')}:{rest}" if colon and path.startswith(".") else entry

        if body.get("build"):
            body["build"] = moved(body["build"], "context")
        for key in ("env_file", "label_file"):
            if body.get(key):
                body[key] = [moved(one, "path") for one in as_list(body[key])]
        if isinstance(body.get("volumes"), list):
            body["volumes"] = [mount(one) for one in body["volumes"]]


def _check_chain(where: str, chain: tuple[str, ...], following: str) -> None:
    if following in chain:
        raise _RejectedError(where, f"it leads back to {following}", "Break the cycle.")
    if len(chain) > yaml_parser.MAX_DEPTH:
        text = f"it is nested more than {yaml_parser.MAX_DEPTH} levels deep"
        raise _RejectedError(where, text, "Use fewer levels.")


def _path(where: str, source: _Source, path: Any) -> str:
    if not isinstance(path, str) or "://" in path or path.startswith("git@"):
        remedy = "Copy the file into the stack's folder, and write its path."
        raise _RejectedError(where, "only paths of local files are allowed here", remedy)
    return posixpath.normpath(posixpath.join(source.folder, posixpath.expanduser(path)))


def _filled(value: Any, values: Mapping[str, str], escape: bool = True) -> Any:
    """Return an interpolated copy; `escape` doubles dollars for the stack file's reader.

    An invalid string is unchanged: the reader reports it, unless its service does not run.
    """
    if isinstance(value, Mapping):
        return {key: _filled(inner, values, escape) for key, inner in value.items()}
    if isinstance(value, list):
        return [_filled(inner, values, escape) for inner in value]
    if not isinstance(value, str):
        return value
    filler = Values(values)
    try:
        filled = filler.fill(value)
    except FormatError:
        return value
    return value if filler.missing else compose.escaped(filled) if escape else filled


def forget(document: Any, paths: Iterable[Sequence[str]]) -> None:
    """Remove the values at these paths. As in Compose, no path leads into a list."""
    for key, *rest in filter(None, paths):
        if not isinstance(document, dict) or key not in document:
            continue
        if rest:
            forget(document[key], [rest])
        else:
            del document[key]


def extended(key: str, base: Any, own: Any) -> Any:
    """Merge as Compose does, unlike Docker's client: ports add up, mounts match by target."""
    if base is None or own is None:
        return base if own is None else own
    if key in _REPLACED:
        return own
    if key in _PAIRS and _has_pairs(base) and _has_pairs(own):
        return {**pairs(base), **pairs(own)}
    base, own = _long_form(key, base), _long_form(key, own)
    if isinstance(base, list) and isinstance(own, list):
        return list({_identity(key, one): one for one in [*base, *own]}.values())
    if not isinstance(base, Mapping) or not isinstance(own, Mapping):
        return own
    if (
        key == "logging"
        and "driver" in base
        and own.get("driver", base["driver"]) != base["driver"]
    ):
        return own
    # Users choose the names under these keys: a network may be called `test`.
    chosen = key in (*_NAMES, "options", "driver_opts")
    both = {k: extended("" if chosen else k, base[k], own[k]) for k in base if k in own}
    return {**base, **own, **both}


def _has_pairs(value: Any) -> bool:
    """Return whether a value can be merged as pairs; the reader rejects other values later."""
    return isinstance(value, Mapping) or _is_texts(value)


def _is_texts(value: Any) -> bool:
    return isinstance(value, list) and all(isinstance(one, str) for one in value)


def _long_form(key: str, value: Any) -> Any:
    if key == "build" and isinstance(value, str):
        return {"context": value}
    if key in _NAMES and _is_texts(value):
        return dict.fromkeys(value)
    if key == "extra_hosts" and isinstance(value, Mapping):
        return [f"{host}:{address}" for host, address in value.items()]
    return as_list(value) if key in _LISTS else value


def _identity(key: str, entry: Any) -> str:
    """Return the key by which a later list entry replaces an earlier one."""
    if key == "volumes":
        return str(
            entry.get("target") if isinstance(entry, Mapping) else compose.mount(str(entry))[1]
        )
    if key in ("configs", "secrets"):
        target = entry.get("target") or entry.get("source") if isinstance(entry, Mapping) else entry
        return posixpath.join("/run/secrets" if key == "secrets" else "/", str(target))
    return str(entry).removesuffix("/tcp") if key == "ports" else str(entry)


def _extends(body: Any) -> bool:
    return isinstance(body, Mapping) and "extends" in body


def _bodies(section: Any) -> list[dict[str, Any]]:
    bodies = section.values() if isinstance(section, Mapping) else ()
    return [body for body in bodies if isinstance(body, dict)]
