# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find services of which two tasks can write to one local volume or folder at the same time."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from ..model.findings import Finding, warning
from ..stackfile import compose_mounts, pauses
from ..stackfile.compose import Compose, Service, Volume
from .facts import service_finding

RULE = "volume-writers"
LABEL = pauses.CONCURRENT
ALLOW = f'If the application is made for that, add {LABEL}: "true" under deploy.labels.'


def check_writers(
    service: Service, compose: Compose, nodes: int, databases: Collection[Volume] = ()
) -> Iterator[Finding]:
    """Yield a finding for the update, the rollback and the replicas, where each has two writers.

    `nodes` counts the nodes that may run the service, or is 0 if they are unknown. The rules for
    databases already cover the update and the replicas of the mounts in `databases`.
    """
    takes_host_port = any(port.mode == "host" and port.published for port in service.ports)
    if service.max_replicas_per_node == 1 or takes_host_port:
        return  # Swarm never puts two of its tasks on one node
    written = [one for one in service.volumes if _is_exclusive(service, compose, one)]
    others = [one for one in written if one not in databases]
    where = f"service {service.name}"
    has_replicas = service.mode.startswith("replicated") and service.replicas > 1
    # Replicas write side by side anyway, so an overlap adds nothing to their finding.
    if not (service.mode.endswith("-job") or has_replicas):
        for step, rollout, volumes in (
            ("update", service.update, others),
            ("rollback", service.rollback, written),
        ):
            if volumes and rollout.order == "start-first":
                text = f"its {step} starts a second task that writes to {_names(volumes)}"
                remedy = f"Set deploy.{step}_config.order to stop-first. {ALLOW}"
                yield service_finding(RULE, service, f"{text} before the first has stopped", remedy)
    if others and has_replicas:
        run = "run" if 0 < nodes < service.replicas else "can run"
        text = f"several of its {service.replicas} tasks {run} on one node and write to "
        yield warning(where, text + _names(others), f"Use replicas: 1. {ALLOW}", RULE)


def _is_exclusive(service: Service, compose: Compose, volume: Volume) -> bool:
    """Return whether a mount is writable local data that the service does not say it can share."""
    if not volume.source or volume.kind not in ("volume", "bind"):
        return False
    if pauses.allows_overlap(service, volume):
        return False
    mount = compose_mounts.of_volume("", compose, volume)
    return mount.is_data and not (mount.is_remote or mount.read_only or "ro" in mount.flags)


def _names(volumes: Collection[Volume]) -> str:
    return ", ".join(dict.fromkeys(one.source for one in volumes))
