# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the secrets that are empty or that others can know, and every place that repeats one."""

from __future__ import annotations

import base64
import os
import re
import secrets
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from ...module_utils.engine import git_command
from ...module_utils.model.findings import Finding, warning
from ...module_utils.stackfile.schema import pairs
from .model import Application, Service, place_in
from .sources import Sources, mounted_texts

SECRET = re.compile(
    r"(?i)(?!.*(?:PUBLI|SITE_?KEY))"
    r".*(?:PASS(?:WORD|WD|PHRASE)?|PWD|_PW|SECRET(?:_?(?:ACCESS_)?KEY\w*|_\d)?|_KEYS?|SALT|_PIN|_TOKEN)"
)
# Another party issues these secrets.
ISSUED = re.compile(r"(?i)SMTP|MAIL|CLIENT|AWS|S3|LDAP|OAUTH|OIDC|API|STRIPE|CAPTCHA|WEBHOOK|PROXY")
OFF = ("", "null", "none", "true", "false", "yes", "no", "0", "1")
# The application chooses these itself. Another empty secret may only turn a feature off.
OWN_KEY = re.compile(
    r"(?:DJANGO_|FLASK_|APP_)?SECRET_KEY(?:_BASE)?|(?:APP|JWT|SIGNING|ENCRYPTION)_KEY"
    r"|(?:JWT|NEXTAUTH|AUTH|SESSION|COOKIE|APP)_SECRET(?:_KEY)?|\w*(?:ADMIN|SUPERUSER)_PASS(?:WORD)?"
)
PLACEHOLDER = re.compile(
    r"(?i).*(?:change.?(?:me|this|it)|replace.?(?:me|with)|insecure).*|example|admin|root|postgres"
    r"|(?:my|your|some|strong|super|not)?[a-z_-]{0,12}(?:password|secret|salt)(?:.?key)?\d{0,4}"
    r"|1234\d*|(.)\1{2,}|<.*>|(?:my|your|dev|test)[a-z_-]*(?:key|token|here)|dev|test|guest|\w+admin"
)
_IN_URL = re.compile(r"://[^\s/:@]*:([^@\s/]+)@")
EMPTY, IN_GIT = "empty", "in a file for git"
_WORDS = ("example", "sample", "template", "dist")


@dataclass(frozen=True)
class Holder:
    """A variable, a command or a file that has a secret. `place` is FILE:LINE.

    `written` is a command with its variables.
    """

    name: str
    place: str
    written: str = ""


def example_of(file: Path) -> Path | None:
    """Return the example beside an env file, such as .env.example or .env.prod-sample."""
    stem = file.name.removesuffix(".env")
    names = [f"{file.name}{mark}{word}" for word in _WORDS for mark in ".-_"]
    for word in _WORDS:
        names += [f"{stem}.{word}.env", f"{stem}{word}.env", f"{file.name.lstrip('.')}.{word}"]
        names.append(f"{file.name.lstrip('.')}-{word}")
    return next((file.parent / name for name in names if os.path.isfile(file.parent / name)), None)


def _pattern(application: Application, secret: str) -> re.Pattern[str]:
    """Return the pattern of a secret in a text. A common word counts only in a password's place."""
    services, word = application.services.values(), rf"{re.escape(secret)}(?![\w$-])"
    names = {text for one in services for text in (one.name, one.program)}
    names |= {
        text
        for one in services
        for name, text in one.environment.items()
        if re.search(r"(?i)(?:USER|NAME|DB|DATABASE|HOST|ENV)$", name)
    }
    if len(secret) > 5 and secret not in names and not PLACEHOLDER.fullmatch(secret):
        return re.compile(rf"(?:(?<!\w)|(?<=-p)){word}")
    return re.compile(
        rf"(?m)\w*:{re.escape(secret)}@|\s-[pa] ?{word}|^\w*AUTH=\w+[/:]{word}"
        rf"|(?i:pass\w*|pwd|_pw|secret\w*|_key|_token|auth|identified by)[\s\"',=:>\]]+{word}"
    )


def holders(application: Application, secret: str, in_code: bool = False) -> list[Holder]:
    """Return the settings and mounted files that have a secret, and with `in_code` the sources."""
    pattern, found = _pattern(application, secret), []
    for service in application.services.values():
        for is_argument, values in ((False, service.environment), (True, service.arguments)):
            found += [
                Holder(name, application.place_of_variable(service, name, is_argument))
                for name, text in values.items()
                if secret in text and pattern.search(f"{name}={text}")
            ]
        for key in ("command", "entrypoint", "healthcheck"):
            words = re.sub(r"['\"], ['\"]", " ", str(service.body.get(key)))
            if pattern.search(words):
                place, written = application.place(service, key), application.written(service, key)
                found.append(Holder(f"the {key} of {service.name}", place, str(written)))
        texts = dict(mounted_texts(application, service))
        if in_code and service.context and service.dockerfile:
            # A variable that the service gets replaces its default in the code.
            given = "|".join(map(re.escape, service.environment)) or "(?!)"
            default = re.compile(rf"(?i:env)\w*(?:\.\w+)?\W{{1,3}}(?:{given})\b.*")
            code = Sources(service.context).texts.items()
            texts |= {file: default.sub("", text) for file, text in code if secret in text}
            texts[service.dockerfile] = application.text(service.dockerfile)
        found += [
            Holder(file.name, place_in(file, text, match.end()))
            for file, text in texts.items()
            if file not in service.mounted_files and secret in text
            if (match := pattern.search(text))
        ]
    return list(dict.fromkeys(found))


@dataclass(frozen=True)
class KnownSecret:
    """A service's variable. `reason` completes "it is", and `place` is FILE:LINE."""

    service: Service
    name: str
    value: str
    reason: str
    place: str


def known_secrets(application: Application) -> Iterator[KnownSecret]:
    """Yield the secrets that are empty, an example's, a placeholder, or in git."""
    files = {application.dotenv}
    for service in application.services.values():
        files |= {*service.env_files, *service.copied_files, *service.mounted_files}
    offered = {
        secret: f"the value of {example.name}"
        for example in filter(None, map(example_of, sorted(files)))
        for text in application.pairs_in(example, {}).values()
        for secret in (text, *_IN_URL.findall(text))
    }
    for service in application.services.values():
        for name, value in _secrets_of(service):
            place = application.place_of_variable(service, name)
            reason = offered.get(value, "") if value else EMPTY
            if not reason and PLACEHOLDER.fullmatch(value):
                reason = "a placeholder"
            if not reason and OWN_KEY.fullmatch(name) and _is_in_git(application, place, value):
                reason = IN_GIT
            if reason:
                yield KnownSecret(service, name, value, reason, place)


def _secrets_of(service: Service) -> Iterator[tuple[str, str]]:
    values = dict.fromkeys(pairs(service.body.get("environment")), "") | {**service.environment}
    for name, text in values.items():
        if passwords := _IN_URL.findall(text):
            yield from ((name, password) for password in passwords)
        elif ISSUED.search(name) or text.startswith(("/", "./")):
            continue
        elif text and SECRET.fullmatch(name) and text.lower() not in OFF:
            yield name, text
        elif not text and OWN_KEY.fullmatch(name):
            has_other = values.get(f"{name}_FILE") or service.built.variables.get(name)
            yield from [] if has_other else [(name, "")]


def _spells(application: Application, place: str, value: str) -> bool:
    """Return whether a setting has a value itself, and not through a variable."""
    file, _colon, line = place.rpartition(":")
    lines = application.text(Path(file)).splitlines() if line.isdecimal() else []
    return bool(lines) and value in "".join(lines[int(line) - 1 : int(line)])


def _is_in_git(application: Application, place: str, value: str) -> bool:
    file = Path(place.rpartition(":")[0])
    is_listed = str(file) in application.project.texts or git_command.tracked(
        file.parent, "--", file
    )
    return (
        bool(is_listed) and file not in application.planned and _spells(application, place, value)
    )


def check_known(application: Application) -> Iterator[Finding]:
    """Name the secrets that others can know, and the commands and files that repeat them."""
    reasons: dict[tuple[str, str], str] = {}
    for known in known_secrets(application):
        if SECRET.fullmatch(known.name) or _spells(application, known.place, known.value):
            reasons[known.name, known.place] = known.reason
        for holder in holders(application, known.value) if known.value else ():
            if known.value in holder.written or _spells(application, holder.place, known.value):
                reasons.setdefault((holder.name, holder.place), f"the same as {known.name}")
    named = "; ".join(
        f"{name} ({os.path.relpath(place, application.folder)}, {reason})"
        for (name, place), reason in reasons.items()
    )
    remedy = (
        "Give them your own values with `monsterstack env set`, and change every place of one "
        "value together. A database that exists keeps its old password until you change it there, "
        "and encrypted data needs its old key."
    )
    if named:
        text = f"others can know these secrets: {named}"
        yield warning(str(application.paths[0]), text, remedy, "secret-known")


def random_value(name: str, old: str) -> str:
    """Return a secret. Some servers demand mixed characters, or their example's length."""
    if name == "APP_KEY":  # Laravel takes no other format
        return f"base64:{base64.b64encode(secrets.token_bytes(32)).decode()}"
    if "PASS" in name.upper():
        return f"Aa1-{secrets.token_hex(14)}"
    return secrets.token_hex(16 if len(old) == 32 else 32)
