# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The lint rule for an image's VOLUME without a mount.

Compose gives such a volume to the next container. Swarm starts every task with an empty one.
"""

from __future__ import annotations

from collections.abc import Iterator

from ..dialect.images import UNUSED, usual_folders
from ..dialect.mounts import absolute
from ..model.findings import Finding
from ..stackfile.compose import Service
from ..stackfile.dialect import ADVICE
from ..stackfile.mounts import is_within
from .facts import Image, Swarm, service_finding


def check_image_volumes(service: Service, swarm: Swarm) -> Iterator[Finding]:
    if service.may_end:
        return
    declared = swarm.facts.get(service.image, Image()).volumes
    if declared is None:
        declared = swarm.unnamed_volumes.get(service.name) or usual_folders(service)
    for path in sorted({absolute(path) for path in declared} - set(UNUSED)):
        if not _is_handled(path, service):
            text = f"its image has a VOLUME at {path}, and each new task starts with it empty"
            remedy = (
                "Mount a named volume at exactly that path, or a tmpfs if the data may be lost. "
                f"{ADVICE} "
                "Copy a running task's data out first: the new volume starts empty too."
            )
            yield service_finding("image-volume", service, text, remedy, path)


def _is_handled(path: str, service: Service) -> bool:
    """Return whether the stack file says what happens to the data in a VOLUME.

    A volume below it keeps the part that the author chose. A mount above it keeps nothing, because
    the engine mounts the VOLUME over it.
    """
    moved = service.environment.get("PGDATA", "") if path.startswith("/var/lib/postgresql") else ""
    for mount in service.volumes:
        target = absolute(mount.target)
        keeps = mount.kind == "volume" and mount.source and not mount.read_only
        if target == path or (keeps and is_within(target, path)):
            return True
        is_hidden = is_within(moved, path) and is_within(path, target)
        if is_within(moved, target) and not is_hidden:
            return True
    return False
