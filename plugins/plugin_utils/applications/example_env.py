# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Make missing env files from their examples, and report those that are not read as meant."""

import os
import re
from collections.abc import Iterator, Mapping
from pathlib import Path

from ...module_utils.model.findings import Finding, warning
from ...module_utils.model.secret_names import (
    ISSUED,
    OWN_KEY,
    ends_like_own_key,
    is_password,
    last_word,
)
from ...module_utils.stackfile.interpolation import line_of
from ...module_utils.stackfile.schema import as_list, as_mapping
from ..stackfile.env_examples import example_of
from .backing_services import NEEDED
from .model import Application, Service
from .secret_uses import OFF
from .secrets import holders, random_value

_LINE = re.compile(r"(?m)^((?:export +)?(\w+)=)([\"']?)([^\s\"'$#]*)\3(?=[ \t]+#|[ \t\r]*$)")
# A URL and a connection string have a password in these places.
_IN_ADDRESS = (r"([\w+]+://[\w.-]*:)([^@\s]*)(?=@)", r"(?i)([;?& ](?:password|pwd)=)([^;&\s\"']+)")


def missing_files(application: Application) -> dict[Path, Path]:
    """Return the example of each env file that the Compose files need, and that does not exist."""
    needed = [
        application.path(as_mapping(entry).get("path", entry))
        for body in application.document["services"].values()
        for entry in as_list(body.get("env_file"))
        if as_mapping(entry).get("required", True)
    ]
    if example := example_of(application.dotenv):
        if application.interpolation.unset and not os.path.lexists(application.dotenv):
            application.check_encoding(example)
        offered = application.pairs_in(example, {}).keys()
        needed += [application.dotenv] if offered & application.interpolation.unset else []
    needed += [
        file
        for service in application.services.values()
        for file in (*service.copied_files, *service.mounted_files)
        if _has_needed_secret(application, service, file)
    ]
    examples = {file: example_of(file) for file in needed if not os.path.lexists(file)}
    return {file: example for file, example in examples.items() if example}


def _has_needed_secret(application: Application, service: Service, file: Path) -> bool:
    """Return whether an env file's example has a secret that a service needs, and lacks."""
    example = example_of(file)
    offered = application.pairs_in(example, {}) if example else {}
    missing = offered.keys() - service.environment.keys() - service.built.variables.keys()
    return not service.env_files and any(map(_is_needed, missing))


def _is_needed(name: str) -> bool:
    return name in NEEDED or bool(OWN_KEY.fullmatch(name))


def unused_example(application: Application) -> Iterator[Finding]:
    """Report an example without its .env, which a built application may read by itself."""
    file, is_built = application.dotenv, any(one.context for one in application.services.values())
    is_missing = not (os.path.lexists(file) or file in application.planned)
    if is_built and is_missing and (example := example_of(file)):
        remedy = "If the application needs its settings, copy it, and name it under `env_file`."
        yield warning(str(example), "there is no .env beside this example", remedy, "env-unread")


def unread_above(application: Application, home: Path) -> Iterator[Finding]:
    """Report a .env above the Compose file that has its variables. `home` is the stack's folder."""
    folders = [one for one in application.folder.parents if one.is_relative_to(home.parents[1])]
    read = {file for one in application.services.values() for file in one.env_files}
    for file in (folder / ".env" for folder in folders):
        texts = application.project.texts.values()
        names = application.pairs_in(file, {}).keys() - application.values.keys()
        if file not in read and any(line_of(text, name) for name in names for text in texts):
            remedy = f"To use it, link it as {home}/.env."
            yield warning(str(file), "it is not read", remedy, "env-unread")


def copies(application: Application, examples: dict[Path, Path]) -> dict[Path, str]:
    """Return the examples' texts with random secrets. One changes in every place, or in none.

    Raises ValueError.
    """
    for example in examples.values():
        application.check_encoding(example)
    plain = {file: application.text(example) for file, example in examples.items()}
    new: dict[str, str] = {}  # by the old value, or by the name of an empty secret
    for line in (line for text in plain.values() for line in _LINE.finditer(text)):
        _start, name, _quote, old = line.groups()
        is_needed = old.lower() not in OFF or (not old and _is_needed(name))
        is_chosen = (is_password(name) and not ISSUED.search(name)) or ends_like_own_key(name)
        if is_chosen and is_needed:
            new.setdefault(_key(name, old), random_value(name, old))
    if not new:
        return plain
    before, after = (
        Application(application.paths, None, texts, ["*"])
        for texts in (plain, _renewed(plain, new))
    )
    for key, value in list(new.items()):
        # An empty secret had the default of ${NAME:-default}.
        olds = {
            before.services[name].environment.get(variable, "")
            for name, service in after.services.items()
            for variable, text in service.environment.items()
            if text == value
        }
        if any(holders(after, old, in_code=True) for old in {key, *olds} - {""} if old[0] != "="):
            del new[key]
    return _renewed(plain, new)


def _key(name: str, old: str) -> str:
    """Return what equal secrets have in common. An empty password belongs to its database."""
    return old or f"={re.sub('^(?:DB|DATABASE)_PASS(?:WORD)?$', 'POSTGRES_PASSWORD', name)}"


def _renewed(texts: Mapping[Path, str], new: Mapping[str, str]) -> dict[Path, str]:
    def in_line(line: re.Match[str]) -> str:
        start, name, _quote, old = line.groups()
        value = new.get(_key(name, old)) if last_word(name) else None
        return start + value if value else line[0]

    def in_address(found: re.Match[str]) -> str:
        empty = "=POSTGRES_PASSWORD" if found[1].startswith("postgres") else ""
        return found[1] + new.get(found[2] or empty, found[2])

    result = {file: _LINE.sub(in_line, text) for file, text in texts.items()}
    for pattern in _IN_ADDRESS:
        result = {file: re.sub(pattern, in_address, text) for file, text in result.items()}
    return result
