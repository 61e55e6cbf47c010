# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lower the errors about data to warnings where a release only continues what already runs."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import replace
from typing import Any

from ..dialect.mounts import is_volume_key
from ..model.findings import Finding, Level, error
from ..stackfile.compose import Service
from .data_facts import Release


def lowered(findings: Iterable[Finding], release: Release) -> list[Finding]:
    return [
        replace(finding, level=Level.WARNING)
        if finding.level == Level.ERROR and not _is_new(finding, release)
        else finding
        for finding in findings
    ]


def _is_new(finding: Finding, release: Release) -> bool:
    if finding.rule == "volume-unknown":
        # A misspelt name matters when the volume that it means is created.
        gains = any(_gains_data(release, service) for service in release.services)
        return gains or not release.cluster.running
    service = release.compose.services.get(finding.where.removeprefix("service "))
    if service is None or service.name not in release.cluster.running:
        return True
    if finding.rule == "database-replicas":
        return release.grows(service) or _gains_data(release, service)
    if finding.rule == "database-volume":
        return any(mount.is_data for mount in release.cluster.running[service.name].mounts)
    if finding.rule == "volume-writers":
        return service.name in release.touched
    return True


def _gains_data(release: Release, service: Service) -> bool:
    own = release.mounts_of(service)
    return any(mount.is_data and not release.is_mounted(mount) for mount in own)


def check_wishes(release: Release, wishes: Mapping[str, Any]) -> Iterator[Finding]:
    """Report the entries under `volumes` of definition.yml that name nothing in the stack file."""
    services = release.compose.services
    sources = {volume.source for service in services.values() for volume in service.volumes}
    known = ", ".join(sorted(release.compose.volumes)) or "none"
    for key in wishes:
        if not (key in release.compose.volumes or key in sources or _is_added(key, services)):
            text = f"the stack file has no such volume; it has {known}"
            yield error(f"volumes.{key}", text, "Correct definition.yml.", "volume-unknown")


def _is_added(key: str, services: Collection[str]) -> bool:
    """Return whether a release may add this volume once it has read the image."""
    return any(is_volume_key(key, service) for service in services)
