# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check whether a release would separate a service from its data, and place the pins.

The functions are pure: `questions` lists what to probe on nodes, and `check` reads the results.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ..engine.progress import shown_name
from ..model.api import Api
from ..model.findings import Finding
from ..model.nodes import GIVEN_UP
from ..model.placement import Node, fit
from ..release.changes import ServiceChange
from ..release.volumes import Cluster, pin_name, unplaced
from ..stackfile import mounts
from ..stackfile.compose import Service
from ..stackfile.database_folders import is_database_folder
from ..stackfile.mounts import Mount
from . import abandoned_data, database_versions
from .capacity import demands
from .data_facts import Release, bare, consent, names
from .facts import service_finding

ALWAYS_THERE = re.compile(r"/|/(?:dev|proc|run|sys|tmp|etc|var/run)|(?:/var)?/run/docker\.sock")
# A desktop or another distribution has these paths. An empty one on a server replaces none of them.
TIME_ZONE = re.compile(r"/etc/(?:timezone|localtime)|/usr/share/zoneinfo(?:/.*)?")
OF_OTHER_SYSTEMS = re.compile(
    r"/(?:tmp/\.X11-unix|(?:var/)?run/(?:dbus|user|host-services)|dev/(?!shm/)[^/]+|etc/pki"
    r"|etc/ca-certificates|etc/sysconfig)(?:/.*)?"
)
MEANT = consent("data-left-behind")


@dataclass
class Outcome:
    """The work before a deployment: `labels` maps pins to node IDs, and `folders` are created on
    the shared storage. `nodes` already have those labels, and `lines` are printed."""

    nodes: Sequence[Node]
    findings: list[Finding] = field(default_factory=list)
    labels: dict[str, str] = field(default_factory=dict)
    folders: list[str] = field(default_factory=list)
    lines: list[str] = field(default_factory=list)


def touched_services(
    document: Api, entries: Mapping[str, ServiceChange], steps: Iterable[Api], cluster: Cluster
) -> list[str]:
    """Return the services that a release starts or changes. A lost pin becomes such a change."""
    for name in unplaced(document, cluster):
        if entries.get(name, {}).get("action") == "unchanged":
            entries[name].update({"action": "changed", "reasons": ["config"], "changes": ["pin"]})
    touched = {name for name, entry in entries.items() if entry["action"] in ("new", "changed")}
    return sorted(touched.union(*(step["services"] for step in steps)))


def questions(release: Release) -> list[dict[str, Any]]:
    """Return volume_probe's inputs, [{node, volumes, paths, writes}], for affected mounts."""
    looked = abandoned_data.to_inspect(release) + database_versions.to_inspect(release)
    writes: dict[str, list[dict[str, Any]]] = {}
    for service in release.services:
        own, before = release.mounts_of(service), release.cluster.running.get(service.name)
        if release.is_reshaped(service):
            looked += [*own, *(before.mounts if before else ())]
        looked += [mount for mount in own if mount.options]
        rules = [text for text in service.constraints if not mounts.pinned_volume(text)]
        for node in release.cluster.places(rules):
            tries = writes.setdefault(node.name, [])
            wanted = filter(None, map(_write_test, own)) if node.available else ()
            tries += [one for one in wanted if one not in tries]
    looked = [mount for mount in looked if "{{" not in mount.name]
    volumes = sorted({mount.name for mount in looked if mount.kind == "volume"})
    paths = {mount.path for mount in looked if mount.path.startswith("/")}
    paths = {path for path in paths if not ALWAYS_THERE.fullmatch(path)}
    return [
        {"node": node.name, "volumes": volumes, "paths": sorted(paths), "writes": tries}
        for node in release.cluster.nodes
        for tries in [writes.get(node.name, [])]
        if not node.down and (volumes or paths or tries)
    ]


def _write_test(mount: Mount) -> dict[str, Any] | None:
    """Return a write test for shared storage or NFS only: other options may hold a password."""
    test = {"place": mount.place, "read_only": mount.read_only or "ro" in mount.flags}
    if "{{" in f"{mount.name}{mount.options}":
        return None
    if mount.is_shared:
        return {**test, "path": mount.path}
    is_nfs = mount.driver == "local" and mount.options.get("type", "").startswith("nfs")
    return {**test, "options": dict(mount.options)} if is_nfs else None


def check(release: Release, hooked: bool = False) -> Outcome:
    """Return the findings and preparations. The cluster's nodes carry their free capacity.

    `hooked`: the stack has tasks that run before the deploy, and these may make host folders.
    """
    outcome = Outcome(release.cluster.nodes)
    for volumes, services in _groups(release):
        if any(service.name in release.touched for service in services):
            _place(release, volumes, services, outcome)
    after = replace(release.cluster, nodes=outcome.nodes)
    for service in release.services:
        places = after.places(service.constraints)
        usable = [node for node in places if node.available]
        outcome.findings += _check_replaced(release, service)
        outcome.findings += abandoned_data.check_renamed(release, service)
        for mount in release.mounts_of(service):
            if _is_new_folder(release, mount):
                outcome.folders += [mount.path] if mount.path not in outcome.folders else []
            elif not hooked:
                outcome.findings += _check_missing(release, service, mount, usable)
            outcome.findings += _check_left_behind(release, service, mount, places)
            outcome.findings += abandoned_data.check_parts(release, service, mount, places)
            outcome.findings += _other_options(release, service, mount, places)
            outcome.findings += _used_by_compose(release, service, mount, places)
            outcome.findings += _unwritable(release, service, mount, usable)
    outcome.lines += abandoned_data.unused_lines(release)
    return outcome


def _is_new_folder(release: Release, mount: Mount) -> bool:
    """Return whether a shared folder is new. Recreating one in use would leave it empty."""
    return mount.kind == "volume" and mount.is_shared and not release.is_mounted(mount)


# Pins


def _groups(release: Release) -> list[tuple[set[str], list[Service]]]:
    """Group pinned volumes that must be on one node, with the services that mount them."""
    groups: list[tuple[set[str], list[Service]]] = []
    for service in release.compose.services.values():
        if volumes := set(filter(None, map(mounts.pinned_volume, service.constraints))):
            joined = [group for group in groups if group[0] & volumes]
            groups = [group for group in groups if group not in joined]
            members = [one for _volumes, services in joined for one in services]
            groups.append((volumes.union(*(one for one, _s in joined)), [*members, service]))
    return groups


def _place(release: Release, volumes: set[str], services: list[Service], outcome: Outcome) -> None:
    """Give a group's pins to the node with the data, or for new volumes to one with capacity."""
    cluster = replace(release.cluster, nodes=outcome.nodes)
    tied = [
        one
        for one in release.compose.services.values()
        if one not in services and one.mode == "replicated" and cluster.is_tied(one.constraints)
        if volumes & {pin_name(release.stack, mount) for mount in release.mounts_of(one)}
    ]
    rules = [text for one in services for text in one.constraints if not mounts.pinned_volume(text)]
    allowed = cluster.places(rules)
    ids = [node.node_id for node in allowed]
    preferred: list[Node] = []
    pinned: dict[str, Mount] = {}
    for volume in sorted(volumes):
        service, mount = next(
            (member, mount)
            for member in services
            for mount in release.mounts_of(member)
            if pin_name(release.stack, mount) == volume
        )
        pinned[volume] = mount
        homes = [node for node in release.homes(mount, service) if node.node_id in ids]
        outcome.findings += _check_lost_pin(release, service, mount, homes)
        preferred += homes
    preferred.sort(key=lambda node: not _has_any(release, node, pinned.values()))
    preferred += [node for one in tied for node in cluster.places(one.constraints)]
    running = [cluster.running[one.name] for one in services if one.name in cluster.running]
    preferred += [node for one in running for node in cluster.homes(one) if node.available]
    chosen = next((node for node in preferred if node.node_id in ids), None)
    chosen = chosen or _best_node(release, services, allowed)
    for volume in sorted(volumes) if chosen else ():
        label = mounts.PIN + volume
        if chosen and [node.node_id for node in cluster.holders(label)] != [chosen.node_id]:
            outcome.labels[label] = chosen.node_id
            outcome.nodes = [_labelled(node, label, chosen) for node in outcome.nodes]
            what = f"folder {pinned[volume].path}" if pinned[volume].path else f"volume {volume}"
            outcome.lines.append(f"{what}: pinned to {shown_name(chosen.name)}, with its services")


def _has_any(release: Release, node: Node, pinned: Iterable[Mount]) -> bool:
    return any(release.holds(node, mount) is not False for mount in pinned)


def _labelled(node: Node, label: str, holder: Node) -> Node:
    labels = {name: value for name, value in node.labels.items() if name != label}
    mine = {label: "true"} if node.node_id == holder.node_id else {}
    return replace(node, labels={**labels, **mine})


def _best_node(release: Release, services: list[Service], allowed: Sequence[Node]) -> Node | None:
    """Choose the node for new volumes: one that fits the services, with the fewest pins."""
    wanted = demands([replace(one, constraints=()) for one in services], has_workers=True)[0]
    ports = {port for one in services for port in one.ports if port.mode == "host"}
    rivals = [
        other
        for other in release.compose.services.values()
        if other not in services and ports & set(other.ports)
    ]
    taken = [node.node_id for one in rivals for node in release.cluster.places(one.constraints)]
    paths = [mount for one in services for mount in release.mounts_of(one) if mount.path]

    def rank(node: Node) -> tuple[Any, ...]:
        lacks = any(release.entry(node, mount) == {} and not mount.is_shared for mount in paths)
        pins = sum(label.startswith(mounts.PIN) for label in node.labels)
        unfit = bool(fit(wanted, [node])) or lacks
        # This project could not archive or remove a volume on a node that it does not reach.
        obstacles = unfit, node.node_id in taken, node.name not in release.seen
        return *obstacles, pins, node.role != "worker", -node.memory, node.name

    return min(allowed, key=rank, default=None)


def _check_lost_pin(
    release: Release, service: Service, mount: Mount, homes: Sequence[Node]
) -> Iterator[Finding]:
    """Report a pin that no node has, if it is unclear which copy of the data is current."""
    pin, cluster = pin_name(release.stack, mount), release.cluster
    label = mounts.PIN + pin
    what = f"folder {mount.path}" if mount.path else f"volume {mount.name}"
    users = [running for running in cluster.running.values() if running.has(mount)]
    known = cluster.holders(label) or any(cluster.homes(one) for one in users)
    if known or cluster.holders(GIVEN_UP + label):
        return
    remedy = (
        "Label the node that has the right data. On a manager: docker node update --label-add "
        f"{label}=true NODE"
    )
    # A folder with files on several nodes is usually one that was copied to them.
    if len(homes) > 1 and (not mount.path or is_database_folder(service, mount.target)):
        text = f"{names(homes)} each have data in its {what}"
        yield service_finding("data-left-behind", service, text, remedy)
    elif any(mounts.pin_constraint(pin) in one.constraints for one in users):
        text = f"no node has the pin of its {what} any more"
        yield service_finding("data-left-behind", service, text, remedy)


# Mounts


def _move(release: Release, mount: Mount, to: str) -> str:
    return (
        f"Move the data first: ansible-playbook playbooks/volume_move.yml -e stack={release.stack} "
        f"-e volume={release.key_of(mount)} -e to={to}."
    )


def _check_replaced(release: Release, service: Service) -> Iterator[Finding]:
    """Report data that the running service has, and that the new one no longer mounts."""
    before = release.cluster.running.get(service.name)
    if before is None:
        return
    wanted = release.mounts_of(service)
    free = {*before.movable, *mounts.movable(service.labels)}
    for old in before.mounts:
        new = next((mount for mount in wanted if mount.target == old.target), None)
        kept = new.place == old.place if new else old.place in (one.place for one in wanted)
        is_cache = old.kind == "volume" and old.name in free
        if kept or not old.is_data or old.read_only or is_cache:
            continue
        homes = release.cluster.homes(before) or release.cluster.nodes
        if abandoned_data.is_empty(release, old, homes):
            yield from abandoned_data.check_last_writes(release, service, old, new)
            continue
        where = "" if old.is_remote else f" on {names(homes)}"
        text = f"has its data at {old.target} in {old.place}{where}, and would get "
        text += f"{new.place} there" if new else "no mount there"
        remedy = f"Keep the mount as it was. {MEANT}"
        if new and new.name == old.name + mounts.SHARED:
            remedy = _move(release, new, "shared")
        elif new and old.name == new.name + mounts.SHARED:
            remedy = f"Keep `shared: true`, or: {_move(release, new, 'NODE')}"
        elif old.is_plain and (not new or new.is_plain):
            remedy = f"{abandoned_data.keeping(release, old, new)} {MEANT}"
        yield service_finding("data-left-behind", service, text, remedy)


def _check_left_behind(
    release: Release, service: Service, mount: Mount, places: Sequence[Node]
) -> Iterator[Finding]:
    """Report a service that could run on nodes that lack its local data."""
    local = mount.is_data and not mount.is_remote
    if not local or not places or mount.name in mounts.movable(service.labels):
        return
    if not release.is_reshaped(service):
        return
    homes = [n for n in release.homes(mount, service) if release.holds(n, mount) is not False]
    if not homes:
        answers = [release.entry(node, mount) for node in release.cluster.nodes]
        if mount.external and {} in answers and not any(answers):
            text = f"no node has its external volume {mount.name}, so Docker makes an empty one"
            remedy = "Correct the name, or take `external` out."
            yield service_finding("volume-external", service, text, remedy)
        return
    ids = {node.node_id for node in homes}
    others = [node for node in places if node.node_id not in ids]
    if len(others) == len(places) or (others := _new_nodes(release, service, mount, others)):
        text = f"its data is in {mount.place} on {names(homes)}, and it could run on "
        text += f"{names(others)} without that data"
        remedy = f"Constrain it to {homes[0].name}."
        if mount.is_plain and len(others) == len(places) and release.is_mounted(mount):
            remedy = f"{_move(release, mount, others[0].name)} Or keep it on {homes[0].name}."
        elif mount.is_plain and not mount.external:
            remedy = "Make the volume `shared` in definition.yml, or mark it there as a `cache`."
        yield service_finding("data-left-behind", service, text, f"{remedy} {MEANT}")


def _new_nodes(
    release: Release, service: Service, mount: Mount, others: Sequence[Node]
) -> list[Node]:
    """Return the nodes without the data that this release makes eligible for the service."""
    if service.mode.startswith("global") or service.max_replicas_per_node == 1 < service.replicas:
        return []  # each node has data of its own on purpose
    before = release.cluster.running.get(service.name)
    if before is None or mount.place not in (old.place for old in before.mounts):
        return [node for node in others if mount.external and not release.holds(node, mount)]
    known = [] if release.grows(service) else release.cluster.places(before.constraints)
    return [node for node in others if node.node_id not in (one.node_id for one in known)]


def _check_missing(
    release: Release, service: Service, mount: Mount, usable: Sequence[Node]
) -> Iterator[Finding]:
    lacking = [node for node in usable if mount.path and release.entry(node, mount) == {}]
    before = release.cluster.running.get(service.name)
    if before and bare(mount) in map(bare, before.mounts) and len(lacking) < len(usable):
        # Swarm has found a node for this mount so far, so only newly eligible nodes count.
        known = {node.node_id for node in release.cluster.places(before.constraints)}
        lacking = [node for node in lacking if node.node_id not in known]
    if lacking:
        text = f"mounts {mount.path}, which does not exist on {names(lacking)}"
        remedy = "Create it there, or constrain the service to the nodes that have it."
        if TIME_ZONE.fullmatch(mount.path):
            remedy = "Take the mount out. To choose a time zone, set TZ, as in TZ=Europe/Paris."
        elif OF_OTHER_SYSTEMS.fullmatch(mount.path):
            remedy = "It belongs to the system, so do not create it. Take the mount out"
            remedy += (
                "." if lacking == list(usable) else ", or constrain the service to other nodes."
            )
        elif mount.is_shared and release.is_mounted(mount):
            remedy = f"Check what these nodes have mounted at {mounts.SHARED_ROOT}."
        yield service_finding("bind-missing", service, text, remedy)


def _other_options(
    release: Release, service: Service, mount: Mount, places: Sequence[Node]
) -> Iterator[Finding]:
    if mount.kind != "volume" or mount.external or mount.driver != "local":
        return
    if not mount.options and release.is_mounted(mount):
        return
    wanted = mounts.masked(mount.options)
    differing: dict[str, list[Node]] = {}
    for node in places:
        entry = release.seen.get(node.name, {}).get("volumes", {}).get(mount.name)
        if entry and (entry["driver"], entry["options"]) != ("local", wanted):
            differing.setdefault(_options(entry["options"]), []).append(node)
    for old, nodes in differing.items():
        text = (
            f"its volume {mount.name} exists on {names(nodes)} with {old}, and Docker would "
            f"ignore the file's ({_options(wanted)})"
        )
        remedy = "Give the volume a new `name` in the stack file. The old one stays as it is."
        yield service_finding("volume-options", service, text, remedy)


def _used_by_compose(
    release: Release, service: Service, mount: Mount, places: Sequence[Node]
) -> Iterator[Finding]:
    """Report a second writer: a Compose project with the stack's name has the same volumes."""
    if mount.external or mount.read_only or release.is_mounted(mount):
        return
    for node in places:
        entry = release.seen.get(node.name, {}).get("volumes", {}).get(mount.name) or {}
        if writers := ", ".join(entry.get("compose", ())):
            text = f"its volume {mount.name} on {node.name} is in use by {writers} of Compose"
            remedy = "Stop that project first: docs/coming-from-compose.md."
            yield service_finding("volume-in-use", service, text, remedy)


def _options(options: Mapping[str, str]) -> str:
    return " ".join(f"{key}={value}" for key, value in sorted(options.items())) or "no options"


def _unwritable(
    release: Release, service: Service, mount: Mount, usable: Sequence[Node]
) -> Iterator[Finding]:
    failing: dict[str, list[Node]] = {}
    for node in usable:
        if why := release.seen.get(node.name, {}).get("writes", {}).get(mount.place):
            failing.setdefault(why, []).append(node)
    for why, nodes in failing.items():
        text = f"{names(nodes)} cannot use {mount.place}: {why}"
        remedy = "Check the server, its exports and the firewall."
        if mount.is_shared:
            remedy = "Set shared_storage_type and run site.yml, or check the storage's servers."
        yield service_finding("volume-unwritable", service, text, remedy)
