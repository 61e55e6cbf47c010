# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the services whose update leaves no task running, and the mounts that are the reason."""

from __future__ import annotations

from collections.abc import Callable

from . import mounts
from .compose import Service, Volume
from .relative_mounts import READ

# A service label: "true", or the volumes and folders that the application can share.
CONCURRENT = "monsterstack.swarm.concurrent-writes"
WAIT_SECONDS = 30  # how long a request waits at the edge for the next task


def pauses(service: Service, nodes: int = 1) -> bool:
    """Return whether an update stops all tasks at once. A global service has one on each node."""
    tasks = {"replicated": service.replicas, "global": nodes}.get(service.mode, 0)
    at_once = service.update.parallelism or tasks
    return service.update.order == "stop-first" and 0 < tasks <= at_once


def allows_overlap(service: Service, volume: Volume) -> bool:
    """Return whether the service's label says that two tasks may write to a mount."""
    allowed = {one.strip() for one in str(service.labels.get(CONCURRENT, "")).split(",")}
    return bool({"true", "True", volume.source, volume.target} & allowed)


def exclusive_mounts(
    service: Service, is_file: Callable[[str], bool] = lambda _path: False
) -> list[Volume]:
    """Return the mounts that a service writes to, and that a second task must not share."""

    def is_written(volume: Volume) -> bool:
        if volume.kind == "bind" and not volume.source.startswith("/"):
            return not (is_file(volume.source) or READ.fullmatch(volume.target))
        return mounts.Mount(volume.kind, volume.source, volume.target).is_data

    writable = (one for one in service.volumes if one.source and not one.read_only)
    return [one for one in writable if is_written(one) and not allows_overlap(service, one)]


def is_alone_on_node(service: Service) -> bool:
    """Return whether a node may lack room for a second task of the service."""
    return bool(service.max_replicas_per_node) or any(one.mode == "host" for one in service.ports)
