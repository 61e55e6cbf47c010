# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Make missing env files from their examples, and find the passwords that everybody knows."""

from __future__ import annotations

import os
import re
import secrets
from collections.abc import Iterator
from pathlib import Path

from ..module_utils.model.findings import Finding, warning
from ..module_utils.model.stack_schema import as_list, as_mapping
from .application_model import Application, Service
from .env_files import is_kept_from_git

_WORDS = ("example", "sample", "template", "dist")
_SECRET = re.compile(
    r"(?i)(?:PASS(?:WORD|WD|PHRASE)?|PWD|SECRET(?:_\w+)?|(?<!PUBLIC)_KEY|SALT|_PIN)$"
)
# The application chooses these secrets itself, in any format. Another party issues the _ISSUED.
_OWN = re.compile(r"(?i)(?:PASS(?:WORD|WD)?|SECRET(?:_KEY(?:_BASE)?)?)$")
_ISSUED = re.compile(
    r"(?i)SMTP|MAIL|CLIENT|AWS|S3|LDAP|OAUTH|OIDC|API|STRIPE|CAPTCHA|WEBHOOK|PROXY"
)
# Other empty secrets may turn a feature off.
_NEEDED = re.compile(
    r"(?:POSTGRES|(?:MYSQL|MARIADB)_ROOT)_PASSWORD|(?:DJANGO_)?SECRET_KEY(?:_BASE)?"
    r"|(?:JWT|NEXTAUTH|AUTH|SESSION|APP)_SECRET"
)
_PLACEHOLDER = re.compile(
    r"(?i).*(?:change.?(?:me|this|it)|replace.?(?:me|with)|insecure).*|example|admin|root|postgres"
    r"|(?:my|your|some|strong|super|not)?[a-z_-]{0,12}(?:password|secret)(?:.?key)?\d{0,4}|1234\d*"
)
_LINE = re.compile(r"(?m)^((?:export +)?(\w+)=)([\"']?)([^\s\"'$#]*)\3(?=[ \t]+#|[ \t\r]*$)")


def example_of(file: Path) -> Path | None:
    """Return the example beside an env file, such as .env.example or .env.prod-sample."""
    stem = file.name.removesuffix(".env")
    names = [f"{file.name}{mark}{word}" for word in _WORDS for mark in ".-_"]
    for word in _WORDS:
        names += [f"{stem}.{word}.env", f"{stem}{word}.env", f"{file.name.lstrip('.')}.{word}"]
        names.append(f"{file.name.lstrip('.')}-{word}")
    return next((file.parent / name for name in names if os.path.isfile(file.parent / name)), None)


def missing_files(application: Application) -> dict[Path, Path]:
    """Return the example of each env file that the Compose files need, and that does not exist."""
    needed = [
        application.path(as_mapping(entry).get("path", entry))
        for body in application.document["services"].values()
        for entry in as_list(body.get("env_file"))
        if as_mapping(entry).get("required", True)
    ]
    if example := example_of(application.dotenv):
        offered = application.pairs_in(example, {}).keys()
        needed += [application.dotenv] if offered & application.interpolation.unset else []
    needed += [
        file
        for service in application.services.values()
        for file in service.copied_files
        if _has_needed_secret(application, service, file)
    ]
    examples = {file: example_of(file) for file in needed if not os.path.lexists(file)}
    return {file: example for file, example in examples.items() if example}


def _has_needed_secret(application: Application, service: Service, file: Path) -> bool:
    """Return whether an env file's example has a secret that a service needs, and lacks."""
    example = example_of(file)
    offered = application.pairs_in(example, {}) if example else {}
    missing = offered.keys() - service.environment.keys() - service.built.variables.keys()
    return not service.env_files and any(map(_NEEDED.fullmatch, missing))


def unused_example(application: Application) -> Iterator[Finding]:
    """Report an example without its .env, which a built application may read by itself."""
    file, is_built = application.dotenv, any(one.context for one in application.services.values())
    is_missing = not (os.path.lexists(file) or file in application.planned)
    if is_built and is_missing and (example := example_of(file)):
        remedy = "If the application needs its settings, copy it, and name it under `env_file`."
        yield warning(str(example), "there is no .env beside this example", remedy)


def built_in(application: Application) -> Iterator[Finding]:
    """Report a .env that an image gets and a clone lacks. The application may read that copy."""
    text = (
        "git ignores it, but the Dockerfile copies it: the image has its secrets, and a clone "
        "builds an image without it"
    )
    remedy = "List it in .dockerignore. If the application reads it, pass it with `env_file`."
    for path in sorted({f for one in application.services.values() for f in one.copied_files}):
        if path.is_file() and is_kept_from_git(path, path.parent):
            yield warning(str(path), text, remedy)


def copies(application: Application, examples: dict[Path, Path]) -> dict[Path, str]:
    """Return the examples' texts with random secrets. Secrets that were equal stay equal."""
    in_compose = "\n".join(application.project.texts.values())
    new: dict[str, str] = {}

    def renewed(line: re.Match[str]) -> str:
        start, name, _quote, old = line.groups()
        is_own = _OWN.search(name) and not _ISSUED.search(name)
        is_off = old.lower() in ("null", "none", "true", "false", "0", "1")
        # A password that a Compose file spells out must stay the same everywhere.
        spelt = rf"(?i)(?:PASS\w*[=:] *[\"']?|://\w*:){re.escape(old)}(?![\w$])"
        if not (is_own and (old or _NEEDED.fullmatch(name))) or is_off:
            return line[0]
        if old and re.search(spelt, in_compose):
            return line[0]
        return start + new.setdefault(
            old or name, secrets.token_hex(32 if "SECRET" in name else 16)
        )

    def in_url(found: re.Match[str]) -> str:
        return f"{found[1]}{new.get(found[2], found[2])}@"

    texts = {file: _LINE.sub(renewed, application.text(one)) for file, one in examples.items()}
    return {file: re.sub(r"(://[\w.-]*:)([^@\s]+)@", in_url, text) for file, text in texts.items()}


def known_passwords(application: Application) -> Iterator[Finding]:
    """Report the secrets that have the value of an example file, or a placeholder."""
    services = application.services.values()
    files = dict.fromkeys([application.dotenv, *(f for one in services for f in one.env_files)])
    used = " ".join(application.project.texts.values())
    found: dict[str, tuple[str, str]] = {}
    for service in services:
        for name, value in service.environment.items():
            if _SECRET.search(name) and _PLACEHOLDER.fullmatch(value) and "/" not in value:
                place = application.place_of_variable(service, name)
                found.setdefault(place, (name, "a placeholder"))
    for file in files:
        example = example_of(file)
        given = application.pairs_in(example, {}) if example else {}
        is_passed = any(file in service.env_files for service in services)
        for name, value in application.pairs_in(file, {}).items():
            is_set = value.lower() not in ("", "null", "none", "true", "false", "0", "1")
            has_password = _SECRET.search(name) or re.search(r"://[\w.-]*:[^@\s]+@", value)
            is_read = is_passed or name in used
            if example and is_set and has_password and is_read and value == given.get(name):
                found[application.line_in(file, name)] = (name, f"the value of {example.name}")
    groups: dict[tuple[str, str], list[str]] = {}
    for place, (name, source) in found.items():
        path, _colon, line = place.rpartition(":")
        groups.setdefault((path, source), []).append(f"{name} (line {line})")
    for (path, source), names in groups.items():
        text = f"everybody can know these secrets, which have {source}: {', '.join(names)}"
        yield warning(path, text, "Give them your own values before the first release.")
