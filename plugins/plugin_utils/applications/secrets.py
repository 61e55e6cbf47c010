# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the secrets that are empty or that others can know, and every place that repeats one."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path

from ...module_utils.model.findings import Finding, warning
from ...module_utils.stackfile.schema import pairs
from .kinds import is_database
from .model import Application, Service, place_in
from .sources import Sources, git_names, mounted_texts

SECRET = re.compile(
    r"(?i)(?!.*(?:PUBLI|SITE_?KEY))"
    r".*(?:PASS(?:WORD|WD|PHRASE)?|PWD|_PW|SECRET(?:_?(?:ACCESS_)?KEY\w*|_\d)?|_KEYS?|SALT|_PIN|_TOKEN)"
)
# Another party issues these secrets.
ISSUED = re.compile(r"(?i)SMTP|MAIL|CLIENT|AWS|S3|LDAP|OAUTH|OIDC|API|STRIPE|CAPTCHA|WEBHOOK|PROXY")
OFF = ("", "null", "none", "true", "false", "yes", "no", "0", "1")
# With such a key, anybody can forge a login or read encrypted data.
_SIGNING = (
    r"(?:\w+_)?(?:SECRET(?:_?KEY(?:_BASE)?)?|SALT"
    r"|(?:APP|AUTH|JWT|SESSION|COOKIE|MASTER|SIGNING|ENCRYPTION)_KEYS?)"
)
_NEEDED = re.compile(rf"(?i){_SIGNING}|\w*(?:ADMIN|SUPERUSER|POSTGRES)_PASS(?:WORD)?")
PLACEHOLDER = re.compile(
    r"(?i).*(?:change.?(?:me|this|it)|replace.?(?:me|with)|insecure).*|example|admin|root|postgres"
    r"|(?:my|your|some|strong|super|not)?[a-z_-]{0,12}(?:password|secret|salt)(?:.?key)?\d{0,4}"
    r"|1234\d*|(.)\1{2,}|<.*>|(?:my|your|dev|test)[a-z_-]*(?:key|token|here)|dev|test|guest|\w+admin"
)
_IN_URL = re.compile(r"://[^\s/:@]*:([^@\s/]+)@")
_IN_CODE = re.compile(
    rf"(?m)^[ \t]*(?:(?:export |const )*|app\.(?:config\[[\"'])?)((?i:{_SIGNING}))[\"'\]]*"
    r"(?:: \w+)? *= *[\"'][^\"'\n]+[\"'];?\s*$"
    rf"|(?:(?i:env)[\w.]*|config)[(\[.][\"']?({_SIGNING})[\"']?[\])]? *(?:,|\|\||\?\?|or)\s*"
    r"(?:default *= *)?[\"'][^\"'\n]+[\"']"
)
_SETTINGS = re.compile(r"(?i)settings|config|constants|auth|security|\b(?:app|main|server|index)\.")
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


class _Known:
    """Tell why others can know a secret."""

    def __init__(self, application: Application) -> None:
        self.application, services = application, application.services.values()
        files = {application.dotenv}
        for one in services:
            files |= {*one.env_files, *one.copied_files, *one.mounted_files}
        self.examples = {
            secret: example.name
            for example in filter(None, map(example_of, sorted(files)))
            for text in application.pairs_in(example, {}).values()
            for secret in (text, *_IN_URL.findall(text))
        }
        self.of_databases = {
            text for one in filter(is_database, services) for text in one.environment.values()
        }
        self._tracked = dict.fromkeys(application.project.texts, True)

    def spells(self, place: str, secret: str) -> bool:
        """Return whether a setting has a secret itself, and not through a variable."""
        file, _colon, line = place.rpartition(":")
        lines = self.application.text(Path(file)).splitlines() if line.isdecimal() else []
        return bool(lines) and secret in "".join(lines[int(line) - 1 : int(line)])

    def reason(self, name: str, secret: str, place: str) -> str:
        if secret in self.examples:
            return f"the value of {self.examples[secret]}"
        if PLACEHOLDER.fullmatch(secret):
            return "a placeholder"
        # Only the stack's services reach a database, and a short key may be a name.
        is_worth = _NEEDED.fullmatch(name) or "PASS" in name or len(secret) >= 16
        if not is_worth or secret in self.of_databases or not self.spells(place, secret):
            return ""
        file = Path(place.rpartition(":")[0])
        if str(file) not in self._tracked:
            is_stored = file in self.application.planned
            self._tracked[str(file)] = not is_stored and bool(git_names(file.parent, "--", file))
        return "a file for git" if self._tracked[str(file)] else ""


def _secrets_of(service: Service) -> Iterator[tuple[str, str]]:
    for name, text in service.environment.items():
        # A placeholder for another party's secret only leaves a feature off.
        is_unused = re.search("SMTP|MAIL|STRIPE|CAPTCHA", name) and (
            PLACEHOLDER.fullmatch(text) or re.search("(?i)password|secret|key", text)
        )
        is_secret = SECRET.fullmatch(name) and not text.startswith(("/", "./")) and not is_unused
        for secret in _IN_URL.findall(text) or ([text] if is_secret else []):
            yield from [] if secret.lower() in OFF else [(name, secret)]


def _in_code(application: Application, service: Service, sources: Sources) -> Iterator[Holder]:
    """Yield the signing keys in a service's code and Dockerfile that no variable replaces."""
    if not (service.context and service.dockerfile) or service.body.get("secrets"):
        return
    for name, text in service.built.variables.items():
        line = re.search(rf"(?m)^ENV +{name}\b", recipe := application.text(service.dockerfile))
        if line and text and re.fullmatch(_SIGNING, name) and name not in service.environment:
            yield Holder(name, place_in(service.dockerfile, recipe, line.start()))
    for file, text in sources.matching(_SETTINGS).items():
        is_other = re.search(r"(?i)dev|local|test", str(file.relative_to(service.context)))
        for found in () if is_other else _IN_CODE.finditer(text):
            name = (found[1] or found[2]).upper()
            if not any(one.endswith(name) for one in service.environment):
                yield Holder(name, place_in(file, text, found.start()))


def _shown(application: Application, holder: Holder, reason: str = "") -> str:
    place = os.path.relpath(holder.place, application.folder)
    return f"{holder.name} ({place}{f', {reason}' if reason else ''})"


def check_known(application: Application, built: Mapping[str, Sources]) -> Iterator[Finding]:
    """Name the secrets that others can know. `built` has the sources of the site's services."""
    known = _Known(application)
    found: dict[str, tuple[Holder, str]] = {}
    for service in application.services.values():
        for name, secret in _secrets_of(service):
            holder = Holder(name, application.place_of_variable(service, name))
            is_better = secret not in found or not known.spells(found[secret][0].place, secret)
            if is_better and (reason := known.reason(name, secret, holder.place)):
                found[secret] = holder, reason
    named = []
    for secret, (first, reason) in found.items():
        others = {
            (one.name, one.place): _shown(application, one)
            for one in holders(application, secret)
            if one != first and (secret in one.written or known.spells(one.place, secret))
        }
        repeats = f" with the same value in {' and '.join(others.values())}" if others else ""
        named.append(_shown(application, first, reason) + repeats)
    in_code = dict.fromkeys(
        one
        for name, sources in built.items()
        for one in _in_code(application, application.services[name], sources)
    )
    named += [_shown(application, one, "in the code") for one in in_code]
    if named:
        remedy = (
            "Give them your own values with `monsterstack env set`, and change every place of "
            "one value together. A database that exists keeps its old password until you change "
            "it there, and encrypted data needs its old key."
        )
        text = f"others can know these secrets: {'; '.join(named)}"
        yield warning(str(application.paths[0]), text, remedy, "secret-known")


def _is_issued(name: str, values: Mapping[str, str]) -> bool:
    """Return whether a secret belongs to an account elsewhere, which has an ID beside it."""
    prefix = re.sub(r"(?i)_?SECRET.*", "", name)
    has_id = any(f"{prefix}_{end}" in values for end in ("ID", "CLIENT_ID", "KEY", "ACCESS_KEY"))
    return bool(ISSUED.search(name)) or (has_id and prefix not in ("APP", "JWT", "AUTH"))


def check_empty(application: Application) -> Iterator[Finding]:
    """Name the signing keys and administrators' passwords that a service gets without a value."""
    named: dict[str, str] = {}
    for service in application.services.values():
        values = dict.fromkeys(pairs(service.body.get("environment")), "") | {**service.environment}
        for name, text in values.items():
            has_other = values.get(f"{name}_FILE") or values.get("POSTGRES_HOST_AUTH_METHOD")
            if not (text or has_other) and _NEEDED.fullmatch(name) and not _is_issued(name, values):
                holder = Holder(name, application.place_of_variable(service, name))
                named.setdefault(name, _shown(application, holder))
    if named:
        text = (
            f"these secrets are empty, so logins may fail or be forged: {', '.join(named.values())}"
        )
        remedy = "Give each a random value in the format that the application documents."
        yield warning(str(application.paths[0]), text, remedy, "secret-empty")
