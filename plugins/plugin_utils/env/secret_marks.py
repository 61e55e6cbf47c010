# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the secrets and the addresses in a value, by its shape. A name only adds to them."""

import ipaddress
import re
from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass, field
from typing import Self

from ...module_utils.model.passwords import PLACEHOLDER
from .project_code import NO_CODE, ProjectCode

_SECRET_NAME = re.compile(
    r"(?:PASS(?:WORD|WD|PHRASE)?|(?:^|_)PW|PWD|SECRET|[^_]_?KEY|TOKEN|SALT|PEPPER|DSN|WEBHOOK"
    r"|CREDENTIAL|_AUTH)S?(?:_(?:BASE|BASE64|B64|HASH|ID|JSON|LIVE|PROD|PRODUCTION|VALUE|\d+))?$"
)
_NO_SECRET_NAME = re.compile(
    r"(?:(?:PROXY|CGI|UWSGI|GRPC)_|BY)PASS$|(?:PUBLIC|CACHE|ROUTING|PRIMARY|SORT)_?KEY$|^PWD$"
)
_ADDRESS_NAME = re.compile(
    r"(?:(?<![GV])(?<!LOCAL)|PG)(?:HOST(?:NAME)?|ADDR(?:ESS)?|ENDPOINT|BROKER|BUCKET)S?"
    r"(?:_(?!USER|MODE|TYPE|AUTH|REGION|ACL|PREFIX|PATH|STYLE|TRANSPORT|HEADER)[A-Z0-9]+)?$"
)
# These variables list a service's clients or its own names, and lead nowhere.
_CLIENTS_NAME = re.compile(r"ALLOW|TRUSTED|CORS|CSRF|CSP|ORIGINS|NO_PROXY|WHITELIST")
_VERSION_NAME = re.compile(
    r"(?:IMAGE|REGISTRY|TAG|VERSION|COMMIT|REVISION|SHA\d*|CHECKSUM|DIGEST)$"
)
_URL = re.compile(
    r"(?<![a-z0-9+.-])(?P<scheme>[a-z][a-z0-9+.-]*)://(?:(?P<login>[^\s@/:]*(?::[^\s@]*)?)@)?"
    r"(?P<hosts>[^/?#\s;'\"]*)(?P<rest>[^\s,;'\"]*)",
    re.IGNORECASE,
)
_ASSIGNED = re.compile(
    r"""(?<![\w.-])(?:--([\w-]+) +(?=[^-\s])|([\w.-]+)(?:=|["']: *))["']?([^\s;&"',]+)"""
)
_HOST = re.compile(r"(?P<host>\[[0-9a-f:]+\]|[a-z0-9_][a-z0-9_.-]*)(?P<port>:\d+)?(?:/\S*)?", re.I)
# A dotted word may also be a file or a module, so it needs the ending of a host name.
_DOMAIN = re.compile(
    r".+\.(?:com|net|org|edu|gov|info|biz|dev|cloud|tech|xyz|online|internal|local|lan|corp|test"
    r"|example|(?!py|js|ts|sh|rb|md|db|go|rs|pl|so|gz|xz|ex|cs|id)[a-z]{2})"
)
_PLAIN = re.compile(
    r"(?i)|null|none|true|false|yes|no|on|off|unset|required|\d{1,5}[a-z]?|[.~]{0,2}/[\w./-]*"
    r"|[$%]+[{(]?\w+.*|.*\{\{.*"
)
_CONFIG_FILE = re.compile(r".*\.(?:ya?ml|toml|ini|conf|cnf|cfg|json|properties|env)")
_CONFIG_LINE = re.compile(r"""\s*(?:- +|export +)?["']?([A-Za-z][\w.-]*)["']?(?:\s*[=:]|\s)(.+)""")
_PRIVATE_KEY = re.compile(r"PRIVATE KEY-----(?:\s|\\n)*([A-Za-z0-9+/=\s]{40,})")
_LOCAL = re.compile(r"|localhost|.*\.localhost|_|\*")


@dataclass
class Marks:
    secrets: set[str] = field(default_factory=set, repr=False)
    addresses: set[str] = field(default_factory=set)

    def add(self, other: Self) -> None:
        self.secrets |= other.secrets
        self.addresses |= other.addresses


def _words(name: str) -> str:
    return re.sub(r"(?<=[a-z])(?=[A-Z])|[.-]", "_", name).upper().strip("_")


def names_secret(name: str) -> bool:
    return bool(_SECRET_NAME.search(_words(name)) and not _NO_SECRET_NAME.search(_words(name)))


def of_value(
    name: str, value: str, finds_random: bool = True, code: ProjectCode = NO_CODE
) -> Marks:
    """Return the marks of a variable, or with an empty name those of a command line.

    The name of a module of the project's `code` is no address.
    """
    key, value = _words(name), value.strip()
    found = Marks(set(_PRIVATE_KEY.findall(value)))
    # Each instance has its own database, whose password is still a placeholder.
    if _PLAIN.fullmatch(value) or PLACEHOLDER.search(value):
        return found
    for url in _URL.finditer(value):
        user, colon, password = (url["login"] or "").partition(":")
        found.secrets |= {password} if colon else set(_random(user))
        found.secrets |= set(_random(url["rest"]) if finds_random else ())
        if url["scheme"].lower() not in ("file", "unix", "sqlite", "sqlite3"):
            found.addresses |= {_host(one) for one in url["hosts"].split(",")}
    rest = _URL.sub(" ", value)
    if names_secret(name) and rest == value:
        found.secrets.add(value)
    elif not _VERSION_NAME.search(key):
        found.secrets |= set(_random(rest) if finds_random else ())
        found.addresses |= set(_hosts(rest, bool(_ADDRESS_NAME.search(key)), code))
    for option, assigned, inner in _ASSIGNED.findall(value):
        if "=" not in inner.rstrip("="):
            found.add(of_value(option or assigned, inner, finds_random=False, code=code))
    found.secrets = {one for one in found.secrets if not _PLAIN.fullmatch(one)}
    return Marks(found.secrets) if _CLIENTS_NAME.search(key) else found


def of_file(name: str, text: str, code: ProjectCode = NO_CODE) -> Marks:
    """Return the marks of a mounted file. Only settings count, and not the links of a page."""
    found = Marks(set(_PRIVATE_KEY.findall(text)))
    for line in text.splitlines() if _CONFIG_FILE.fullmatch(name) else ():
        if setting := _CONFIG_LINE.fullmatch(line.partition(" #")[0]):
            value = setting[2].strip(" \t\"',;")
            found.add(of_value(setting[1], value, finds_random=False, code=code))
    return found


def outside(addresses: Iterable[str], own: Collection[str]) -> set[str]:
    """Return the addresses that are neither local nor among a stack's `own` names."""
    names = {name.lower() for name in own}
    return {
        host
        for host in addresses
        if host.removeprefix("tasks.") not in names and not _is_local(host) and "$" not in host
    }


def _is_local(host: str) -> bool:
    address = _ip(host)
    return (
        address.is_loopback or address.is_unspecified if address else bool(_LOCAL.fullmatch(host))
    )


def _ip(host: str) -> ipaddress.IPv4Address | ipaddress.IPv6Address | None:
    try:
        return ipaddress.ip_address(host)
    except ValueError:
        return None


def _host(address: str) -> str:
    return re.sub(r":\d*$", "", address).strip("[]").lower().removesuffix(".")


def _hosts(text: str, is_named: bool, code: ProjectCode) -> Iterator[str]:
    """Yield the host names in a text without URLs. With `is_named`, any word is one."""
    for word in re.split(r"""[\s,;="'()]+""", text):
        if "@" in word and re.search(r":", word):  # USER:PASSWORD@HOST or USER@HOST:PATH
            word = word.rpartition("@")[2].partition(":")[0]
        word = re.sub(r"^\[([^:\]]+)\]", r"\1", word)
        found = _HOST.fullmatch(word)
        if not found or re.fullmatch(r"[\d.]+/\d+", word) or _PLAIN.fullmatch(word):
            continue
        host = _host(found["host"])
        has_port = found["port"] and re.match(r"[a-z]", host)
        if (
            _ip(host)
            or (_DOMAIN.fullmatch(host) and not (word == found["host"] and code.has_module(word)))
            or (has_port and "." in host)
            or is_named
            or (has_port and word == text.strip() and len(found["port"]) > 3)
        ):
            yield host


def _random(text: str) -> Iterator[str]:
    """Yield the words that look generated: letters and digits alternate in them."""
    for word in re.findall(r"[A-Za-z0-9+]{12,}", re.sub(r"sha\d+[:-]\S+", "", text)):
        changes = len(re.findall(r"(?=[A-Za-z]\d|\d[A-Za-z])", word))
        if changes >= (2 if len(word) >= 20 else 4):
            yield word
    yield from re.findall(r"\b[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}\b", text)
