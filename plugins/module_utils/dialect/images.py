# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Complete a translated Compose file with what only its images can tell."""

from __future__ import annotations

import copy
import re
from collections.abc import Iterable, Mapping
from typing import Any

from ..model.postgres_images import POSTGRES, postgres_in
from ..model.references import familiar, parse_reference
from ..stackfile.compose import Service
from ..stackfile.dialect import ImageConfig, notes_of, with_notes
from .lifecycle import START_PERIOD, START_SECONDS, revise_order, revise_worker
from .mounts import absolute, keep_volumes
from .service import Draft

# The data folders of official images, which are known without the image.
DATA_FOLDERS = {
    "couchdb": "/opt/couchdb/data",
    "ghost": "/var/lib/ghost/content",
    "mariadb": "/var/lib/mysql",
    "matomo": "/var/www/html",
    "mongo": "/data/db",
    "mysql": "/var/lib/mysql",
    "nextcloud": "/var/www/html",
    "rabbitmq": "/var/lib/rabbitmq",
    "redmine": "/usr/src/redmine/files",
    "registry": "/var/lib/registry",
    "wordpress": "/var/www/html",
}
# Only the config servers of a sharded MongoDB write to this volume.
UNUSED = ("/data/configdb",)
# A VOLUME at these paths holds nothing that the next container needs.
_SCRATCH = re.compile(r"(?:/var)?/(?:run|tmp)(?:/.*)?|/sys/.*")
# Shell patterns for 127.0.0.0/8, ::ffff:127.0.0.0/104 and ::1, as /proc/net/tcp and tcp6 show them.
_LOOPBACK = ("??????7F", "0000000000000000FFFF0000??????7F", "00000000000000000000000001000000")


def usual_folders(service: Service) -> list[str]:
    name = familiar(parse_reference(service.image).name)
    folder = DATA_FOLDERS.get(name, "")
    if postgres := postgres_in(service.image):
        # Without a version, only the official image is known to be the newest.
        name, folder = "postgres", postgres.volume or (POSTGRES if name == "postgres" else "")
    # With another command, the image is a client or a script.
    serves = (service.command or "-").startswith(("-", name, "mysqld"))
    return [folder] if folder and serves else []


def data_paths(declared: Iterable[str]) -> set[str]:
    """Return the paths among an image's VOLUMEs that hold something for the next container."""
    paths = set(map(absolute, declared)) - set(UNUSED)
    return {path for path in paths if not _SCRATCH.fullmatch(path)}


def listening_check(port: int) -> dict[str, Any]:
    """Return a health check that passes once others can connect to a TCP port. It needs a shell."""
    listens = f":{port:04X}.0A"
    # The kernel lists the listening sockets, in state 0A, before all others.
    script = (
        f"why='nothing listens on port {port}'; "
        "for table in /proc/net/tcp /proc/net/tcp6; do while read -r row own peer state rest; do "
        f"case $own.$state in {'|'.join(address + listens for address in _LOOPBACK)}) "
        f"why='port {port} listens only on loopback: bind it to 0.0.0.0';; "
        f"*{listens}) exit 0;; *.0A|*.st) ;; *) break;; esac; "
        "done <$table; done; echo $why; exit 1"
    )
    test = ["CMD", "/bin/sh", "-c", script]
    return {"test": test, "interval": "10s", "start_period": START_PERIOD}


def completed(document: Mapping[str, Any], images: Mapping[str, ImageConfig]) -> dict[str, Any]:
    """Return the file with volumes and health checks for `images`, which are given by service.

    The file is normalised by Docker's client. Raises ComposeError.
    """
    result, notes = copy.deepcopy(dict(document)), notes_of(document)
    for name, image in images.items():
        draft = Draft(name, result["services"][name], result, notes[name])
        draft.notes.image = image
        if draft.notes.keeps_volumes:
            keep_volumes(draft, data_paths(image.volumes))
        revise_order(draft)
        if not draft.body.get("healthcheck"):
            _add_check(draft, image)
    return with_notes(result, notes)


def _add_check(draft: Draft, image: ImageConfig) -> None:
    if image.has_check:
        revise_worker(draft)
        # The engine takes the check's command and intervals from the image.
        if image.start_seconds < START_SECONDS:
            draft.body["healthcheck"] = {"start_period": START_PERIOD}
            draft.changed(f"may take {START_SECONDS} s to become healthy")
    elif draft.notes.ready_port and image.has_shell:
        draft.body["healthcheck"] = listening_check(draft.notes.ready_port)
        draft.changed(f"is healthy once it listens on port {draft.notes.ready_port}")
