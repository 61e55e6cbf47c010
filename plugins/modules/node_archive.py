#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: node_archive
short_description: Copy a node's volumes and its part of the swarm to the controller, or back
version_added: 0.1.0
description:
  - A volume is copied where a running task of its service uses it, while that goes on running. A
    command before and one after can make the service write everything down, or hold still.
  - The swarm's state (the Raft log with services, secrets and networks) can only be copied while
    the engine stands still. It is started again whatever happens, and left alone otherwise. The
    module ends when the node is one of the managers again. If the swarm still lists it as down
    after a minute, its engine is started once more; a warning says if that has not helped.
  - The copies are tar files, made in a folder that only root and the user who logged in can
    read, fetched by an action plugin of the same name, and removed.
author: The monsterstack.swarm contributors (@monsterstack)
extends_documentation_fragment:
  - monsterstack.swarm.engine
  - monsterstack.swarm.attributes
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
        description: Full name of the service that uses it. Needed to look and to pack.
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
        RV(monsterstack.swarm.backup_plan#module:without_quorum) says.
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
  files:
    description: Set by the action plugin.
    type: dict
    default: {}
  done:
    description: Set by the action plugin.
    type: list
    elements: path
    default: []
attributes:
  check_mode:
    support: full
    details: Says what would be copied.
  diff_mode:
    support: none
seealso:
  - module: monsterstack.swarm.backup_plan
  - module: monsterstack.swarm.sealed_archive
"""

EXAMPLES = r"""
- name: Copy the volume of the database, wherever it is
  monsterstack.swarm.node_archive:
    state: packed
    volumes:
      - name: shop_data
        service: shop_db
        before: [sh, -c, "checkpoint"]
    local_dir: /root/backup
"""

RETURN = r"""
volumes:
  description:
    - Per volume C(name), C(labels), C(bytes), and once packed C(hostname), C(file) below
      O(local_dir) and C(sha256).
    - With V(found) C(name), whether it holds C(data) as a whole, the C(archive) that it is from,
      who uses it at this moment (C(users), services), and the C(containers) of no service
      that belong to it, running or not.
  returned: success
  type: list
  elements: dict
swarm:
  description: The same of the swarm's state, with C(stopped_seconds); null when it was not meant.
  returned: success
  type: dict
tasks:
  description: How many containers of services run on this node.
  returned: when O(state=looked)
  type: int
written:
  description:
    - What the running tasks of stacks write to here, each with C(stack) and C(name).
    - The name is that of a volume, a path on the host, or C(SERVICE:PATH) of an anonymous volume.
  returned: when O(state=looked)
  type: list
  elements: dict
stateful:
  description: The services whose running containers here write to a named volume or a host folder.
  returned: when O(state=looked)
  type: list
  elements: str
free_bytes:
  description: Free bytes where O(folder) is.
  returned: when O(state=looked)
  type: int
"""

import contextlib
import hashlib
import os
import platform
import re
import shutil
import signal
import tarfile
import time
from collections.abc import Iterator
from pathlib import Path
from typing import IO, Any, NoReturn

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import commands, progress
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.host import summarise_node
from ..module_utils.engine.private_files import private
from ..module_utils.model import mounts, quorum

UNITS = ["docker.socket", "docker.service"]
SERVICE_LABEL = "com.docker.swarm.service.name"
# A folder inside the volume: what it holds is not whole yet.
UNFINISHED = ".monsterstack-swarm-unpacking"
SWARM_FILE = "swarm.tar"
# In a manager's private key, while autolock is on.
LOCKED = b"-----BEGIN ENCRYPTED"
# Label of a restored volume: which archive it is from.
RESTORED = "monsterstack.swarm.restored"


class ArchiveError(Exception):
    """Something that the user has to know, in his words."""


class Hashing:
    """A file to write to that knows the SHA-256 of what was written."""

    def __init__(self, path: Path) -> None:
        self._file: IO[bytes] = open(path, "wb", opener=private)  # noqa: SIM115 - close() is ours
        self._hash = hashlib.sha256()
        self.size = 0

    def write(self, data: bytes) -> int:
        self._hash.update(data)
        self.size += len(data)
        return self._file.write(data)

    def close(self) -> str:
        self._file.flush()
        os.fsync(self._file.fileno())
        self._file.close()
        return self._hash.hexdigest()


class Filled:
    """A file as long as it was when it was looked at: what was cut off since then is zero bytes."""

    def __init__(self, file: IO[bytes]) -> None:
        self._file = file

    def read(self, size: int) -> bytes:
        return self._file.read(size).ljust(size, b"\0")


def add(tar: tarfile.TarFile, path: Path, name: str) -> None:
    """Add one file, folder or link to an archive. Raises FileNotFoundError."""
    info = tar.gettarinfo(path, name)
    if info is not None and info.isreg():
        with path.open("rb") as file:
            tar.addfile(info, Filled(file))  # type: ignore[arg-type]
    elif info is not None:  # None: a socket
        tar.addfile(info)


def pack(source: Path, target: Path) -> dict[str, Any]:
    """A tar file of everything below a folder, owned by the user who logged in.

    A file that grows or shrinks meanwhile is copied as long as it was, one that vanishes left out.
    """
    output = Hashing(target)
    with tarfile.open(fileobj=output, mode="w|", format=tarfile.PAX_FORMAT) as tar:  # type: ignore[call-overload]
        for path in [source, *sorted(source.rglob("*"))]:
            with contextlib.suppress(FileNotFoundError):
                add(tar, path, str(path.relative_to(source)))
    digest = output.close()
    # sudo names who logged in: that user fetches the file, and nobody else may read it.
    os.chown(target, int(os.environ.get("SUDO_UID", os.getuid())), -1)
    return {"file": target.name, "sha256": digest, "bytes": output.size}


def unpack(source: Path, target: Path) -> None:
    """The opposite, with owners and modes as they were."""
    with tarfile.open(source) as tar:
        # The archive's seal proved that it is our own.
        safe = {"filter": "fully_trusted"} if hasattr(tarfile, "data_filter") else {}
        tar.extractall(target, numeric_owner=True, **safe)  # type: ignore[arg-type]


def size_of(folder: Path) -> int:
    """Bytes of all files below a folder."""
    total = 0
    for path in folder.rglob("*"):
        with contextlib.suppress(FileNotFoundError):
            total += path.lstat().st_size if path.is_file() and not path.is_symlink() else 0
    return total


def free_bytes(path: Path) -> int:
    """Free bytes at a path or its nearest parent that exists."""
    while not path.exists() and path != path.parent:
        path = path.parent
    return shutil.disk_usage(path).free


def systemctl(*words: str) -> None:
    """Start or stop the engine."""
    code, _out, problem = commands.run(["systemctl", *words])
    if code:
        raise ArchiveError(f"systemctl {' '.join(words)} failed: {problem.strip()}")


def wait_for_engine(engine: Engine, seconds: float = 120) -> None:
    """Until the engine answers."""
    end = time.monotonic() + seconds
    while True:
        try:
            engine.get("/info")
            return
        except EngineError:
            if time.monotonic() >= end:
                raise
            time.sleep(0.5)


def wait_for_plain_key(swarm: Path, seconds: float = 60) -> None:
    """Until autolock, which was switched off, is off on this node too.

    Of a locked state Docker makes no cluster of one (moby/moby#36852), so nobody could restore it.
    """
    key, end = swarm / "certificates/swarm-node.key", time.monotonic() + seconds
    while key.exists() and LOCKED in key.read_bytes():
        if time.monotonic() > end:
            raise ArchiveError(
                f"{platform.node()} still has the key of a locked manager after {seconds:.0f} s, "
                "and a copy of it could not be restored: the engine is not stopped for it"
            )
        time.sleep(1)


def wait_for_quorum(engine: Engine, seconds: float = 120) -> None:
    """Until this node is one of the managers again, and they have a leader."""
    end = time.monotonic() + seconds
    while True:
        try:
            own = (engine.get("/info").get("Swarm") or {}).get("NodeID")
            nodes = [summarise_node(node) for node in engine.get("/nodes")]
        except EngineError:  # without a leader nobody lists nodes
            nodes = []
        if any(node["leader"] for node in nodes) and any(
            node["id"] == own and quorum.answers(node) for node in nodes
        ):
            return
        if time.monotonic() > end:
            raise ArchiveError(
                f"{platform.node()} is copied, but not one of the managers again after "
                f"{seconds:.0f} s: 'journalctl -u docker' there says why"
            )
        time.sleep(1)


def becomes_ready(engine: Engine, seconds: float = 60) -> bool:
    """Whether the swarm lists this node as ready within that time.

    Two looks in a row have to agree: right after a start the list may be that from before the stop.
    """
    end, before = time.monotonic() + seconds, False
    while True:
        try:
            own = engine.get("/info").get("Swarm") or {}
            node = summarise_node(engine.get(f"/nodes/{own.get('NodeID')}"))
            ready = own.get("LocalNodeState") == "active" and node["status"] == "ready"
        except EngineError:  # without a leader nobody lists nodes
            ready = False
        if ready and before:
            return True
        if not ready and time.monotonic() > end:
            return False
        before = ready
        time.sleep(1)


def end_tidily(number: int, _frame: Any) -> NoReturn:
    """A signal becomes an exception, so that the engine is started again."""
    raise ArchiveError(f"it was ended by signal {number}")


@contextlib.contextmanager
def engine_stopped(engine: Engine) -> Iterator[dict[str, float]]:
    """The engine stands still inside, and runs afterwards whatever happened there."""
    for number in (signal.SIGTERM, signal.SIGHUP, signal.SIGINT):
        signal.signal(number, end_tidily)
    took: dict[str, float] = {}
    began = time.monotonic()
    progress.event("stopping the Docker Engine")
    try:
        systemctl("stop", *UNITS)
        yield took
    finally:
        systemctl("start", *UNITS)
        wait_for_engine(engine)
        took["stopped_seconds"] = round(time.monotonic() - began, 1)
        progress.event(f"the Docker Engine runs again, after {took['stopped_seconds']:.0f} s")


def in_docker(engine: Engine, volume: dict[str, Any]) -> dict[str, Any]:
    """The volume as its service mounts it here: on shared storage it has another name."""
    shared = {**volume, "name": volume["name"] + mounts.SHARED}
    return shared if not users_of(engine, volume) and users_of(engine, shared) else volume


def stateful(containers: list[dict[str, Any]]) -> list[str]:
    """The services of these containers that have local data. The registry can stop unnoticed."""
    return sorted(
        {
            one["Labels"][SERVICE_LABEL]
            for one in containers
            for mount in one.get("Mounts") or ()
            for name in [mount.get("Name") or mount.get("Source", "")]
            if mount.get("RW") and mount.get("Type") in ("volume", "bind")
            if mounts.Mount(mount["Type"], name, "").is_data
            if not re.fullmatch(f"[0-9a-f]{{64}}|registry_data|.*{mounts.SHARED}", name)
        }
    )


def written(containers: list[dict[str, Any]]) -> list[dict[str, str]]:
    """What the containers of stacks write to: volumes, host paths, and anonymous volumes as
    SERVICE:PATH."""
    found = set()
    for one in containers:
        labels = one["Labels"]
        for mount in one.get("Mounts") or ():
            name = mounts.normal(mount.get("Name") or mount.get("Source", ""))
            if not (name and mount.get("RW")) or mounts.SYSTEM.fullmatch(name):
                continue
            if re.fullmatch("[0-9a-f]{64}", name):
                name = f"{labels[SERVICE_LABEL]}:{mount['Destination']}"
            found.add((labels.get("com.docker.stack.namespace", ""), name))
    return [{"stack": stack, "name": name} for stack, name in sorted(found) if stack]


def users_of(engine: Engine, volume: dict[str, Any]) -> list[str]:
    """Ids of the running containers of the volume's service that use it here."""
    label = f"{SERVICE_LABEL}={volume['service']}"
    found = engine.get("/containers/json", filters={"label": [label], "status": ["running"]})
    return [
        container["Id"]
        for container in found
        if volume["name"] in [mount.get("Name") for mount in container.get("Mounts") or []]
    ]


def users_now(engine: Engine, name: str) -> tuple[list[str], list[str]]:
    """The services that use a volume here at this moment, and the containers of none that belong
    to it: those hold it also when they do not run."""
    found = engine.get("/containers/json", all="true", filters={"volume": [name]})
    services, containers = set(), set()
    for one in found:
        service = (one.get("Labels") or {}).get(SERVICE_LABEL)
        if not service:
            containers.add(one["Names"][0].lstrip("/"))
        elif one["State"] == "running":
            services.add(service)
    return sorted(services), sorted(containers)


def execute(engine: Engine, container: str, command: list[str], why: str) -> None:
    """Run a command in a container; it must end with 0."""
    body = {"Cmd": command, "AttachStdout": True, "AttachStderr": True}
    made = engine.post(f"/containers/{container}/exec", body)
    said = engine.raw("POST", f"/exec/{made['Id']}/start", body={"Detach": False}, timeout=600)
    code = engine.get(f"/exec/{made['Id']}/json")["ExitCode"]
    if code:
        # Frames of the engine's stream: eight bytes before each piece of text.
        text = "".join(c if c.isprintable() else " " for c in said.decode("utf-8", "replace"))
        raise ArchiveError(f"{why} ended with {code}: {' '.join(text.split())[-300:]}")


class Node:
    """What this module does on one host."""

    def __init__(self, module: AnsibleModule) -> None:
        self.module = module
        self.engine = Engine(module.params["docker_host"])
        self.folder = Path(module.params["folder"])
        self.volumes: list[dict[str, Any]] = module.params["volumes"]

    def root(self) -> Path:
        """Where the engine keeps everything."""
        return Path(self.engine.get("/info")["DockerRootDir"])

    def looked(self) -> dict[str, Any]:
        """What is here to be copied."""
        found = []
        for volume in self.volumes:
            if users_of(self.engine, mounted := in_docker(self.engine, volume)):
                there = self.engine.get(f"/volumes/{mounted['name']}")
                size = size_of(Path(there["Mountpoint"]))
                labels = there.get("Labels") or {}
                found.append({"name": volume["name"], "labels": labels, "bytes": size})
        running = {"label": [SERVICE_LABEL], "status": ["running"]}
        containers = self.engine.get("/containers/json", filters=running)
        swarm = self.root() / "swarm"
        return {
            "volumes": found,
            "swarm": {"bytes": size_of(swarm)} if (swarm / "raft").exists() else None,
            "tasks": len(containers),
            "stateful": stateful(containers),
            "written": written(containers),
            "free_bytes": free_bytes(self.folder),
        }

    def found(self) -> dict[str, Any]:
        """What a restore would meet here."""
        found = []
        for volume in self.volumes:
            there = self.engine.find(f"/volumes/{volume['name']}")
            if there is None:
                continue
            target = Path(there["Mountpoint"])
            services, containers = users_now(self.engine, volume["name"])
            found.append(
                {
                    "name": volume["name"],
                    "data": any(target.iterdir()) and not (target / UNFINISHED).exists(),
                    "archive": (there.get("Labels") or {}).get(RESTORED, ""),
                    "users": services,
                    "containers": containers,
                }
            )
        return {"volumes": found, "swarm": None}

    def packed(self) -> dict[str, Any]:
        """Copies in `folder`; the action plugin fetches and then removes them."""
        self.folder.mkdir(parents=True, exist_ok=True)
        self.remove_copies()  # of a run that was interrupted
        # Others may pass through, and read nothing: the files are the user's who logged in.
        self.folder.chmod(0o711)
        try:
            return self.copied()
        except (ArchiveError, EngineError, OSError):
            self.remove_copies()  # nobody fetches them
            raise

    def remove_copies(self) -> None:
        """What lies in `folder`."""
        for left in self.folder.glob("*.tar"):
            left.unlink()

    def copied(self) -> dict[str, Any]:
        """The volumes first: nothing stands still for them."""
        result: dict[str, Any] = {"volumes": [], "swarm": None}
        for volume in self.volumes:
            users = users_of(self.engine, in_docker(self.engine, volume))
            if users:
                result["volumes"].append(self.pack_volume(volume, users[0]))
        if self.module.params["swarm"]:
            source = self.root() / "swarm"
            wait_for_plain_key(source)
            if refusal := self.must_stay():
                raise ArchiveError(f"the engine is not stopped for the copy: {refusal}")
            with engine_stopped(self.engine) as took:
                packed = pack(source, self.folder / SWARM_FILE)
            wait_for_quorum(self.engine)
            self.ready_again()
            result["swarm"] = {**packed, **took}
        return result

    def must_stay(self) -> str | None:
        """Why the engine must not be stopped now, if that is so: since the plan was made the
        volumes were copied, and another manager may have gone."""
        if self.module.params["without_quorum"]:
            return None
        own = (self.engine.get("/info").get("Swarm") or {}).get("NodeID")
        nodes = [summarise_node(node) for node in self.engine.get("/nodes")]
        return quorum.refuse_away(nodes, next(node for node in nodes if node["id"] == own))

    def ready_again(self) -> None:
        """Waits until the node can take tasks again. One that stays down spoils no copy: a warning.

        Seen once: after the copy a manager had its vote and stayed down for 40 minutes. Only a new
        session of its engine makes a node ready (swarmkit's dispatcher, `register`).
        """
        if becomes_ready(self.engine):
            return
        if not self.must_stay():
            with engine_stopped(self.engine):
                pass
            wait_for_quorum(self.engine)
            if becomes_ready(self.engine):
                return
        self.module.warn(
            f"{platform.node()} is copied, but the swarm does not list it as ready again, so it "
            "gets no tasks. doctor.yml says what to do."
        )

    def pack_volume(self, volume: dict[str, Any], container: str) -> dict[str, Any]:
        """One volume, between its two commands."""
        name = volume["name"]
        progress.event(f"copying the volume {name}")
        there = self.engine.get(f"/volumes/{in_docker(self.engine, volume)['name']}")
        try:
            if volume["before"]:
                why = f"the command before the copy of {name}"
                execute(self.engine, container, volume["before"], why)
            packed = pack(Path(there["Mountpoint"]), self.folder / f"{name}.tar")
        finally:
            if volume["after"]:
                why = f"the command after the copy of {name}"
                execute(self.engine, container, volume["after"], why)
        labels = there.get("Labels") or {}
        return {"name": name, "labels": labels, "hostname": platform.node(), **packed}

    def unpacked(self) -> dict[str, Any]:
        """Everything back in its place; what is there as a whole already stays."""
        files: dict[str, str] = self.module.params["files"]
        result: dict[str, Any] = {"volumes": [], "swarm": None}
        for volume in self.volumes:
            if self.unpack_volume(volume, Path(files[volume["file"]])):
                result["volumes"].append({"name": volume["name"]})
        if self.module.params["swarm"]:
            root = self.root()
            target, fresh = root / "swarm", root / "swarm.unpacking"
            # A manager that wakes up locked says no id, and its state may be newer than this one.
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
            with engine_stopped(self.engine) as took:
                if target.exists():
                    shutil.rmtree(target)
                fresh.rename(target)
            result["swarm"] = took
        return result

    def move_aside(self, volume: dict[str, Any], source: Path) -> None:
        """What a volume holds goes to another one, by renaming; an interrupted run goes on."""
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

    def let_go(self, name: str, seconds: float = 60) -> None:
        """Before anything is moved: the container of a task that has ended holds its volume too,
        and the engine removes none that is held. Swarm keeps the last tasks of each place, also of
        a service at 0. Raises ArchiveError when one stays."""
        end = time.monotonic() + seconds
        while found := self.engine.get("/containers/json", all="true", filters={"volume": [name]}):
            if time.monotonic() > end:
                names = ", ".join(sorted(one["Names"][0].lstrip("/") for one in found))
                raise ArchiveError(
                    f"the volume {name} belongs to {names} still, and nothing was moved. Scale "
                    "their service to 0 if it is not, and run this again"
                )
            for one in found:
                if SERVICE_LABEL in (one.get("Labels") or {}):
                    # Without force none that runs is removed, and another one may be going.
                    with contextlib.suppress(EngineError):
                        self.engine.delete(f"/containers/{one['Id']}")
            time.sleep(1)

    def made_anew(self, body: dict[str, Any], seconds: float = 60) -> None:
        """An empty volume with its labels, which cannot be changed: a later run knows by them what
        was put back. A container of a task may have ended this moment and hold it still."""
        end = time.monotonic() + seconds
        while True:
            try:
                self.engine.delete(f"/volumes/{body['Name']}")
            except EngineError as error:
                if error.status != 409 or time.monotonic() > end:
                    raise
                time.sleep(1)
            else:
                self.engine.post("/volumes/create", body)
                return

    def unpack_volume(self, volume: dict[str, Any], source: Path) -> bool:
        """One volume; False when an earlier run did it. What else it holds is moved aside."""
        body = {"Name": volume["name"], "Labels": volume["labels"]}
        there = self.engine.post("/volumes/create", body)
        target = Path(there["Mountpoint"])
        fresh = target / UNFINISHED
        same = (there.get("Labels") or {}).get(RESTORED) == volume["labels"].get(RESTORED, "")
        if any(target.iterdir()) and not fresh.exists():
            if same:
                return False
            if not volume.get("aside"):
                raise ArchiveError(
                    f"the volume {volume['name']} holds data here, which is not overwritten. With "
                    "-e aside=true the data are moved to another volume of this node first"
                )
        # Since somebody looked a task may have come: no file is changed below it.
        services, containers = users_now(self.engine, volume["name"])
        if users := containers + services:
            raise ArchiveError(
                f"the volume {volume['name']} belongs to {', '.join(users)}: run this again, "
                "which says what to do"
            )
        anew = not same and not there.get("Options")
        if anew:
            self.let_go(volume["name"])
        if not fresh.exists() and any(target.iterdir()):
            self.move_aside(volume, target)
        # What an interrupted run wrote, of this archive or of another one. The mark goes last: what
        # is left of an interrupted removal is nobody's data either.
        for old in sorted(target.iterdir(), key=lambda path: path == fresh):
            shutil.rmtree(old) if old.is_dir() and not old.is_symlink() else old.unlink()
        if anew:
            self.made_anew(body)
        fresh.mkdir(mode=0o700)
        progress.event(f"restoring the volume {volume['name']}")
        unpack(source, fresh)
        kept = fresh.stat()
        for path in fresh.iterdir():
            path.rename(target / path.name)
        os.chown(target, kept.st_uid, kept.st_gid)
        target.chmod(kept.st_mode & 0o7777)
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
            "files": {"type": "dict", "default": {}},
            "done": {"type": "list", "elements": "path", "default": []},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    state = module.params["state"]
    try:
        node = Node(module)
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
    except (ArchiveError, EngineError, OSError, tarfile.TarError) as error:
        module.fail_json(msg=f"{error}")
    # A copy leaves the node as it was.
    changed = state == "unpacked" and bool(result["volumes"] or result["swarm"])
    module.exit_json(changed=changed, **result)


if __name__ == "__main__":
    main()
