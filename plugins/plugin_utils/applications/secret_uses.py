# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the secrets that a service gets: in variables, URLs, its command and Compose's `secrets`."""

import re
import shlex
from collections.abc import Iterator
from dataclasses import dataclass, field
from enum import Enum, auto
from itertools import pairwise
from pathlib import Path
from typing import Any

from ...module_utils.model.secret_names import (
    ISSUED,
    OWN_KEY,
    SECRET_NAME,
    ends_like_own_key,
    last_word,
)
from ...module_utils.stackfile.schema import as_list, as_mapping, pairs
from .env_advice import Source, source_of
from .model import Application, Service

OFF = ("", "null", "none", "true", "false", "yes", "no", "on", "off", "0", "1")
IN_URL = re.compile(r"://[^\s/:@]*:([^@\s/]+)@([\w.-]*)")
_REFERENCE = re.compile(r"\$\{?(\w+)(?::?-([^}]*)\})?")
_EMAIL = re.compile(r"[\w.+-]+@[\w-]+(?:\.[\w-]+)+")
# A path, an option, an address or a part of a shell's syntax is no password.
_NO_VALUE = re.compile(r"(?:[-<>;&|$`(/]|\.+/|~/|\w+://).*|.+@.+\..+", re.S)


class Kind(Enum):
    VARIABLE = auto()
    URL = auto()  # the password in a variable's URL
    COMMAND = auto()
    SECRET = auto()  # an entry of `secrets` with `environment`
    FILE = auto()  # an entry of `secrets` with `file`


@dataclass(frozen=True)
class Use:
    """A secret of a service. `place` is FILE:LINE, and `host` is the server in its URL.

    `source` is where `env set` changes it. Without one, a Compose file spells it out, or it is the
    whole content of a file.
    """

    service: Service = field(repr=False)
    kind: Kind
    name: str
    value: str = field(repr=False)
    place: str
    source: Source | None = None
    host: str = ""

    @property
    def label(self) -> str:
        """The name for `env set` and `accepted_secrets`."""
        return self.source.name if self.source else self.name

    @property
    def file(self) -> Path:
        return Path(self.place.rpartition(":")[0])

    @property
    def is_blank(self) -> bool:
        return is_blank(self.value)


def is_blank(value: str) -> bool:
    """Return whether a value is empty. Compose reads `NAME= # text` as the value `# text`."""
    return not value or value.startswith("# ")


def variable_name(*words: str) -> str:
    return re.sub(r"\W|^(?=\d)", "_", "_".join(words), flags=re.ASCII).upper()


def variables_of(service: Service) -> dict[str, str]:
    """Return a service's variables, with those that `environment` names and nothing sets."""
    return dict.fromkeys(pairs(service.body.get("environment")), "") | {**service.environment}


def siblings(use: Use) -> dict[str, str]:
    """Return the other settings of a secret's feature, such as SMTP_HOST for SMTP_PASSWORD."""
    parts = use.name.split("_")
    count = next((n for n, part in enumerate(parts) if SECRET_NAME.search(part) and n), 0)
    prefix = "_".join([*parts[:count], ""])
    values = variables_of(use.service).items() if prefix else ()
    return {name: text for name, text in values if name.startswith(prefix) and name != use.name}


def is_own(application: Application, use: Use) -> bool:
    """Return whether the application chooses a secret itself. Its name may precede OWN_KEY."""
    owners = (use.service.name, use.service.program, application.folder.name)
    name = use.name.upper()
    names = {name, *(name.removeprefix(f"{variable_name(owner)}_") for owner in owners)}
    is_whole = use.kind in (Kind.VARIABLE, Kind.SECRET)
    return is_whole and any(map(OWN_KEY.fullmatch, names)) and not ISSUED.search(name)


def may_be_own(use: Use) -> bool:
    """Return whether a secret is named like a key, and has no account's ID or public key beside."""
    has_account = any(re.search(r"(?:_ID|_KEY)$", name) for name in siblings(use))
    is_whole = use.kind in (Kind.VARIABLE, Kind.SECRET)
    return is_whole and ends_like_own_key(use.name) and not has_account


def of_service(application: Application, service: Service) -> Iterator[Use]:
    """Yield a service's secrets, also the empty ones."""
    values = variables_of(service)
    for name, text in values.items():
        if urls := IN_URL.findall(text):
            for password, host in urls:
                yield of_variable(application, service, name, password, Kind.URL, host)
        elif not last_word(name):
            continue
        elif is_blank(text):
            if not (values.get(f"{name}_FILE") or service.built.variables.get(name)):
                yield of_variable(application, service, name, text)
        elif text.lower() not in OFF and not re.match(r"\.*/[\w./-]*$|\w+://", text):
            yield of_variable(application, service, name, text)
    yield from _in_commands(application, service)
    yield from _mounted(application, service)


def of_variable(
    application: Application,
    service: Service,
    name: str,
    value: str,
    kind: Kind = Kind.VARIABLE,
    host: str = "",
) -> Use:
    """Return the use of a variable. Its source is the variable that has `value` itself."""
    place = application.place_of_variable(service, name)
    source = source_of(application, service, name)
    written = pairs(application.written(service, "environment"))
    if not source and name not in written:  # the code may read a file without `env_file`
        source = Source(Path(place.rpartition(":")[0]), name)
    template = str(written.get(name))
    if source:
        template = line_at(application, application.line_in(source.file, source.name))
    inner = _passing(application, template, value, source.file if source else None)
    if inner and (value or source):  # an empty value may be one part of a Compose file's text
        source, place = inner, application.line_in(inner.file, inner.name) or place
    return Use(service, kind, name, value, place, source, host)


def line_at(application: Application, place: str) -> str:
    file, _colon, line = place.rpartition(":")
    lines = application.text(Path(file)).splitlines() if line.isdecimal() else []
    return "".join(lines[int(line) - 1 : int(line)]) if lines else ""


def _passing(
    application: Application, template: str, value: str, file: Path | None = None
) -> Source | None:
    """Return the variable through which a template in `file` gets a value."""
    references = _REFERENCE.findall(template)
    for name, default in references if value or len(references) == 1 else ():
        if file and application.pairs_in(file, application.values).get(name) == value:
            return Source(file, name)
        if (application.values.get(name) or default) == value:
            return Source(application.dotenv, name)
    return None


def _in_commands(application: Application, service: Service) -> Iterator[Use]:
    for key in ("entrypoint", "command"):
        for value, host in dict.fromkeys(_passwords(_words(service.body.get(key)))):
            source = _passing(application, str(application.written(service, key)), value)
            place = source and application.line_in(source.file, source.name)
            place = place or application.place(service, key)
            name = variable_name(service.name, key, "PASSWORD")
            yield Use(service, Kind.COMMAND, name, value, place, source, host)


def _words(command: Any) -> list[str]:
    """Return a command's words, and those of a script that it passes to a shell."""

    def split(text: str) -> list[str]:
        lexer = shlex.shlex(text, posix=True, punctuation_chars=True)
        lexer.whitespace_split, lexer.commenters = True, ""
        try:
            return list(lexer)
        except ValueError:
            return text.split()

    words = split(command) if isinstance(command, str) else list(map(str, as_list(command)))
    result: list[str] = []
    for before, word in pairwise(["", *words]):
        is_script = re.fullmatch(r"-[a-z]*c", before)
        result += split(word.replace("\n", " ; ")) if is_script else [word]
    return result


def _passwords(words: list[str]) -> Iterator[tuple[str, str]]:
    """Yield the values of a command that are passwords by their place, each with its URL's host."""
    for earlier, before, word in zip(["", "", *words], ["", *words], words, strict=False):
        name, equals, assigned = word.partition("=")
        # A login is an e-mail address and the next word, unless the address is an option's value.
        is_login = _EMAIL.fullmatch(before) and not earlier.startswith("-")
        is_option = before.startswith("--") and _names_secret(before)
        found = [(word, "")] if is_login or is_option else []
        found += [(assigned, "")] if equals and _names_secret(name) else []
        for value, host in IN_URL.findall(word) or found:
            if value.lower() not in OFF and not _NO_VALUE.fullmatch(value):
                yield value, host


def _names_secret(option: str) -> bool:
    """An option such as --key or --no-password names a file or a mode more often than a secret."""
    name = variable_name(option.lstrip("-"))
    is_plain = re.fullmatch(r"[\w.-]+", option) and not re.match(r"(?:NO|SKIP|ASK)_", name)
    return bool(is_plain and last_word(name)) and (last_word(name) != "KEY" or "SECRET" in name)


def declared(application: Application) -> dict[str, dict[str, Any]]:
    """Return the entries of the top-level `secrets`, with their variables filled in."""
    fill = application.interpolation.fill
    return {
        name: fill(as_mapping(body), application.values, escape=False)
        for document in application.project.documents.values()
        for name, body in as_mapping(document.get("secrets")).items()
    }


def _mounted(application: Application, service: Service) -> Iterator[Use]:
    for entry in as_list(service.body.get("secrets")):
        key = str(as_mapping(entry).get("source", entry))
        body = declared(application).get(key, {})
        if name := str(body.get("environment") or ""):
            place = application.line_in(application.dotenv, name)
            place = place or application.place(service, "secrets")
            value, source = application.values.get(name, ""), Source(application.dotenv, name)
            yield Use(service, Kind.SECRET, name, value, place, source)
        elif body.get("file"):
            file = application.path(body["file"])
            text = application.text(file).strip()
            # A longer text is a certificate or a configuration, unless it has a private key.
            if text and ("\n" not in text or "PRIVATE KEY" in text):
                yield Use(service, Kind.FILE, key, text, f"{file}:1")
