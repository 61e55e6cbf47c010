# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read what the Compose file says of an application's own reverse proxy."""

from __future__ import annotations

import re
from dataclasses import dataclass, field

from ...module_utils.stackfile.route_labels import rules_of
from ...module_utils.stackfile.schema import as_list
from .kinds import is_console
from .model import Application, Service, Target
from .sources import mounted_texts

PROXIES = re.compile(r"nginx(?:-unprivileged|-proxy)?|openresty|caddy|traefik|haproxy|httpd")
# These images only get certificates for a proxy.
COMPANIONS = re.compile(r"certbot|(?:letsencrypt-nginx-proxy|acme)-companion|docker-gen")
_HARMLESS = re.compile(r"(?!.*(?:auth|list))\S*(?:redirect|https|compress|gzip)\S*")
_LABEL_PORT = re.compile(r"traefik\.http\.services\.[^.]+\.loadbalancer\.server\.port")


@dataclass
class Proxy:
    """A proxy's behaviour. `tls` says that it ends TLS or redirects to HTTPS.

    `upstreams` are the services whose labels name it. An upstream's port is 0 if it is unknown.
    """

    upstreams: set[Target] = field(default_factory=set)
    does_more: bool = False
    tls: bool = False

    @property
    def only_target(self) -> Target | None:
        """The service behind a proxy that only ends TLS."""
        ports = [target.port for target in self.upstreams]
        is_plain = self.tls and not self.does_more and len(ports) == 1 and all(ports)
        return min(self.upstreams, key=str) if is_plain else None


def proxies_of(application: Application) -> dict[str, Proxy]:
    """Return the proxies by service. Only labels say what a proxy does."""
    return {
        name: _read_labels(application, service)
        if service.program in ("traefik", "nginx-proxy")
        else Proxy(does_more=True)
        for name, service in application.services.items()
        if PROXIES.fullmatch(service.program)
    }


def labelled_port(service: Service) -> int:
    """Return the port that a service's labels or variables name for a proxy, or 0."""
    ports = {text for name, text in service.labels.items() if _LABEL_PORT.fullmatch(name)}
    ports = ports or {service.environment.get("VIRTUAL_PORT", "")}
    return int(port) if len(ports) == 1 and (port := ports.pop()).isdecimal() else 0


def _read_labels(application: Application, service: Service) -> Proxy:
    """Read a proxy that finds its services through the engine."""
    # Settings in its own image or in a config may have a login.
    proxy = Proxy(does_more=bool(service.context or service.body.get("configs")))
    files = [text for _file, text in mounted_texts(application, service)]
    settings = " ".join([service.command, *service.environment, *files]).lower()
    settings += " ".join(mount.target for mount in service.mounts)
    proxy.does_more |= bool(re.search(r"providers[._]file|\bfile:|middlewares|htpasswd", settings))
    for name, other in application.services.items():
        rules = rules_of(other.labels).values()
        proxy.does_more |= any(re.match(r"traefik\.(?:tcp|udp)\.", key) for key in other.labels)
        # A console's port is closed on a server, and so is its route.
        if (
            name == service.name
            or is_console(other)
            or not (rules or "VIRTUAL_HOST" in other.environment)
        ):
            continue
        known = {str(port) for port in (*as_list(other.body.get("expose")), *other.built.exposed)}
        known |= {str(port.target) for port in other.ports}
        only = int(min(known)) if len(known) == 1 and min(known).isdecimal() else 0
        proxy.upstreams.add(Target(name, labelled_port(other) or only))
        used = ",".join(text for key, text in other.labels.items() if key.endswith(".middlewares"))
        proxy.does_more |= not all(
            re.fullmatch(r"Host\([^)]*\)( *\|\| *Host\([^)]*\))*", r) for r in rules
        )
        proxy.does_more |= any(not _HARMLESS.fullmatch(one) for one in re.findall(r"[^,\s]+", used))
    proxy.tls |= 443 in [port.published for port in service.ports]
    proxy.tls |= bool(re.search("redirection|acme", settings))
    return proxy
