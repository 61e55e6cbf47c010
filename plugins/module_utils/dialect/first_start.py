# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose the entries of a plain `depends_on` for which a Compose file's first release waits.

Compose starts a dependency first, and its name resolves at once. Swarm resolves it only once a task
is healthy. A wait for every entry could last for ever, because a dependency may need its dependent.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator

from ..model.api import Api
from ..model.postgres_images import is_postgres
from ..model.references import image_name
from ..stackfile import compose
from ..stackfile.start_order import Dependency, Order
from .service import names_host

_DATABASE = re.compile(
    r"cassandra|clickhouse(?:-server)?|couchdb|elasticsearch|influxdb|keydb|mariadb|meilisearch"
    r"|memcached|mongo(?:db)?|mysql(?:-server)?|opensearch|percona"
    r"|rabbitmq|redis(?:-stack-server)?|valkey"
)
_DATA = re.compile(r"/data/db|/var/(?:lib/(?:mysql|postgresql)|opt/mssql)(?:/.*)?")
# These proxies exit at their start if an upstream's name does not resolve.
_PROXY = re.compile(r"nginx|openresty|haproxy|^proxy$")


def for_databases(document: Api, order: Order, servers: Collection[str]) -> list[Dependency]:
    """Return the plain dependencies on the databases, caches and brokers among `servers`."""
    services = compose.parse(document).services
    return [link for link in _plain(order, servers) if _is_database(services[link.on])]


def for_proxies(document: Api, order: Order, servers: Collection[str]) -> list[Dependency]:
    """Return the proxies' plain dependencies on those `servers` that do not call the proxy."""
    services = compose.parse(document).services
    return [
        link
        for link in _plain(order, servers)
        if _is_proxy(services[link.service]) and not calls(services[link.on], link.service)
    ]


def _plain(order: Order, servers: Collection[str]) -> Iterator[Dependency]:
    for link in order.dependencies:
        is_cycle = any(other.on == link.service for other in order.behind(link.on))
        if link.on in servers and not (link.waits or is_cycle):
            yield link


def _is_database(service: compose.Service) -> bool:
    has_data = any(_DATA.fullmatch(volume.target) for volume in service.volumes)
    is_known = _DATABASE.fullmatch(image_name(service.image)) or is_postgres(service.image)
    return has_data or bool(is_known)


def _is_proxy(service: compose.Service) -> bool:
    return any(map(_PROXY.search, (image_name(service.image), service.name)))


def calls(service: compose.Service, host: str) -> bool:
    """Return whether a service's command, health check or variables name a host."""
    check = service.healthcheck.test if service.healthcheck else ()
    texts = [service.command, *check, *service.environment.values()]
    return host in texts or names_host(" ".join(texts), host)
