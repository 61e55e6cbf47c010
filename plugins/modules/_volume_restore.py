#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _volume_restore
short_description: "[PRIVATE] Replace the data of volumes on a node, and keep the old data"
version_added: 0.1.0
description:
  - The backup is first restored into a scratch volume, while the services run.
  - A local volume is then replaced by renaming. One on other storage is copied out, then in.
author: The monsterstack.swarm contributors (@monsterstack)
extends_documentation_fragment:
  - monsterstack.swarm.engine
  - monsterstack.swarm.attributes
options:
  state:
    description:
      - V(found) describes all volumes of the node.
      - V(staged) fills the scratch volumes.
      - V(replaced) moves the present data aside and the staged data in. No container may use it.
      - V(discarded) removes the scratch volumes and the tar files.
    type: str
    choices: [found, staged, replaced, discarded]
    required: true
  volumes:
    description: The volumes to restore on this node.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: The volume's name in Docker.
        type: str
        required: true
      source:
        description: The ID of a snapshot, or the name of an archive.
        type: str
        required: true
      file:
        description: Set for an archive. The data is then in C(NAME.tar) in O(folder).
        type: str
        default: ""
      aside:
        description: The new volume that gets the present data.
        type: str
        required: true
      create:
        description: The engine's request that creates the volume, if this node lacks it.
        type: dict
  folder:
    description: The folder with the tar files.
    type: path
    default: /var/lib/monsterstack-swarm-archive
  refresh:
    description: With V(discarded), shared volumes whose cached folder entries are outdated.
    type: list
    elements: str
    default: []
attributes:
  check_mode:
    support: full
    details: Reports a change for V(replaced), and reads no backup.
  diff_mode:
    support: none
seealso:
  - module: monsterstack.swarm._volume_services
  - module: monsterstack.swarm._volume_backup
"""

EXAMPLES = r"""
- name: Fetch the snapshot
  monsterstack.swarm._volume_restore:
    state: staged
    volumes: [{name: shop_data, source: "{{ snapshot_id }}", aside: shop_data.before}]
"""

RETURN = r"""
volumes:
  description:
    - By name, when a container last C(used) it, the running C(containers) of no service that mount
      it, and the C(source) and C(time) of the last restore under C(restored).
  returned: with V(found)
  type: dict
"""

import contextlib
import fcntl
import json
import os
import re
import shutil
import socket
import tarfile
import tempfile
import time
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import (
    backups,
    commands,
    folders,
    progress,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.backups import BackupError
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import (
    ENGINE_OPTIONS,
    Engine,
    EngineError,
    epoch,
)

Api = Mapping[str, Any]

SERVICE = "com.docker.swarm.service.name"
SCRATCH = ".restoring"  # behind the volume's name
# Beside the volume's data, so that it goes when the volume does.
MARK = "restored.json"
STORAGE_SECONDS = "60"


def command(*words: str) -> str:
    """A program's output. Raises BackupError."""
    code, output, errors = commands.run(words)
    if code:
        raise BackupError(" ".join(errors.split())[:500] or f"{words[-1]} does not respond.")
    return output


def found(engine: Engine) -> dict[str, Any]:
    containers = engine.get("/containers/json", all="true")
    volumes = {}
    for volume in engine.get("/volumes")["Volumes"] or ():
        name = volume["Name"]
        users = [c for c in containers if name in [m.get("Name") for m in c.get("Mounts") or ()]]
        mark = Path(volume["Mountpoint"]).parent / MARK
        volumes[name] = {
            "used": max([epoch(volume.get("CreatedAt", "")), *(one["Created"] for one in users)]),
            "containers": [
                one["Names"][0].lstrip("/")
                for one in users
                if one["State"] == "running" and SERVICE not in (one.get("Labels") or {})
            ],
            "restored": json.loads(mark.read_text("utf-8")) if mark.is_file() else None,
        }
    return volumes


def bound_folder(volume: Api) -> str:
    """The host's folder behind a volume, or an empty text."""
    options = volume.get("Options") or {}
    return options["device"] if {"bind", "rbind"} & set(options.get("o", "").split(",")) else ""


def is_plain(volume: Api) -> bool:
    """Whether the data is a folder of the engine that can be renamed."""
    data = volume["Mountpoint"]
    return not (volume.get("Options") or os.path.islink(data) or os.path.ismount(data))


@contextlib.contextmanager
def opened(volume: Api) -> Iterator[Path]:
    """The data of a volume that is not plain, mounted as the engine does it."""
    options = volume.get("Options") or {}
    if bound_folder(volume) or "device" not in options:
        folder = bound_folder(volume) or volume["Mountpoint"]
        command("timeout", "-s", "KILL", STORAGE_SECONDS, "stat", "-f", f"{folder}/.")
        yield Path(folder).resolve()
        return
    flags = re.sub(
        r"\baddr=([^,:]+)(?=,|$)",
        lambda match: f"addr={socket.gethostbyname(match[1])}",
        options.get("o", "rw"),
    )
    folder = tempfile.mkdtemp(prefix="swarm-restore.", dir=backups.LOCK.parent)
    try:
        mount = ("mount", "-i", "-t", options["type"], "-o", flags, options["device"], folder)
        command("timeout", "-s", "KILL", STORAGE_SECONDS, *mount)
        try:
            yield Path(folder)
        finally:
            command("umount", folder)
    finally:
        os.rmdir(folder)


def need_space(size: int, folder: Path, what: str) -> None:
    free = shutil.disk_usage(folder).free
    if size + folders.SPARE_BYTES > free:
        raise BackupError(
            f"{what} needs {(size + folders.SPARE_BYTES) >> 20} MiB, and {folder} has "
            f"{free >> 20} MiB free: free space there."
        )


def remove_scratch(engine: Engine, name: str) -> None:
    if engine.find(f"/volumes/{name}{SCRATCH}"):
        engine.delete(f"/volumes/{name}{SCRATCH}")


def stage(engine: Engine, wanted: Api, tar_folder: Path) -> None:
    """Leaves the volume's root as the folder `root` of its scratch volume."""
    name = wanted["name"]
    if not (engine.find(f"/volumes/{name}") or wanted["create"]):
        raise BackupError("this node lacks the volume. Start its service once: start.yml.")
    remove_scratch(engine, name)
    scratch = Path(engine.post("/volumes/create", {"Name": name + SCRATCH})["Mountpoint"])
    root, fetched = scratch / "root", scratch / "fetched"
    fetched.mkdir()
    if wanted["file"]:
        file = tar_folder / f"{name}.tar"
        need_space(file.stat().st_size, scratch, "the restored data")
        with tarfile.open(file) as tar:
            # The archive's encryption has shown that it is unchanged.
            trusted = {"filter": "fully_trusted"} if hasattr(tarfile, "data_filter") else {}
            tar.extractall(fetched, numeric_owner=True, **trusted)  # type: ignore[arg-type]
        fetched.rename(root)
    else:
        Path(backups.program("fetch", wanted["source"], str(fetched)).rstrip("\n")).rename(root)
    command("sync", "-f", str(root))
    volume = engine.find(f"/volumes/{name}") or engine.post("/volumes/create", wanted["create"])
    if not is_plain(volume):
        with opened(volume) as folder:
            present = folders.size_of(folder)
            need_space(present, scratch, "the copy of the present data")
            if folders.size_of(root) - present > shutil.disk_usage(folder).free:
                raise BackupError(
                    "its storage is too full for the restored data: free space there."
                )
            # An NFS export with root_squash would fail only after the data is gone.
            with tempfile.NamedTemporaryFile(dir=folder, prefix=".swarm-restore.") as trial:
                os.chown(trial.name, root.stat().st_uid, root.stat().st_gid)


def copy_over(source: Path, target: Path) -> None:
    """Makes `target` a copy of `source`, with owners, modes and extended attributes."""
    command("find", str(target), "-mindepth", "1", "-delete")
    command("cp", "-a", f"{source}/.", str(target))
    command("sync", "-f", str(target))


def replace(engine: Engine, wanted: Api) -> None:
    name = wanted["name"]
    if users := engine.get("/containers/json", filters={"volume": [name]}):
        raise BackupError(f"{users[0]['Names'][0].lstrip('/')} still uses it, so it is unchanged.")
    volume = engine.get(f"/volumes/{name}")
    data = Path(volume["Mountpoint"])
    root = Path(engine.get(f"/volumes/{name}{SCRATCH}")["Mountpoint"]) / "root"
    aside = Path(engine.post("/volumes/create", {"Name": wanted["aside"]})["Mountpoint"])
    if any(aside.iterdir()):
        raise BackupError(f"{wanted['aside']} holds data already, so it is unchanged.")
    unfinished = backups.STATE / "restoring" / name  # no backup is taken of half a restore
    unfinished.parent.mkdir(parents=True, exist_ok=True)
    unfinished.touch()
    (data.parent / MARK).unlink(missing_ok=True)
    if is_plain(volume):
        if data.exists():  # an interrupted run has moved it aside
            data.rename(aside)
        root.rename(data)
    else:
        with opened(volume) as folder:
            copy_over(folder, aside)
            try:
                copy_over(root, folder)
            except BackupError:
                copy_over(aside, folder)
                raise
    (data.parent / MARK).write_text(json.dumps({"source": wanted["source"], "time": time.time()}))
    unfinished.unlink()
    command("sync", "-f", str(data.parent))


def run(module: AnsibleModule, engine: Engine) -> dict[str, Any]:
    state, volumes = module.params["state"], module.params["volumes"]
    folder = Path(module.params["folder"])
    if state == "found":
        return {"changed": False, "volumes": found(engine)}
    for wanted in [] if module.check_mode else volumes:
        try:
            if state == "staged":
                progress.event(f"fetching the backup of {wanted['name']}")
                stage(engine, wanted, folder)
            elif state == "replaced":
                progress.event(f"replacing the data of {wanted['name']}")
                with backups.LOCK.open("w") as lock:
                    fcntl.flock(lock, fcntl.LOCK_EX)
                    replace(engine, wanted)
            else:
                remove_scratch(engine, wanted["name"])
                (folder / f"{wanted['name']}.tar").unlink(missing_ok=True)
        except (BackupError, EngineError, OSError, tarfile.TarError) as error:
            after = {
                "staged": " No service was stopped, and no data was changed.",
                "replaced": " Its services are stopped until you run this again. Data that was "
                f"moved is in the volume {wanted['aside']}.",
            }
            text = f"{wanted['name']}: {str(error).rstrip('.')}.{after.get(state, '')}"
            raise BackupError(text) from error
    for name in module.params["refresh"]:
        # NFS checks a cached folder against the server when it is opened.
        if shared := bound_folder(engine.find(f"/volumes/{name}") or {}):
            commands.run(["timeout", "-s", "KILL", STORAGE_SECONDS, "ls", shared])
    return {"changed": state == "replaced" and bool(volumes)}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "state": {
                "type": "str",
                "choices": ["found", "staged", "replaced", "discarded"],
                "required": True,
            },
            "volumes": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "name": {"type": "str", "required": True},
                    "source": {"type": "str", "required": True},
                    "file": {"type": "str", "default": ""},
                    "aside": {"type": "str", "required": True},
                    "create": {"type": "dict"},
                },
            },
            "folder": {"type": "path", "default": "/var/lib/monsterstack-swarm-archive"},
            "refresh": {"type": "list", "elements": "str", "default": []},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    try:
        # Removing a scratch volume takes as long as its files need.
        module.exit_json(**run(module, Engine(module.params["docker_host"], timeout=600)))
    except (BackupError, EngineError, OSError) as error:
        module.fail_json(msg=str(error))


if __name__ == "__main__":
    main()
