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
  - monsterstack.swarm.engine
options:
  state:
    description:
      - V(looked) says what is there and how large it is.
      - V(found) says of each volume that exists what an unpacked one would meet.
      - V(packed) copies it into O(local_dir) on the controller.
      - V(unpacked) puts it back from O(local_dir). What holds other data already, or is in use, is
        refused; where O(volumes[].aside) is given what a volume holds is moved.
    type: str
    choices: [looked, found, packed, unpacked]
    required: true
  volumes:
    description: The volumes. Those that this node does not have are passed over.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Full name of the volume.
        type: str
        required: true
      service:
        description: Full name of the service that uses it. If empty, any service counts.
        type: str
      before:
        description: Command that is run in the service's container before the copy.
        type: list
        elements: str
        default: []
      after:
        description: Command that is run there after the copy, also after a failed one.
        type: list
        elements: str
        default: []
      labels:
        description: Labels of the volume. Needed to unpack.
        type: dict
        default: {}
      file:
        description: Name of the tar file. Needed to unpack.
        type: str
      aside:
        description:
          - Volume of the same node to which other data are moved before this one is unpacked.
        type: str
  swarm:
    description:
      - Whether the swarm's state is meant too. Only for managers.
      - To pack it autolock has to be off. The module waits until it is off on this node.
    type: bool
    default: false
  without_quorum:
    description:
      - Stop the engine for the copy also where the other managers are too few for a quorum, as
        C(without_quorum) of C(_backup_plan) says.
    type: bool
    default: false
  swarm_file:
    description: Name of the tar file with the swarm's state, to unpack.
    type: str
    default: swarm.tar
  local_dir:
    description: Folder on the controller.
    type: path
  folder:
    description: Folder on the node for files that are on their way. Set by the action plugin.
    type: path
  program:
    description: Set by the action plugin.
    type: str
    default: ""
  files:
    description: Set by the action plugin.
    type: dict
    default: {}
  done:
    description: Set by the action plugin.
    type: list
    elements: path
    default: []
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import contextlib
import os
import platform
import shutil
import tarfile
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.backup import archive_dumps
from ..module_utils.backup.downtime import (
    becomes_ready,
    engine_stopped,
    wait_for_plain_key,
    wait_for_quorum,
)
from ..module_utils.backup.tar_files import ArchiveError, pack, size_of, unpack
from ..module_utils.engine import progress
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.host import summarise_node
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


class Archiver:
    """Inspects, packs and unpacks the volumes and the swarm state of one host."""

    program = ""  # see archive_dumps.py

    def __init__(self, module: AnsibleModule) -> None:
        self.module = module
        self.engine = Engine(module.params["docker_host"])
        self.folder = Path(module.params["folder"])
        self.volumes: list[dict[str, Any]] = module.params["volumes"]
        self.program = module.params["program"]

    def root(self) -> Path:
        """Return the engine's data folder."""
        return Path(self.engine.get("/info")["DockerRootDir"])

    def looked(self) -> dict[str, Any]:
        """Return the result of state=looked: the data that a backup would copy."""
        found = []
        for volume in self.volumes:
            if users_of(self.engine, mounted := as_mounted(self.engine, volume)):
                inspected = self.engine.get(f"/volumes/{mounted['name']}")
                size = size_of(Path(inspected["Mountpoint"]))
                labels = inspected.get("Labels") or {}
                found.append({"name": volume["name"], "labels": labels, "bytes": size})
        running = {"label": [SERVICE_LABEL], "status": ["running"]}
        containers = self.engine.get("/containers/json", filters=running)
        swarm = self.root() / "swarm"
        return {
            "volumes": found,
            "swarm": {"bytes": size_of(swarm)} if (swarm / "raft").exists() else None,
            "tasks": len(containers),
            "stateful": stateful_services(containers),
            "written": written_mounts(containers),
            "free_bytes": free_bytes(self.folder),
        }

    def found(self) -> dict[str, Any]:
        """Return the result of state=found: the volumes that exist before a restore."""
        found = []
        for volume in self.volumes:
            existing = self.engine.find(f"/volumes/{volume['name']}")
            if existing is None:
                continue
            target = Path(existing["Mountpoint"])
            services, containers = users_now(self.engine, volume["name"])
            found.append(
                {
                    "name": volume["name"],
                    "data": any(target.iterdir()) and not (target / UNFINISHED).exists(),
                    "unfinished": (target / UNFINISHED).exists(),
                    "archive": (existing.get("Labels") or {}).get(RESTORED, ""),
                    "users": services,
                    "containers": containers,
                }
            )
        unfinished = (self.root() / "swarm" / UNFINISHED).exists()
        return {"volumes": found, "swarm": {"unfinished": True} if unfinished else None}

    def packed(self) -> dict[str, Any]:
        """Write the copies to `folder`; the action fetches and then removes them."""
        self.folder.mkdir(parents=True, exist_ok=True)
        self.remove_copies()  # an interrupted run may have left some
        # The login user must reach its files here, but nobody may list the folder.
        self.folder.chmod(0o711)
        try:
            return self.pack_all()
        except (ArchiveError, EngineError, OSError):
            self.remove_copies()  # the action fetches nothing after a failure
            raise

    def remove_copies(self) -> None:
        for left in self.folder.glob("*.tar"):
            left.unlink()

    def pack_all(self) -> dict[str, Any]:
        """Pack the volumes while the engine runs, then stop it to pack the swarm state."""
        packer = Packer(self.engine, self.folder, self.program)
        result: dict[str, Any] = {"volumes": packer.pack_all(self.volumes), "swarm": None}
        for warning in packer.warnings:
            self.module.warn(warning)
        if self.module.params["swarm"]:
            source = self.root() / "swarm"
            wait_for_plain_key(source)
            if refusal := self.quorum_error():
                raise ArchiveError(f"the engine is not stopped for the copy: {refusal}")
            with engine_stopped(self.engine) as took:
                packed = pack(source, self.folder / SWARM_FILE)
            wait_for_quorum(self.engine)
            self.wait_until_ready()
            result["swarm"] = {**packed, **took}
        return result

    def quorum_error(self) -> str | None:
        """Return an error if stopping the engine would lose the quorum.

        Another manager may have failed since the plan was made.
        """
        if self.module.params["without_quorum"]:
            return None
        own = (self.engine.get("/info").get("Swarm") or {}).get("NodeID")
        nodes = [summarise_node(node) for node in self.engine.get("/nodes")]
        return quorum.refuse_away(nodes, next(node for node in nodes if node["id"] == own))

    def wait_until_ready(self) -> None:
        """Wait until the node is ready, restarting its engine once if needed; otherwise warn.

        A manager can regain its vote and still stay down. Only a new session of its engine makes it
        ready (swarmkit's dispatcher, `register`).
        """
        if becomes_ready(self.engine):
            return
        if not self.quorum_error():
            with engine_stopped(self.engine):
                pass
            wait_for_quorum(self.engine)
            if becomes_ready(self.engine):
                return
        self.module.warn(
            f"{platform.node()} is copied, but the swarm does not list it as ready again, so it "
            "gets no tasks. doctor.yml says what to do."
        )

    def unpacked(self) -> dict[str, Any]:
        """Restore the volumes and the swarm state. Completely restored volumes are skipped."""
        files: dict[str, str] = self.module.params["files"]
        result: dict[str, Any] = {"volumes": [], "swarm": None}
        for volume in self.volumes:
            if self.unpack_volume(volume, Path(files[volume["file"]])):
                result["volumes"].append({"name": volume["name"]})
        if self.module.params["swarm"]:
            root = self.root()
            target, fresh = root / "swarm", root / "swarm.unpacking"
            # A locked manager reports no node id, and its state may be newer than the archive.
            swarm = self.engine.get("/info").get("Swarm") or {}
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
            unpack(Path(files[self.module.params["swarm_file"]]), fresh)
            extend_restored(fresh)
            (fresh / UNFINISHED).touch()  # The role swarm removes it after the recovery.
            with engine_stopped(self.engine) as took:
                if target.exists():
                    shutil.rmtree(target)
                fresh.rename(target)
            result["swarm"] = took
        return result

    def move_aside(self, volume: dict[str, Any], source: Path) -> None:
        """Move a volume's files to the volume `aside`. A later run resumes an interrupted move."""
        name, aside = volume["name"], volume["aside"]
        place = Path(self.engine.post("/volumes/create", {"Name": aside})["Mountpoint"])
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

    def remove_ended_tasks(self, name: str, seconds: float = 60) -> None:
        """Remove the containers of ended tasks, which keep a volume from being deleted.

        Swarm keeps each slot's last tasks, even at 0 replicas. Raises ArchiveError if a container
        stays.
        """
        for last in attempts(seconds, 1):
            found = self.engine.get("/containers/json", all="true", filters={"volume": [name]})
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
                        self.engine.delete(f"/containers/{container['Id']}")

    def recreate_volume(self, body: dict[str, Any], seconds: float = 60) -> None:
        """Recreate a volume, because its labels must name the archive and cannot be changed.

        The container of a task that just ended may hold the volume for a moment.
        """
        for last in attempts(seconds, 1):
            try:
                self.engine.delete(f"/volumes/{body['Name']}")
            except EngineError as error:
                if error.status != 409 or last:
                    raise
            else:
                self.engine.post("/volumes/create", body)
                return

    def unpack_volume(self, volume: dict[str, Any], source: Path) -> bool:
        """Restore one volume, moving other data aside. Return False if an earlier run did so."""
        body = {"Name": volume["name"], "Labels": volume["labels"]}
        # After a restart, the engine omits an existing volume's labels from the response to create.
        found = self.engine.find(f"/volumes/{volume['name']}")
        existing = found or self.engine.post("/volumes/create", body)
        target = Path(existing["Mountpoint"])
        fresh = target / UNFINISHED
        same = (existing.get("Labels") or {}).get(RESTORED) == volume["labels"].get(RESTORED, "")
        if any(target.iterdir()) and not fresh.exists():
            if same:
                return False
            if not volume.get("aside"):
                raise ArchiveError(
                    f"the volume {volume['name']} holds data here, which is not overwritten. With "
                    "-e aside=true the data are moved to another volume of this node first"
                )
        # A task may have started since the plan was made, and its files must not change.
        services, containers = users_now(self.engine, volume["name"])
        if same and services and not fresh.exists():
            return False  # The volume was restored empty, and its service runs already.
        if users := containers + services:
            raise ArchiveError(
                f"the volume {volume['name']} belongs to {', '.join(users)}: run this again, "
                "which says what to do"
            )
        recreates = not same and not existing.get("Options")
        if recreates:
            self.remove_ended_tasks(volume["name"])
        if not fresh.exists() and any(target.iterdir()):
            self.move_aside(volume, target)
        # Remove the files of an interrupted restore. The marker goes last, so that the rest of an
        # interrupted removal is not mistaken for user data.
        for old in sorted(target.iterdir(), key=lambda path: path == fresh):
            shutil.rmtree(old) if old.is_dir() and not old.is_symlink() else old.unlink()
        if recreates:
            self.recreate_volume(body)
        fresh.mkdir(mode=0o700)
        progress.event(f"restoring the volume {volume['name']}")
        archive_dumps.unpack(self.program, volume["name"], source, fresh)
        kept = fresh.stat()
        for path in fresh.iterdir():
            path.rename(target / path.name)
        os.chown(target, kept.st_uid, kept.st_gid)
        shutil.copystat(fresh, target)
        fresh.rmdir()
        return True


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "state": {
                "type": "str",
                "choices": ["looked", "found", "packed", "unpacked"],
                "required": True,
            },
            "volumes": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "name": {"type": "str", "required": True},
                    "service": {"type": "str"},
                    "before": {"type": "list", "elements": "str", "default": []},
                    "after": {"type": "list", "elements": "str", "default": []},
                    "labels": {"type": "dict", "default": {}},
                    "file": {"type": "str"},
                    "aside": {"type": "str"},
                },
            },
            "swarm": {"type": "bool", "default": False},
            "without_quorum": {"type": "bool", "default": False},
            "swarm_file": {"type": "str", "default": SWARM_FILE},
            "local_dir": {"type": "path"},
            "folder": {"type": "path"},
            "program": {"type": "str", "default": "", "no_log": True},
            "files": {"type": "dict", "default": {}},
            "done": {"type": "list", "elements": "path", "default": []},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    state = module.params["state"]
    try:
        node = Archiver(module)
        if module.params["done"]:
            for path in module.params["done"]:
                Path(path).unlink(missing_ok=True)
            module.exit_json(changed=False)
        if state == "found":
            module.exit_json(changed=False, **node.found())
        if state == "looked" or (module.check_mode and state == "packed"):
            module.exit_json(changed=False, **node.looked())
        if module.check_mode:
            module.exit_json(changed=True, volumes=[], swarm=None)
        result = node.packed() if state == "packed" else node.unpacked()
    except ExtensionError as error:
        module.fail_json(msg=f"the archive's expired certificate cannot be extended: {error}")
    except (ArchiveError, EngineError, OSError, tarfile.TarError) as error:
        module.fail_json(msg=f"{error}")
    # A copy leaves the node as it was.
    changed = state == "unpacked" and bool(result["volumes"] or result["swarm"])
    module.exit_json(changed=changed, **result)


if __name__ == "__main__":
    main()
