# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Stack files as people have them (docker-stack.yml), as Docker's client takes them from us.

Nothing here opens a file: whoever calls says how one is read.
"""

from __future__ import annotations

import difflib
import hashlib
import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.monsterstack.swarm.plugins.module_utils.model import compose
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.completion import completed
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.findings import (
    Finding,
    error,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.interpolation import (
    read_env_file,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.merging import merged
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.nodes import label_text
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.stack_schema import (
    as_list,
    as_mapping,
    mistakes,
    pairs,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.stack_values import (
    GIVE,
    Reader,
    profiles_of,
)

__all__ = ["StackFile", "completed", "merged", "mistakes", "mount_files", "names", "read"]

# Under which names a stack file is looked for; the first that is there counts.
NAMES = (
    "docker-stack",
    "{stack}-stack",
    "docker-compose.swarm",
    "stack",
    "compose",
    "docker-compose",
)
ENDINGS = (".yml", ".yaml")
# A folder with this file has a template of Ansible's instead. What else lies there is for work on a
# laptop.
TEMPLATE = "compose.yml.j2"
# Bytes that Swarm no longer takes: swarmkit, manager/controlapi, MaxSecretSize and MaxConfigSize.
SECRET_LIMIT, CONFIG_LIMIT = 500 * 1024, 1000 * 1024

# swarmkit, manager/controlapi/common.go.
_NAME = re.compile(r"[a-zA-Z0-9]([-_a-zA-Z0-9]*[a-zA-Z0-9])?")
_BY_HAND = (
    "Create it on a manager (docker secret create, docker config create), and write `external: "
    "true` here."
)


@dataclass
class StackFile:
    """One stack as its files have it, variables filled in.

    `document` is what Docker's client takes. Contents of secrets and configs that the files give
    are in `secrets` and `configs`, by their short names. `builds` has what images are built from,
    by service: {context, dockerfile, target, args}. `findings` is all that is wrong. `resting` are
    the services that profiles leave out.
    """

    document: dict[str, Any] = field(default_factory=dict)
    secrets: dict[str, str] = field(default_factory=dict)
    configs: dict[str, str] = field(default_factory=dict)
    builds: dict[str, dict[str, Any]] = field(default_factory=dict)
    findings: list[Finding] = field(default_factory=list)
    resting: set[str] = field(default_factory=set)


def names(stack: str) -> list[str]:
    """The names that a stack's file may have, the first that counts first."""
    return [name.format(stack=stack) + ending for name in NAMES for ending in ENDINGS]


def read(
    files: Mapping[str, str],
    values: Mapping[str, str],
    content: Callable[[str], str],
    profiles: Collection[str] = (),
) -> StackFile:
    """What several files, {name: text}, say together; later ones lie over earlier ones.

    `values` are those of variables; `content` reads a file that a stack file names, by its path,
    and may raise OSError and UnicodeDecodeError. `profiles` says which services with profiles run.
    """
    result = StackFile()
    loaded: dict[str, dict[str, Any]] = {}
    documents: dict[str, dict[str, Any]] = {}
    for name, text in files.items():
        try:
            loaded[name] = compose.load(text)
        except compose.ComposeError as problem:
            result.findings.append(error(name, str(problem), "Correct it."))
    resting = _resting(loaded.values(), profiles)
    for name, given in loaded.items():
        reader = Reader(name, files[name], values, result.findings, resting)
        try:
            documents[name] = reader.document(given)
        except compose.ComposeError as problem:
            result.findings.append(error(name, str(problem), "Correct it."))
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
        close = difflib.get_close_matches(one, known, 1)
        remedy = f"Did you mean {close[0]}?" if close else "Take it out of `profiles`."
        text = f"no service has the profile {one}"
        result.findings.append(error(next(iter(files)), text, remedy))
    for name in sorted(str(one) for one in running if not _NAME.fullmatch(str(one))):
        text = "Swarm takes letters, digits, '-' and '_' in a service's name"
        result.findings.append(
            error(f"{next(iter(files))}: services.{name}", text, "Give it another name.")
        )
    for name, document in documents.items():
        _Contents(name, result, values, content).fill_environments(document, running)
    result.document = merged(documents.values())
    _Contents(next(iter(files)), result, values, content).carry()
    return result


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
    """The names of the services that profiles leave out: nobody asks for their variables."""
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
    """The names of the services without a profile, and of those with one of these."""
    return {
        name
        for name, body in as_mapping(document.get("services")).items()
        if not (own := profiles_of(body)) or set(own) & set(profiles)
    }


@dataclass
class _Contents:
    """Takes what lies beside the stack file: only this computer has it."""

    file: str
    result: StackFile
    values: Mapping[str, str]
    content: Callable[[str], str]

    def fill_environments(self, document: dict[str, Any], running: Collection[str]) -> None:
        """Leaves out the other services, and puts values for `env_file` into the environments.

        For each file alone, as Docker's client does it: what a later file names counts more than
        what an earlier one says itself.
        """
        services = document.get("services")
        if isinstance(services, Mapping):
            document["services"] = {
                name: self._environment(f"services.{name}", body)
                for name, body in services.items()
                if name in running
            }

    def carry(self) -> None:
        """Takes contents and builds out of the result's document, and looks for what only this
        computer has."""
        document = self.result.document
        services = document.get("services")
        if not isinstance(services, Mapping):
            return
        document["services"] = {name: self._service(name, body) for name, body in services.items()}
        for section, contents, limit in (
            ("secrets", self.result.secrets, SECRET_LIMIT),
            ("configs", self.result.configs, CONFIG_LIMIT),
        ):
            for name, body in as_mapping(document.get(section)).items():
                text = self._object(f"{section}.{name}", as_mapping(body))
                if text == "":
                    remedy = "Write something into it, or take it out."
                    self._find(f"{section}.{name}", "it is empty, which Swarm refuses", remedy)
                elif text is not None and (size := len(text.encode())) >= limit:
                    problem = f"it has {size} bytes, and Swarm takes less than {limit}"
                    remedy = "Shorten it, or put it into an image or a volume."
                    self._find(f"{section}.{name}", problem, remedy)
                elif text is not None:
                    contents[name] = text

    def _find(self, where: str, problem: str, remedy: str, rule: str = "") -> None:
        self.result.findings.append(error(f"{self.file}: {where}", problem, remedy, rule))

    def _read(self, where: str, path: Any) -> str | None:
        try:
            return self.content(str(path))
        except OSError as problem:
            text = f"{path} cannot be read: {problem.strerror or problem}"
            self._find(where, text, "Put the file there, or correct its name.")
        except UnicodeDecodeError:
            self._find(where, f"{path} is no text", _BY_HAND)
        return None

    def _object(self, where: str, body: Mapping[str, Any]) -> str | None:
        """The content of a secret or config that the files give; None for the others."""
        if body.get("external") or body.get("driver"):
            return None
        if body.get("template_driver"):
            self._find(where, "no template is filled in what this collection creates", _BY_HAND)
        if "content" in body:
            if isinstance(body["content"], (str, type(None))):
                return body["content"] or ""
            remedy = "Write it in quotes, or as a block behind |."
            self._find(where, "its content is no text", remedy)
            return None
        if name := body.get("environment"):
            if name not in self.values:
                self._find(where, f"the variable {name} has no value", GIVE.format(name))
            return self.values.get(name)
        return self._read(where, body["file"]) if body.get("file") else None

    def _service(self, name: str, given: Any) -> Any:
        if not isinstance(given, Mapping):
            return given
        body = {key: value for key, value in given.items() if key != "profiles"}
        if build := body.pop("build", None):
            self.result.builds[name] = _build(build, self.values)
        for path in _relative_binds(body.get("volumes")):
            text = f"{path} is a path beside this file, and no node has it"
            remedy = "Write a file as a config, and the full path of a folder that the nodes have."
            self._find(f"services.{name}.volumes", text, remedy, "bind-relative")
        return body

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
        for one in as_list(files):
            path = one.get("path") if isinstance(one, Mapping) else one
            if isinstance(one, Mapping) and one.get("required") is False:
                try:
                    self.content(str(path))
                except OSError:
                    continue
            text = self._read(f"{where}.env_file", path)
            try:
                found |= read_env_file(text or "", self.values)
            except ValueError as problem:
                self._find(f"{where}.env_file", f"{path}: {problem}", "Correct it.")
        return found


def _build(value: Any, values: Mapping[str, str]) -> dict[str, Any]:
    """{context, dockerfile, target, args} of a service's `build`, a folder's path in short.

    An argument without a value has that of the variable, or the Dockerfile's own.
    """
    body = value if isinstance(value, Mapping) else {"context": value}
    return {
        "context": str(body.get("context") or "."),
        "dockerfile": str(body.get("dockerfile") or "Dockerfile"),
        "target": str(body.get("target") or ""),
        "args": {
            name: label_text(values.get(name, "") if text is None else text)
            for name, text in pairs(body.get("args")).items()
            if text is not None or name in values
        },
    }


def _relative_binds(volumes: Any) -> Iterator[str]:
    for item in as_list(volumes):
        if isinstance(item, Mapping):
            source = str(item.get("source") or "") if item.get("type") == "bind" else ""
        else:
            source = compose.mount(str(item))[0]
        if source.startswith((".", "~")) or (source[:1] not in ("/", "\\") and "/" in source):
            yield source
