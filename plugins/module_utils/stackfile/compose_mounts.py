# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the mounts of a stack file's services."""

from __future__ import annotations

from .compose import Compose, Service, Volume
from .mounts import Mount, volume_name


def of_volume(stack: str, compose: Compose, volume: Volume) -> Mount:
    """Return the Mount for one entry of a service's `volumes`."""
    if volume.kind != "volume":
        return Mount(volume.kind, volume.source, volume.target, volume.read_only)
    body = compose.volumes.get(volume.source) or {}
    return Mount(
        "volume",
        volume_name(stack, volume.source, body),
        volume.target,
        volume.read_only,
        str(body.get("driver") or "local"),
        {str(key): str(value) for key, value in (body.get("driver_opts") or {}).items()},
        bool(body.get("external")),
    )


def of_service(stack: str, compose: Compose, service: Service) -> list[Mount]:
    """The named volumes and bind mounts of a service in a stack file."""
    named = (one for one in service.volumes if one.source and one.kind in ("volume", "bind"))
    return [of_volume(stack, compose, one) for one in named]
