# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lint rules for the image of a service with data, which a moving tag can upgrade."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from ..dialect.images import usual_folders
from ..images.data_images import has_moved
from ..model.api import Api
from ..model.findings import Finding
from ..model.postgres_images import POSTGRES, POSTGRES_17, is_postgres, postgres_in
from ..model.references import image_name, parse_reference
from ..records.history import short_image
from ..stackfile.compose import Compose, Service
from ..stackfile.database_folders import holds_database
from ..stackfile.mounts import normal
from .facts import Image, Swarm, service_finding

# Servers whose data belongs to one version, beside those that holds_database knows.
_SERVERS = re.compile(
    "cassandra|clickhouse(?:-server)?|couchdb|elasticsearch|influxdb|mariadb|meilisearch|mongo"
    "|mysql|neo4j|opensearch|rabbitmq"
)
# The numbers in these parts of a tag are not the server's version.
_SYSTEM = re.compile(r"(?:alpine|ubi|oraclelinux|ubuntu|debian)-?[\d.]+|(?:amd|arm)64\w*")
_OWN_PGDATA = re.compile(rf"{POSTGRES}/\d+/docker")


def is_database_server(image: str) -> bool:
    return bool(_SERVERS.fullmatch(image_name(image))) or is_postgres(image)


def has_version(tag: str) -> bool:
    return bool(re.search(r"\d", _SYSTEM.sub("", tag)))


def check_versions(document: Compose, upstream: Mapping[str, str]) -> Iterator[Finding]:
    """Warn of databases without a version. `upstream` has the images as written, by service."""
    for name, service in document.services.items():
        reference = parse_reference(str(upstream.get(name, "")))
        if not reference.name or reference.digest or has_version(reference.tag):
            continue
        mounted = [volume for volume in service.volumes if volume.kind == "volume"]
        is_server = mounted and is_database_server(service.image)
        if is_server or any(holds_database(service, volume) for volume in service.volumes):
            text = (
                f"its image {reference} names no version, so a pull can bring a new major version, "
                "which may reject its data or convert it for good"
            )
            remedy = f"Write the version that made the data, as in {reference.name}:MAJOR."
            yield service_finding("database-unpinned", service, text, remedy)


def check_updates(document: Compose, running: Mapping[str, Api]) -> Iterator[Finding]:
    """Say when a pull brings another image to data. `running` is history.running_state."""
    for name, service in document.services.items():
        live = running.get(name, {})
        if live.get("has_data") and has_moved(live["image"], service.image):
            text = (
                f"has data, and changes from {short_image(live['image'])} to "
                f"{short_image(service.image)}; a rollback will not undo that"
            )
            remedy = "Back up before such a release."
            yield service_finding("data-image-update", service, text, remedy)


def check_postgres_mount(service: Service, swarm: Swarm) -> Iterator[Finding]:
    """Reject the mount of PostgreSQL 17 for an image of 18, which refuses to start."""
    mounted = any(normal(volume.target) == POSTGRES_17 for volume in service.volumes)
    facts = swarm.facts.get(service.image, Image())
    postgres = postgres_in(service.image, facts.environment)
    data = {**facts.environment, **service.environment}.get("PGDATA")
    is_moved = data is not None and not _OWN_PGDATA.fullmatch(data)
    if not (mounted and postgres and postgres.is_official) or is_moved:
        return
    declared, reference = facts.volumes, parse_reference(service.image)
    # A digest may be from the time when its tag still meant an older version.
    is_open = (reference.digest and not has_version(reference.tag)) or reference.tag == "bullseye"
    folders = declared if declared is not None else () if is_open else usual_folders(service)
    if POSTGRES in folders and (service.command or "-").startswith(("-", "postgres")):
        text = f"PostgreSQL 18 and later do not start with a mount at {POSTGRES_17}"
        remedy = (
            "If the volume has data, name the version that made it, such as postgres:17. For a new "
            f"database, mount the volume at {POSTGRES}."
        )
        yield service_finding("database-mount", service, text, remedy)
