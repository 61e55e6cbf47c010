# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose the dumps of MySQL and MariaDB that a release's job must wait for.

A migration would wait for the dump's locks, and the application's queries behind the migration.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass
from typing import Any

from ..model.api import Api
from .comparison import Comparison
from .config import StackConfig


@dataclass(frozen=True)
class DumpedService:
    """A MySQL or MariaDB that the backup on the inventory's `host` dumps."""

    host: str
    service: str
    stack: str
    networks: list[str]


def dumped_services(hosts: Mapping[str, Api]) -> list[dict[str, Any]]:
    """Return each encoded DumpedService whose dumps delay jobs, from the results of host_info."""
    return [
        asdict(DumpedService(host, service, dump["stack"], list(dump["networks"])))
        for host, info in hosts.items()
        for service, dump in (info.get("backups") or {}).get("dumps", {}).items()
        if dump["delays_jobs"]
    ]


def with_dumps(
    steps: Sequence[Api], config: StackConfig, comparison: Comparison
) -> list[dict[str, Any]]:
    """Return the steps. A job that can reach a dumped service gets `dumps`: services by host."""
    planned = [dict(step) for step in steps]
    for step in (step for step in planned if step["job"] and not config.recorded):
        networks = _networks(config.name, comparison, step["services"][0])
        for dumped in (DumpedService(**entry) for entry in config.dumped):
            if dumped.stack == config.name or networks & set(dumped.networks):
                step.setdefault("dumps", {}).setdefault(dumped.host, []).append(dumped.service)
    return planned


def _networks(stack: str, comparison: Comparison, job: str) -> set[str]:
    """Return Swarm's names of a job's networks."""
    declared, names = comparison.compose.get("networks") or {}, set()
    for key in comparison.jobs.get(job, {}).get("networks") or ("default",):
        network = declared.get(key) or {}
        names.add(network.get("name") or (key if network.get("external") else f"{stack}_{key}"))
    return names
