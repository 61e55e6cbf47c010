# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide whether a port of a stack file may be public."""

from __future__ import annotations

import re
from collections.abc import Collection
from dataclasses import dataclass
from enum import Enum

from ..model.postgres_images import is_postgres
from ..model.references import image_name
from .compose import Port

CONSOLES = re.compile(
    r"adminer|phpmyadmin|pgadmin4?|pgweb|mongo-express|redis-?(?:commander|insight)|flower|kibana"
    r"|mail(?:hog|pit|dev|catcher)|smtp4dev|portainer(?:-ce)?|dozzle|cloudbeaver|kafka-ui"
)
DATABASES = re.compile(
    r"pgbouncer|mysql(?:-server)?|mariadb|mongo(?:db)?"
    r"|redis(?:-stack(?:-server)?)?|valkey|memcached|rabbitmq|(?:elastic|open|meili)search|couchdb"
    r"|clickhouse-server|cassandra|neo4j|influxdb|qdrant|solr|typesense|prometheus"
    r"|percona(?:-server)?|cockroach|arangodb|scylla|surrealdb|azure-sql-edge"
)
# These programs serve an application or its operators, and by default have no login or a known one.
TOOLS = re.compile(
    r"grafana(?:-oss|-enterprise)?|loki|tempo|alertmanager|cadvisor|jaeger|all-in-one|zipkin|nats"
    r"|(?:cp-)?(?:kafka|zookeeper)|etcd|consul|ollama|opentelemetry-collector.*|.*[-_]exporter"
)
# Devices reach a broker by MQTT.
MQTT = (1883, 8883)
# Databases listen on the first seven, RabbitMQ on 5672 and 15672, and Node's debuggers on the rest.
_PRIVATE_PORTS = (1433, 3306, 5432, 6379, 9200, 11211, 27017, 5672, 15672, 9229, 9230)
# A web server's dashboard, a storage's console and FastCGI have no login, or are not for clients.
_ADMIN_PORTS = (("traefik", 8080), ("caddy", 2019), ("minio", 9001), ("php", 9000))


class Reason(Enum):
    """Why a port is private. A value completes the sentence "The port is private because …"."""

    ADDRESS = "it is bound to one address, and Swarm would open it on all"
    GUARDED = "it bypasses the access rules of its route"
    ROUTED = "its route serves it with HTTPS"
    INTERNAL = "it belongs to a database, an admin console or a debugger"
    COMPOSE = "a Compose file's ports are closed unless definition.yml opens them"
    UNLISTED = "`public_ports` does not list it for its service"


@dataclass(frozen=True)
class Exposure:
    """What decides about one service's ports. The collections have ports of its containers.

    `declared` is its entry under `public_ports`, if it has one. With `is_compose`, its stack has
    `dialect: compose`. The routes of `bypassed` have `edge_only: false`.
    """

    name: str
    image: str
    declared: Collection[int] | None = None
    is_compose: bool = False
    routed: Collection[int] = ()
    guarded: Collection[int] = ()
    bypassed: Collection[int] = ()

    def reason(self, port: Port) -> Reason | None:
        """Return why a port is private, or None if it may be public."""
        if port.target in (self.declared or ()):
            return None
        is_tcp = port.protocol == "tcp"
        if port.is_bound:
            return Reason.ADDRESS
        if is_tcp and port.target in self.guarded:
            return Reason.GUARDED
        if is_tcp and port.target in self.bypassed:
            return None
        if self.is_compose:
            return Reason.ROUTED if is_tcp and port.target in self.routed else Reason.COMPOSE
        is_tool = TOOLS.fullmatch(image_name(self.image)) and port.target not in MQTT
        if is_tool or is_internal(self.name, self.image, port):
            return Reason.INTERNAL
        return None if self.declared is None else Reason.UNLISTED


def is_console(name: str, image: str) -> bool:
    return bool(CONSOLES.fullmatch(image_name(image)) or CONSOLES.fullmatch(name))


def is_database(image: str) -> bool:
    return bool(DATABASES.fullmatch(image_name(image))) or is_postgres(image) or "/mssql/" in image


def is_internal(name: str, image: str, port: Port) -> bool:
    """Return whether a service's port belongs to a database, an admin console or a debugger."""
    # A proxy that does not run as root serves port 80 on 8080.
    is_admin = (image_name(image), port.target) in _ADMIN_PORTS and port.published not in (80, 443)
    if is_admin or is_console(name, image):
        return True
    return port.target in _PRIVATE_PORTS or (is_database(image) and port.target not in MQTT)
