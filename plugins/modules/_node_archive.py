#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _node_archive
short_description: "[PRIVATE] Copy a node's volumes and Swarm state, or restore them"
description:
  - A volume is copied where a running task of its service uses it, while that goes on running. A
    command before and one after can make the service write everything down, or hold still.
  - Without a command before, a running database is dumped, and that dump is loaded when unpacked.
  - The swarm's state (the Raft log with services, secrets and networks) can only be copied while
    the engine stands still. It is started again whatever happens, and left alone otherwise. The
    module ends when the node is one of the managers again. If the swarm still lists it as down
    after a minute, its engine is started once more; a warning says if that has not helped.
  - If the certificate in an unpacked state has expired, the swarm's CA extends it.
  - The copies are tar files, made in a folder that only root and the user who logged in can
    read, fetched by an action plugin of the same name, and removed.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import contextlib
import os
import platform
import shutil
import tarfile
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.backup import archive_dumps, tar_files
from ..module_utils.backup.downtime import (
    becomes_ready,
    engine_stopped,
    wait_for_plain_key,
    wait_for_quorum,
)
from ..module_utils.backup.tar_files import TRANSIT_FOLDER, ArchiveError, size_of
from ..module_utils.engine import progress
from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine, EngineError
from ..module_utils.engine.host import summarise_node
from ..module_utils.engine.signatures import EMPTY, CallError, Secret
from ..module_utils.engine.waiting import attempts
from ..module_utils.hosts.system import free_bytes
from ..module_utils.model import quorum
from ..module_utils.nodes.certificate_extension import ExtensionError, extend_restored
from ..module_utils.volumes.packing import Packer
from ..module_utils.volumes.users import (
    SERVICE_LABEL,
    as_mounted,
    stateful_services,
    users_now,
    users_of,
    written_mounts,
)

# This name inside a volume, or inside the swarm's state, marks a restore that has not finished.
UNFINISHED = ".monsterstack-swarm-unpacking"
SWARM_FILE = "swarm.tar"
# Label of a restored volume: which archive it is from.
RESTORED = "monsterstack.swarm.restored"
ERRORS = (ArchiveError, EngineError, OSError, tarfile.TarError)

calls = Calls()


@dataclass(frozen=True)
class Volume:
    """A volume by its full name. The last three fields are for a restore."""

    name: str
    service: str = ""  # the full name of its user; if empty, any service counts
    # Commands in that service's container. `after` also runs after a failed copy.
    before: Sequence[str] = ()
    after: Sequence[str] = ()
    labels: Mapping[str, str] = field(default_factory=dict)
    file: str = ""
    aside: str = ""  # the volume on the same node to which other data is moved first


@calls.add(supports_check_mode=True, errors=ERRORS)
def measure(engine: Engine, *, volumes: Sequence[Volume]) -> Mapping[str, object]:
    """Describe the data that a backup would copy from this node."""
    found = []
    for volume in volumes:
        if users_of(engine, mounted := as_mounted(engine, asdict(volume))):
            inspected = engine.get(f"/volumes/{mounted['name']}")
            size = size_of(Path(inspected["Mountpoint"]))
            labels = inspected.get("Labels") or {}
            found.append({"name": volume.name, "labels": labels, "bytes": size})
    running = {"label": [SERVICE_LABEL], "status": ["running"]}
    containers = engine.get("/containers/json", filters=running)
    swarm = data_root(engine) / "swarm"
    return {
        "volumes": found,
        "swarm": {"bytes": size_of(swarm)} if (swarm / "raft").exists() else None,
        "tasks": len(containers),
        "stateful": stateful_services(containers),
        "written": written_mounts(containers),
        "free_bytes": free_bytes(TRANSIT_FOLDER),
    }


@calls.add(supports_check_mode=True, errors=ERRORS)
def find(engine: Engine, *, volumes: Sequence[Volume]) -> Mapping[str, object]:
    """Describe the volumes that exist before a restore."""
    found = []
    for volume in volumes:
        existing = engine.find(f"/volumes/{volume.name}")
        if existing is None:
            continue
        target = Path(existing["Mountpoint"])
        services, containers = users_now(engine, volume.name)
        found.append(
            {
                "name": volume.name,
                "data": any(target.iterdir()) and not (target / UNFINISHED).exists(),
                "unfinished": (target / UNFINISHED).exists(),
                "archive": (existing.get("Labels") or {}).get(RESTORED, ""),
                "users": services,
                "containers": containers,
            }
        )
    unfinished = (data_root(engine) / "swarm" / UNFINISHED).exists()
    return {"volumes": found, "swarm": {"unfinished": True} if unfinished else None}


@calls.add(supports_check_mode=True, errors=ERRORS)
def pack(
    engine: Engine,
    module: AnsibleModule,
    check_mode: bool,
    *,
    local_dir: str,
    volumes: Sequence[Volume] = (),
    swarm: bool = False,
    without_quorum: bool = False,
    program: Secret[str] = "",
) -> Mapping[str, object]:
    """Pack the volumes while the engine runs, and with `swarm` stop it to pack the swarm state.

    `without_quorum` stops it even if the other managers have no quorum. The action supplies the
    `program` of archive_dumps.py, and fetches the copies into `local_dir` on the controller.
    """
    del local_dir
    if check_mode:
        return measure(engine, volumes=volumes)
    TRANSIT_FOLDER.mkdir(parents=True, exist_ok=True)
    remove_copies()  # an interrupted run may have left some
    # The login user must reach its files here, but nobody may list the folder.
    TRANSIT_FOLDER.chmod(0o711)
    try:
        packer = Packer(engine, TRANSIT_FOLDER, program)
        packed = packer.pack_all([asdict(volume) for volume in volumes])
        for warning in packer.warnings:
            module.warn(warning)
        state = pack_state(engine, module, without_quorum) if swarm else None
    except (ArchiveError, EngineError, OSError):
        remove_copies()  # the action fetches nothing after a failure
        raise
    return {"volumes": packed, "swarm": state}


@calls.add(errors=ERRORS)
def remove(*, files: Sequence[str]) -> None:
    """Remove the copies that `pack` has made."""
    for name in files:
        (TRANSIT_FOLDER / name).unlink(missing_ok=True)


@calls.add(supports_check_mode=True, errors=ERRORS)
def unpack(
    engine: Engine,
    check_mode: bool,
    *,
    local_dir: str,
    volumes: Sequence[Volume] = (),
    swarm: bool = False,
    swarm_file: str = SWARM_FILE,
    files: Mapping[str, str] = EMPTY,
    program: Secret[str] = "",
) -> Mapping[str, object]:
    """Restore the volumes and the swarm state. Completely restored volumes are skipped.

    The action uploads the tar files from `local_dir`, and supplies their paths as `files`.
    """
    del local_dir
    if check_mode:
        return {"changed": True, "volumes": [], "swarm": None}
    restored = []
    for volume in volumes:
        if unpack_volume(engine, volume, Path(files[volume.file]), program):
            restored.append({"name": volume.name})
    took = unpack_state(engine, Path(files[swarm_file])) if swarm else None
    return {"changed": bool(restored or took), "volumes": restored, "swarm": took}


def data_root(engine: Engine) -> Path:
    return Path(engine.get("/info")["DockerRootDir"])


def remove_copies() -> None:
    for left in TRANSIT_FOLDER.glob("*.tar"):
        left.unlink()


def pack_state(engine: Engine, module: AnsibleModule, without_quorum: bool) -> Mapping[str, object]:
    """Pack the swarm state, once autolock is off on this node."""
    source = data_root(engine) / "swarm"
    wait_for_plain_key(source)
    if not without_quorum and (refusal := quorum_error(engine)):
        raise ArchiveError(f"the engine is not stopped for the copy: {refusal}")
    with engine_stopped(engine) as took:
        packed = tar_files.pack(source, TRANSIT_FOLDER / SWARM_FILE)
    wait_for_quorum(engine)
    wait_until_ready(engine, module, without_quorum)
    return {**packed, **took}


def quorum_error(engine: Engine) -> str | None:
    """Return an error if stopping the engine would lose the quorum.

    Another manager may have failed since the plan was made.
    """
    own = (engine.get("/info").get("Swarm") or {}).get("NodeID")
    nodes = [summarise_node(node) for node in engine.get("/nodes")]
    return quorum.refuse_away(nodes, next(node for node in nodes if node["id"] == own))


def wait_until_ready(engine: Engine, module: AnsibleModule, without_quorum: bool) -> None:
    """Wait until the node is ready, restarting its engine once if needed; otherwise warn.

    A manager can regain its vote and still stay down. Only a new session of its engine makes it
    ready (swarmkit's dispatcher, `register`).
    """
    if becomes_ready(engine):
        return
    if without_quorum or not quorum_error(engine):
        with engine_stopped(engine):
            pass
        wait_for_quorum(engine)
        if becomes_ready(engine):
            return
    module.warn(
        f"{platform.node()} is copied, but the swarm does not list it as ready again, so it "
        "gets no tasks. doctor.yml says what to do."
    )


def unpack_state(engine: Engine, source: Path) -> Mapping[str, object]:
    """Restore the swarm state, and return how long the engine was stopped."""
    root = data_root(engine)
    target, fresh = root / "swarm", root / "swarm.unpacking"
    # A locked manager reports no node id, and its state may be newer than the archive.
    swarm = engine.get("/info").get("Swarm") or {}
    state = swarm.get("LocalNodeState") or "inactive"
    if state != "inactive" or swarm.get("NodeID"):
        raise ArchiveError(
            f"{platform.node()} is in a swarm (its engine says {state}): its state is not "
            "overwritten. Run this again: now that its engine runs, it is seen before "
            "anything is decided"
        )
    if fresh.exists():  # an interrupted run left it
        shutil.rmtree(fresh)
    fresh.mkdir(mode=0o700)
    tar_files.unpack(source, fresh)
    try:
        extend_restored(fresh)
    except ExtensionError as error:
        raise CallError(f"the archive's expired certificate cannot be extended: {error}") from error
    (fresh / UNFINISHED).touch()  # The role swarm removes it after the recovery.
    with engine_stopped(engine) as took:
        if target.exists():
            shutil.rmtree(target)
        fresh.rename(target)
    return took


def move_aside(engine: Engine, volume: Volume, source: Path) -> None:
    """Move a volume's files to the volume `aside`. A later run resumes an interrupted move."""
    name, aside = volume.name, volume.aside
    place = Path(engine.post("/volumes/create", {"Name": aside})["Mountpoint"])
    for path in source.iterdir():
        if os.path.lexists(place / path.name):
            raise ArchiveError(
                f"{path.name} of the volume {name} cannot be moved aside: the volume {aside} "
                "has one too, and nothing is overwritten"
            )
        path.rename(place / path.name)
    kept = source.stat()
    os.chown(place, kept.st_uid, kept.st_gid)
    place.chmod(kept.st_mode & 0o7777)


def remove_ended_tasks(engine: Engine, name: str, seconds: float = 60) -> None:
    """Remove the containers of ended tasks, which keep a volume from being deleted.

    Swarm keeps each slot's last tasks, even at 0 replicas. Raises ArchiveError if a container
    stays.
    """
    for last in attempts(seconds, 1):
        found = engine.get("/containers/json", all="true", filters={"volume": [name]})
        if not found:
            return
        if last:
            names = ", ".join(sorted(container["Names"][0].lstrip("/") for container in found))
            raise ArchiveError(
                f"the volume {name} belongs to {names} still, and nothing was moved. Scale "
                "their service to 0 if it is not, and run this again"
            )
        for container in found:
            if SERVICE_LABEL in (container.get("Labels") or {}):
                # This fails for a container that runs or is already being removed.
                with contextlib.suppress(EngineError):
                    engine.delete(f"/containers/{container['Id']}")


def recreate_volume(engine: Engine, body: dict[str, Any], seconds: float = 60) -> None:
    """Recreate a volume, because its labels must name the archive and cannot be changed.

    The container of a task that just ended may hold the volume for a moment.
    """
    for last in attempts(seconds, 1):
        try:
            engine.delete(f"/volumes/{body['Name']}")
        except EngineError as error:
            if error.status != 409 or last:
                raise
        else:
            engine.post("/volumes/create", body)
            return


def unpack_volume(engine: Engine, volume: Volume, source: Path, program: str) -> bool:
    """Restore one volume, moving other data aside. Return False if an earlier run did so."""
    body = {"Name": volume.name, "Labels": volume.labels}
    # After a restart, the engine omits an existing volume's labels from the response to create.
    found = engine.find(f"/volumes/{volume.name}")
    existing = found or engine.post("/volumes/create", body)
    target = Path(existing["Mountpoint"])
    fresh = target / UNFINISHED
    same = (existing.get("Labels") or {}).get(RESTORED) == volume.labels.get(RESTORED, "")
    if any(target.iterdir()) and not fresh.exists():
        if same:
            return False
        if not volume.aside:
            raise ArchiveError(
                f"the volume {volume.name} holds data here, which is not overwritten. With "
                "-e aside=true the data are moved to another volume of this node first"
            )
    # A task may have started since the plan was made, and its files must not change.
    services, containers = users_now(engine, volume.name)
    if same and services and not fresh.exists():
        return False  # The volume was restored empty, and its service runs already.
    if users := containers + services:
        raise ArchiveError(
            f"the volume {volume.name} belongs to {', '.join(users)}: run this again, "
            "which says what to do"
        )
    recreates = not same and not existing.get("Options")
    if recreates:
        remove_ended_tasks(engine, volume.name)
    if not fresh.exists() and any(target.iterdir()):
        move_aside(engine, volume, target)
    # Remove the files of an interrupted restore. The marker goes last, so that the rest of an
    # interrupted removal is not mistaken for user data.
    for old in sorted(target.iterdir(), key=lambda path: path == fresh):
        shutil.rmtree(old) if old.is_dir() and not old.is_symlink() else old.unlink()
    if recreates:
        recreate_volume(engine, body)
    fresh.mkdir(mode=0o700)
    progress.event(f"restoring the volume {volume.name}")
    archive_dumps.unpack(program, volume.name, source, fresh)
    kept = fresh.stat()
    for path in fresh.iterdir():
        path.rename(target / path.name)
    os.chown(target, kept.st_uid, kept.st_gid)
    shutil.copystat(fresh, target)
    fresh.rmdir()
    return True


main = calls.serve

if __name__ == "__main__":
    main()
