"""Find the volumes and host folders that services use."""

from __future__ import annotations

import fnmatch
import json
import os
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from .container_layers import seconds_of
from .engine import SERVICE, STACK
from .system import STATE, Json, load, write

# The stack of each volume and host folder: a stopped stack has no container that would tell.
KNOWN = STATE / "known.json"
# One node backs up a volume whose type begins so. Every node backs up its own volume of any other
# type, which may hold different data on each. module_utils/stackfile/mounts.py has the same list.
NETWORK_TYPES = ("nfs", "cifs", "smb", "ceph", "glusterfs", "fuse.", "lustre", "gfs2", "ocfs2")
SHARED_ROOT = "/mnt/shared"
REGISTRY_VOLUME = "registry_data"  # archives have it
# A copy of these volumes' files would be invalid. module_utils/model/bundled.py has the same names.
SELF_BACKED_VOLUMES = {"postgres_pgcluster"}
# Their host folder is PostgreSQL's repository, and a restore of that would delete newer backups.
SELF_BACKED_SERVICES = {"postgres_member", "postgres_check"}
ANONYMOUS = re.compile("[0-9a-f]{64}")
IN_VOLUME = r".*/volumes/[^/]+/_data(?:/|$)"
# Paths that are no data. module_utils/stackfile/mounts.py has the same, for restores.
SYSTEM = re.compile(
    r"/(?:etc|home|root|tmp|usr(?:/local|/share)?|var(?:/cache|/lib|/log|/spool|/tmp)?)?"
    r"|/etc/(?:fstab|group|g?shadow|hostname|hosts|localtime|machine-id|os-release|passwd|pki"
    r"|resolv[.]conf|ssl|timezone)|.*[.]sock"
    # These with all that is in them.
    rf"|(?!{IN_VOLUME})(?:/(?:boot|dev|proc|run|sys|(?:usr/(?:local/)?)?(?:s?bin|lib(?:32|64|exec)?))"
    r"|/var/(?:lock|run|log/journal|lib/(?:containerd|docker|dpkg|rpm|swarm-backup|systemd))"
    r"|/etc/(?:apt|cron[^/]*|docker|netplan|network|pam[.]d|security|ssh|ssl/certs|sudoers[^/]*"
    r"|swarm-backup|systemd)|.*/[.]ssh)(?:/.*)?"
)


@dataclass(frozen=True)
class Volume:
    """A named volume, or a host folder or file, whose `name` is its path.

    `used`: when a container last used this copy. `mounted`: readable only while one does.
    """

    name: str
    stack: str
    path: str
    shared: bool
    mounted: bool
    used: int
    tasks: tuple[str, ...]  # running ones, as SERVICE.SLOT.ID
    mountpoint: str = ""


@dataclass(frozen=True)
class Use:
    """One mount of a service's container. `name` is the volume's name, or the host's path."""

    name: str
    target: str
    writes: bool
    service: str
    stack: str
    created: int
    task: str  # empty unless the container runs


def plain_name(volume: str) -> str:
    """A volume keeps this name when it moves to shared storage."""
    return volume if is_path(volume) else volume.removesuffix("-shared")


def is_path(name: str) -> bool:
    return name.startswith("/")


def normal(name: str) -> str:
    """A path without doubled and trailing slashes; any other name as it is."""
    return os.path.normpath("/" + name.lstrip("/")) if is_path(name) else name


def is_within(path: str, folder: str) -> bool:
    return f"{path}/".startswith(f"{folder}/")


def matches(name: str, patterns: Sequence[str]) -> bool:
    """Whether a pattern matches the name, or a folder above it."""
    names = [plain_name(name), *(map(str, Path(name).parents) if is_path(name) else ())]
    wanted = [plain_name(normal(one)) for one in patterns]
    return any(name == one or fnmatch.fnmatchcase(name, one) for name in names for one in wanted)


def uses_of(containers: Sequence[Json]) -> list[Use]:
    """The volumes and bind mounts of the containers of services, without system paths."""
    return [
        Use(
            name,
            mount.get("Destination", ""),
            mount.get("RW", True),
            labels[SERVICE],
            labels.get(STACK, ""),
            one["Created"],
            labels.get("com.docker.swarm.task.name", "") if one["State"] == "running" else "",
        )
        for one in containers
        if SERVICE in (labels := one.get("Labels") or {})
        for mount in one.get("Mounts") or ()
        if (name := normal(mount.get("Name") or mount.get("Source", "")))
        if not SYSTEM.fullmatch(name)
    ]


def find_folders(
    uses: Sequence[Use],
    include: Sequence[str],
    known: Mapping[str, str],
    seen: Mapping[str, int],
    now: int,
) -> list[Volume]:
    """The paths that services write to or have written to, and those that `include` names."""
    names = {*known, *(one.name for one in uses if one.writes)}
    names |= {normal(one) for one in include if "*" not in one}
    found = []
    for name in sorted(filter(is_path, names)):
        users = [
            one for one in uses if one.name == name or (one.writes and is_within(name, one.name))
        ]
        nearest = max(users, key=lambda one: (one.writes, len(one.name), one.created), default=None)
        stack = nearest.stack if nearest else known.get(name, "")
        services = {one.service for one in users} or {f"{stack}_member"}
        if services & SELF_BACKED_SERVICES and not matches(name, include):
            continue
        tasks = tuple(one.task for one in users if one.task and one.name == name)
        running = any(one.task for one in users)
        used = now if running else max([seen.get(name, 0), *(one.created for one in users)])
        found.append(Volume(name, stack, name, is_within(name, SHARED_ROOT), False, used, tasks))
    return found


def bound_path(options: Json) -> str:
    """Return the host folder that a volume with these options binds, or an empty text."""
    bound = {"bind", "rbind"} & set(options.get("o", "").split(","))
    return normal(options.get("device", "")) if bound else ""


def needs_task(driver: str, options: Json) -> bool:
    """Whether the engine mounts a volume only while a container uses it."""
    stored = options.get("type") != "tmpfs"
    return stored and not bound_path(options) and ("device" in options or driver != "local")


def is_remote(options: Json) -> bool:
    """Return whether a volume has the same data on every node. FUSE can be local too."""
    kind = str(options.get("type", ""))
    has_server = ":" in options.get("device", "")
    return kind.startswith(NETWORK_TYPES) and (has_server or not kind.startswith("fuse."))


def find_volumes(
    volumes: Sequence[Json],
    containers: Sequence[Json],
    seen: Mapping[str, int],
    now: int,
    known: Mapping[str, str] | None = None,
    include: Sequence[str] = (),
) -> list[Volume]:
    """The named volumes of stacks and the included ones, local ones first.

    `seen` is `used` of the last run, and `known` the stack that mounted it then, by name.
    """
    found = []
    for volume in volumes:
        name, options = volume["Name"], volume.get("Options") or {}
        users = [
            (one, mount)
            for one in containers
            for mount in one.get("Mounts") or ()
            if mount.get("Name") == name and {STACK, SERVICE} & set(one.get("Labels") or {})
        ]
        stacks = [(one.get("Labels") or {}).get(STACK) for one in (volume, *(c for c, _m in users))]
        stack = next(filter(None, stacks), (known or {}).get(name, ""))
        # A pattern takes no volume that no service mounts, such as those that a restore leaves.
        wanted = stack or name in include or ((users or name in seen) and matches(name, include))
        if not wanted or ANONYMOUS.fullmatch(name) or options.get("type") == "tmpfs":
            continue
        if "monsterstack.swarm.assets" in (volume.get("Labels") or {}):  # a copy from an image
            continue
        running = [(one, mount) for one, mount in users if one["State"] == "running"]
        bound, mounted = bound_path(options), needs_task(volume["Driver"], options)
        if mounted and not running:
            continue
        path = bound or volume["Mountpoint"] or running[0][1]["Source"]
        created = int(seconds_of(volume["CreatedAt"])) if volume.get("CreatedAt") else 0
        times = [created, seen.get(name, 0), *(one["Created"] for one, _mount in users)]
        shared = is_remote(options) or bool(bound and name != plain_name(name))
        tasks = tuple(one["Labels"].get("com.docker.swarm.task.name", "") for one, _m in running)
        used = now if running else max(times)
        found.append(Volume(name, stack, path, shared, mounted, used, tasks, volume["Mountpoint"]))
    return sorted(found, key=lambda one: (one.shared, one.mounted, one.name))


def remember(containers: Sequence[Json]) -> dict[str, str]:
    """Adds what services write to now to KNOWN, and returns all of it."""
    uses = sorted(uses_of(containers), key=lambda one: one.created)
    new = {one.name: one.stack for one in uses if one.writes and not ANONYMOUS.fullmatch(one.name)}
    known = {**load(KNOWN), **new}
    write(KNOWN, json.dumps(known))
    return known
