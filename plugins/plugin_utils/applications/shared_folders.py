# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the host folders that services mount under Compose, and lack on a server."""

from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from ...module_utils.stackfile.definition_data import Definition
from ...module_utils.stackfile.mounts import Mount, normal
from .on_server import ServerApplication


@dataclass(frozen=True)
class ServiceMounts:
    """`dropped` are the host folders that a server lacks, and `kept` the other mount points."""

    dropped: Sequence[Mount] = ()
    kept: Sequence[str] = ()


def of_services(paths: Sequence[Path]) -> dict[str, ServiceMounts]:
    """Return the mounts of the services of all profiles. Raises ValueError for an invalid file."""
    after = ServerApplication(paths, Definition(dialect="compose", profiles=["*"]), {})
    before = after.before or after
    by_service = {}
    for name in (name for name in before.services if name in after.services):
        kept = [normal(mount.target) for mount in after.services[name].mounts]
        dropped = [
            Mount("bind", str(before.path(mount.source)), normal(mount.target), mount.read_only)
            for mount in before.services[name].mounts
            if mount.kind == "bind" and normal(mount.target) not in kept
        ]
        by_service[name] = ServiceMounts(dropped, kept)
    return by_service
