# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find what two rendered stacks have in common: secrets, outside addresses, files and networks."""

import os
from collections.abc import Collection, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from enum import Enum
from functools import cached_property

from ...module_utils.model.passwords import PLACEHOLDER
from ...module_utils.model.secret_names import is_password
from ...module_utils.stackfile import compose, exposure, routes
from ...module_utils.stackfile.compose_values import ComposeError
from ...module_utils.stackfile.database_folders import holds_database
from ...module_utils.stackfile.dotenv import read_dotenv
from ...module_utils.stackfile.job_entries import JobCommand
from ...module_utils.stackfile.postgres_proxy import MEMBERS_NETWORK, PROXY
from ...module_utils.stackfile.schema import as_list, as_mapping, networks_of, pairs, source_of
from ..env import secret_marks
from ..env.derived_values import UNSET, names_account
from ..env.project_code import ProjectCode
from ..env.secret_marks import Marks
from ..env.variable_uses import through_files
from ..stackfile import env_files
from ..stackfile.env_files import Stored
from ..stackfile.env_text import Format
from ..stackfile.plain_stacks import PlainStack

# A shorter secret, such as "postgres", also occurs in other values by chance.
SHORTEST_INSIDE = 12


class Kind(Enum):
    """The texts complete "it has … of STACK in NAMES"."""

    SECRET = "a secret"
    ADDRESS = "an outside address"
    FILE = "an ignored file"
    NETWORK = "a network"


@dataclass(frozen=True)
class Value:
    """`name` is what the user declares as shared: a variable, a file, or SERVICE.command."""

    name: str
    text: str = field(repr=False)
    marks: Marks


@dataclass
class Rendered:
    """A stack as it would run. `hosts` are those of its routes.

    `supplied` are the secrets that a release stores under the stack's own name, and `commands`
    the jobs of its definition.
    """

    name: str
    plain: PlainStack
    stored: Stored
    hosts: Collection[str] = ()
    supplied: Collection[str] = ()
    commands: Mapping[str, JobCommand] = field(default_factory=dict)

    @cached_property
    def services(self) -> dict[str, Mapping[str, object]]:
        """The services without the database proxy, which gives each instance its own databases."""
        every = as_mapping(self.plain.read.document.get("services"))
        return {name: as_mapping(body) for name, body in every.items() if name != PROXY}

    @cached_property
    def _code(self) -> ProjectCode:
        return ProjectCode.of(self.plain, self.stored)

    @cached_property
    def _databases(self) -> set[str]:
        """The services that are databases. A built one shows that by the folder of its data."""
        with suppress(ComposeError):  # the lint reports that
            return {
                name
                for name, service in compose.parse(self.plain.read.document).services.items()
                if exposure.is_database(service.image)
                or any(holds_database(service, volume) for volume in service.volumes)
            }
        return set()

    @cached_property
    def values(self) -> list[Value]:
        return [*self._settings(), *self._secrets(), *self._files()]

    @property
    def own_names(self) -> set[str]:
        """The host names that lead to this stack."""
        names = {PROXY, *self.hosts, *self.full_names}
        for name, body in self.services.items():
            names |= {name, str(body.get("hostname") or name)}
            for network in networks_of(body.get("networks")).values():
                names |= set(map(str, as_list(as_mapping(network).get("aliases"))))
        return names

    @property
    def full_names(self) -> set[str]:
        return {f"{self.name}_{name}".lower() for name in self.services}

    @property
    def fixed_passwords(self) -> set[str]:
        """The passwords that a stack file spells out for the stack's own databases.

        Each instance has its own such databases, and whoever has the files knows the passwords.
        """
        return {
            str(value)
            for document in self.plain.project.documents.values()
            for service, body in as_mapping(document.get("services")).items()
            if service in self._databases
            for name, value in pairs(as_mapping(body).get("environment")).items()
            if is_password(name) and "$" not in str(value)
        }

    def external(self, section: str) -> dict[str, str]:
        """Return the used networks, secrets or configs whose names get no prefix, by their keys."""
        defined = as_mapping(self.plain.read.document.get(section))
        uses = [body.get(section) for body in self.services.values()]
        if section == "networks":
            used = {key for use in uses for key in networks_of(use)}
            used -= {MEMBERS_NETWORK, *routes.in_edge(defined)}
        else:
            used = {source_of(one) for use in uses for one in as_list(use)}
            used -= set(self.supplied)
            used = {key for key in used if as_mapping(defined.get(key)).get("external")}
        return {key: name for key in used if (name := routes.full_name(key, defined.get(key)))}

    def _settings(self) -> Iterator[Value]:
        for job, command in self.commands.items():
            line = " ".join(command.words)
            yield Value(f"{job}.command", line, secret_marks.of_value("", line, code=self._code))
        for service, body in self.services.items():
            arguments = as_mapping(self.plain.read.builds.get(service)).get("args")
            for name, value in [*pairs(body.get("environment")).items(), *pairs(arguments).items()]:
                yield self._variable(name, str(value or ""))
            for key in ("command", "entrypoint"):
                line = " ".join(map(str, as_list(body.get(key))))
                marks = secret_marks.of_value("", line, code=self._code)
                yield Value(f"{service}.{key}", line, marks)
            hosts = body.get("extra_hosts")
            listed = [f"{k}={v}" for k, v in as_mapping(hosts).items()] or map(str, as_list(hosts))
            line = " ".join(
                one.replace(":", "=", "=" not in one).partition("=")[2] for one in listed
            )
            yield Value(f"{service}.extra_hosts", line, secret_marks.of_value("host", line))

    def _secrets(self) -> Iterator[Value]:
        read = self.plain.read
        uses = [use for body in self.services.values() for use in through_files(body)]
        for name, content in {**read.build_secrets, **read.secrets}.items():
            if names_account([variable for key, variable in uses if key == name]):
                continue
            text = content.strip() if isinstance(content, str) else content["base64"]
            if text != UNSET and not PLACEHOLDER.search(text):
                yield Value(name, text, Marks({text}, secret_marks.of_value("", text).addresses))

    def _files(self) -> Iterator[Value]:
        defined = as_mapping(self.plain.read.document.get("configs"))
        with_variables = {f.path for f in self.plain.value_files if f.format is Format.DOTENV}
        used = {
            source_of(c) for body in self.services.values() for c in as_list(body.get("configs"))
        }
        for name, text in self.plain.read.configs.items():
            if name not in used or not isinstance(text, str):
                continue
            file = as_mapping(defined.get(name)).get("file")
            path = os.path.normpath(self.plain.beside / str(file))
            if any(path == str(one) for one in with_variables):
                with suppress(ValueError):
                    values = read_dotenv(text, {}, {}).values
                    yield from (self._variable(*pair) for pair in values.items())
            else:
                key = self.stored.key(path) if file else name
                marks = secret_marks.of_file(key if file else ".conf", text, self._code)
                yield Value(key, text, marks)

    def _variable(self, name: str, value: str) -> Value:
        return Value(name, value, secret_marks.of_value(name, value, code=self._code))


def compare(staging: Rendered, production: Rendered) -> dict[Kind, list[str]]:
    """Return the names of what staging has in common with production."""
    theirs = Marks(addresses={*map(str.lower, production.hosts), *production.full_names})
    for value in production.values:
        theirs.add(value.marks)
    theirs.secrets -= production.fixed_passwords
    long = [secret for secret in theirs.secrets if len(secret) >= SHORTEST_INSIDE]
    addresses = secret_marks.outside(theirs.addresses, staging.own_names)
    found: dict[Kind, list[str]] = {kind: [] for kind in Kind}
    found[Kind.FILE] = _private_files(staging, production)
    for value in (one for one in staging.values if one.name not in found[Kind.FILE]):
        if value.marks.secrets & theirs.secrets or any(one in value.text for one in long):
            found[Kind.SECRET].append(value.name)
        elif value.marks.addresses & addresses:
            found[Kind.ADDRESS].append(value.name)
    for kind, section in ((Kind.SECRET, "secrets"), (Kind.NETWORK, "networks")):
        taken = set(production.external(section).values())
        found[kind] += [key for key, name in staging.external(section).items() if name in taken]
    return {kind: sorted(set(names)) for kind, names in found.items() if names}


def _private_files(staging: Rendered, production: Rendered) -> list[str]:
    """Return the mounted files that git ignores, and that both stacks read alike."""
    theirs = {file.path for file in production.plain.mounted}
    equal = []
    for file in (one for one in staging.plain.mounted if one.path in theirs):
        # The variables of an instance's own env file are compared one by one.
        if not (file.format.has_variables and staging.stored.has(file.path)):
            with suppress(OSError):
                is_equal = staging.stored.read(file.path) == production.stored.read(file.path)
                equal += [file.path] if is_equal else []
    return [staging.stored.key(one) for one in env_files.kept_from_git(equal, staging.stored.root)]
