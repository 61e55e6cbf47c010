# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read what an application's own reverse proxy does: nginx, Caddy, Traefik and others."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import islice
from pathlib import Path

from ...module_utils.dialect.files import Interpolation
from ...module_utils.stackfile.route_labels import rules_of
from ...module_utils.stackfile.schema import as_list, as_mapping, networks_of, source_of
from .kinds import is_console
from .model import Application, Service, Target

PROXIES = re.compile(r"nginx(?:-unprivileged|-proxy)?|openresty|caddy|traefik|haproxy|httpd")
# These images only get certificates for a proxy.
COMPANIONS = re.compile(r"certbot|(?:letsencrypt-nginx-proxy|acme)-companion|docker-gen")
# With only these directives, a proxy passes every request on as the edge does.
_PASSING = {
    "nginx": re.compile(
        r"(?:proxy_(?!cache|pass|set_)|ssl(?!_verify)|gzip|client_|keepalive|worker_|server|tcp_).*"
        r"|proxy_set_header (?i:Host|Upgrade|Connection|X-Real-IP|X-Forwarded-\w+) .*|resolver.*"
        r"|(?:listen|upstream|events|http2?|user|pid|\w+_log|log_format|default_type|charset)\b.*"
        r"|sendfile .*|location (?:\^~ )?/|proxy_pass http://[^/\s]+/?|return 30\d https://.*"
        r"|include \S*(?:mime\.types|ssl\S*|proxy_params)|add_header Strict-Transport-Security .*"
        r"|map \$http_upgrade .*|default upgrade|(?:''|\"\") close",
        re.DOTALL,
    ),
    "caddy": re.compile(
        r"reverse_proxy(?: /?\*)? [^/@\s]+|(?:encode|tls|log|output|format|email|flush_interval"
        r"|header_up (?:Host|X-Real-I[Pp]|X-Forwarded-\w+)|request_body|max_size|admin|acme_ca)\b.*"
    ),
}
_CONFIG = re.compile(r"(?i)caddyfile|\.(?:conf|templ|tpl|ya?ml|toml)")
_HARMLESS = re.compile(r"(?!.*(?:auth|list))\S*(?:redirect|https|compress|gzip)\S*")
_SITE = re.compile(r"(?m)^(?![\s(}]|import )((?:\{\$[^}]*\}|[^\n{])+?)[ \t]*\{?[ \t]*$")
_LABEL_PORT = re.compile(r"traefik\.http\.services\.[^.]+\.loadbalancer\.server\.port")


@dataclass
class Proxy:
    """A proxy's behaviour.

    `tls` says that it ends TLS or redirects to HTTPS, and `scheme` that it is a Traefik that hides
    the edge's X-Forwarded-Proto. `site_variable` is the variable that holds a Caddyfile's address.
    An upstream's port is 0 if it is unknown.
    """

    upstreams: set[Target] = field(default_factory=set)
    does_more: bool = False
    tls: bool = False
    scheme: bool = False
    site_variable: str = ""

    @property
    def only_target(self) -> Target | None:
        """The service behind a proxy that only ends TLS."""
        ports = [target.port for target in self.upstreams]
        is_plain = self.tls and not self.does_more and len(ports) == 1 and all(ports)
        return min(self.upstreams, key=str) if is_plain else None


def proxies_of(application: Application) -> dict[str, Proxy]:
    """Return the proxies by service. An application server that reads a Caddyfile counts too."""
    found = {}
    for name, service in application.services.items():
        is_proxy = bool(PROXIES.fullmatch(service.program))
        proxy = Proxy(does_more=not is_proxy)
        files = dict(_files(application, service, is_proxy))
        for path, text in files.items():
            text = re.sub(r"(?m)(?:^|(?<=\s))#.*|\r", "", text)
            if "caddyfile" in path.lower():
                _read_caddy(proxy, application, service, text)
            elif is_proxy and re.search(r"\b(?:server|location|upstream)\b[^;{]*\{", text):
                _read_nginx(proxy, application, service, text)
        if service.program in ("traefik", "nginx-proxy"):
            _read_labels(proxy, application, service, "".join(files.values()))
        elif to := re.search(r"caddy reverse-proxy .*--to[= ](\S+)", service.command):
            _add_upstream(proxy, application, service, to[1])
            proxy.tls |= bool(re.search(r"--from[= ](?!http://|:)", service.command))
        if is_proxy or proxy.tls or proxy.site_variable:
            found[name] = proxy
    return found


def _files(application: Application, service: Service, is_proxy: bool) -> Iterator[tuple[str, str]]:
    """Yield the path and text of the files that a service mounts, or that its image copies."""
    local = (".", str(application.folder))
    paths = [
        application.path(mount.source) for mount in service.mounts if mount.source.startswith(local)
    ]
    for entry in as_list(service.body.get("configs")):
        config = as_mapping(application.document["configs"].get(source_of(entry)))
        paths += [application.path(config["file"])] if config.get("file") else []
        if config.get("content") and is_proxy:
            kind = "Caddyfile" if service.program == "caddy" else "content"
            yield f"{application.paths[0]}: {source_of(entry)} ({kind})", str(config["content"])
    mounted = {path.name for path in paths}
    if service.context:
        copied = (service.context / source for source in service.built.sources)
        paths += [path for path in copied if path.name not in mounted]
    for path in paths:
        inner: list[Path] = []
        if is_proxy:
            inner = sorted(islice(path.glob("*"), 50)) + sorted(islice(path.glob("*/*.conf"), 50))
            inner = [file for file in inner if _CONFIG.search(file.name)]
        for file in (path, *inner):
            if is_proxy or "caddyfile" in file.name.lower():
                yield str(file), application.text(file)


def _add_upstream(proxy: Proxy, application: Application, service: Service, address: str) -> None:
    address = re.sub(r"\{\$(\w+)(?::([^}]*))?\}", r"${\1:-\2}", address)
    address = Interpolation().fill(address, service.environment, escape=False)
    host, _colon, port = re.sub(r"^\w+://|/.*", "", address).partition(":")
    for name, other in application.services.items():
        joined = map(as_mapping, networks_of(other.body.get("networks")).values())
        aliases = [alias for network in joined for alias in as_list(network.get("aliases"))]
        if host in (name, other.body.get("container_name"), other.body.get("hostname"), *aliases):
            proxy.upstreams.add(Target(name, int(port) if port.isdecimal() else 0 if port else 80))
            return
    proxy.does_more = True


def _read_nginx(proxy: Proxy, application: Application, service: Service, text: str) -> None:
    groups = dict(re.findall(r"\bupstream\s+(\S+)\s*\{([^}]*)\}", text))
    for address in re.findall(r"\b(?:proxy|fastcgi|uwsgi|grpc)_pass\s+([^;\s]+)", text):
        group = groups.get(re.sub(r"^\w+://|/.*", "", address), "")
        for server in re.findall(r"\bserver\s+([^;\s]+)", group) or [address]:
            _add_upstream(proxy, application, service, server)
    served = re.sub(
        r"location[^{;]*(?:well-known|acme-challenge)[^{]*\{[^}]*\}|\$\{\w+\}", "", text
    )
    directives = (" ".join(part.split()) for part in re.split(r"[;{}]", served))
    proxy.does_more |= not all(_PASSING["nginx"].fullmatch(one) for one in directives if one)
    proxy.tls |= bool(re.search(r"\blisten\s[^;]*\bssl\b|\breturn\s+30\d\s+https://\$", text))


def _read_caddy(proxy: Proxy, application: Application, service: Service, text: str) -> None:
    for address in re.findall(r"\b(?:reverse_proxy|php_fastcgi)(?: +[/@*]\S*)? +(\S+)", text):
        _add_upstream(proxy, application, service, address)
    # A directive of a file without braces starts its line too, so only the first line is a site.
    sites = [site for site in _SITE.finditer(text) if site[0].rstrip().endswith("{")]
    sites = sites or list(islice(_SITE.finditer(text), 1))
    addresses = {site[1] for site in sites}
    lines = (re.sub(r"(?:^|\s)\{$", "", " ".join(line.split())) for line in text.splitlines())
    directives = [line for line in lines if line not in ("", "}", *addresses)]
    proxy.does_more |= len(sites) > 1 or not all(map(_PASSING["caddy"].fullmatch, directives))
    for site in sites:
        variable = re.fullmatch(r"\{\$(\w+)(?::([^}]*))?\}", site[1])
        address = service.environment.get(variable[1], variable[2] or "") if variable else site[1]
        if variable and len(sites) == 1 and text.count(f"{{${variable[1]}") == 1:
            proxy.site_variable = variable[1]
        names = address.replace(",", " ").split() or ["unset"]
        if not all(re.fullmatch(r"http://.*|.*:80|:(?!443$)\d+", name) for name in names):
            proxy.tls = True


def labelled_port(service: Service) -> int:
    """Return the port that a service's labels or variables name for a proxy, or 0."""
    ports = {text for name, text in service.labels.items() if _LABEL_PORT.fullmatch(name)}
    ports = ports or {service.environment.get("VIRTUAL_PORT", "")}
    return int(port) if len(ports) == 1 and (port := ports.pop()).isdecimal() else 0


def _read_labels(proxy: Proxy, application: Application, service: Service, files: str) -> None:
    """Read a proxy that finds its services through the engine."""
    settings = " ".join([service.command, *service.environment, files]).lower()
    settings += " ".join(mount.target for mount in service.mounts)
    proxy.does_more |= bool(re.search(r"providers[._]file|\bfile:|middlewares|htpasswd", settings))
    for address in re.findall(r"\burl *[:=] *[\"']?(http://[^\s\"']+)", files):
        _add_upstream(proxy, application, service, address)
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
    proxy.scheme = service.program == "traefik" and "forwardedheaders" not in settings
