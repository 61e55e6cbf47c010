# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The table of the bundled stacks: what shared code has to know about each of them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from enum import IntEnum
from pathlib import Path


class Purpose(IntEnum):
    """What a stack is for. A run without `-e stack` means the stacks with the lowest value."""

    APPLICATION = 0
    DATABASE = 1
    OBSERVATION = 2
    ROUTING = 3


@dataclass(frozen=True)
class Stack:
    """One row of the table. The defaults describe a user's own stack."""

    name: str
    purpose: Purpose = Purpose.APPLICATION
    # Users have other stacks and variables of this name. Only ours, or a copy, has this folder.
    marker: str = ""
    is_released_first: bool = False  # one stack at most, which needs a marker
    reads_labels: bool = False  # of other stacks' services
    reports_stale_images: bool = False  # in doctor.yml
    # The fixed place of its network's large subnet, counted from the end of the address pool.
    subnet_slot: int | None = None
    variables: tuple[str, ...] = ()  # in the inventory, besides those that every stack has
    self_backed_volumes: tuple[str, ...] = ()  # it backs them up itself
    # Only the stack knows when a task of these services may stop. jobs/endpoint_node.py asks it.
    quorum_services: tuple[str, ...] = ()
    outage_remedies: Mapping[str, str] = field(default_factory=dict)  # by service

    def is_in(self, folder: str) -> bool:
        """Return whether a stack's folder has the marker."""
        return bool(self.marker) and Path(folder, self.marker).is_dir()


EDGE_REMEDY = "The sites behind the edge need them. Add managers and a virtual IP: docs/edge.md."
STACKS = (
    Stack(
        "edge",
        Purpose.ROUTING,
        reads_labels=True,
        reports_stale_images=True,
        subnet_slot=0,
        variables=(
            "edge_ca_certificate",
            "edge_ca_key",
            "edge_certificates",
            "edge_dns_token",
            "edge_names",
        ),
        outage_remedies=dict.fromkeys(("proxy", "socket", "files", "pages"), EDGE_REMEDY),
    ),
    Stack("map", Purpose.OBSERVATION),
    Stack(
        "monitoring",
        Purpose.OBSERVATION,
        reads_labels=True,
        subnet_slot=1,
        variables=("monitoring_heartbeat", "monitoring_receivers"),
        outage_remedies={
            **dict.fromkeys(
                ("watchdog", "watchdog-alertmanager"), "Prometheus itself reports this failure."
            ),
            **dict.fromkeys(
                ("prometheus", "alertmanager", "swarm", "grafana"),
                "With WATCHDOG: true in monitoring_env, another node reports this failure.",
            ),
        },
    ),
    Stack("portainer", Purpose.OBSERVATION),
    Stack(
        "postgres",
        Purpose.DATABASE,
        marker="image/pgcluster",
        is_released_first=True,
        reports_stale_images=True,
        subnet_slot=2,
        variables=(
            "postgres_default_repository",
            "postgres_default_version",
            "postgres_is_upgrade",
            "postgres_parameters",
            "postgres_proxy_image",
            "postgres_repository_login",
        ),
        self_backed_volumes=("pgcluster",),
        quorum_services=("member", "etcd"),
        outage_remedies=dict.fromkeys(("member", "etcd"), "Run three members: docs/postgres.md."),
    ),
)

# These have the names that Docker uses, STACK_NAME.
QUORUM_SERVICES = {f"{one.name}_{name}" for one in STACKS for name in one.quorum_services}
SELF_BACKED_VOLUMES = {f"{one.name}_{name}" for one in STACKS for name in one.self_backed_volumes}


def describe(name: str) -> Stack:
    """Return the row of a stack, or the defaults if the table has none."""
    return next((one for one in STACKS if one.name == name), Stack(name))


def find_first(folders: Sequence[str]) -> str:
    """Return the stack among these folders that site.yml releases before the others, or ""."""
    found = (one for one in STACKS if one.is_released_first and any(map(one.is_in, folders)))
    return next((one.name for one in found), "")
