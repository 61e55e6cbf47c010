# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan restore.yml: which hosts get the swarm's state and the volumes of the archives."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..model.addresses import own_addresses
from ..nodes.plan_types import Host, hidden_data_errors
from ..release import pins
from .archive_plan import FORMAT, FORMAT_WITH_DUMPS, hostname_of, is_archived

# Label of a restored volume: which archive it is from, so that a second run leaves it alone.
RESTORED = "monsterstack.swarm.restored"
# The registry's volume belongs to no stack: each archive has a copy.
REGISTRY_VOLUME = "registry_data"


def aside_of(volume: str, archive: str) -> str:
    """Return the name of the volume that keeps existing data when an archive replaces it.

    It gets no label of the stack, so that no teardown removes it.
    """
    return re.sub(r"[^\w.-]", "_", f"{volume}.before.{archive.removesuffix('.cluster')}")


@dataclass(frozen=True)
class Archive:
    """An opened archive. `folder` is its unpacked subfolder, and `path` is what the user passed."""

    name: str
    folder: str
    manifest: Mapping[str, Any]
    path: str

    @property
    def stack(self) -> str:
        return str(self.manifest["stack"])

    @property
    def stacks(self) -> list[str]:
        return list(self.manifest.get("covers") or [self.stack])

    @property
    def has_state(self) -> bool:
        return self.manifest.get("only") != "volumes"


@dataclass
class RestorePlan:
    """The target of each part of the archives, by inventory name.

    With `resumed`, an earlier restore already created the swarm: only missing volumes are restored,
    and missing nodes join.
    """

    target: str = ""
    resumed: bool = False
    force: bool = False
    state_file: str = ""
    volumes: dict[str, list[dict[str, Any]]] = field(default_factory=dict)
    # Labels that no node carries, and the host that gets each, because its volume goes there.
    pins: dict[str, list[str]] = field(default_factory=dict)
    steps: list[str] = field(default_factory=list)
    errors: list[str] = field(default_factory=list)
    notices: list[str] = field(default_factory=list)


def plan_restore(
    hosts: Sequence[Host],
    archives: Sequence[Archive],
    there: Mapping[str, Sequence[Mapping[str, Any]]],
    without: Collection[str] = (),
    aside: bool = False,
    unfinished: Collection[str] = (),
) -> RestorePlan:
    """Plan a restore: the state from the newest archive, each volume from its stack's archive.

    A volume goes to the host with its service's pin, else to the host with its original host name.
    If several nodes had the volume, the pinned node's copy follows the pin and wins there, and the
    other copies return to their own hosts.

    `there` lists the existing volumes by host. The stacks in `without` start empty unless their
    archives are named. With `aside`, the data of an unused volume is first moved to another volume.
    The hosts in `unfinished` got a swarm's state from a run that stopped before its recovery ended.
    """
    plan = RestorePlan()
    plan.errors = _mismatch_errors(archives)
    if plan.errors:
        return plan
    newest = max(
        archives, key=lambda candidate: (candidate.has_state, str(candidate.manifest["at"]))
    )
    cluster = newest.manifest["cluster_id"]
    by_hostname = {hostname_of(host): host for host in hosts}
    for host in hosts:
        if host.info is None:
            plan.errors.append(f"{host.name} cannot be reached: a restore needs all hosts.")
        elif (host.member or host.asleep) and host.cluster_id != cluster:
            plan.errors.append(
                f"{host.name} is in the swarm {host.cluster_id}, and a restore needs machines "
                "that are in none. Take another machine, or take this one out of its swarm "
                "gracefully, with that swarm's inventory: playbooks/node_remove.yml -e "
                f"node={host.name}."
            )
    plan.errors += hidden_data_errors(hosts)
    # A host with a stopped engine is still a member: its state is on its disk.
    members = [h for h in hosts if (h.member or h.asleep) and h.cluster_id == cluster]
    _choose_manager_to_restore(plan, newest, by_hostname, members)
    # A restored sole manager elects itself, but still has the old address and the backup's locks.
    if plan.target in unfinished and [host.name for host in members] == [plan.target]:
        plan.force = True
    nodes = newest.manifest["nodes"]
    if plan.resumed:
        plan.notices.append(
            f"the swarm of {newest.name} is on {plan.target} already: no data are overwritten, "
            "missing volumes are restored, the rest joins."
        )
        nodes = next((h.swarm["nodes"] for h in members if h.swarm.get("nodes")), nodes)
    elif plan.target:
        plan.state_file = f"{newest.folder}/{newest.manifest['state_file']}"
        plan.steps.append(
            f"{plan.target} gets the state of {newest.manifest['copied_from']} from {newest.name} "
            "and becomes a cluster of one, which the others join with the labels that they had."
        )
        _check_stacks(plan, newest, archives, without)
        plan.notices += _address_notices(newest, by_hostname[newest.manifest["copied_from"]])
    for archive, copies in _newest_volumes(archives):
        placed: dict[str, str] = {}
        for copy in copies:
            # Only the pinned node's copy holds the data that the service uses.
            follows = len(copies) == 1 or _had_label(archive, copy)
            target = _target_host(plan, archive, copy, follows, nodes, by_hostname)
            if target is None:
                continue
            goes_to, pin = target
            if goes_to in placed:
                plan.notices.append(
                    f"{copy['name']} of {copy['hostname']} is not restored, because that of "
                    f"{placed[goes_to]} goes to {goes_to}, with the label of its service. "
                    f"{archive.name} has both: keep it."
                )
                continue
            placed[goes_to] = copy["hostname"]
            whose = f", that of {copy['hostname']}" if len(copies) > 1 else ""
            _plan_volume(plan, archive, copy, goes_to, pin, whose, there, aside)
    missing = [n["hostname"] for n in newest.manifest["nodes"] if n["hostname"] not in by_hostname]
    if missing:
        plan.notices.append(
            f"not in the inventory any more: {', '.join(missing)}. Their entries stay in the swarm "
            "as down. When the cluster is healthy, remove each that will not come back: "
            f"ansible-playbook playbooks/node_remove.yml -e node={missing[0]} -e dead=true."
        )
    return plan


def _address_notices(archive: Archive, manager: Host) -> list[str]:
    """Report a manager that seems to lack its former address, which Swarm keeps (moby/moby#34306).

    An archive only has the address that the manager's connections came from, so this is a guess.
    """
    own, name = own_addresses(manager.info), hostname_of(manager)
    saved = [one.get("addr") for one in archive.manifest["nodes"] if one["hostname"] == name]
    if not own or {*own, manager.address, "127.0.0.1", "0.0.0.0", "", None} & set(saved):
        return []
    return [
        f"{manager.name} had the address {former}, and Swarm keeps that. A single server works at "
        "a new address, but no node can join it. For several servers, give it that address again."
        for former in saved[:1]
    ]


def _mismatch_errors(archives: Sequence[Archive]) -> list[str]:
    """Return the reasons why these archives cannot be restored together."""
    for archive in archives:
        if archive.manifest.get("format") not in (FORMAT, FORMAT_WITH_DUMPS):
            return [
                f"{archive.name} has the format {archive.manifest.get('format')}, and this version "
                f"reads {FORMAT} and {FORMAT_WITH_DUMPS}."
            ]
    if not any(archive.has_state for archive in archives):
        return [
            f"{archives[0].name} has only volumes. Add an archive with the swarm's state, or "
            "restore into a running cluster with playbooks/volume_restore.yml."
        ]
    first, errors = archives[0], []
    for number, archive in enumerate(archives[1:], 1):
        if archive.manifest["cluster_id"] != first.manifest["cluster_id"]:
            errors.append(
                f"{first.name} is of the swarm {first.manifest['cluster_id']}, {archive.name} of "
                f"the swarm {archive.manifest['cluster_id']}: name archives of one swarm."
            )
        kind = (archive.stack, archive.has_state)
        same = next(
            (other for other in archives[:number] if (other.stack, other.has_state) == kind), None
        )
        if same:
            errors.append(
                f"{same.name} and {archive.name} are of the stack {archive.stack}: name one of "
                "them."
            )
    return errors


def _choose_manager_to_restore(
    plan: RestorePlan, newest: Archive, by_hostname: Mapping[str, Host], members: Sequence[Host]
) -> None:
    """Choose the manager that gets the state, or that has it already.

    It becomes a cluster of one only if no other host belongs to that swarm, so that two swarms
    never share an id.
    """
    cluster, copied_from = newest.manifest["cluster_id"], newest.manifest["copied_from"]
    chosen = by_hostname.get(copied_from)
    # An earlier archive may have been restored onto another manager.
    leading = [h for h in members if h.group == "managers" and _sees_leader(h)]
    if leading and (chosen not in members or not _sees_leader(chosen)):
        plan.target, plan.resumed = leading[0].name, True
    elif chosen is None or chosen.group != "managers":
        plan.errors.append(
            f"the swarm's state is from {copied_from}, and no manager of the inventory has that "
            "host name: give it to one."
        )
    else:
        plan.target, plan.resumed = chosen.name, chosen in members
        plan.force = not _sees_leader(chosen)
        others = [host.name for host in members if host is not chosen]
        if plan.resumed and plan.force and others:
            plan.errors.append(
                f"{chosen.name} is in the swarm {cluster} and sees no leader, and "
                f"{', '.join(others)} may have it too: a cluster of one made out of {chosen.name} "
                "would be a second one under the same id. Start the other managers and run site.yml"
                f"{_recovery_advice(chosen)}"
            )
    if members and not plan.resumed:
        plan.errors.append(_still_members_error(members, cluster))


def _recovery_advice(manager: Host) -> str:
    """Return the advice that follows 'run site.yml'.

    It names recover_quorum.yml only if the manager itself reports that there is no leader.
    """
    if manager.leaderless:
        return (
            "; if they are lost: ansible-playbook playbooks/recover_quorum.yml "
            f"-e survivor={manager.name}."
        )
    return ", which says what to do if they are lost."


def _still_members_error(members: Sequence[Host], cluster_id: str) -> str:
    """Return the error for hosts that still belong to the swarm that is being restored.

    A manager has the swarm's state, and a newer one than the archive; a worker has none of it, and
    its volumes stay on its disk when it leaves.
    """
    names = ", ".join(host.name for host in members)
    text = f"{names} still belong to the swarm {cluster_id}, which is to be restored. "
    managers = [host for host in members if host.swarm.get("role") != "worker"]
    if managers:
        first = managers[0]
        lost = f"ansible-playbook playbooks/recover_quorum.yml -e survivor={first.name}"
        on = lost if first.leaderless else "site.yml"
        kept = f"{first.engine.get('data_root') or '/var/lib/docker'}/swarm"
        return (
            f"{text}{', '.join(host.name for host in managers)} may have its state, which is newer "
            f"than the archive: {on} goes on with it. Only if that fails: copy it away "
            f"(cp -a {kept} /root/), and let all of them leave with 'docker swarm leave --force'."
        )
    return f"{text}Run 'docker swarm leave --force' there; their volumes stay."


def _sees_leader(host: Host | None) -> bool:
    return host is not None and any(node["leader"] for node in host.swarm.get("nodes") or [])


def _check_stacks(
    plan: RestorePlan, newest: Archive, archives: Sequence[Archive], without: Collection[str]
) -> None:
    """Report stacks whose volumes are in no archive: the restored state starts them too."""
    kept = {volume["name"] for archive in archives for volume in archive.manifest["volumes"]}
    named = {stack for archive in archives for stack in archive.stacks}
    missing: dict[str, str] = {}
    for stack, volumes in (newest.manifest.get("stacks") or {}).items():
        empty = ", ".join(volume for volume in volumes if not is_archived(volume, kept))
        if not empty:
            continue
        if stack in named:
            plan.notices.append(f"in no archive, so the stack {stack} begins without it: {empty}.")
        elif stack in without:
            plan.notices.append(
                f"no archive is named of the stack {stack}: it begins without {empty}."
            )
        else:
            missing[stack] = empty
    if missing:
        # List all archives in one value, because only the last -e archive= counts.
        each = "; ".join(f"{stack}: {empty}" for stack, empty in missing.items())
        paths = [given.path for given in archives] + [f"…/{stack}-….cluster" for stack in missing]
        plan.errors.append(
            "the state has other stacks too, no archive of theirs is named, and their services "
            f"would begin with empty volumes ({each}). Name all of them: "
            f"-e archive={','.join(paths)}. Those of which there is none begin empty with "
            f"-e without={','.join(sorted({*without, *missing}))}."
        )


def _newest_volumes(
    archives: Sequence[Archive],
) -> list[tuple[Archive, list[Mapping[str, Any]]]]:
    """Return, for each volume, the newest archive that has it and its copies there.

    The pinned node's copy comes first.
    """
    found: dict[str, tuple[Archive, list[Mapping[str, Any]]]] = {}
    for archive in sorted(archives, key=lambda copy: str(copy.manifest["at"])):
        copies: dict[str, dict[str, Mapping[str, Any]]] = {}
        for volume in archive.manifest["volumes"]:
            copies.setdefault(volume["name"], {})[volume["hostname"]] = volume
        for name, by_host in copies.items():
            first = sorted(by_host.values(), key=lambda copy: not _had_label(archive, copy))
            found[name] = (archive, first)
    return [found[name] for name in sorted(found)]


def _had_label(archive: Archive, volume: Mapping[str, Any]) -> bool:
    """Return whether a copy comes from the node that had its service's pin."""
    label = (archive.manifest.get("bound") or {}).get(volume["name"])
    holders = pins.holders(label, archive.manifest["nodes"]) if label else []
    return volume["hostname"] in [node["hostname"] for node in holders]


def _target_host(
    plan: RestorePlan,
    archive: Archive,
    volume: Mapping[str, Any],
    follows: bool,
    nodes: Sequence[Mapping[str, Any]],
    by_hostname: Mapping[str, Host],
) -> tuple[str, str] | None:
    """Return (the host that gets a volume, the pin to add there or ""), or None without a host.

    With `follows`, the volume goes to the node that has its service's pin.
    """
    name, hostname = volume["name"], volume["hostname"]
    label = (archive.manifest.get("bound") or {}).get(name) if follows else None
    carriers = sorted({str(n["hostname"]) for n in pins.holders(label, nodes)}) if label else []
    if len(carriers) == 1 and carriers[0] != hostname:
        plan.notices.append(
            f"{name} is from {hostname} and goes to {carriers[0]}, which has the label {label}."
        )
        hostname = carriers[0]
    if hostname not in by_hostname:
        plan.errors.append(
            f"the volume {name} is from {hostname}, and no host of the inventory has that host "
            "name: give it to one."
        )
        return None
    return by_hostname[hostname].name, label if label and not carriers else ""


def _plan_volume(
    plan: RestorePlan,
    archive: Archive,
    volume: Mapping[str, Any],
    host: str,
    pin: str,
    whose: str,
    existing: Mapping[str, Sequence[Mapping[str, Any]]],
    aside: bool,
) -> None:
    """Add a volume to a host's restores, unless that would overwrite data."""
    name = volume["name"]
    found = next((entry for entry in existing.get(host, ()) if entry["name"] == name), None) or {}
    # A volume that was restored empty has no data, but its service may run already.
    is_whole = found.get("data") or (found.get("users") and not found.get("unfinished"))
    if is_whole and found.get("archive") == archive.name:
        return  # an earlier run restored it
    if plan.resumed and name == REGISTRY_VOLUME and (found.get("data") or found.get("users")):
        held = "holds data already" if found.get("data") else "is in use and empty"
        plan.notices.append(f"{name} on {host} {held}, and stays as it is.")
        return
    if found.get("users") or found.get("containers") or (found.get("data") and not aside):
        plan.errors.append(_name_taken_error(archive, volume, host, found))
        return
    if pin:
        plan.pins[pin] = [host]
    entry = {key: volume[key] for key in ("name", "labels")}
    entry["labels"] = {**entry["labels"], RESTORED: archive.name}
    entry["file"] = f"{archive.folder}/{volume['file']}"
    plan.volumes.setdefault(host, []).append(entry)
    if found.get("data"):
        entry["aside"] = aside_of(name, archive.name)
        plan.steps.append(f"what {name} on {host} holds is moved to {entry['aside']}.")
    plan.steps.append(f"{host} gets the volume {name} from {archive.name}{whose}.")


def _name_taken_error(
    archive: Archive, volume: Mapping[str, Any], host: str, found: Mapping[str, Any]
) -> str:
    """Return the error for a volume name that is taken, and how to keep both volumes."""
    name = volume["name"]
    services = [str(user) for user in found.get("users") or []]
    containers = [str(user) for user in found.get("containers") or []]
    users = services + containers
    held = f"holds data that are not from {archive.name}" if found.get("data") else "is empty"
    moved = (
        f"-e aside=true: what it holds is moved to the volume {aside_of(name, archive.name)} there"
    )
    if not users:
        return (
            f"the volume {name} on {host} {held}, and nothing is overwritten. Run this again with "
            f"{moved}."
        )
    stop, after = [], []
    if services:
        zero = " ".join(f"{service}=0" for service in services)
        stop.append(f"'docker service scale {zero}' on a manager")
        whole = name == REGISTRY_VOLUME or len(archive.stacks) > 1
        again = "" if whole else f" -e stack={archive.stack}"
        after.append(f"site.yml{again} starts {', '.join(services)} again.")
    if containers:
        names = " ".join(containers)
        stop.append(f"'docker stop {names}' and 'docker rm {names}' on {host}")
        after.append(
            f"No service recreates {', '.join(containers)}, and a stopped container still holds "
            "its volumes. 'docker rm' removes no volume, but what a container wrote outside its "
            "volumes: 'docker commit' before it keeps that as an image."
        )
    return (
        f"the volume {name} on {host} {held}, it belongs to {', '.join(users)}, and nothing is "
        f"overwritten. To have the archive's data instead: end what uses it ({', '.join(stop)}), "
        f"and run this again with {moved}. {' '.join(after)}"
    )
