"""Find the data that no backup takes."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from .engine import STACK, docker
from .hooks import stack_settings
from .places import LOOK_SECONDS, is_data, is_empty, look_at, obstacle
from .system import BackupError, Json, load
from .volumes import (
    ANONYMOUS,
    KNOWN,
    REGISTRY_VOLUME,
    SELF_BACKED_VOLUMES,
    SYSTEM,
    Use,
    find_volumes,
    is_path,
    matches,
    needs_task,
    normal,
    plain_name,
    uses_of,
)

RUN_STACK = "monsterstack.swarm.job.stack"  # a scheduled job's run has this label instead of STACK


@dataclass(frozen=True)
class LeftOut:
    """Data that no backup takes. `name` is what the user includes or excludes."""

    name: str
    problem: str
    remedy: str


def idle_uses(listed: Sequence[Json]) -> tuple[list[Use], set[str]]:
    """On a manager: the mounts that no running task has, and those of them that a backup can read
    only through a task. Their nodes may have no container that would show them."""
    try:
        services = docker("GET", "/services?status=true", seconds=LOOK_SECONDS) or ()
    except BackupError:  # a worker, or no quorum
        return [], set()
    prepared = {plain_name(one["name"]) for one in stack_settings() if one.get("before")}
    unreadable = {
        one["Name"] for one in listed if needs_task(one["Driver"], one.get("Options") or {})
    }
    uses, busy = [], set()
    for service in services:
        spec = service["Spec"]
        labels = spec.get("Labels") or {}
        stack = labels.get(STACK) or labels.get(RUN_STACK, "")
        for mount in spec["TaskTemplate"].get("ContainerSpec", {}).get("Mounts") or ():
            name = normal(mount.get("Source", ""))
            if service["ServiceStatus"]["RunningTasks"]:
                busy.add(name)
            elif name and "{{" not in name and not SYSTEM.fullmatch(name):
                uses.append(Use(name, "", not mount.get("ReadOnly"), spec["Name"], stack, 0, ""))
            driver = (mount.get("VolumeOptions") or {}).get("DriverConfig") or {}
            hooked_shared = name != plain_name(name) and plain_name(name) in prepared
            if hooked_shared or needs_task(
                driver.get("Name") or "local", driver.get("Options") or {}
            ):
                unreadable.add(name)
    return uses, unreadable - busy


def left_out(config: Json, seconds: float = LOOK_SECONDS) -> list[LeftOut]:
    """What services write to that no backup takes, and that the user has not excluded."""
    include, exclude = config.get("include", ()), config["exclude"]
    listed = docker("GET", "/volumes", seconds=seconds)["Volumes"] or ()
    containers = docker("GET", "/containers/json?all=true", seconds=seconds)
    taken = find_volumes(listed, containers, {}, 0, load(KNOWN), include)
    covered = {
        text for one in taken if not matches(one.name, exclude) for text in (one.name, one.path)
    }
    volumes, (idle, unreadable) = {one["Name"]: one for one in listed}, idle_uses(listed)
    choose = "Add it to volume_backup_include or volume_backup_exclude, and run site.yml."
    ignore = "Otherwise add it to volume_backup_exclude, and run site.yml."

    def obstacle_in(path: str) -> str:
        try:
            place = look_at(path, LOOK_SECONDS)
        except BackupError:
            return ""  # the backup fails for this path
        is_wanted = place and is_data(place, listed, config)
        return obstacle(path, place, listed, config) if place and is_wanted else ""

    found = []
    for use in (*uses_of(containers), *idle):
        name, volume = use.name, volumes.get(use.name, {})
        anonymous = ANONYMOUS.fullmatch(name)
        name = f"{use.service}:{use.target}" if anonymous else name
        in_memory = (volume.get("Options") or {}).get("type") == "tmpfs"
        has_own_backup = name in (REGISTRY_VOLUME, *SELF_BACKED_VOLUMES)
        if not use.writes or in_memory or has_own_backup or matches(name, exclude):
            continue
        if anonymous:
            # Images declare volumes that nothing ever writes to.
            if use.task and volume and not is_empty(volume["Mountpoint"]):
                problem = "each new task gets this anonymous volume anew, and no restore fills it"
                found.append(
                    LeftOut(name, problem, f"To keep it, mount a named volume there. {ignore}")
                )
        elif name in unreadable:
            problem = f"this volume is not backed up while no task of {use.service} runs"
            found.append(LeftOut(name, problem, f"Keep a task running that mounts it. {ignore}"))
        elif name in covered or matches(name, include):
            continue
        elif is_path(name) and (content := obstacle_in(name)):
            problem = f"{use.service} writes to this host folder, which also has {content}"
            found.append(LeftOut(name, problem, f"Mount only the folders with data. {ignore}"))
        elif not (is_path(name) or use.stack):
            problem = f"{use.service} belongs to no stack, so this volume is in no backup"
            found.append(LeftOut(name, problem, choose))
    return list(dict.fromkeys(found))
