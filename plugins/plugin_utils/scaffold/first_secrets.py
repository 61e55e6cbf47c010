# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Give a new stack random values for its own keys, and let `env set` reach its other secrets."""

import os
import re
from collections.abc import Collection, Sequence
from dataclasses import dataclass, field
from typing import Any

import yaml

from ...module_utils.stackfile.definition_data import Definition
from ...module_utils.stackfile.schema import pairs
from ..applications.env_advice import Source
from ..applications.kinds import is_database
from ..applications.model import Application
from ..applications.secret_list import free_variable
from ..applications.secret_origins import Judgement, Known, is_replaceable, judge
from ..applications.secret_uses import Kind, Use, line_at, of_service
from ..applications.secrets import holders, random_value
from ..env.stack_vault import StackVault
from ..stackfile import env_text
from ..stackfile.env_examples import PLACEHOLDER
from .override_volumes import with_entry

# Imported data has the hash of an administrator's password, or is encrypted with such a key.
_OF_DATA = re.compile(r"PASS|SALT|PEPPER|ENCRYPTION|APP_KEY")


@dataclass
class FirstSecrets:
    """The vault's texts and the override file's text.

    The variables in `renewed` have random values. Those in `moved` replace a Compose file's value.
    """

    texts: dict[str, str] = field(repr=False)
    override: str
    renewed: list[str] = field(default_factory=list)
    moved: list[str] = field(default_factory=list)


def plan(
    application: Application,
    definition: Definition,
    vault: StackVault,
    before: FirstSecrets,
    has_data: bool,
) -> FirstSecrets:
    """Return the texts with the new values. Raises ValueError.

    The secrets that a database on this computer may depend on stay, if the stack `has_data`.
    """
    judgement, writer = judge(application, definition), _Writer(application, vault, before)
    tried = set()  # all services may get one line of an env file
    for known in judgement.known:
        use = known.use
        is_of_data = has_data and use.value and _OF_DATA.search(use.name.upper())
        if use in writer.done or is_of_data or not is_replaceable(application, known):
            continue
        if (secret := (use.name, use.label, use.value)) in tried:
            continue
        tried.add(secret)
        uses = _together(application, judgement, known)
        if uses and all(map(writer.can_write, uses)):
            new = random_value(use.name, "" if use.is_blank else use.value)
            writer.result.renewed += [writer.write(one, new) for one in uses]
    for use in (known.use for known in judgement.known):
        if not (use.source or use in writer.done) and writer.can_write(use):
            value = use.service.environment.get(use.name, "")
            # Other variables in its text would no longer be filled in.
            if not _has_variables(application, use):
                writer.write(use, value)
    result = writer.result
    result.renewed, result.moved = (
        list(dict.fromkeys(one)) for one in (result.renewed, result.moved)
    )
    return result


def passed_again(application: Application, override: str, stored: Collection[str]) -> str:
    """Return a rewritten override file that passes the secrets which `plan` once moved.

    `stored` are the variables of the vault's .env.
    """
    for service in application.services.values():
        for use in of_service(application, service):
            if use.source or use.kind not in (Kind.VARIABLE, Kind.URL):
                continue
            # The longer name avoided a variable that this clone's .env may lack.
            first = free_variable(application, use)
            names = (free_variable(application, use, [first]), first)
            if name := next((name for name in names if name in stored), ""):
                path = ("services", service.name, "environment", use.name)
                override = _with_text(override, path, f"${{{name}}}")
    return override


def _has_variables(application: Application, use: Use) -> bool:
    written = pairs(application.written(use.service, "environment")).get(use.name)
    return "$" in str(written).replace("$$", "")


def _together(application: Application, judgement: Judgement, known: Known) -> Sequence[Use]:
    """Return the variables that must get the same new value; none if a place would keep the old."""
    use, backing = known.use, judgement.backing
    same = [one for one in judgement.uses if one.value == use.value]
    # Unrelated secrets often have the same placeholder.
    is_common = use.is_blank or bool(PLACEHOLDER.fullmatch(use.value))
    if is_common:
        same = [one for one in same if one.name == use.name or one.label == use.label]
    # A database keeps its password, so a key can change only if it has a variable of its own.
    passwords = [one for one in same if is_database(one.service) and backing.is_meant_for(one)]
    if any(one.label == use.label for one in passwords):
        return []
    if passwords:
        same, is_common = [one for one in same if one.name == use.name], True
    whole = [one for one in same if one.kind in (Kind.VARIABLE, Kind.SECRET)]
    if is_common:
        return whole
    sources, names = {one.source for one in whole}, {one.name for one in whole}
    if any(one.source not in sources - {None} for one in same if one not in whole):
        return []
    places = {one.place for one in whole}
    for holder in holders(application, use.value):
        spelled = holder.written or line_at(application, holder.place)
        if holder.name not in names and holder.place not in places and use.value in spelled:
            return []
    return whole


class _Writer:
    def __init__(self, application: Application, vault: StackVault, before: FirstSecrets) -> None:
        self._application, self._stored = application, vault.stored
        self._files = {file.path: file for file in vault.files}
        self._passed: dict[str, str] = {}  # the values of the new variables
        self.result = FirstSecrets(dict(before.texts), before.override)
        self.done: list[Use] = []

    def can_write(self, use: Use) -> bool:
        if not use.source and not (use.kind in (Kind.VARIABLE, Kind.URL) and self.result.override):
            return False
        file = use.source.file if use.source else self._application.dotenv
        is_copied = self._stored.key(file) in self.result.texts or not os.path.lexists(file)
        return file in self._files and is_copied

    def write(self, use: Use, value: str) -> str:
        """Give a secret a value in the vault, and return the name of its variable there."""
        source = use.source or self._passed_through(use, value)
        key, formats = self._stored.key(source.file), self._files[source.file].formats
        texts = self.result.texts
        texts[key] = env_text.with_value(texts.get(key, ""), source.name, value, formats)
        self.done.append(use)
        return source.name

    def _passed_through(self, use: Use, value: str) -> Source:
        """Let the override file take a value from .env. Equal secrets share a variable."""
        others = [name for name, text in self._passed.items() if text != value]
        name = free_variable(self._application, use, others)
        self._passed[name] = value
        path, result = ("services", use.service.name, "environment", use.name), self.result
        result.override = _with_text(result.override, path, f"${{{name}}}")
        result.moved.append(name)
        return Source(self._application.dotenv, name)


def _with_text(text: str, path: Sequence[str], value: str) -> str:
    """Return the override file's text with a value. A value that `init` wrote there is replaced."""
    node: Any = yaml.compose(text)
    for name in path:
        node = next((inner for key, inner in node.value if key.value == name), None)
        if node is None:
            return with_entry(text, path, value)
    return f'{text[: node.start_mark.index]}"{value}"{text[node.end_mark.index :]}'
