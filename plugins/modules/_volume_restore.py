#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _volume_restore
short_description: "[PRIVATE] Replace the data of volumes on a node, and keep the old data"
description:
  - The backup is first restored into a scratch volume, while the services run.
  - A local volume is then replaced by renaming. One on other storage is copied out, then in.
  - So is a host folder or file. System paths, sockets and devices are never written to.
  - A dry run reads no backup.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import fcntl
import json
import os
import re
import shutil
import tarfile
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.backup import archive_dumps, job_progress, node_program, usable
from ..module_utils.backup.node_program import BackupError
from ..module_utils.backup.tar_files import ArchiveError
from ..module_utils.engine import commands, progress
from ..module_utils.engine.calls import Calls, Changed
from ..module_utils.engine.client import Engine, EngineError, epoch
from ..module_utils.engine.signatures import Secret
from ..module_utils.model.api import Api
from ..module_utils.stackfile import mounts
from ..module_utils.volumes import folders, import_source, postgres_writes, saved_copies
from ..module_utils.volumes.data_folders import (
    MARK,
    STORAGE_SECONDS,
    bound_folder,
    command,
    is_plain,
    need_space,
    opened,
)

SERVICE = "com.docker.swarm.service.name"
SCRATCH = ".restoring"  # the suffix of a scratch volume's name
# These lie beside the data that is set aside. The first says that its copy is complete.
WHOLE = "whole"
EARLIER_MARK = "earlier-mark.json"
TAR_FOLDER = Path("/var/lib/monsterstack-swarm-archive")
MOUNTS = Path("/proc/self/mounts")
# The arguments of find that match sockets, pipes and devices.
SPECIAL = ("(", "-type", "s", "-o", "-type", "p", "-o", "-type", "b", "-o", "-type", "c", ")")

calls = Calls()
call = calls.add(supports_check_mode=True, errors=(BackupError, EngineError, OSError))


@dataclass(frozen=True)
class Wanted:
    """A volume to restore on this node."""

    name: str  # in Docker, or a path on the host
    source: str  # the ID of a snapshot, the name of an archive, or an import's fingerprint
    aside: str  # the new volume that gets the present data
    file: str = ""  # if set, the data is in NAME.tar in TAR_FOLDER
    imported: str | None = None  # an import's volume or path; without `file` it is on this node
    is_copy: bool = False  # the snapshot is another stack's; an earlier volume `aside` is deleted
    upgrade: Api | None = None  # a NewVersion of upgrade.py, for the running PostgreSQL's data
    old: Api | None = None  # the `folder` in the volume and the `version` before an upgrade
    create: Api | None = None  # the engine's request for the volume, if this node lacks it
    restored: float | None = None  # the time of its last restore; `fill` yields to a later one


@dataclass(frozen=True)
class Returned:
    changed: bool
    has_old_data: bool


def found(engine: Engine) -> dict[str, Any]:
    """Describe the `volumes`, and the host paths that have been restored.

    `used` is when a container last used one, and `containers` are its running users that belong
    to no service. `network` has the source of each network file system by its mount point.
    """
    containers = engine.get("/containers/json", all="true")
    volumes = {}
    for volume in engine.get("/volumes")["Volumes"] or ():
        name = volume["Name"]
        users = [c for c in containers if name in [m.get("Name") for m in c.get("Mounts") or ()]]
        mark = Path(volume["Mountpoint"]).parent / MARK
        volumes[name] = {
            "used": max([epoch(volume.get("CreatedAt", "")), *(one["Created"] for one in users)]),
            "created": epoch(volume.get("CreatedAt", "")),
            "containers": [
                user["Names"][0].lstrip("/")
                for user in users
                if user["State"] == "running" and SERVICE not in (user.get("Labels") or {})
            ],
            "restored": json.loads(mark.read_text("utf-8")) if mark.is_file() else None,
        }
    for mark in (node_program.STATE / "restored").glob("*"):
        last = json.loads(mark.read_text("utf-8"))
        volumes[last["name"]] = {"used": 0, "containers": [], "restored": last}
    plain = [one for one in containers if SERVICE not in (one.get("Labels") or {})]
    network = {
        point: source
        for source, point, kind in mounted()
        if kind.startswith(mounts.NETWORK_TYPES) and (":" in source or not kind.startswith("fuse."))
    }
    return {"volumes": volumes, "binds": binds(plain), "network": network}


def binds(containers: Sequence[Api]) -> list[dict[str, Any]]:
    """Return the bind mounts of the running containers."""
    return [
        {
            "container": container["Names"][0].lstrip("/"),
            "path": mounts.normal(mount["Source"]),
            "read_only": not mount["RW"],
        }
        for container in containers
        for mount in container.get("Mounts") or ()
        if container["State"] == "running" and mount.get("Type") == "bind"
    ]


def mounted() -> list[list[str]]:
    """Return [source, mount point, type] of each file system."""
    lines = MOUNTS.read_text("utf-8", "replace").splitlines()
    return [[word.replace("\\040", " ") for word in line.split()[:3]] for line in lines]


def host_path(name: str, scratch: Path) -> Path:
    """Return the real path behind a host path, which may be missing. Raises BackupError unless a
    restore may write there."""
    limited = ("timeout", "-s", "KILL", STORAGE_SECONDS)
    path = Path(command(*limited, "realpath", "-m", name).rstrip("\n"))
    engines = scratch.resolve().parents[1]  # all volumes, wherever the engine keeps them
    if any(mounts.SYSTEM.fullmatch(one) for one in (mounts.normal(name), str(path))):
        raise BackupError(f"{path} is a system path, which is never overwritten.")
    inside = path.is_relative_to(engines) and not re.match(mounts.IN_VOLUME, str(path))
    if inside or engines.is_relative_to(path):
        raise BackupError(f"{path} has Docker's own data, which is never overwritten.")
    repository = node_program.repository_folder()
    if repository and (repository.is_relative_to(path) or path.is_relative_to(repository)):
        raise BackupError(
            f"{path} has the backups' repository, which is never overwritten. Restore single "
            "files with 'swarm-backup restic'."
        )
    if path.exists() and not (path.is_dir() or path.is_file()):
        raise BackupError(f"{path} is a socket or device, which is never overwritten.")
    for _source, point, _kind in mounted():
        if path in Path(point).parents:
            raise BackupError(
                f"another file system is mounted inside it, at {point}. Unmount that for the "
                "restore, or restore single files with 'swarm-backup restic'."
            )
    return path


def scratch_of(name: str) -> str:
    return mounts.volume_stem(name) + SCRATCH


def remove_scratch(engine: Engine, name: str) -> None:
    if engine.find(f"/volumes/{scratch_of(name)}"):
        engine.delete(f"/volumes/{scratch_of(name)}")


def stage_volume(engine: Engine, wanted: Wanted, program: str, passwords: Api | None) -> None:
    """Fetch a volume's backup into the folder `root` of its scratch volume."""
    name = wanted.name
    if not (name.startswith("/") or engine.find(f"/volumes/{name}") or wanted.create):
        raise BackupError("this node lacks the volume. Start its service once: start.yml.")
    remove_scratch(engine, name)
    scratch = Path(engine.post("/volumes/create", {"Name": scratch_of(name)})["Mountpoint"])
    path = host_path(name, scratch) if name.startswith("/") else None
    root, fetched = scratch / "root", scratch / "fetched"
    fetched.mkdir()
    if wanted.imported and wanted.file:
        import_source.unpack(TAR_FOLDER / f"{name}.tar", root)
    elif wanted.imported:
        import_source.copy(engine, wanted.imported, wanted.source, root)
    elif wanted.file:
        file = TAR_FOLDER / f"{name}.tar"
        need_space(file.stat().st_size, scratch, "the restored data")
        archive_dumps.unpack(program, name, file, fetched)
        fetched.rename(root)
    else:
        *notes, path_of_data = fetch(engine, wanted, fetched, program).splitlines()
        for note in notes:
            progress.event(f"{name}: {note}")
        Path(path_of_data).rename(root)
    if passwords:
        set_passwords(name, passwords, root, program)
    command("sync", "-f", str(root))
    if path:
        check_target(root, path)
        return
    volume = engine.find(f"/volumes/{name}") or engine.post("/volumes/create", wanted.create)
    if not is_plain(volume):
        with opened(volume) as folder:
            check_target(root, host_path(str(folder), scratch) if bound_folder(volume) else folder)


def set_passwords(name: str, passwords: Api, root: Path, program: str) -> None:
    """Give a restored database its service's passwords. A failure does not stop the restore."""
    request = json.dumps({**passwords, "root": str(root)})
    try:
        archive_dumps.run_zipped(program, "passwords", text=request)
    except ArchiveError as error:
        progress.event(f"{name}: the database keeps its backup's passwords: {error}")


def fetch(engine: Engine, wanted: Wanted, folder: Path, program: str) -> str:
    """Let the backup program write the new data below `folder`, and return its output."""
    name, source = wanted.name, wanted.source
    if upgrade := wanted.upgrade:
        with opened(engine.get(f"/volumes/{name}")) as present:
            arguments = name, str(present), str(folder), json.dumps(upgrade)
            return archive_dumps.run_zipped(program, "upgrade", *arguments)
    if not wanted.is_copy:
        return node_program.program("fetch", source, str(folder))
    if engine.find(f"/volumes/{wanted.aside}"):
        engine.delete(f"/volumes/{wanted.aside}")
    return archive_dumps.run_zipped(program, "fetch", source, str(folder), name)


def check_target(root: Path, target: Path) -> None:
    """Raise BackupError or OSError unless `target` can be saved and then replaced by `root`."""
    if target.exists() and target.is_dir() != root.is_dir():
        raise BackupError(
            f"one of {target} and its backup is a file, the other a folder. Move {target} away."
        )
    folder = next(one for one in (target, *target.parents) if one.is_dir())
    present = folders.size_of(target)
    need_space(present, root.parent, "the copy of the present data")
    if folders.size_of(root) - present > shutil.disk_usage(folder).free:
        raise BackupError("its storage is too full for the restored data: free space there.")
    if folder.stat().st_dev == root.stat().st_dev:
        need_space(max(present, folders.size_of(root)), folder, "copying the data")
    # An NFS export with root_squash would fail only after the data is gone.
    with tempfile.NamedTemporaryFile(dir=folder, prefix=".swarm-restore.") as trial:
        os.chown(trial.name, root.stat().st_uid, root.stat().st_gid)


def copy_over(source: Path, target: Path) -> None:
    """Makes `target` a copy of `source`, with owners, modes and extended attributes.

    Sockets, pipes and devices in `target` stay, because a program of the host may have them open.
    Files at the same paths in `source` are deleted.
    """
    if source.is_file():
        command("cp", "-aT", str(source), str(target))
    else:
        special = command("find", str(target), *SPECIAL, "-printf", "%P\\0")
        for inner in filter(None, special.split("\0")):
            twin = source.resolve() / inner
            if twin.parent.resolve() == twin.parent:  # a link could lead anywhere
                twin.unlink(missing_ok=True)
        removable = ("!", *SPECIAL, "(", "!", "-type", "d", "-o", "-empty", ")")
        command("find", str(target), "-mindepth", "1", *removable, "-delete")
        command("cp", "-a", f"{source}/.", str(target))
    command("sync", "-f", str(target))


def side_files(root: Path, target: Path) -> list[Path]:
    """Return the journals beside a file that a database replaces. They would damage it."""
    is_database = root.is_file() and (usable.is_database(root) or usable.has_journal(target))
    suffixes = usable.SIDE_FILES if is_database else ()
    return [one for suffix in suffixes if (one := Path(f"{target}{suffix}")).is_file()]


def exchange(root: Path, target: Path, aside: Path, whole: Path | None = None) -> None:
    """Copies `target` into the folder `aside`, and `root` over it. A failure undoes that.

    The file `whole` is created between the two.
    """
    if not target.exists():
        (target if root.is_dir() else target.parent).mkdir(parents=True, exist_ok=True)
    kept = aside if target.is_dir() else aside / target.name
    if target.exists():
        copy_over(target, kept)
    for one in (stale := side_files(root, target)):
        copy_over(one, aside / one.name)
    if whole:
        whole.touch()
        command("sync", "-f", str(whole))
    try:
        copy_over(root, target)
    except BackupError:
        if kept.exists():
            copy_over(kept, target)
        raise
    for one in stale:
        one.unlink()


def users_of(engine: Engine, name: str) -> list[str]:
    """Return the running containers that use a volume or host path."""
    if not name.startswith("/"):
        users = engine.get("/containers/json", filters={"volume": [name]})
        return [one["Names"][0].lstrip("/") for one in users]
    bound = binds(engine.get("/containers/json"))
    return [b["container"] for b in bound if mounts.is_affected(b["path"], b["read_only"], name)]


def replace_volume(engine: Engine, wanted: Wanted) -> None:
    name = wanted.name
    if users := users_of(engine, name):
        raise BackupError(f"{users[0]} still uses it, so it is unchanged.")
    root = Path(engine.get(f"/volumes/{scratch_of(name)}")["Mountpoint"]) / "root"
    if name.startswith("/"):
        volume, data = None, host_path(name, root.parent)
        mark = node_program.state_file("restored", name)
    else:
        volume = engine.get(f"/volumes/{name}")
        data = Path(volume["Mountpoint"])
        mark = data.parent / MARK
    aside = Path(engine.post("/volumes/create", {"Name": wanted.aside})["Mountpoint"])
    if any(aside.iterdir()):
        raise BackupError(f"{wanted.aside} holds data already, so it is unchanged.")
    unfinished = node_program.state_file("restoring", name)  # no backup is taken of half a restore
    for file in (unfinished, mark):
        file.parent.mkdir(parents=True, exist_ok=True)
    upgrade = wanted.upgrade
    writes = postgres_writes.fingerprint(new_folder(root, upgrade)) if upgrade else ""
    if writes and mark.exists():
        shutil.copy(mark, aside.parent / EARLIER_MARK)
    unfinished.touch()
    mark.unlink(missing_ok=True)
    if volume is None:
        exchange(root, data, aside)
    elif is_plain(volume):
        if data.exists():  # otherwise an interrupted run has moved it aside
            data.rename(aside)
        root.rename(data)
    else:
        with opened(volume) as folder:
            exchange(root, folder, aside, aside.parent / WHOLE)
    restored = {"name": name, "source": wanted.source, "time": time.time()}
    restored |= {"writes": writes} if writes else {}
    mark.write_text(json.dumps({**restored, "is_copy": wanted.is_copy}))
    unfinished.unlink()
    command("sync", "-f", str(mark))
    is_saved_copy = volume and saved_copies.LABEL in (volume.get("Labels") or {})
    if (wanted.imported or is_saved_copy) and not any(aside.iterdir()):
        engine.delete(f"/volumes/{wanted.aside}")


def new_folder(root: Path, upgrade: Api) -> Path:
    """Return the data directory of an upgrade's new server, in a copy of its volume."""
    return Path(root, os.path.relpath(upgrade["data"], upgrade["target"]))


def is_unwritten(wanted: Wanted, root: Path, mark: Path) -> bool:
    """Return whether an upgrade's new data is known to be as it was moved in."""
    new = wanted.upgrade or {}
    data = new_folder(root, new)
    staged = json.loads(mark.read_text("utf-8")).get("writes") if mark.exists() else None
    if staged and data.exists() and not postgres_writes.is_shut_down(data):
        user = f"--user={data.stat().st_uid}:{data.stat().st_gid}"
        container = (user, "--network=none", f"--volume={wanted.name}:{new['target']}")
        server = ("--entrypoint=postgres", new["image"], "--single", "-D", new["data"])
        commands.run(["docker", "run", "--rm", *container, *server, *postgres_writes.RECOVERY])
    return bool(staged) and postgres_writes.fingerprint(data) == staged


def take_back_volume(engine: Engine, wanted: Wanted) -> None:
    """Give a volume its data from before an upgrade, unless that would discard a write.

    An interruption of the upgrade's exchange, or of this function, loses nothing.
    """
    name = wanted.name
    remove_scratch(engine, name)  # the interrupted run may still be waiting to move it in
    if not (found_aside := engine.find(f"/volumes/{wanted.aside}")):
        return
    if users := users_of(engine, name):
        raise BackupError(f"{users[0]} still uses it, so it is unchanged.")
    volume, aside = engine.get(f"/volumes/{name}"), Path(found_aside["Mountpoint"])
    data, unfinished = Path(volume["Mountpoint"]), node_program.state_file("restoring", name)
    mark, whole = data.parent / MARK, aside.parent / WHOLE
    if is_plain(volume):
        data.mkdir(exist_ok=True)
        aside.mkdir(exist_ok=True)
    if any(aside.iterdir()) if is_plain(volume) else whole.exists():
        with opened(volume) as root:
            if not (unfinished.exists() or is_unwritten(wanted, root, mark)):
                return
            unfinished.touch()
            mark.unlink(missing_ok=True)
            if is_plain(volume):
                shutil.rmtree(data)
                aside.rename(data)
                aside.mkdir()
            else:
                copy_over(aside, root)
                whole.unlink()
    if (earlier := aside.parent / EARLIER_MARK).exists():
        shutil.copy(earlier, mark)
    unfinished.unlink(missing_ok=True)
    command("sync", "-f", str(data))
    engine.delete(f"/volumes/{wanted.aside}")


def has_old_data(engine: Engine, wanted: Wanted) -> bool:
    old = wanted.old or {}
    with opened(engine.get(f"/volumes/{wanted.name}")) as root:
        file = root / old["folder"] / "PG_VERSION"
        return bool(file.is_file() and file.read_text("ascii").strip() == old["version"])


def fill_volume(engine: Engine, wanted: Wanted, program: str, passwords: Api | None) -> None:
    """Stage and replace a volume, unless another stack that mounts it has just done so."""
    name = wanted.name
    with node_program.LOCK.with_suffix(".fill").open("w") as turn:
        fcntl.flock(turn, fcntl.LOCK_EX)
        last = found(engine)["volumes"].get(name, {}).get("restored") or {"time": 0}
        if wanted.restored is not None and last["time"] > wanted.restored:
            return
        try:
            stage_volume(engine, wanted, program, passwords)
            alone(replace_volume, engine, wanted)
        finally:
            remove_scratch(engine, name)
        aside = engine.find(f"/volumes/{wanted.aside}")
        if aside and folders.is_empty(aside["Mountpoint"]):
            engine.delete(f"/volumes/{wanted.aside}")


def alone(change: Callable[[Engine, Wanted], None], engine: Engine, wanted: Wanted) -> None:
    """Change a volume's data while no backup runs."""
    with node_program.LOCK.open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        change(engine, wanted)


def engine_of(module: AnsibleModule) -> Engine:
    """Removing a scratch volume takes as long as its files need."""
    return Engine(module.params["docker_host"], timeout=600)


@contextmanager
def naming(wanted: Wanted, consequence: str = "") -> Iterator[None]:
    """Put the volume's name before a failure's cause, and the consequence after it."""
    try:
        yield
    except (ArchiveError, BackupError, EngineError, OSError, tarfile.TarError) as error:
        raise BackupError(f"{wanted.name}: {str(error).rstrip('.')}.{consequence}") from error


@call
def find(module: AnsibleModule) -> Mapping[str, object]:
    engine = engine_of(module)
    info = engine.get("/info")
    return {"node_id": info["Swarm"]["NodeID"], "hostname": info.get("Name", ""), **found(engine)}


@call
def stage(
    module: AnsibleModule,
    *,
    volumes: Sequence[Wanted],
    passwords: Secret[str] = "",
    program: Secret[str] = "",
) -> None:
    """Fill the scratch volumes.

    Restored databases get the `passwords`: the result `volumes` of _database_password. The action
    passes the `program`, to load dumps on a node that may lack it.
    """
    engine, by_volume = engine_of(module), json.loads(passwords or "{}")
    for wanted in () if module.check_mode else volumes:
        with naming(wanted, " No data was changed."):
            what = wanted.imported or f"the backup of {wanted.name}"
            progress.event(f"copying {wanted.name}" if wanted.upgrade else f"fetching {what}")
            with job_progress.following(is_child=True):
                stage_volume(engine, wanted, program, by_volume.get(wanted.name))


@call
def replace(module: AnsibleModule, *, volumes: Sequence[Wanted]) -> Changed:
    """Move the present data aside and the staged data in. No container may use it."""
    engine = engine_of(module)
    for wanted in () if module.check_mode else volumes:
        consequence = (
            " Its services are stopped until you run this again. Data that was moved is in the "
            f"volume {wanted.aside}."
        )
        with naming(wanted, consequence):
            progress.event(f"moving the new data into {wanted.name}")
            alone(replace_volume, engine, wanted)
    return Changed(bool(volumes))


@call
def take_back(module: AnsibleModule, *, volumes: Sequence[Wanted]) -> Returned:
    """Undo `replace` for an upgrade, unless the new server has accepted a write."""
    engine = engine_of(module)
    if module.check_mode:
        return Returned(True, True)
    for wanted in volumes:
        with naming(wanted):
            alone(take_back_volume, engine, wanted)
    return Returned(True, all(has_old_data(engine, wanted) for wanted in volumes))


@call
def fill(
    module: AnsibleModule,
    *,
    volumes: Sequence[Wanted],
    passwords: Secret[str] = "",
    program: Secret[str] = "",
) -> Changed:
    """Stage, replace and discard each volume in turn, where no service has to stop."""
    engine, by_volume = engine_of(module), json.loads(passwords or "{}")
    for wanted in () if module.check_mode else volumes:
        with naming(wanted):
            progress.event(f"restoring {wanted.name}")
            fill_volume(engine, wanted, program, by_volume.get(wanted.name))
    return Changed(bool(volumes))


@call
def discard(
    module: AnsibleModule, *, volumes: Sequence[Wanted] = (), refresh: Sequence[str] = ()
) -> None:
    """Remove the scratch volumes and the tar files.

    `refresh` has the shared volumes whose cached folder entries are outdated.
    """
    engine = engine_of(module)
    for wanted in () if module.check_mode else volumes:
        with naming(wanted):
            remove_scratch(engine, wanted.name)
            if wanted.file:
                (TAR_FOLDER / f"{wanted.name}.tar").unlink(missing_ok=True)
    for name in refresh:
        is_path = name.startswith("/")
        if shared := name if is_path else bound_folder(engine.find(f"/volumes/{name}") or {}):
            # NFS checks a cached folder against the server when it is opened.
            commands.run(["timeout", "-s", "KILL", STORAGE_SECONDS, "ls", shared])


main = calls.serve

if __name__ == "__main__":
    main()
