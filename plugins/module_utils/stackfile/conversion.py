# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Turn users' stack files (docker-stack.yml) into a document that Docker's client accepts.

The caller supplies the function that reads files.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from ..model.findings import Finding, Level, error
from ..model.text import did_you_mean
from . import builds, compose, start_order, swarm_terms
from .completion import completed
from .compose_values import ComposeError
from .interpolation import read_env_file
from .merging import merged
from .objects import CONFIG_LIMIT, SECRET_LIMIT, Content, content_of
from .schema import as_list, as_mapping, mistakes, pairs, source_of
from .values import GIVE, Reader, profiles_of

__all__ = ["StackFile", "completed", "merged", "mistakes", "mount_files", "names", "read"]

# A stack file may have these names; the first that exists is used.
NAMES = (
    "docker-stack",
    "{stack}-stack",
    "docker-compose.swarm",
    "stack",
    "compose",
    "docker-compose",
)
ENDINGS = (".yml", ".yaml")
# A folder with this file uses an Ansible template instead. Its other compose files are for local
# development.
TEMPLATE = "compose.yml.j2"


# swarmkit, manager/controlapi/common.go.
_NAME = re.compile(r"[a-zA-Z0-9]([-_a-zA-Z0-9]*[a-zA-Z0-9])?")


@dataclass
class StackFile:
    """A stack's merged files, with variables filled in.

    `document` is what Docker's client takes. Contents of secrets and configs that the files give
    are in `secrets` and `configs`, by their short names. `builds` has what images are built from,
    by service (builds.build_of), and `build_secrets` the secrets that these use. `findings` are the
    errors, `remarks` the warnings and notices. `resting` are the services that profiles leave out.
    """

    document: dict[str, Any] = field(default_factory=dict)
    secrets: dict[str, Content] = field(default_factory=dict)
    configs: dict[str, Content] = field(default_factory=dict)
    builds: dict[str, dict[str, Any]] = field(default_factory=dict)
    build_secrets: dict[str, Content] = field(default_factory=dict)
    findings: list[Finding] = field(default_factory=list)
    remarks: list[Finding] = field(default_factory=list)
    resting: set[str] = field(default_factory=set)
    data_folders: dict[str, str] = field(default_factory=dict)  # the one that each volume replaces


def names(stack: str) -> list[str]:
    """Return the possible names of a stack's file, in order of precedence."""
    return [name.format(stack=stack) + ending for name in NAMES for ending in ENDINGS]


def read(
    files: Mapping[str, str],
    values: Mapping[str, str],
    content: Callable[[str], str | bytes],
    profiles: Collection[str] = (),
    *,
    loaded: Mapping[str, dict[str, Any]] | None = None,
) -> StackFile:
    """Read and merge several files, {name: text}; later files override earlier ones.

    `values` are those of variables; `content` reads a file that a stack file names, by its path,
    and may raise OSError. `profiles` says which services with profiles run. `loaded` has the files'
    documents in the order of merging, where the caller has loaded them.
    """
    result = StackFile()
    documents: dict[str, dict[str, Any]] = {}
    if loaded is None:
        loaded = dict(_load(files, result.findings))
    resting = _resting(loaded.values(), profiles)
    for name, given in loaded.items():
        reader = Reader(name, files[name], values, result.findings, resting)
        documents[name] = reader.document(given)
    together = merged(documents.values())
    running = _running(together, profiles)
    if isinstance(together.get("services"), Mapping) and together["services"] and not running:
        text = "every service belongs to a profile"
        remedy = "Name those that are to run under `profiles` in definition.yml."
        result.findings.append(error(next(iter(files)), text, remedy))
    result.resting = set(as_mapping(together.get("services"))) - running
    known = {
        one for body in as_mapping(together.get("services")).values() for one in profiles_of(body)
    }
    for one in [one for one in profiles if one not in known]:
        remedy = did_you_mean(one, known) or "Take it out of `profiles`."
        text = f"no service has the profile {one}"
        result.findings.append(error(next(iter(files)), text, remedy))
    for name in sorted(str(one) for one in running if not _NAME.fullmatch(str(one))):
        text = "Swarm takes letters, digits, '-' and '_' in a service's name"
        result.findings.append(
            error(f"{next(iter(files))}: services.{name}", text, "Give it another name.")
        )
    for name, document in documents.items():
        _Contents(name, result, values, content).fill_environments(document, running)
    result.document = merged(documents.values(), result.remarks)
    _Contents(next(iter(files)), result, values, content).carry()
    for found in start_order.extract(result.document, next(iter(files)), result.resting):
        (result.findings if found.level == Level.ERROR else result.remarks).append(found)
    result.remarks += swarm_terms.adapt(result.document)
    return result


def _load(files: Mapping[str, str], found: list[Finding]) -> Iterator[tuple[str, dict[str, Any]]]:
    for name, text in files.items():
        try:
            yield name, compose.load(text)
        except ComposeError as problem:
            found.append(error(name, str(problem), "Correct it."))


def mount_files(
    stack: StackFile, files: Mapping[str, str], services: Iterable[str], target: str
) -> None:
    """Adds files, {path on the controller: text}, as configs in the services' folder `target`.

    Services that a profile leaves out get none. Empty files are left out: Swarm rejects them.
    """
    running = as_mapping(stack.document.get("services"))
    takers = [running[name] for name in services if isinstance(running.get(name), dict)]
    for path, text in files.items() if takers else ():
        if (size := len(text.encode())) >= CONFIG_LIMIT:
            problem = f"it has {size} bytes, and Swarm takes less than {CONFIG_LIMIT}"
            stack.findings.append(error(path, problem, "Shorten it, or split it."))
        elif text:
            file = path.rpartition("/")[2]
            place = f"{target.rstrip('/')}/{file}"
            # Swarm limits a name to 64 characters, with the stack's name and the content's hash.
            stem = re.sub(r"[^a-z0-9]", "", file.rpartition(".")[0].lower())[:12] or "file"
            name = f"{stem}-{hashlib.sha256(place.encode()).hexdigest()[:6]}"
            stack.configs[name] = text
            stack.document["configs"] = {
                **as_mapping(stack.document.get("configs")),
                name: {"file": path},
            }
            for body in takers:
                body["configs"] = [*as_list(body.get("configs")), {"source": name, "target": place}]


def _resting(documents: Iterable[Mapping[str, Any]], profiles: Collection[str]) -> set[str]:
    """Return the services that profiles leave out; their variables need no values."""
    own: dict[str, set[str]] = {}
    for document in documents:
        for name, body in as_mapping(document.get("services")).items():
            own.setdefault(name, set()).update(profiles_of(body))
    return {
        name
        for name, named in own.items()
        if named and not named & set(profiles) and "$" not in "".join(named)
    }


def _running(document: Mapping[str, Any], profiles: Collection[str]) -> set[str]:
    """Return the services that have no profile, or one of `profiles`."""
    return {
        name
        for name, body in as_mapping(document.get("services")).items()
        if not (own := profiles_of(body)) or set(own) & set(profiles)
    }


@dataclass
class _Contents:
    """Reads the files that a stack file refers to, which exist only on the controller."""

    file: str
    result: StackFile
    values: Mapping[str, str]
    content: Callable[[str], str | bytes]

    def fill_environments(self, document: dict[str, Any], running: Collection[str]) -> None:
        """Drop the services that are not `running`, and merge `env_file` into `environment`.

        As in Docker's client, each file is handled separately: a later file's `env_file` overrides
        an earlier file's `environment`.
        """
        services = document.get("services")
        if isinstance(services, Mapping):
            document["services"] = {
                name: self._environment(f"services.{name}", body)
                for name, body in services.items()
                if name in running
            }

    def carry(self) -> None:
        """Extract the builds and the contents of secrets and configs from the document."""
        document = self.result.document
        services = document.get("services")
        if not isinstance(services, Mapping):
            return
        document["services"] = {name: self._service(name, body) for name, body in services.items()}
        mounted = {
            source_of(one)
            for body in services.values()
            for one in as_list(as_mapping(body).get("secrets"))
        }
        for name in self.result.build_secrets.keys() - mounted:
            del document["secrets"][name]
        for section, contents, limit in (
            ("secrets", self.result.secrets, SECRET_LIMIT),
            ("configs", self.result.configs, CONFIG_LIMIT),
        ):
            for name, given in as_mapping(document.get(section)).items():
                where, body = f"{section}.{name}", as_mapping(given)
                data = self._object(where, body)
                if data == b"":
                    remedy = "Write something into it, or take it out."
                    self._error(where, "it is empty, which Swarm rejects", remedy)
                elif data and len(data) >= limit:
                    problem = f"it has {len(data)} bytes, and Swarm takes less than {limit}"
                    self._error(where, problem, "Shorten it, or put it into an image or a volume.")
                elif data:
                    contents[name] = content_of(data, body.get("template_driver") or "")

    def _error(self, where: str, problem: str, remedy: str) -> None:
        self.result.findings.append(error(f"{self.file}: {where}", problem, remedy))

    def _read(self, where: str, path: Any) -> bytes | None:
        try:
            data = self.content(str(path))
        except OSError as problem:
            text = f"{path} cannot be read: {problem.strerror or problem}"
            self._error(where, text, "Put the file there, or correct its name.")
            return None
        return data.encode() if isinstance(data, str) else data

    def _object(self, where: str, body: Mapping[str, Any]) -> bytes | None:
        """Return the content of a secret or config, or None if the files supply none."""
        if body.get("external") or body.get("driver"):
            return None
        # Swarm accepts any driver name, but tasks start only with golang.
        if (body.get("template_driver") or "golang") != "golang":
            self._error(where, "Swarm has no such template_driver", "Write golang.")
        if "content" in body:
            if isinstance(body["content"], (str, type(None))):
                return (body["content"] or "").encode()
            remedy = "Write it in quotes, or as a block behind |."
            self._error(where, "its content is not text", remedy)
            return None
        if name := body.get("environment"):
            if str(name) in self.values:
                return self.values[str(name)].encode()
            self._error(where, f"the variable {name} has no value", GIVE.format(name))
            return None
        return self._read(where, body["file"]) if body.get("file") else None

    def _service(self, name: str, given: Any) -> Any:
        if not isinstance(given, Mapping):
            return given
        body = {key: value for key, value in given.items() if key != "profiles"}
        if build := body.pop("build", None):
            self._build(name, build)
        return body

    def _build(self, name: str, given: Any) -> None:
        secrets = as_mapping(self.result.document.get("secrets"))
        build = self.result.builds[name] = builds.build_of(given, self.values, secrets)
        for key in builds.ignored(given):
            text, remedy = f"its build.{key} has no effect", "Build it yourself if it needs that."
            remark = Finding(Level.NOTICE, f"service {name}", text, remedy, "build-ignored")
            self.result.remarks.append(remark)
        for source in [one["source"] for one in build.get("secrets", ())]:
            body = as_mapping(secrets.get(source))
            if body.get("external") or not {"content", "environment", "file"} & set(body):
                text = f"the secret {source} has no value that a build could get"
                remedy = "Define it under `secrets`, with `file` or `environment`."
                self._error(f"services.{name}.build.secrets", text, remedy)
            elif source not in self.result.build_secrets:
                data = self._object(f"secrets.{source}", body)
                self.result.build_secrets[source] = content_of(data or b"")

    def _environment(self, where: str, given: Any) -> Any:
        """A service with all of its environment in one mapping."""
        if not isinstance(given, Mapping):
            return given
        body = dict(given)
        environment = self._env_files(where, body.pop("env_file", None))
        for name, value in pairs(body.get("environment")).items():
            environment[name] = self.values.get(name) if value is None else value
        if environment:
            body["environment"] = environment
        return body

    def _env_files(self, where: str, files: Any) -> dict[str, Any]:
        found: dict[str, Any] = {}
        for entry in as_list(files):
            path = entry.get("path") if isinstance(entry, Mapping) else entry
            if isinstance(entry, Mapping) and entry.get("required") is False:
                try:
                    self.content(str(path))
                except OSError:
                    continue
            data = self._read(f"{where}.env_file", path)
            try:
                found |= read_env_file((data or b"").decode("utf-8-sig"), self.values)
            except UnicodeDecodeError:
                self._error(
                    f"{where}.env_file", f"{path} is not saved as UTF-8", "Save it as UTF-8."
                )
            except ValueError as problem:
                self._error(f"{where}.env_file", f"{path}: {problem}", "Correct it.")
        return found
