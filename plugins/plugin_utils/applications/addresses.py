# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the values that name localhost, and the addresses that definition.yml gives their ports."""

import re
from collections.abc import Collection, Iterator
from dataclasses import dataclass

from ...module_utils.dialect.site_variable import DOMAIN, site_variables
from ...module_utils.stackfile.definition_data import Definition
from ...module_utils.stackfile.mounts import is_within
from ...module_utils.stackfile.private_ports import declared_ports
from ...module_utils.stackfile.route_labels import is_true
from ..stackfile.env_examples import example_of
from .kinds import is_database
from .model import Application, Service, Target

# The value to write has this in place of the site's host. No value of a variable can contain it.
SITE = "\0"
LOCAL = re.compile(
    r"(?<![\w@/:-])(?<!\w\.)(?:(?P<scheme>http|ws)s?://)?\.?(?:localhost|127\.0\.0\.1|\[::1\])"
    r"(?::(?P<port>\d+))?(?![\w.-])(?P<path>/[^\s,;\"']*)?"
)
_ALLOWED = re.compile(r"(?:ALLOW(?:ED)?|TRUSTED|STATEFUL|CORS|CSRF)_?\w*(?:HOST|DOMAIN|ORIGIN)S?$")
# These names cannot mean another party's address, so their values need no port.
_OWN = re.compile(
    r"(?:(?:MY|APP|SITE|PUBLIC|DJANGO)_)?(?:DOMAIN(?:_NAME)?|FQDN|ALLOWED_HOSTS|CSRF_TRUSTED_ORIGINS)"
    r"|(?:APP|SITE|PUBLIC|BASE|ROOT|EXTERNAL)_URL"
)
# Variables with these words in their names hold internal addresses.
_INNER = re.compile(r"INTERNAL|PRIVATE|LOCAL|LISTEN|BIND|HEALTH|UPSTREAM|URLS")
_BLANK = re.compile(r"(?i)\b(?:(?:replace|change)[-_]?me|your[-_.]?domain)\b")
_HOST = re.compile(r"(?i)(?<![\w/.-])(?:\w+://)?\*?(\.?(?:[\w-]+\.)+[a-z]{2,})(?![\w.@-])")


@dataclass(frozen=True)
class Address:
    """A variable or build argument with the wrong host. `value` is the one to write, with SITE.

    `other` is the service that it leads to on a laptop, if clients cannot reach that on a server.
    """

    service: Service
    name: str
    is_argument: bool
    value: str
    is_certain: bool
    other: str = ""

    def shown(self, domain: str) -> str:
        """Return the value to write, without a query, which may hold a token."""
        return re.sub(r"\?.*", "?…", self.value).replace(SITE, domain)


def own_value(name: str) -> str:
    """Return the value for a variable that is certainly the site's address, or ""."""
    if not _OWN.fullmatch(name):
        return ""
    return f"https://{SITE}" if name.endswith(("URL", "ORIGINS")) else SITE


def addresses_in(
    application: Application, definition: Definition, replaced: Collection[str] = ()
) -> Iterator[Address]:
    """Yield the wrong addresses. The site takes the place of the proxies in `replaced`."""
    finder = _Finder(application, definition, replaced)
    has_domain = re.compile(rf"(?<![\w-]){re.escape(finder.domain)}(?![\w.-])")
    for service in application.services.values():
        for is_argument, values in ((False, service.environment), (True, service.arguments)):
            for name, text in values.items():
                if not (is_database(service) or has_domain.search(text)):
                    value, is_certain, other = finder.right_value(service, name.upper(), text)
                    if value:
                        yield Address(service, name, is_argument, value, is_certain, other)


class _Finder:
    def __init__(
        self, application: Application, definition: Definition, replaced: Collection[str]
    ) -> None:
        self.domain = site_variables(definition).get(DOMAIN, "")
        self.services, self.public = application.services, definition.public_ports
        self.routes = {
            Target(str(route["service"]), int(route["port"])): route
            for route in reversed(definition.routes)
            if not (route.get("redirect") or str(route["host"]).startswith("*"))
        }
        self.hosts = [str(route.get("host")) for route in definition.routes]
        files = {application.dotenv}
        for service in application.services.values():
            files |= {*service.env_files, *service.copied_files, *service.mounted_files}
        examples = filter(None, map(example_of, files))
        self.offered = {text for one in examples for text in application.pairs_in(one, {}).values()}
        self.owners = {
            port.published: Target(name, port.target)
            for name, service in application.services.items()
            for port in service.ports
        }
        self.routes |= {owner: {} for owner in self.owners.values() if owner.service in replaced}

    def right_value(self, service: Service, key: str, text: str) -> tuple[str, bool, str]:
        """Return the fields `value`, `is_certain` and `other` of an Address."""
        own = self._host(next((to for to in self.routes if to.service == service.name), None))
        if not (entry := LOCAL.search(text)):
            is_blank = bool(_BLANK.search(text))
            is_wrong = is_blank or "example." in text or self._is_examples_host(text)
            return own_value(key).replace(SITE, own) if is_wrong else "", is_blank, ""
        if _ALLOWED.search(key):
            allows_all = "*" in re.split(r"[\s,\"'\[\]]+", text)
            return "" if allows_all else self._allowed(service, entry, own), True, ""
        owner = self._owner(entry)
        # Only a whole value is copied, because a longer one may hold a secret.
        is_whole = entry[0] == text and "?" not in text
        shape = "{}" if entry[0] == text else "…{}…"
        if _INNER.search(key) or (owner and is_database(self.services[owner.service])):
            return "", False, ""
        if owner and (url := self._url(owner, entry)):
            return shape.format(url), is_whole, ""
        other = owner.service if owner and owner.service != service.name else ""
        guess = shape.format(f"{_scheme(entry)}{own}{entry['path'] or ''}")
        is_address = entry["scheme"] or "DOMAIN" in key or "URL" in key or own_value(key)
        is_own = bool(own_value(key)) and is_whole and not other
        return guess if is_address else "", is_own, other

    def _is_examples_host(self, text: str) -> bool:
        """Return whether a value has its host from an example file, and covers no route."""
        hosts = _HOST.findall(text)
        is_covered = "*" in re.split(r"[\s,\"'\[\]]+", text) or any(
            own == host.lower() or (host[0] == "." and f".{own}".endswith(host.lower()))
            for host in hosts
            for own in self.hosts
        )
        return bool(hosts and self.offered & {text, *hosts}) and not is_covered

    def _owner(self, entry: re.Match[str]) -> Target | None:
        """Return the container's port that an address reaches on a laptop."""
        return self.owners.get(int(entry["port"] or (80 if entry["scheme"] else -1)))

    def _host(self, target: Target | None) -> str:
        route = self.routes.get(target, {}) if target else {}
        host = str(route.get("host") or SITE)
        return SITE if ":" in host else re.sub(rf"(?<![^.]){re.escape(self.domain)}$", SITE, host)

    def _url(self, target: Target, entry: re.Match[str]) -> str:
        """Return what an address is on a server, or "" if no client can reach it."""
        path = entry["path"] or ""
        if (route := self.routes.get(target)) is not None:
            prefix = str(route.get("path") or "").rstrip("/")
            path = prefix + path if is_true(str(route.get("strip_path"))) else path
            return f"{_scheme(entry)}{self._host(target)}{path}" if is_within(path, prefix) else ""
        if target.port in (declared_ports(self.public, target.service) or ()):
            return re.sub(r"localhost|127\.0\.0\.1|\[::1\]", SITE, entry[0], count=1)
        return ""

    def _allowed(self, service: Service, first: re.Match[str], own: str) -> str:
        """Put the site first in a list of hosts or origins. A health check may need the others."""
        text = first.string
        hosts = dict.fromkeys(
            _scheme(entry) + (self._host(self._owner(entry)) if entry["scheme"] else own)
            for entry in LOCAL.finditer(text)
        )
        before, after = text[: first.start()], text[first.end() :]
        quote = before[-1] if before[-1:] in ("'", '"') else ""
        separator = re.search(r"[,;|] ?| ", text.strip())
        check = f"{service.body.get('healthcheck')} {service.built.check}"
        is_checked = re.search(r"localhost|127\.0\.0\.1", check) and not first["scheme"]
        kept = [first[0]] if separator or quote or is_checked else []
        joint = f"{quote}{separator[0] if separator else ','}{quote}"
        return f"{before}{joint.join([*hosts, *kept])}{after}"


def _scheme(entry: re.Match[str]) -> str:
    return f"{entry['scheme']}s://" if entry["scheme"] else ""
