# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lint rules for the data folders of an image that a release mounts no volume at."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import replace

from ..dialect.images import usual_folders
from ..model.findings import Finding, Level
from ..model.references import image_name
from ..stackfile import mounts
from ..stackfile.compose import Service, Volume
from ..stackfile.database_folders import USES_DATA, is_database_folder
from ..stackfile.relative_mounts import DATA
from ..volumes.container_data import disposable_paths
from ..volumes.image_volumes import is_job, unmounted
from .database_images import is_database_server
from .facts import Image, Swarm, service_finding

# The usual images of these database servers declare no VOLUME.
WITHOUT_VOLUME = re.compile(
    "(?:elastic|open|meili)search|azure-sql-edge|cockroach|qdrant|surrealdb|timescaledb-ha"
    "|typesense"
)
_CLIENT = re.compile(r"\b(?:psql|pg_\w+|mysql(?:dump|admin)?|mongo(?:sh|dump|\w*port)|\w+-cli)\b")


def check_image_volumes(service: Service, swarm: Swarm) -> Iterator[Finding]:
    """Report the VOLUMEs of a service with several tasks, or of one that keeps its running task."""
    declared = swarm.facts.get(service.image, Image()).volumes
    if declared is None:
        declared = swarm.unnamed_volumes.get(service.name) or usual_folders(service)
    has_one_task = service.mode == "replicated" and service.replicas < 2
    for path in unmounted(service, declared):
        text = f"its image has a VOLUME at {path}, and each new task starts with it empty"
        remedy = "Mount a named volume at exactly that path, or a tmpfs if the data may be lost."
        is_server = is_database_folder(service, path) and image_name(service.image) not in USES_DATA
        if has_one_task:
            remedy = "A release mounts a named volume there when it next replaces the task."
            finding = service_finding("image-volume", service, text, remedy, path)
            yield replace(finding, level=Level.NOTICE)
        elif is_server and not _CLIENT.search(service.command):
            text = f"each of its tasks has a database of its own in {path}, which starts empty"
            remedy = "Use replicas: 1, and the database's own replication for more."
            yield service_finding("database-replicas", service, text, remedy, path)
        else:
            yield service_finding("image-volume", service, text, remedy, path)


def check_database_volume(service: Service, swarm: Swarm) -> Iterator[Finding]:
    """Report a database server whose image has no VOLUME, and that mounts nothing for its data."""
    name, declared = image_name(service.image), swarm.facts.get(service.image, Image()).volumes
    is_server = bool(WITHOUT_VOLUME.fullmatch(name)) or "/mssql/" in service.image
    # Only the image itself tells whether another server's data gets a volume.
    is_server |= declared is not None and is_database_server(service.image)
    if declared or not is_server or is_job(service) or _CLIENT.search(service.command):
        return
    is_disposable = disposable_paths(service.labels) or disposable_paths(service.labels_inside)
    if is_disposable or "tmpfs" in service.ignored or any(map(_may_hold_data, service.volumes)):
        return
    text = "is a database without a volume, so each new task starts empty"
    remedy = "Mount a named volume at its data folder, or a tmpfs if the data may be lost."
    yield service_finding("database-volume", service, text, remedy)


def _may_hold_data(volume: Volume) -> bool:
    if volume.read_only or volume.target.startswith(("/etc/", "/docker-entrypoint")):
        return False
    if volume.kind == "bind":
        is_on_host = volume.source.startswith("/") and not mounts.COMMON.fullmatch(volume.source)
        return is_on_host or bool(DATA.fullmatch(volume.target))
    return bool(volume.source) if volume.kind == "volume" else volume.target != "/dev/shm"
