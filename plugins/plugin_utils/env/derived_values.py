# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Derive a staging instance's values from production's, without its secrets and its other systems.

Uses, names and shapes decide, and in doubt a value is left empty.
staging_env/lint.py judges the result.
"""

import base64
import hashlib
import re
import secrets
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field
from enum import Enum
from functools import partial

from ...module_utils.model.secret_names import ISSUED, SECRET_NAME
from . import secret_marks
from .project_code import NO_CODE, ProjectCode

_SECRET = re.compile(r"PASS|PWD|SECRET|KEY|TOKEN|SALT|PEPPER|DSN|WEBHOOK|CREDENTIAL|PRIVATE|AUTH$")
_SECRET_PART = re.compile(
    rf"(?:{SECRET_NAME.pattern.removeprefix('(?i)')}|DSN|WEBHOOK)(?<!COMPASS)(?<!BYPASS)"
    r"(?:S|ID|CODE|PAIR|DATA|FILE|HASH|URL|B64|BASE(?:64)?)?\d*(?![A-Z])|^SECRET|^PASSW"
)
_PROPERTY = re.compile(
    r"TTL|AGE|EXPIR\w+|IN|LIFE\w*|TIME\w*|DURATION|INTERVAL|ROTATION|LENGTH|SIZE|ROUNDS|COST"
    r"|ALG\w*|HASHERS?|CIPHER|DRIVER|BACKEND|PROVIDER|STORAGE|STRATEGY|POLICY|METHOD|MODE|TYPE"
    r"|FORMAT|PREFIX|SUFFIX|NAME|NAMESPACE|HEADER|COOKIE|FIELD|ISSUER|AUDIENCE|SCOPES?|REALM|DIR"
)
_AMOUNT = re.compile(r"\d{1,5} ?(?:ms|[smhdwy]|(?:sec|second|min|minute|hour|day|week)s?)")
# The application chooses these secrets itself, unless their names also match ISSUED.
_OWN = re.compile(
    r"(?:PASS(?:WORD|WD)?|PWD|SALT|PEPPER"
    r"|(?:^|_)(?:APP|AUTH|ENCRYPTION|FERNET|JWT|LOGGED_IN|NONCE|SIGNING)_KEY"
    r"|(?:^|DJANGO_|FLASK_|APP_)SECRET_KEY(?:_BASE)?"
    r"|(?:^|APP_|AUTH_|COOKIE_|JWT_|SESSION_)SECRET(?:_KEY)?)$"
)
_ACCOUNT = re.compile(r"(?:POSTGRES|MYSQL|MARIADB)_(?:USER|DB|DATABASE)")
_FERNET = re.compile(r"(?:ENCRYPTION|FERNET)_KEY=[\w+/-]{43}=$")
_ADDRESS = re.compile(
    r"(?:^|_|PG)(?:HOSTS?|HOSTNAME|SERVERS?|ADDR(?:ESS)?|ENDPOINT|BROKERS?|BUCKET)(?:_NAME)?$"
)
_CLIENTS = re.compile(r"ALLOW|TRUSTED|CORS|CSRF|ORIGIN")
_IMAGE = re.compile(r"IMAGE|REGISTRY$|TAG$|VERSION$")
_URL = re.compile(
    r"://(?:[^/@:\s]*:(?P<password>[^@\s]*)@|(?P<user>[^/@\s]+)@)?(?P<host>[^/:?\s,]*)"
)
_RANDOM = re.compile(r"(?=[A-Za-z]*\d)(?=\d*[A-Za-z])[A-Za-z0-9]{20,}")
_INLINE_SECRET = re.compile(r"(?i)(?:password|pwd|secret|token|key)\"?\s*[=:]")
_PLAIN = re.compile(r"(?i)|null|none|true|false|yes|no|on|off|\d{1,5}|/run/secrets/\S+")
_LOCAL = ("", "localhost", "127.0.0.1", "0.0.0.0")
# A Swarm secret cannot be empty.
UNSET = "unset"


class Origin(Enum):
    """Where a value comes from. The texts are the headings of the report."""

    GENERATED = "New random values"
    ADAPTED = "Changed for this instance"
    EMPTY = "Left empty, because they may be secrets or lead to other systems"
    COPIED = "Copied"


@dataclass
class Deriver:
    """`hosts` are production's route hosts, and `compose` is the text of its Compose files.

    The `shared` variables keep production's values. One `key` always gives the same new secrets.
    `uses` are the other names under which services get a variable.
    """

    stack: str
    domain: str
    hosts: Collection[str]
    services: Collection[str]
    compose: str = ""
    shared: Collection[str] = ()
    code: ProjectCode = NO_CODE
    uses: Mapping[str, Collection[str]] = field(default_factory=dict)
    key: str = field(default_factory=lambda: secrets.token_hex(32), repr=False)
    origins: dict[str, Origin] = field(default_factory=dict)
    # Production's secrets and their replacements. Secrets that were equal stay equal.
    _secrets: dict[str, str] = field(default_factory=dict)

    def learn(self, production: Mapping[str, str], staging: Mapping[str, str]) -> None:
        """Note the secrets of one file, and what `staging` already has for them."""
        for name, value in production.items():
            if self._is_secret(name, value) and (name in staging or name in self.shared):
                self._secrets[value] = staging.get(name, value)
            elif self._is_secret(name, value) and self._is_own(name) and not self._is_spelt(value):
                self._secrets[value] = self._secrets.get(value) or self._like(name, value)
            elif self._is_secret(name, value) and not self._is_own(name):
                self._secrets.setdefault(value, "")

    def derived(self, values: Mapping[str, str]) -> dict[str, str]:
        """Return staging's values. `learn` must have seen all files."""
        found = {name: self._value(name, value) for name, value in values.items()}
        for name, value in values.items():
            origin = Origin.GENERATED if self._is_secret(name, value) else Origin.ADAPTED
            origin = origin if found[name] else Origin.EMPTY
            self.origins[name] = Origin.COPIED if found[name] == value else origin
        return found

    def _names(self, name: str) -> list[str]:
        """Return the names that decide. A database's name or user is no secret under any name."""
        uses = sorted(self.uses.get(name, ()))
        return uses if names_account(uses) else [name, *uses]

    def _is_secret(self, name: str, value: str) -> bool:
        is_named = any(_names_secret(one, value) for one in self._names(name))
        return is_named and not _PLAIN.fullmatch(value)

    def _is_own(self, name: str) -> bool:
        """Return whether the stack chooses a secret itself, under any of its names."""
        names = map(str.upper, self._names(name))
        return any(_OWN.search(one) and not ISSUED.search(one) for one in names)

    def _is_spelt(self, password: str) -> bool:
        """Return whether a Compose file has the password too, where it cannot change."""
        pattern = rf"(?i)(?:PASS\w*[=:] *[\"']?|://\w*:){re.escape(password)}(?![\w$])"
        return bool(re.search(pattern, self.compose))

    def _value(self, name: str, value: str) -> str:
        key = name.upper()
        if name in self.shared:
            return value
        if key == "COMPOSE_PROJECT_NAME":
            return self.stack
        if self._is_secret(name, value):
            return self._secrets.get(value, value) if self._is_own(name) else ""
        for host in self.hosts:
            value = re.sub(rf"(?i)(?<![\w.-]){re.escape(host)}(?![\w.-])", self.domain, value)
        own = {*_LOCAL, *self.services, self.domain}
        marks = secret_marks.Marks()
        for one in self._names(name):
            marks.add(secret_marks.of_value(one, value, code=self.code))
        if secret_marks.outside(marks.addresses, own):
            return ""
        is_setting = _CLIENTS.search(key) or _IMAGE.search(key) or _PLAIN.fullmatch(value)
        if is_setting and not marks.secrets:
            return value
        urls = list(_URL.finditer(value))
        hosts = [url["host"] for url in urls]
        if not urls and _ADDRESS.search(key):
            hosts = [one.strip().partition(":")[0] for one in value.split(",")]
        rest = _URL.sub(" ", value)
        has_secret = bool(_RANDOM.search(rest) or _INLINE_SECRET.search(rest))
        has_secret = has_secret or any(len(one) >= 12 and one in rest for one in self._secrets)
        has_secret = has_secret or any(one in rest for one in marks.secrets)
        if has_secret or set(hosts) - own:
            return ""
        return _URL.sub(partial(self._with_password, name), value)

    def _like(self, name: str, value: str) -> str:
        """Return a new secret. Frameworks check the length of keys, so a long one keeps its own."""
        stream = hashlib.shake_256(f"{self.key} {self.stack} {name}".encode())
        if value.startswith("base64:"):  # Laravel's APP_KEY
            return f"base64:{base64.b64encode(stream.digest(32)).decode()}"
        if any(_FERNET.search(f"{one.upper()}={value}") for one in self._names(name)):
            # Hex digits give letters and digits only, so each alphabet of Base64 reads the key.
            return base64.b64encode(stream.hexdigest(16).encode()).decode()
        length = max(len(value), 32)
        return stream.hexdigest(length)[:length]

    def _with_password(self, name: str, url: re.Match[str]) -> str:
        old = url["password"]
        if not old or self._is_spelt(old):
            return url[0]
        new = self._secrets[old] = self._secrets.get(old) or self._like(name, old)
        return url[0].replace(f":{old}@", f":{new}@")


def names_account(uses: Collection[str]) -> bool:
    """Return whether a value only serves as a database's name or user."""
    return bool(uses) and all(map(_ACCOUNT.fullmatch, uses))


def _is_about_secret(name: str, value: str) -> bool:
    """Return whether a variable is a setting, although its name has a word of SECRET_NAME.

    KEYCLOAK_REALM has that word by chance, and TOKEN_TTL says how to treat a secret.
    """
    *first, last = name.upper().split("_")
    if _SECRET_PART.search(last):
        return False
    is_setting = _PROPERTY.fullmatch(last) or _AMOUNT.fullmatch(value)
    return bool(is_setting) or not any(map(_SECRET_PART.search, first))


def _names_secret(name: str, value: str) -> bool:
    has_word = _SECRET.search(name.upper()) and not _is_about_secret(name, value)
    return bool(has_word) or secret_marks.names_secret(name)
