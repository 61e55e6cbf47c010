# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan the files with which a database of the stack postgres replaces a Compose service."""

import json
import re
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Self

import yaml

from ...module_utils.postgres.checks import LABEL, REMEDY
from ...module_utils.postgres.database_copy import BY_HAND, NO_MEMBER
from ...module_utils.stackfile.databases import has_member
from ...module_utils.stackfile.definition import VARIABLE
from ...module_utils.stackfile.schema import as_list, as_mapping, networks_of, pairs
from ..applications.model import Application
from ..scaffold import stack_list
from ..scaffold.server_override import PROFILE, Change, Override
from ..stackfile.plain_stacks import PlainStack
from .clients import Redirection

HEADING = """\
# On the server, a database of the stack postgres replaces the service {}.
# Each service that uses it is also listed under `databases` in definition.yml.
"""
MEMBERS = (
    f"---\n# Each manager runs a member of the stack postgres, which takes one or three.\n{LABEL}\n"
)


@dataclass(frozen=True)
class Replacement:
    """The database `key` replaces `service`."""

    service: str
    key: str

    @classmethod
    def of(cls, service: str, taken: Sequence[str]) -> Self:
        keys = ("main", *(f"main{number + 2}" for number in range(len(taken))))
        return cls(service, next(key for key in keys if key not in taken))

    @property
    def file(self) -> str:
        return f"compose.postgres{self.key.removeprefix('main')}.yml"

    def override(self, application: Application, plain: PlainStack) -> str:
        """Return the override file. `plain` has the values of the vault. Raises ValueError."""
        released = plain.read.document["services"]
        values = {
            name: {**one.environment, **pairs(as_mapping(released.get(name)).get("environment"))}
            for name, one in application.services.items()
        }
        values = {name: {k: str(v or "") for k, v in one.items()} for name, one in values.items()}
        networks = networks_of(released[self.service].get("networks")).values()
        aliases = [alias for one in networks for alias in as_list(as_mapping(one).get("aliases"))]
        hosts, public = [self.service, *aliases], "\n".join(map(_text, application.paths))
        redirection = Redirection(hosts, values.pop(self.service), self.key, public)
        changes = [
            Change(("services", name, "environment", variable), value, "")
            for name, environment in values.items()
            for variable, value in redirection.of(environment).items()
        ]
        if not changes:
            raise ValueError(
                f"service {self.service}: no other service has its address or login in a variable. "
                "Let the application read them from its `environment`, and deploy that first."
            )
        for name, one in application.services.items():
            if self.service in networks_of(one.body.get("depends_on")):
                optional = {"condition": "service_started", "required": False}
                changes.append(Change(("services", name, "depends_on", self.service), optional, ""))
            links = list(map(str, as_list(one.body.get("links"))))
            if (kept := [to for to in links if to.partition(":")[0] != self.service]) != links:
                changes.append(Change(("services", name, "links"), kept, "", replaces=True))
        reason = "It is left out, and its volume stays on the node."
        changes.append(Change(("services", self.service, "profiles"), [PROFILE], reason, True))
        return Override(changes).text(HEADING.format(self.service))

    def clients(self, override: str) -> list[str]:
        """Return the other services of an override file. Raises ValueError."""
        try:
            services = yaml.load(override, yaml.BaseLoader)["services"]
        except yaml.YAMLError, LookupError, TypeError:
            raise ValueError(f"{self.file}: it is no Compose file. Correct or delete it.") from None
        return [name for name in services if name != self.service]

    def definition(self, text: str, clients: list[str], extensions: Sequence[str]) -> str:
        """Return definition.yml with the override file and the database. Raises ValueError."""
        entry: dict[str, object] = {"replaces": self.service, "services": clients}
        if added := [name for name in extensions if name != "plpgsql"]:
            entry["extensions"] = added
        line = re.sub(r'"(\w+)":', r"\1:", json.dumps({self.key: entry})[1:-1])
        # Flow style, anchors and templates can defeat the edit, so the result is read again.
        with suppress(yaml.YAMLError, LookupError, TypeError, AttributeError):
            new = _with_database(text, line)
            new = stack_list.inserted(new, _keys(new)["files"][1], json.dumps(self.file))
            before, after = (yaml.load(one, yaml.BaseLoader)[VARIABLE] for one in (text, new))
            databases = {**before.get("databases", {}), self.key: entry}
            if after == {**before, "files": [*before["files"], self.file], "databases": databases}:
                return new
        raise ValueError(
            "definition.yml: `files` must be a plain list, and `databases` a block of lines, so "
            f"that this command can add to them. {BY_HAND}"
        )


def _text(file: Path) -> str:
    return file.read_text("utf-8", "replace")


def _keys(definition: str) -> dict[str, tuple[yaml.Node, yaml.SequenceNode]]:
    """Return the nodes of each key of a definition and of its value."""
    root = yaml.compose(definition)
    top = {key.value: value for key, value in root.value} if root else {}
    return {key.value: (key, value) for key, value in top[VARIABLE].value}


def _with_database(text: str, line: str) -> str:
    keys, newline = _keys(text), "\r\n" if "\r\n" in text else "\n"
    if "databases" in keys:
        mark = keys["databases"][1].start_mark
        return f"{text[: mark.index]}{line}{newline}{' ' * mark.column}{text[mark.index :]}"
    indent = newline + " " * keys["files"][0].start_mark.column
    return f"{text.rstrip()}{indent}databases:{indent}  {line}{newline}"


def member_labels(
    inventory: Path, labels: Mapping[str, Mapping[str, str]], managers: Sequence[str], source: str
) -> dict[Path, str]:
    """Return the file that makes the managers members, unless the inventory has members.

    `labels` are each node's `node_labels`, and `source` runs the old service. Raises ValueError.
    """
    members = [name for name, own in labels.items() if has_member(own)]
    if source not in (members or managers):
        raise ValueError(f"{source}: {NO_MEMBER}")
    if members:
        return {}
    # A folder hides a file of the same name, and one node_labels replaces another.
    folder = inventory / "group_vars/managers"
    file = folder / "postgres.yml" if folder.is_dir() else folder.with_suffix(".yml")
    is_taken = any(file.parent.glob(f"{file.stem}*")) or any(labels[name] for name in managers)
    if is_taken or len(managers) not in (1, 3):
        raise ValueError(f"stack postgres: choose its nodes, with {source} among them. {REMEDY}")
    return {file: MEMBERS}
