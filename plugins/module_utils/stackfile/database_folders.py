# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Recognise the mounts in which a database server keeps its files."""

from __future__ import annotations

from ..model.references import image_name
from .compose import Service, Volume

# Folders to which a database server needs exclusive access. The images in USES_DATA use /data.
DATABASE_FOLDERS = (
    "/bitnami/mariadb",
    "/bitnami/mongodb",
    "/bitnami/mysql",
    "/bitnami/postgresql",
    "/bitnami/redis",
    "/data/db",
    "/opt/couchdb/data",
    "/var/lib/influxdb",
    "/var/lib/mongodb",
    "/var/lib/mysql",
    "/var/lib/postgresql",
    "/var/opt/mssql",
)
USES_DATA = ("keydb", "redis", "redis-stack-server", "valkey")


def is_database_folder(service: Service, target: str) -> bool:
    name = image_name(service.image)
    folders = (*DATABASE_FOLDERS, "/data") if name in USES_DATA else DATABASE_FOLDERS
    return f"{target}/".startswith(tuple(f"{folder}/" for folder in folders))


def holds_database(service: Service, volume: Volume) -> bool:
    # With a template each task may have a volume of its own.
    if volume.read_only or volume.kind not in ("bind", "volume") or "{{" in volume.source:
        return False
    return bool(volume.source) and is_database_folder(service, volume.target)
