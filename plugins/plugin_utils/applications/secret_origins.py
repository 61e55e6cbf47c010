# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Judge a secret by its origin: a value that git or an example has is known."""

import os
import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from enum import Enum
from functools import cache
from pathlib import Path

from ...module_utils.engine import git_command
from ...module_utils.model.secret_names import ISSUED, OWN_KEY, is_password, last_word
from ...module_utils.stackfile import database_variables
from ...module_utils.stackfile.definition_data import Definition
from ...module_utils.stackfile.dotenv import entries
from ...module_utils.stackfile.schema import as_mapping, pairs
from ..stackfile.env_examples import PLACEHOLDER, example_of
from . import secret_uses
from .backing_services import BackingServices, stops_database
from .model import Application
from .secret_uses import IN_URL, Kind, Use, is_blank, is_own, siblings

# Any file may have a shorter value by chance.
_DISTINCT = 12


class Reason(Enum):
    """Why a secret needs a value. The text completes "it is"."""

    EMPTY = "empty"
    UNLIKE = "empty, unlike the password of its database"
    COMMENT = "only a comment"
    EXAMPLE = "an example's value"
    PLACEHOLDER = "a placeholder"
    IN_GIT = "in a file for git"


@dataclass(frozen=True)
class Known:
    use: Use
    reason: Reason


@dataclass
class Judgement:
    """`known` secrets need a value or consent. The `unused` ones are empty, for a feature that is
    off. `uses` are all secrets of the stack."""

    uses: list[Use]
    backing: BackingServices
    known: list[Known] = field(default_factory=list)
    unused: list[Use] = field(default_factory=list)


def judge(application: Application, definition: Definition) -> Judgement:
    """Judge the secrets that `accepted_secrets` does not list."""
    services = application.services.values()
    uses = [use for one in services for use in secret_uses.of_service(application, one)]
    backing = BackingServices(application, definition, uses)
    result = Judgement(uses, backing)
    # A release fills in the variables of the bundled PostgreSQL.
    filled = {n for key in definition.databases for n in database_variables.values_of("", str(key))}
    open_uses = [
        use
        for use in [*uses, *_empty_logins(application, uses)]
        if not {use.name, use.label} & {*definition.accepted_secrets}
        if use.value or use.label not in filled
        # The definition's secret of that name replaces the file.
        if not (use.kind is Kind.FILE and use.name in definition.secrets)
        if stops_database(use) or (backing.is_meant_for(use) and not backing.keeps(use))
    ]
    origins = _Origins(application, open_uses)
    off = {use.label for use in open_uses if use.is_blank and _is_unused(application, use)}
    for use in open_uses:
        # A second name for a variable shares the feature of the first.
        is_passed = use.label in off and not (is_own(application, use) or stops_database(use))
        if backing.lacks_password(use):
            result.known.append(Known(use, Reason.UNLIKE))
        elif use.is_blank and (is_passed or _is_unused(application, use)):
            result.unused.append(use)
        elif reason := origins.reason(use):
            result.known.append(Known(use, reason))
    return result


def _empty_logins(application: Application, uses: Sequence[Use]) -> list[Use]:
    """Return the empty settings beside an administrator's password, such as the user's name.

    An application may ignore half a login, and make its first visitor the administrator.
    """
    return [
        secret_uses.of_variable(application, use.service, name, text)
        for use in uses
        if is_password(use.name) and is_own(application, use)
        for name, text in siblings(use).items()
        if is_blank(text) and not last_word(name)
    ]


def _is_unused(application: Application, use: Use) -> bool:
    """Return whether an empty secret belongs to a feature that is off."""
    is_login = not last_word(use.name)
    if is_login or use.kind is Kind.SECRET or stops_database(use) or is_own(application, use):
        return False
    template = pairs(application.written(use.service, "environment")).get(use.name)
    if re.fullmatch(r"\$\{\w+:?-\}", str(template)):  # its author has made it optional
        return True
    settings = {name: is_blank(text) for name, text in siblings(use).items()}
    if ISSUED.search(use.name):
        return not settings or any(settings.values())
    return all(settings.values()) and not all(map(last_word, settings))


class _Origins:
    """The values that the examples and git have. The vault's copy of a file changes nothing."""

    def __init__(self, application: Application, uses: Sequence[Use]) -> None:
        self._application, self._texts_in_git = application, cache(_texts_in_git)
        files = {application.dotenv}
        for service in application.services.values():
            files |= {*service.env_files, *service.copied_files, *service.mounted_files}
        self._offered = {
            secret
            for example in filter(None, map(example_of, files))
            for text in application.pairs_in(example, {}).values()
            for secret in (text, *(password for password, _host in IN_URL.findall(text)))
        }
        distinct = {use.value for use in uses if len(use.value) >= _DISTINCT and not use.is_blank}
        self._tracked = _in_tracked_files(application.folder, distinct)

    def reason(self, use: Use) -> Reason | None:
        if use.is_blank:
            return Reason.COMMENT if use.value else Reason.EMPTY
        if use.value in self._offered:
            return Reason.EXAMPLE
        if PLACEHOLDER.fullmatch(use.value):
            return Reason.PLACEHOLDER
        is_in_git = use.value in self._tracked or self._is_spelled(use) or self._is_committed(use)
        return Reason.IN_GIT if is_in_git else None

    def _is_spelled(self, use: Use) -> bool:
        """Return whether a Compose file has the value, also if a later file overrides it."""
        word = re.compile(rf"(?<!\w){re.escape(use.value)}(?!\w)")
        for document in self._application.project.documents.values():
            body = as_mapping(as_mapping(document.get("services")).get(use.service.name))
            written = [pairs(body.get("environment")).get(use.name)]
            if use.kind is Kind.COMMAND:
                written = [body.get("command"), body.get("entrypoint")]
            if any(word.search(str(one).replace("$$", "$")) for one in written if one is not None):
                return True
        return False

    def _is_committed(self, use: Use) -> bool:
        """Return whether git has the value in the secret's own file, now or in its history."""
        if use.kind is Kind.FILE:
            return any(use.value in text for text in self._texts_in_git(use.file))
        for text in self._texts_in_git(use.source.file) if use.source else ():
            for line in (line for line in text.splitlines() if use.label in line):
                with suppress(ValueError):
                    value = next((one.value for one in entries(line) if one.name == use.label), "")
                    if use.value in (value, *(one for one, _host in IN_URL.findall(value or ""))):
                        return True
        return False


def _texts_in_git(file: Path) -> list[str]:
    """Return the lines that commits have added to a file, and its text if git tracks it."""
    folder, words = file.parent, ("--no-textconv", "--no-ext-diff", "--no-color", "--format=")
    patches = git_command.text(folder, "log", "--patch", *words, "--", file.name)
    texts = ["\n".join(re.findall(r"(?m)^\+\ufeff?([^\r\n]*)", patches))]
    if git_command.tracked(folder, "--", file.name):
        with suppress(OSError):
            texts.append(file.read_bytes().decode("utf-8-sig", "replace"))
    return texts


def _in_tracked_files(folder: Path, values: set[str]) -> set[str]:
    """Return the values that any text in git's index has. No command line shows them."""
    lines = sorted(value for value in values if "\n" not in value)
    words = ("grep", "--cached", "--no-color", "-IFh", "-f", "-", "--", ":/")
    with suppress(git_command.GitError):
        if lines:
            found = git_command.run(folder, *words, given=os.fsencode("\n".join(lines))).stdout
            return {value for value in lines if os.fsencode(value) in found}
    return set()


def is_replaceable(application: Application, known: Known) -> bool:
    """Return whether a secret is a key that works with any random value."""
    use = known.use
    if known.reason is Reason.IN_GIT:  # the value works, so people or stored data may need it
        only_signs = not re.search("PASS|ENCRYPTION|SALT|PEPPER", use.name.upper())
        return only_signs and is_own(application, use)
    return is_own(application, use) or (not use.is_blank and secret_uses.may_be_own(use))


def lets_anybody_in(application: Application, known: Known) -> bool:
    """Return whether a secret is certainly a key, and people without a clone know it too."""
    name = known.use.name
    is_certain = OWN_KEY.fullmatch(name) or name.endswith(("SECRET", "SALT"))
    is_open = known.reason is not Reason.IN_GIT and known.use.kind is Kind.VARIABLE
    return bool(is_certain) and is_open and is_replaceable(application, known)
