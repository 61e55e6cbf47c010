# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the checks of a release's data know: the stack file, the cluster and the nodes' disks."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ..model.api import Api
from ..model.placement import Node
from ..records.stored import Record
from ..release.volumes import Cluster, pin_name
from ..stackfile import compose_mounts, mounts
from ..stackfile.compose import Compose, Service
from ..stackfile.mounts import Mount

# The results of volume_probe, by the nodes' host names.
Seen = Mapping[str, Mapping[str, Any]]


@dataclass(frozen=True)
class Release:
    """A stack file, the names of its services that this release changes, and the cluster.

    `earlier` are the files of the stack's good releases, newest first.
    """

    stack: str
    compose: Compose
    touched: Collection[str]
    cluster: Cluster
    seen: Seen = field(default_factory=dict)
    earlier: Sequence[Api] = ()

    @property
    def services(self) -> list[Service]:
        return [one for name, one in self.compose.services.items() if name in self.touched]

    def mounts_of(self, service: Service) -> list[Mount]:
        return compose_mounts.of_service(self.stack, self.compose, service)

    def is_reshaped(self, service: Service) -> bool:
        """Return whether a service's mounts or its eligible nodes change."""
        before = self.cluster.running.get(service.name)
        return (
            before is None
            or sorted(map(repr, map(bare, self.mounts_of(service))))
            != sorted(map(repr, map(bare, before.mounts)))
            or set(service.constraints) != set(before.constraints)
            or self.grows(service)
            or not self.cluster.places(before.constraints)
        )

    def grows(self, service: Service) -> bool:
        before = self.cluster.running.get(service.name)
        return before is not None and service.replicas > max(before.replicas or 1, 1)

    def is_mounted(self, mount: Mount) -> bool:
        """Whether a running service has this data."""
        return any(running.has(mount) for running in self.cluster.running.values())

    def is_wanted(self, mount: Mount) -> bool:
        """Whether a service of the stack file has this data."""
        services = self.compose.services.values()
        return any(new.place == mount.place for one in services for new in self.mounts_of(one))

    def key_of(self, mount: Mount) -> str:
        """Return a volume's name in the stack file, or an empty text."""
        keys = {
            mounts.volume_name(self.stack, key, body).removesuffix(mounts.SHARED): key
            for key, body in self.compose.volumes.items()
        }
        name = mount.name.removesuffix(mounts.SHARED)
        return keys.get(name, "") if mount.kind == "volume" else ""

    def entry(self, node: Node, mount: Mount) -> Mapping[str, Any] | None:
        """Return a node's probe result for a mount: empty if absent, None if unknown."""
        section, key = ("paths", mount.path) if mount.path else ("volumes", mount.name)
        found: Mapping[str, Any] | None = self.seen.get(node.name, {}).get(section, {}).get(key)
        return found

    def holds(self, node: Node, mount: Mount) -> bool | None:
        """Whether a node's own disk has data of a mount; None where that is not known."""
        entry = self.entry(node, mount)
        if entry is None:
            return None
        there = replace(mount, driver=entry.get("driver", "local"))
        there = replace(there, options=entry.get("options") or {})
        remote = entry.get("remote") or (not mount.path and there.is_remote)
        return bool(entry) and not entry["empty"] and not remote

    def homes(self, mount: Mount, service: Service) -> list[Node]:
        """Return the nodes that have the data that a service expects in a mount."""
        running = self.cluster.running
        own = [running[service.name]] if service.name in running else []
        for users in (own, running.values()):
            found = [
                node
                for user in users
                if mount.place in (old.place for old in user.mounts)
                for node in self.cluster.homes(user)
            ]
            if found:
                return list({node.node_id: node for node in found}.values())
        pin = pin_name(self.stack, mount)
        if mount.path and mounts.pin_constraint(pin) not in service.constraints:
            return []
        pinned = self.cluster.holders(mounts.PIN + pin)
        pinned = [node for node in pinned if self.holds(node, mount) is not False]
        return pinned or [node for node in self.cluster.nodes if self.holds(node, mount)]


def bare(mount: Mount) -> Mount:
    return replace(mount, external=False, options=dict(sorted(mount.options.items())))


def good_files(records: Iterable[Record]) -> list[Api]:
    """Return a Release's `earlier`."""
    return [record.get("compose") or {} for record in records if record["verdict"] == "converged"]


def names(nodes: Iterable[Node]) -> str:
    return ", ".join(sorted(node.name for node in nodes))


def consent(rule: str) -> str:
    """Return the sentence that says how to pass a rule which protects data."""
    return f"To go on anyway, add -e skip_checks={rule}: the old data stays where it is."
