# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the volumes that a release mounts for the first time, to make them writable.

Docker gives a new volume the owner and mode of the image's folder. If the image lacks that folder,
only root can write to the volume. No file names the user who will: many servers start as root, and
then change their user. So the volume starts open to every user of its containers.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from ..engine.host import STACK_LABEL
from ..model import bundled
from ..model.placement import Node
from ..stackfile import mounts
from ..stackfile.compose import Service
from ..stackfile.mounts import Mount
from ..stackfile.schema import pairs
from .data_facts import Release


@dataclass(frozen=True)
class NewVolumes:
    """The labels that a node's new volumes get, by the volumes' names."""

    node: str
    labels: Mapping[str, Mapping[str, str]]


def _is_new(release: Release, service: Service, mount: Mount) -> bool:
    """Whether no task has had a volume. A service without replicas mounts it without one."""
    if not mount.is_plain or mount.read_only or mount.external:
        return False
    with_tasks = (running for running in release.cluster.running.values() if running.ran)
    is_used = any(old.name == mount.name for running in with_tasks for old in running.mounts)
    return not is_used and (service.replicas > 0 or release.is_reshaped(service))


def of_release(release: Release, nodes: Sequence[Node]) -> list[NewVolumes]:
    """Return the new volumes by node. `nodes` have the release's pins already."""
    if bundled.describe(release.stack).purpose is not bundled.Purpose.APPLICATION:
        return []  # these stacks prepare their own volumes
    cluster = replace(release.cluster, nodes=nodes)
    declared = {
        mounts.volume_name(release.stack, key, body): pairs(body.get("labels"))
        for key, body in release.compose.volumes.items()
    }
    by_node: dict[str, dict[str, dict[str, str]]] = {}
    for service in release.services:
        new = [mount for mount in release.mounts_of(service) if _is_new(release, service, mount)]
        for node in cluster.places(service.constraints):
            for mount in new if node.available else ():
                if not release.holds(node, mount):
                    own = {
                        key: str(text or "") for key, text in declared.get(mount.name, {}).items()
                    }
                    labels = {**own, STACK_LABEL: release.stack}
                    by_node.setdefault(node.name, {})[mount.name] = labels
    return [NewVolumes(node, labels) for node, labels in by_node.items()]
