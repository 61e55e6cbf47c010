# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the settings in which an application names itself as localhost."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator
from dataclasses import dataclass, replace

from ...module_utils.stackfile.schema import pairs
from .kinds import is_console, is_database
from .model import Application, Service
from .proxies import PROXIES

# The value to write has this in place of the site's host. No value of a variable can contain it.
SITE = "\0"
_LOCAL = r"(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1\])"
_ENTRY = re.compile(rf"(?<![\w@/:-])(?<!\w\.)(?:(http|ws)s?://)?\.?{_LOCAL}(?::(\d+))?(?![\w.-])")
_URL = re.compile(rf"(?:(http|ws)s?://){_LOCAL}(?::(\d+))?(/[^\s,]*)?")
_HOST = re.compile(r"(?:localhost|127\.0\.0\.1)(?::(\d+))?")
_PLACEHOLDER = re.compile(
    r"(https?://)?[\w.-]*(?:\bexample\.(?:com|org|net)|\b(?:your|my)[-_.]?(?:domain|site|host)"
    r"[\w.]*|\.(?:localhost|localtest\.me|local|lan|test)|(?i:(?:replace|change)[-_]?me))(?::\d+)?(/\S*)?"
)
_ALLOWED = re.compile(r"(?:ALLOW(?:ED)?|TRUSTED|STATEFUL|CORS|CSRF)_?\w*(?:HOST|DOMAIN|ORIGIN)S?$")
_OWN = "APP|APPLICATION|SITE|PUBLIC|BASE|ROOT|EXTERNAL|WEB|WEBSITE|SERVER|HOME|CANONICAL|DEFAULT"
_OWN_URL = re.compile(
    rf"(?:^|(?:^|_)(?:{_OWN})_?)(?:UR[LI]|ORIGIN|ROOT)$|^(?:NEXT|BETTER_)?AUTH_URL$"
)
# Without a prefix, these names cannot mean another party's address.
_PLAIN = re.compile(
    r"(?:(?:MY|APP|SITE|PUBLIC|DJANGO)_)?(?:DOMAIN(?:_NAME)?|FQDN|ALLOWED_HOSTS|CSRF_TRUSTED_ORIGINS)"
    r"|(?:APP|SITE|PUBLIC|BASE|ROOT|EXTERNAL)_URL"
)
_FOR_CLIENTS = re.compile(
    "PUBLIC|EXTERNAL|CALLBACK|REDIRECT|FRONT|CLIENT|ORIGIN|DOMAIN|VITE_|REACT_"
)
_OWN_HOST = re.compile(
    r"(?:^|_)(?:DOMAIN(?:_?NAME)?|FQDN|SERVER_?NAME"
    r"|(?:PUBLIC|SITE|EXTERNAL|VIRTUAL|URL|DEFAULT)_HOST(?:_?NAME)?)$"
)
_ANY_HOST = re.compile(r"(?:HOST(?:_?NAME)?|DOMAIN\w*|ADDRESS)$")
# These words mark the address of another program, or one that only the container itself uses.
_OTHER = re.compile(
    r"(?:^|_)(?:INTERNAL|PRIVATE|LOCAL|LISTEN|BIND|HEALTH\w*|PROXY|UPSTREAM|URLS|TEST|DB|DATABASE"
    r"|PG\w*|POSTGRES\w*|\w*SQL|MONGO\w*|REDIS|CACHE|BROKER|\w*MQP?|\w*SEARCH|ELASTIC|SMTP|IMAP"
    r"|E?MAIL|LDAP|SSH|OTEL|SENTRY|STATSD|XDEBUG)(?:_|$)"
)
_INNER = re.compile(r"INTERNAL|PRIVATE|LOCAL|LISTEN|BIND|HEALTH|PROXY|UPSTREAM|URLS|TEST")
# Each entry has a wrong NAME=VALUE, the right value, and whether that is certain. The uncertain
# ones may also change how a server listens.
_URL_PARTS = (
    (r"\w*SCHEME=http", "https", True),
    (r"\w*PROTOCOL_\w*SSL=false", "true", True),
    (r"\w*URL_\w*PORT=true", "false", True),
    (r"(?:\w+_)?(?:URL|PUBLIC|EXTERNAL)_+PORT=(?!443$)\d+", "443", True),
    (r"(?:\w+_)?(?:SITE|DOMAIN)_+PORT=(?!443$)\d+", "443", False),
    (r"\w*PROTOCOL=http", "https", False),
    (r"\w*(?:USE_?SSL|HTTPS)=(?:false|0)", "true", False),
)


@dataclass(frozen=True)
class Address:
    """A variable or build argument with the wrong host.

    `value` is the one to write, with SITE. `other` is the service that it leads to on a laptop, if
    that is not the site. `was` describes the wrong host.
    """

    service: Service
    name: str
    is_argument: bool
    value: str
    is_certain: bool
    other: str = ""
    was: str = "localhost"

    def shown(self, domain: str) -> str:
        """Return the value to write, without a query, which may hold a token."""
        return re.sub(r"\?.*", "?…", self.value).replace(SITE, domain)


def _by_name(key: str) -> str:
    """Return the value for a variable whose name suggests the site's address, or ""."""
    if _OWN_URL.search(key) or (_ALLOWED.search(key) and "ORIGIN" in key):
        return f"https://{SITE}"
    return SITE if _OWN_HOST.search(key) or _ALLOWED.search(key) else ""


def own_value(name: str) -> str:
    """Return the value for an unset variable that is certainly the site's address, or ""."""
    return _by_name(name) if _PLAIN.fullmatch(name) else ""


def is_for_others(name: str) -> bool:
    """Return whether a variable is about another program, or only for the container itself."""
    return bool(_OTHER.search(name.upper()))


def url_parts(service: Service) -> Iterator[tuple[str, str, bool]]:
    """Yield the variables that may complete a host to a wrong URL.

    Each is a name, the right value, and whether that is certain.
    """
    moved = {str(one.published) for one in service.ports if one.published != one.target}
    for name, value in service.environment.items():
        found = [part for part in _URL_PARTS if re.fullmatch(part[0], f"{name}={value.lower()}")]
        # The container does not listen on the port that a laptop publishes.
        if name.endswith("_PORT") and value in moved - {"0", "443"}:
            found.append(("", "443", False))
        if found and not re.search("MAIL|SMTP|S3|DB|LDAP", name):
            _pattern, right, is_certain = found[0]
            yield name, _spelt_like(right, value), is_certain


def _spelt_like(word: str, old: str) -> str:
    """Return a word in the notation of the value that it replaces."""
    if old == "0":
        return "1"
    return word.upper() if old.isupper() else word.title() if old.istitle() else word


def addresses_in(application: Application, front: Collection[str], domain: str) -> list[Address]:
    """Return all wrong addresses. A URL that is certainly the site's is so in every variable."""

    def old(one: Address) -> str:
        return (one.service.arguments if one.is_argument else one.service.environment)[one.name]

    services = application.services.values()
    found = [one for s in services for one in addresses_of(application, s, front, domain)]
    own = {old(one): one for one in found if one.is_certain and _URL.fullmatch(old(one))}
    result = {(one.service.name, one.name, one.is_argument): one for one in found}
    for service in (one for one in services if not PROXIES.fullmatch(one.program)):
        for is_argument, values in ((False, service.environment), (True, service.arguments)):
            for name, text in values.items():
                if text in own and not (_INNER.search(name.upper()) or is_database(service)):
                    key = (service.name, name, is_argument)
                    repeat = replace(own[text], service=service, name=name, is_argument=is_argument)
                    # Without a port, localhost may be any program in the container.
                    if re.search(r":\d", text) and not (key in result and result[key].is_certain):
                        result[key] = repeat
    return list(result.values())


def addresses_of(
    application: Application, service: Service, front: Collection[str], domain: str
) -> Iterator[Address]:
    """Yield a service's wrong addresses. `front` are the services that serve the site."""
    if is_console(service) or is_database(service):
        return
    environment = service.environment
    if PROXIES.fullmatch(service.program):  # its env_file is usually that of the application
        written = pairs(service.body.get("environment"))
        environment = {name: text for name, text in environment.items() if name in written}
    finder = _Finder(application, service, front)
    has_domain = re.compile(rf"(?<![\w.-]){re.escape(domain)}(?![\w.-])")
    for is_argument, values in ((False, environment), (True, service.arguments)):
        for name, text in values.items():
            key = re.sub(r"[_.]+", "_", name.upper())
            if not (is_for_others(name) or has_domain.search(text)):
                value, is_certain, other = finder.right_value(key, text, is_argument)
                if value:
                    was = "localhost" if re.search(_LOCAL, text) else "a placeholder"
                    yield Address(service, name, is_argument, value, is_certain, other, was)


class _Finder:
    def __init__(self, application: Application, service: Service, front: Collection[str]) -> None:
        self.service, self.is_front = service, service.name in front
        self.owners = {
            port.published: "" if name in front else name
            for name, one in application.services.items()
            for port in one.ports
            if port.published
        }
        self.usual = {0, 80, 443}
        for one in (application.services[name] for name in front):
            self.usual |= {*(port.target for port in one.ports), *one.built.exposed}
            self.usual |= {int(n) for n in re.findall(r"\d+", str(one.body.get("expose")))}

    def right_value(self, key: str, text: str, is_argument: bool) -> tuple[str, bool, str]:
        """Return the fields `value`, `is_certain` and `other` of an Address."""
        if _ALLOWED.search(key) and _ENTRY.search(text):
            allows_all = "*" in re.split(r"[\s,\"'\[\]]+", text)
            return "" if allows_all else _allowed(self.service, text), True, ""
        if url := _URL.fullmatch(text):
            products = (self.service.name, self.service.program)
            is_own = _OWN_URL.search(key) or key in [f"{one.upper()}_URL" for one in products]
            port = int(url[2] or 0)
            # A container may call itself by the port on which it listens.
            is_self = not is_argument and port in [one.target for one in self.service.ports]
            is_public = not is_self or _FOR_CLIENTS.search(key)
            is_certain = self._is_site(key, port, bool(is_own), bool(is_public))
            value = f"{url[1]}s://{SITE}{url[3] or ''}"
            return value, is_certain and "?" not in text, self.owners.get(port, "")
        if host := _HOST.fullmatch(text):
            port, is_host = int(host[1] or 0), bool(_OWN_HOST.search(key))
            # Another name may be that of the address on which the server listens.
            if is_host or (self.is_front and _ANY_HOST.search(key)):
                return SITE, self._is_site(key, port, is_host, is_host), self.owners.get(port, "")
        placeholder = _PLACEHOLDER.fullmatch(text)
        is_named = placeholder and self.is_front and _ANY_HOST.search(key)
        if placeholder and (value := _by_name(key) or (SITE if is_named else "")):
            value = f"https://{SITE}" if placeholder[1] else value
            # Unlike example.com or mysite.org, these words are nobody's host.
            is_blank = re.search(r"(?i)(?:replace|change)[-_]?me|your[-_.]?domain", text)
            return value + (placeholder[2] or ""), bool(is_blank and _PLAIN.fullmatch(key)), ""
        return "", False, ""

    def _is_site(self, key: str, port: int, is_named: bool, is_public: bool) -> bool:
        if port in self.owners:
            return not self.owners[port] and (is_named or is_public)
        return is_named and (port in self.usual or bool(_PLAIN.fullmatch(key)))


def _allowed(service: Service, text: str) -> str:
    """Put the site first in a list of hosts or origins. A health check may need the others."""
    first = next(_ENTRY.finditer(text))
    site = f"{first[1]}s://{SITE}" if first[1] else SITE
    before, after = text[: first.start()], text[first.end() :]
    quote = before[-1] if before[-1:] in ("'", '"') else ""
    separator = re.search(r"[,;|] ?| ", text.strip())
    check = f"{service.body.get('healthcheck')} {service.built.check}"
    if not (separator or quote or (re.search(_LOCAL, check) and not first[1])):
        return f"{before}{site}{after.removeprefix('/')}"
    return f"{before}{site}{quote}{separator[0] if separator else ','}{quote}{first[0]}{after}"
