# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read what an application's own reverse proxy does, from its labels or its configuration."""

import re
from dataclasses import dataclass, field

from ...module_utils.stackfile.route_labels import rules_of
from ...module_utils.stackfile.schema import as_list, as_mapping, networks_of
from . import caddy, nginx
from .kinds import is_console
from .model import Application, Service, Target
from .proxy_files import ContainerFiles
from .proxy_settings import Entrances, LostScheme, Settings
from .sources import mounted_texts

PROXIES = re.compile(r"nginx(?:-unprivileged|-proxy)?|openresty|caddy|traefik|haproxy|httpd")
# These images only get certificates for a proxy.
COMPANIONS = re.compile(r"certbot|(?:letsencrypt-nginx-proxy|acme)-companion|docker-gen")
_HARMLESS = re.compile(r"(?!.*(?:auth|list))\S*(?:redirect|https|compress|gzip)\S*")
_LABEL_PORT = re.compile(r"traefik\.http\.services\.[^.]+\.loadbalancer\.server\.port")


@dataclass
class Proxy:
    """A proxy's behaviour. `tls` says that it ends TLS or redirects to HTTPS.

    `upstreams` get its requests, first those that get the path /. An upstream's port is 0 if it is
    unknown. `ports` are those on which its configuration takes plain HTTP, if that `is_read`.
    """

    upstreams: list[Target] = field(default_factory=list)
    does_more: bool = False
    tls: bool = False
    is_read: bool = False
    ports: list[int] = field(default_factory=list)
    lost_schemes: list[LostScheme] = field(default_factory=list)
    entrances: Entrances = field(default_factory=Entrances)

    @property
    def only_target(self) -> Target | None:
        """The service behind a proxy that only ends TLS."""
        ports = [target.port for target in self.upstreams]
        is_plain = self.tls and not self.does_more and len(ports) == 1 and all(ports)
        return self.upstreams[0] if is_plain else None


def proxies_of(application: Application) -> dict[str, Proxy]:
    """Return the proxies by service."""
    found = {name: _proxy(application, one) for name, one in application.services.items()}
    return {name: proxy for name, proxy in found.items() if proxy}


def _proxy(application: Application, service: Service) -> Proxy | None:
    if service.program in ("traefik", "nginx-proxy"):
        return _read_labels(application, service)
    files, is_stock = ContainerFiles(application, service), PROXIES.fullmatch(service.program)
    settings = nginx.settings(files) or caddy.settings(files)
    if not (settings and (is_stock or settings.passes)):
        return Proxy(does_more=True) if is_stock else None
    proxy = _of_settings(application, service, settings)
    # Another image, such as Debian with nginx installed, may have settings of its own.
    proxy.does_more |= not is_stock
    return proxy if is_stock or proxy.upstreams or proxy.lost_schemes else None


def _of_settings(application: Application, service: Service, settings: Settings) -> Proxy:
    passes = sorted(settings.passes, key=lambda one: not one.is_root)
    targets = [Target(_service_at(application, service, one.host), one.port) for one in passes]
    return Proxy(
        upstreams=list(dict.fromkeys(target for target in targets if target.service)),
        does_more=settings.does_more or not all(target.service for target in targets),
        tls=settings.tls or 443 in [port.published for port in service.ports],
        is_read=True,
        ports=list(dict.fromkeys(settings.ports)),
        lost_schemes=list(dict.fromkeys(settings.lost_schemes)),
        entrances=settings.entrances,
    )


def _service_at(application: Application, proxy: Service, host: str) -> str:
    """Return the one other service that has this name for a proxy, or ""."""
    links = (str(link).partition(":") for link in as_list(proxy.body.get("links")))
    names = {name for name, _colon, alias in links if alias == host}
    for name, other in application.services.items():
        networks = networks_of(other.body.get("networks")).values()
        aliases = [alias for one in networks for alias in as_list(as_mapping(one).get("aliases"))]
        if host in (other.body.get("container_name"), other.body.get("hostname"), *aliases):
            names.add(name)
    names = {host} if host in application.services else names & application.services.keys()
    return names.pop() if len(names) == 1 and proxy.name not in names else ""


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
        proxy.upstreams.append(Target(name, labelled_port(other) or only))
        used = ",".join(text for key, text in other.labels.items() if key.endswith(".middlewares"))
        proxy.does_more |= not all(
            re.fullmatch(r"Host\([^)]*\)( *\|\| *Host\([^)]*\))*", r) for r in rules
        )
        proxy.does_more |= any(not _HARMLESS.fullmatch(one) for one in re.findall(r"[^,\s]+", used))
    proxy.tls |= 443 in [port.published for port in service.ports]
    proxy.tls |= bool(re.search("redirection|acme", settings))
    return proxy
