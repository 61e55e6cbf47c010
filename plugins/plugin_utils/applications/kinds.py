# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Recognise the services and ports that clients must not reach."""

from __future__ import annotations

import re

from ...module_utils.dialect.networks import DATABASE_PORTS
from ...module_utils.stackfile.compose import Port
from .model import Service

CONSOLES = re.compile(
    r"adminer|phpmyadmin|pgadmin4?|pgweb|mongo-express|redis-?(?:commander|insight)|flower|kibana"
    r"|mail(?:hog|pit|dev|catcher)|smtp4dev|portainer(?:-ce)?|dozzle|cloudbeaver|kafka-ui"
)
DATABASES = re.compile(
    r"postgres(?:ql)?|postgis|pgvector|pgbouncer|timescaledb|mysql(?:-server)?|mariadb|mongo(?:db)?"
    r"|redis(?:-stack(?:-server)?)?|valkey|memcached|rabbitmq|(?:elastic|open|meili)search|couchdb"
    r"|clickhouse-server|cassandra|neo4j|influxdb|qdrant|solr|typesense|prometheus"
    r"|timescaledb-ha|percona(?:-server)?|cockroach|arangodb|scylla|surrealdb|azure-sql-edge"
)
# These programs serve an application or its operators, and by default have no login or a known one.
_TOOLS = re.compile(
    r"grafana(?:-oss|-enterprise)?|loki|tempo|alertmanager|cadvisor|jaeger|all-in-one|zipkin|nats"
    r"|(?:cp-)?(?:kafka|zookeeper)|etcd|consul|ollama|opentelemetry-collector.*|.*[-_]exporter"
)
_NO_LOGIN = re.compile(
    r"(?i).*(?:ANONYMOUS|(?:DISABLE|SKIP|NO)_?(?:AUTH|LOGIN|SECURITY)|(?:AUTH|SECURITY)_DISABLE)"
    r"[\w.]*=(?:true|yes|on|1)"
    r"|(?!.*(?:SMTP|MAIL|LDAP|DB_))(?:.*[._])?(?:AUTH(?:ENTICATION)?|SECURITY)"
    r"(?:[._](?:ENABLED?|TYPE|MODE|METHOD))?=(?:false|no|off|0|none|disabled)"
)
# Devices reach a broker by MQTT.
MQTT = (1883, 8883)
# RabbitMQ listens on 5672 and 15672, and Node's debuggers on 9229 and 9230.
PRIVATE_PORTS = (*DATABASE_PORTS, 5672, 15672, 9229, 9230)

# A web server's dashboard, a storage's console and FastCGI have no login, or are not for clients.
_ADMIN_PORTS = (("traefik", 8080), ("caddy", 2019), ("minio", 9001), ("php", 9000))


def is_console(service: Service) -> bool:
    return bool(CONSOLES.fullmatch(service.program) or CONSOLES.fullmatch(service.name))


def is_database(service: Service) -> bool:
    is_sql_server = "/mssql/" in (service.built.base or str(service.body.get("image")))
    return bool(DATABASES.fullmatch(service.program)) or is_sql_server


def is_private(service: Service, port: Port) -> bool:
    """Return whether a port belongs to a database, an admin console or a debugger."""
    if is_console(service) or (service.program, port.target) in _ADMIN_PORTS:
        return True
    return port.target in PRIVATE_PORTS or (is_database(service) and port.target not in MQTT)


def is_tool(service: Service) -> bool:
    return bool(_TOOLS.fullmatch(service.program))


def lacks_login(service: Service, port: Port) -> bool:
    """Return whether a port of a service beside the site may be open without a proper login."""
    settings = (f"{name}={value}" for name, value in service.environment.items())
    is_open = not service.context and any(map(_NO_LOGIN.fullmatch, settings))
    return (is_tool(service) or is_open) and port.target not in MQTT
