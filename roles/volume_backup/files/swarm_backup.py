# Written by monsterstack.swarm: edits are lost with its next run.
"""Backs up this node's volumes of all stacks, and included host folders, with restic.

usage: swarm-backup backup | drill | prune   a job; `systemctl start swarm-backup@JOB` runs it too
       swarm-backup restic ARGUMENT...       restic, with the repository and its password
       swarm-backup finish                   runs `after` commands that a killed backup left
       swarm-backup snapshots                the repository's snapshots, as JSON
       swarm-backup left-out [PATTERNS]      the data that no backup takes, as JSON. PATTERNS is
                                             JSON with other lists `include` and `exclude`
       swarm-backup remember                 notes what services mount, for when they are stopped
       swarm-backup fetch SNAPSHOT FOLDER    restores and verifies one; prints where the data is
       swarm-backup install [create]         tests config.json.new, and makes it the configuration
"""

from __future__ import annotations

import calendar
import contextlib
import fcntl
import fnmatch
import http.client
import json
import os
import platform
import re
import shlex
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any, NoReturn
from urllib.parse import quote, unquote, urlsplit

Json = Mapping[str, Any]

ROOT = Path(os.environ.get("SWARM_BACKUP_ROOT", "/"))
CONFIG = ROOT / "etc/swarm-backup/config.json"
STATE = ROOT / "var/lib/swarm-backup"
PENDING = STATE / "pending.json"
# The stack of each volume and host folder: a stopped stack has no container that would tell.
KNOWN = STATE / "known.json"
# The node exporter reads this folder, which every host has, also one without backups.
METRICS = ROOT / "var/local/swarm-backup.prom"
SOCKET = ROOT / "var/run/docker.sock"
LOCK = ROOT / "run/swarm-backup.lock"  # the module volume_restore takes it too

JOBS = ("backup", "drill", "prune")
TAG = "monsterstack.swarm"
ABSENT = f"{TAG}.absent"  # an empty snapshot whose tags name the volumes that a node no longer has
SHARED_HOST = "shared-storage"  # one series of snapshots, whichever node takes them
DRILL_VOLUME = "swarm-backup-drill"
STACK, SERVICE = "com.docker.stack.namespace", "com.docker.swarm.service.name"
NETWORK_TYPES = ("nfs", "nfs4", "cifs", "smb3", "ceph")
SHARED_ROOT = "/mnt/shared"
REGISTRY_VOLUME = "registry_data"  # archives have it
POSTGRES_VOLUME = "postgres_pgcluster"  # pgBackRest has it; a copy of its files would be invalid
ANONYMOUS = re.compile("[0-9a-f]{64}")
IN_VOLUME = r".*/volumes/[^/]+/_data(?:/|$)"
# Paths that are no data. module_utils/model/mounts.py has the same, for restores.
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
KERNEL = re.compile("/(?:dev|proc|run|sys)(?:/.*)?")
LOOK_SECONDS = 10  # for each request of `left-out`, which every playbook waits for
LOCK_SECONDS = 3600
SPARE_BYTES = 256 * 2**20  # what a restore leaves free for the engine

# What restic prints, and what it means.
CAUSES = (
    ("wrong password", "The password is wrong: correct volume_backup_password"),
    (
        "unsupported repository version",
        "This node's restic is too old for the repository, which needs 0.14 or newer: put restic's "
        "own binary into /usr/local/bin there",
    ),
    ("no space left|quota exceeded", "A disk is full: free space there"),
    (
        "access denied|access key|signature",
        "The login was rejected: correct volume_backup_environment",
    ),
    ("host key verification", "The server is unknown: correct volume_backup_known_hosts"),
    ("permission denied \\(", "The login was rejected: correct volume_backup_ssh_key"),
    (
        "connection refused|no route to host|no such host|timed out|timeout|unreachable",
        "The repository is unreachable: check its server and volume_backup_repository",
    ),
    (
        "unable to start the sftp session",  # restic may exit before it has copied ssh's message
        "The SSH connection failed: check the server, volume_backup_known_hosts and "
        "volume_backup_ssh_key",
    ),
    (
        "does not exist|unable to open config file",
        "There is no repository: check volume_backup_repository. A path must be the same storage "
        "on every node",
    ),
)


class BackupError(Exception):
    """A message for the operator."""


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


@dataclass(frozen=True)
class Place:
    """What is at a path. `path` has no symbolic links, and `kind` is a type of find(1)."""

    path: str
    kind: str
    empty: bool


@dataclass(frozen=True)
class LeftOut:
    """Data that no backup takes. `name` is what the user includes or excludes."""

    name: str
    problem: str
    remedy: str


@dataclass(frozen=True)
class Snapshot:
    """`node` took it; `host` is that node, or SHARED_HOST."""

    id: str
    time: int
    volume: str
    stack: str
    host: str
    node: str
    path: str
    used: int


@dataclass(frozen=True)
class Absence:
    """A node's report that it no longer has these volumes."""

    node: str
    time: int
    volumes: frozenset[str]


@dataclass(frozen=True)
class Swarm:
    """What exists, running or not. `mounts` are patterns of the volumes that services mount."""

    nodes: frozenset[str]
    stacks: frozenset[str]
    mounts: frozenset[str]


def seconds_of(text: str) -> int:
    """An RFC 3339 time as seconds since 1970."""
    zone = re.search(r"([+-])(\d\d):(\d\d)$", text)
    offset = int(f"{zone[1]}1") * (int(zone[2]) * 3600 + int(zone[3]) * 60) if zone else 0
    return calendar.timegm(time.strptime(text[:19], "%Y-%m-%dT%H:%M:%S")) - offset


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
    """The included paths that services write to or have written to, and those named in full."""
    written = {*known, *(one.name for one in uses if one.writes)}
    names = {name for name in written if matches(name, include)}
    names |= {normal(one) for one in include if "*" not in one}
    found = []
    for name in sorted(filter(is_path, names)):
        users = [
            one for one in uses if one.name == name or (one.writes and is_within(name, one.name))
        ]
        nearest = max(users, key=lambda one: (one.writes, len(one.name), one.created), default=None)
        stack = nearest.stack if nearest else known.get(name, "")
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
        running = [(one, mount) for one, mount in users if one["State"] == "running"]
        bound, mounted = bound_path(options), needs_task(volume["Driver"], options)
        if mounted and not running:
            continue
        path = bound or volume["Mountpoint"] or running[0][1]["Source"]
        created = seconds_of(volume["CreatedAt"]) if volume.get("CreatedAt") else 0
        times = [created, seen.get(name, 0), *(one["Created"] for one, _mount in users)]
        shared = options.get("type") in NETWORK_TYPES or bool(bound and name != plain_name(name))
        tasks = tuple(one["Labels"].get("com.docker.swarm.task.name", "") for one, _m in running)
        found.append(
            Volume(name, stack, path, shared, mounted, now if running else max(times), tasks)
        )
    return sorted(found, key=lambda one: (one.shared, one.mounted, one.name))


def superseded(
    volume: Volume, snapshots: Sequence[Snapshot], host: str, beside: Sequence[Volume] = ()
) -> bool:
    """Whether this is an old copy: nothing uses it, and another one was used later.

    `beside` are this node's volumes: a shared one may have no snapshot yet. A host folder never
    is, because the same path on another node may hold something else.
    """
    if is_path(volume.name):
        return False
    others = [(one.volume, one.used) for one in snapshots if one.host != host]
    others += [(one.name, one.used) for one in beside if one.name != volume.name]
    return not volume.tasks and any(
        plain_name(name) == plain_name(volume.name) and used > volume.used for name, used in others
    )


def newest_of(snapshots: Sequence[Snapshot]) -> list[Snapshot]:
    """Return the last snapshot of each volume on each host. `snapshots` are oldest first."""
    return list({(one.host, one.volume): one for one in snapshots}.values())


def removed(
    snapshots: Sequence[Snapshot], absences: Mapping[str, Absence], swarm: Swarm
) -> list[Snapshot]:
    """Return the last snapshot of each copy that is gone, and that no service can need.

    Age proves nothing, because a node may be down or its backups may fail. A copy is gone only if
    its node has left the swarm or has reported it absent.
    """
    newest, found = newest_of(snapshots), []
    for last in newest:
        name, report = plain_name(last.volume), absences.get(last.node)
        deleted = bool(report and report.time >= last.time and last.volume in report.volumes)
        mounted = matches(name, [one for one in swarm.mounts if not SYSTEM.fullmatch(one)])
        needed = mounted or (last.stack in swarm.stacks and not deleted)
        replaced = any(
            plain_name(one.volume) == name and one.used > last.used
            for one in newest
            if one.stack == last.stack or not is_path(name)
        )
        if (deleted or last.node not in swarm.nodes) and (replaced or not needed):
            found.append(last)
    return found


def explained(output: str) -> str:
    """restic's last words, behind their cause where that is known."""
    lines = [line.strip() for line in output.splitlines() if line.strip()]
    for pattern, cause in CAUSES:
        if found := [line for line in lines if re.search(pattern, line, re.IGNORECASE)]:
            return f"{cause}. restic: {found[-1][:300]}"
    return f"restic: {' '.join(lines[-3:])[:500]}"


def only_vanished(output: str) -> bool:
    """Whether all files that restic could not read were deleted meanwhile, as services do."""
    errors = [line for line in output.splitlines() if line.startswith("error")]
    return bool(errors) and all("no such file or directory" in line for line in errors)


def ssh_target(repository: str) -> list[str]:
    """ssh's arguments for sftp:USER@HOST:PATH or sftp://USER@HOST:PORT/PATH."""
    if not repository.startswith("sftp://"):
        return [repository.split(":")[1]]
    url = urlsplit(repository)
    user = ["-l", unquote(url.username)] if url.username else []
    return [*user, "-p", str(url.port or 22), url.hostname or ""]


class Repository:
    """restic with this node's configuration. `folder` is private, for the SSH key."""

    def __init__(self, config: Json, folder: Path) -> None:
        self.config = config
        self.command = ["restic"]
        self.environment = {
            **os.environ,
            "RESTIC_CACHE_DIR": str(ROOT / "var/cache/swarm-backup"),
            **{name: str(value) for name, value in config["environment"].items()},
            "RESTIC_REPOSITORY": config["repository"],
            "RESTIC_PASSWORD": config["password"],
        }
        if config["repository"].startswith("sftp:"):
            ssh = ["ssh", "-o", "BatchMode=yes", "-o", "ServerAliveInterval=30"]
            for key, option in (("ssh_key", "IdentityFile"), ("known_hosts", "UserKnownHostsFile")):
                if config[key]:
                    write(folder / key, config[key].strip() + "\n")
                    ssh += ["-o", f"{option}={folder / key}"]
            ssh += [*ssh_target(config["repository"]), "-s", "sftp"]
            self.command += ["-o", f"sftp.command={shlex.join(ssh)}"]

    def run(self, *arguments: str, seconds: float | None = None) -> str:
        """restic's output. Waits while another node has locked the repository."""
        end = time.monotonic() + LOCK_SECONDS
        while True:
            code, output, errors = run([*self.command, *arguments], seconds, self.environment)
            if code == 0 or (code == 3 and only_vanished(errors)):
                return output
            if code is None:
                errors = errors or f"timed out after {seconds} s"
            if "already locked" not in errors or time.monotonic() > end:
                raise BackupError(explained(errors))
            self.run("unlock", seconds=seconds)  # removes only locks whose process is gone
            time.sleep(5)

    def read(self, *arguments: str) -> str:
        """A short request. restic alone would try an unreachable server for 15 minutes."""
        return self.run("--no-lock", *arguments, seconds=self.config["connect_timeout"])

    def snapshots(self) -> list[Snapshot]:
        """Oldest first."""
        found = []
        for one in json.loads(self.read("snapshots", "--json", "--tag", TAG)) or ():
            tags = dict(tag.split("=", 1) for tag in one["tags"] if "=" in tag)
            found.append(
                Snapshot(
                    one["id"],
                    seconds_of(one["time"]),
                    unquote(tags["volume"]),
                    tags["stack"],
                    one["hostname"],
                    tags["node"],
                    one["paths"][0],
                    int(tags["used"]),
                )
            )
        return sorted(found, key=lambda one: one.time)

    def absences(self) -> dict[str, Absence]:
        """Return each node's last report."""
        reports = [
            Absence(
                one["hostname"],
                seconds_of(one["time"]),
                frozenset(unquote(tag.partition("=")[2]) for tag in one["tags"] if "=" in tag),
            )
            for one in json.loads(self.read("snapshots", "--json", "--tag", ABSENT)) or ()
        ]
        return {one.node: one for one in sorted(reports, key=lambda one: one.time)}

    def fetch(self, snapshot: Snapshot, folder: Path) -> Path:
        """Restores into an empty folder, and reads every file back. Returns the volume's root."""
        size = json.loads(self.run("--no-lock", "stats", "--json", snapshot.id))["total_size"]
        free = shutil.disk_usage(folder).free
        if size + SPARE_BYTES > free:
            raise BackupError(
                f"{snapshot.volume} needs {(size + SPARE_BYTES) >> 20} MiB, and {folder} has "
                f"{free >> 20} MiB free: free space there."
            )
        self.run("restore", "--no-cache", "--verify", "--target", str(folder), snapshot.id)
        return folder / snapshot.path.lstrip("/")


def run(
    command: Sequence[str], seconds: float | None, environment: Mapping[str, str] | None = None
) -> tuple[int | None, str, str]:
    """(exit code, stdout, stderr); the code is None after `seconds`."""
    process = subprocess.Popen(
        command,
        env=environment,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
    )
    code: int | None = None
    try:
        output, errors = process.communicate(timeout=seconds)
        code = process.returncode
    except subprocess.TimeoutExpired as late:
        output, errors = b"", late.stderr or b""
    finally:
        # SIGINT lets restic remove its lock. A process on dead storage may never end.
        for number in (signal.SIGINT, signal.SIGKILL):
            process.send_signal(number)
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(5)
    return code, output.decode(errors="replace"), errors.decode(errors="replace")


class Connection(http.client.HTTPConnection):
    """To the engine's socket."""

    def connect(self) -> None:
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(self.timeout)
        self.sock.connect(str(SOCKET))


def docker(method: str, path: str, body: Json | None = None, seconds: float = 120) -> Any:
    """The engine's response: parsed JSON, the last bytes of a stream, or None for 404."""
    connection = Connection("localhost", timeout=seconds)
    try:
        payload = json.dumps(body) if body else None
        connection.request(method, path, payload, {"Content-Type": "application/json"})
        response = connection.getresponse()
        if response.status == 404:
            return None
        if response.status >= 400:
            raise BackupError(f"Docker: {response.read().decode(errors='replace').strip()}")
        if "json" in response.getheader("Content-Type", ""):
            return json.load(response)
        tail = b""
        while piece := response.read(65536):
            tail = (tail + piece)[-300:]
        return tail
    except (OSError, http.client.HTTPException) as error:
        raise BackupError(f"Docker does not respond to {path}: {error}") from error
    finally:
        connection.close()


def load(path: Path) -> dict[str, Any]:
    """A JSON file; empty if it is missing."""
    return dict(json.loads(path.read_text("utf-8"))) if path.exists() else {}


def write(path: Path, text: str, mode: int = 0o600) -> None:
    """The whole file or none of it, also after a power loss."""
    path.parent.mkdir(parents=True, exist_ok=True)
    fresh = path.with_name(f".{path.name}.{os.getpid()}")
    try:
        with os.fdopen(os.open(fresh, os.O_WRONLY | os.O_CREAT, mode), "w") as file:
            os.fchmod(file.fileno(), mode)
            file.write(text)
            file.flush()
            os.fsync(file.fileno())
        fresh.replace(path)
    finally:
        fresh.unlink(missing_ok=True)


def container_of(hook: Json) -> str | None:
    """A running container of the hook's service that mounts its volume."""
    for one in docker("GET", "/containers/json"):
        names = {plain_name(mount.get("Name", "")) for mount in one.get("Mounts") or ()}
        ours = (one.get("Labels") or {}).get(SERVICE) == hook["service"]
        if ours and plain_name(hook["name"]) in names:
            return str(one["Id"])
    return None


def prepare(container: str, command: Sequence[Any]) -> str:
    """The ID of a command that is ready to run in a container."""
    body = {"Cmd": [str(word) for word in command], "AttachStdout": True, "AttachStderr": True}
    made = docker("POST", f"/containers/{container}/exec", body)
    if not made:
        raise BackupError("its container has just exited.")
    return str(made["Id"])


def execute(prepared: str, what: str, seconds: float) -> None:
    """Runs a prepared command, which must exit with 0."""
    output = docker("POST", f"/exec/{prepared}/start", {"Detach": False}, seconds) or b""
    code = (docker("GET", f"/exec/{prepared}/json") or {}).get("ExitCode")
    if code != 0:
        text = "".join(c if c.isprintable() else " " for c in output.decode(errors="replace"))
        raise BackupError(f"{what} exited with {code}: {' '.join(text.split())}")


def finish(config: Json) -> None:
    """Runs the `after` commands that are due. One whose service is down stays due."""
    pending, errors = load(PENDING), []
    for key, hook in list(pending.items()):
        # A `before` command outlives a killed backup, and must not undo `after`.
        end = time.monotonic() + config["hook_timeout"]
        while (docker("GET", f"/exec/{hook['exec']}/json") or {}).get("Running"):
            if time.monotonic() > end:
                break
            time.sleep(0.5)
        if not (container := container_of(hook)):
            continue
        try:
            what = f"the `after` command in {hook['service']}"
            execute(prepare(container, hook["after"]), what, config["hook_timeout"])
        except BackupError as error:
            errors.append(str(error))
        del pending[key]
        if pending:
            write(PENDING, json.dumps(pending))
        else:
            PENDING.unlink()
    if errors:
        raise BackupError(" ".join(errors))


@contextlib.contextmanager
def hooked(hooks: Sequence[Json], config: Json) -> Iterator[None]:
    """Between the `before` and `after` commands of those services that run here."""
    try:
        for hook in hooks:
            if not (container := container_of(hook)):
                continue
            before = prepare(container, hook["before"]) if hook.get("before") else "none"
            if hook.get("after"):
                due = {f"{hook['service']} {hook['name']}": {**hook, "exec": before}}
                write(PENDING, json.dumps({**load(PENDING), **due}))
            if hook.get("before"):
                what = f"the `before` command in {hook['service']}"
                execute(before, what, config["hook_timeout"])
        yield
    finally:
        finish(config)


def stack_settings() -> list[Json]:
    """The entries under `backup` of all stacks' definitions."""
    files = sorted(CONFIG.parent.glob("stacks/*.json"))
    return [entry for file in files for entry in json.loads(file.read_text("utf-8"))]


def look_at(path: str, seconds: float, mounted: bool = False) -> Place | None:
    """None if nothing is there. With `mounted` the path must be a mount point.

    Another process looks, because dead storage blocks whoever touches it.
    """
    check = (
        'real=$(realpath -e "$0") && stat -f "$real" >/dev/null && '
        'find "$real" -maxdepth 0 "(" -empty -printf 0 -o -printf 1 ")" -printf %y%p'
    )
    check = f'mountpoint -q "$0" && {check}' if mounted else check
    code, output, errors = run(["bash", "-c", check, path], seconds, {"LC_ALL": "C"})
    if code is None:
        raise BackupError(f"{path} does not respond: check its storage server.")
    if code and "No such file" in errors:
        return None
    if code:
        raise BackupError(f"{path} cannot be read: {errors.strip() or 'it is not mounted'}")
    return Place(output[2:], output[1], output[0] == "0")


def is_data(place: Place, listed: Sequence[Json]) -> bool:
    """False for sockets, devices, system paths, and the engine's folders, wherever they are."""
    own = [
        str(Path(one["Mountpoint"]).parents[1])
        for one in listed
        if one["Mountpoint"].endswith("/_data")
    ]
    with contextlib.suppress(OSError, ValueError, KeyError):
        own.append(os.path.realpath(load(ROOT / "etc/docker/daemon.json")["data-root"]))
    engines = any(is_within(place.path, one) for one in own) and not re.match(IN_VOLUME, place.path)
    return place.kind in "df" and not (engines or SYSTEM.fullmatch(place.path))


def is_kernels(volume: Volume, place: Place) -> bool:
    """Whether a named volume is bound to a socket, a device, or a folder of those."""
    engines = volume.mounted or re.match(IN_VOLUME, volume.path)
    return not engines and (place.kind not in "df" or bool(KERNEL.fullmatch(place.path)))


def readable(volume: Volume, seconds: float) -> Place | None:
    """None for an unused volume whose folder is gone."""
    place = look_at(volume.path, seconds, volume.mounted)
    if not place and volume.tasks:
        raise BackupError(f"{volume.path} cannot be read: it does not exist.")
    unfinished = STATE / "restoring" / quote(volume.name, safe="")[-200:]
    if place and not volume.tasks and unfinished.exists():
        raise BackupError("its restore was interrupted: run volume_restore.yml again.")
    return place


def remember(containers: Sequence[Json]) -> dict[str, str]:
    """Adds what services write to now to KNOWN, and returns all of it."""
    uses = sorted(uses_of(containers), key=lambda one: one.created)
    new = {one.name: one.stack for one in uses if one.writes and not ANONYMOUS.fullmatch(one.name)}
    known = {**load(KNOWN), **new}
    write(KNOWN, json.dumps(known))
    return known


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
        stack = (spec.get("Labels") or {}).get(STACK, "")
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

    def holds_data(path: str) -> bool:
        try:
            place = look_at(path, LOOK_SECONDS)
        except BackupError:
            return True
        return not place or is_data(place, listed)

    found = []
    for use in (*uses_of(containers), *idle):
        name, volume = use.name, volumes.get(use.name, {})
        anonymous = ANONYMOUS.fullmatch(name)
        name = f"{use.service}:{use.target}" if anonymous else name
        in_memory = (volume.get("Options") or {}).get("type") == "tmpfs"
        has_own_backup = name in (REGISTRY_VOLUME, POSTGRES_VOLUME)
        if not use.writes or in_memory or has_own_backup or matches(name, exclude):
            continue
        if anonymous:
            # Images declare volumes that nothing ever writes to.
            if use.task and volume and not is_empty(volume["Mountpoint"]):
                problem = "this anonymous volume is in no backup, and each new task gets a new one"
                found.append(
                    LeftOut(name, problem, f"To keep it, mount a named volume there. {ignore}")
                )
        elif name in unreadable:
            problem = f"this volume is not backed up while no task of {use.service} runs"
            found.append(LeftOut(name, problem, f"Keep a task running that mounts it. {ignore}"))
        elif name in covered or matches(name, include):
            continue
        elif is_path(name) and holds_data(name):
            problem = f"{use.service} writes to this host path, and it is in no backup"
            found.append(LeftOut(name, problem, choose))
        elif not (is_path(name) or use.stack):
            problem = f"{use.service} belongs to no stack, so this volume is in no backup"
            found.append(LeftOut(name, problem, choose))
    return list(dict.fromkeys(found))


def is_empty(folder: str) -> bool:
    try:
        place = look_at(folder, LOOK_SECONDS)
    except BackupError:
        return False
    return not place or place.empty


class Turns:
    """Which node backs up a shared volume: the one with a service's first task. The others step in
    one after the other, once the repository has been idle and still has no snapshot of this run."""

    def __init__(self, repository: Repository, began: int) -> None:
        self.repository, self.began = repository, began
        self.waited = False

    def taken(self, volume: Volume, snapshots: Sequence[Snapshot]) -> bool:
        since = self.began - self.repository.config["skew"]
        return any(one.time >= since for one in shared_snapshots(volume, snapshots))

    def wait(self, volume: Volume) -> list[Snapshot]:
        """The snapshots, when another node has taken the volume or it is this node's turn."""
        start = idle = time.monotonic()
        while not self.taken(volume, snapshots := self.repository.snapshots()) and not self.waited:
            now, delay = time.monotonic(), self.repository.config["delay"]
            if self.repository.read("list", "locks").strip() and now < start + LOCK_SECONDS:
                self.repository.run("unlock")
                time.sleep(min(60, 3 + (now - start) / 10))  # each look costs a key derivation
                idle = time.monotonic()
            elif now < idle + delay:
                time.sleep(5)
            else:
                self.waited = True
        return snapshots


def shared_snapshots(volume: Volume, snapshots: Sequence[Snapshot]) -> list[Snapshot]:
    return [one for one in snapshots if (one.host, one.volume) == (SHARED_HOST, volume.name)]


def report_absent(repository: Repository, snapshots: Sequence[Snapshot], here: set[str]) -> None:
    """Tell the pruning node which of this node's backed-up volumes were deleted, if that is new."""
    node, file = platform.node(), STATE / "absent.json"
    own = [one for one in newest_of(snapshots) if one.node == node]
    absent = {one.volume: one.id for one in own if one.volume not in here}
    if absent == load(file):
        return
    fresh = STATE / "absent.report"
    write(fresh, json.dumps(absent))
    tags = [f"--tag={tag}" for tag in (ABSENT, *(f"volume={quote(name)}" for name in absent))]
    repository.run("backup", "--quiet", "--host", node, *tags, str(fresh))
    fresh.replace(file)


def backup(repository: Repository, lines: list[str], errors: list[str]) -> None:
    """One snapshot for each volume. A failure of one does not stop the others."""
    config, node, began = repository.config, platform.node(), int(time.time())
    try:
        finish(config)
    except BackupError as error:
        errors.append(str(error))
    listed = docker("GET", "/volumes")["Volumes"] or ()
    containers = docker("GET", "/containers/json?all=true")
    known, seen = remember(containers), load(STATE / "used.json")
    include = config.get("include", ())
    volumes = find_volumes(listed, containers, seen, began, known, include)
    volumes += find_folders(uses_of(containers), include, known, seen, began)
    write(STATE / "used.json", json.dumps({one.name: one.used for one in volumes}))
    snapshots, turns = repository.snapshots(), Turns(repository, began)
    folders = {one.volume for one in snapshots if is_path(one.volume)}
    # The retention goes by path, so a folder's second name would cost the first its snapshots.
    saved: set[str] = set()
    for volume in volumes:
        name = plain_name(volume.name)
        hooks = [one for one in stack_settings() if plain_name(one["name"]) == name]
        host = SHARED_HOST if volume.shared else node
        if matches(name, [*config["exclude"], POSTGRES_VOLUME]) or (
            is_path(name) and name in saved
        ):
            continue
        if volume.shared and not is_path(name):
            saved.add(volume.path)  # also if another node takes it
        try:
            used = volume.used
            if volume.shared:
                services = [one["service"] for one in hooks if one.get("before")]
                tasks = [one.rsplit(".", 2) for one in volume.tasks]
                slots = [one[1] for one in tasks if one[0] in services or not services]
                if services and not slots:
                    continue  # without its `before` command the copy may be inconsistent
                if "1" not in slots and turns.taken(volume, snapshots := turns.wait(volume)):
                    continue
                used = max([used, *(one.used for one in shared_snapshots(volume, snapshots))])
            if superseded(volume, snapshots, host, volumes):
                lines.append(f"{volume.name}: skipped, another copy was used later")
                continue
            if not (place := readable(volume, config["connect_timeout"])):
                folders.discard(name)
                continue
            if is_kernels(volume, place) or (is_path(name) and not is_data(place, listed)):
                lines.append(f"{volume.name}: skipped, a system path, socket or device is no data")
                continue
            if is_path(name) and ((place.empty and not used) or place.path in saved):
                continue
            saved.add(place.path)
            tags = f"{TAG},stack={volume.stack},volume={quote(volume.name)},node={node},used={used}"
            with hooked(hooks, config):
                repository.run("backup", "--quiet", "--host", host, "--tag", tags, place.path)
            lines.append(f"{volume.name}: backed up")
        except (BackupError, OSError) as error:
            errors.append(f"{volume.name}: {error}")
    report_absent(repository, snapshots, folders | {one["Name"] for one in listed})
    gaps = left_out(config, seconds=120)
    lines += [f"{one.name}: left out: {one.problem}. {one.remedy}" for one in gaps]


def drill(repository: Repository, lines: list[str], errors: list[str]) -> None:
    """Restores the newest snapshots that this node took into a scratch volume, one at a time."""
    here = {one["Name"] for one in docker("GET", "/volumes")["Volumes"] or ()}
    for snapshot in newest_of(repository.snapshots()):
        if snapshot.node != platform.node() or not (
            snapshot.volume in here or is_path(snapshot.volume)
        ):
            continue
        docker("DELETE", f"/volumes/{DRILL_VOLUME}")
        try:
            scratch = docker("POST", "/volumes/create", {"Name": DRILL_VOLUME})
            root = repository.fetch(snapshot, Path(scratch["Mountpoint"]))
            files = sum(len(names) for _folder, _inner, names in os.walk(root)) + root.is_file()
            lines.append(f"{snapshot.volume}: snapshot {snapshot.id[:8]} is intact; files: {files}")
        except (BackupError, OSError) as error:
            errors.append(f"{snapshot.volume}: snapshot {snapshot.id[:8]}: {error}")
        finally:
            docker("DELETE", f"/volumes/{DRILL_VOLUME}", seconds=LOCK_SECONDS)


def read_swarm() -> Swarm:
    """Raise BackupError unless this node is a manager with a quorum."""
    nodes, services = docker("GET", "/nodes"), docker("GET", "/services")
    if not nodes or services is None:
        raise BackupError("Docker lists no nodes.")
    specs = [one["Spec"] for one in services]
    sources = [
        mount.get("Source", "")
        for spec in specs
        for mount in spec["TaskTemplate"].get("ContainerSpec", {}).get("Mounts") or ()
    ]
    return Swarm(
        frozenset(one.get("Description", {}).get("Hostname", "") for one in nodes),
        frozenset((spec.get("Labels") or {}).get(STACK, "") for spec in specs),
        frozenset(re.sub("{{.*?}}", "*", plain_name(normal(source))) for source in sources),
    )


def expired(repository: Repository, snapshots: Sequence[Snapshot], lines: list[str]) -> list[str]:
    """Return the IDs of the snapshots whose copy has been gone for `keep_removed` seconds.

    That time counts from the first prune that missed the copy, so that a new cluster on an old
    repository has all of it for its restore.
    """
    try:
        swarm = read_swarm()
    except BackupError as error:
        lines.append(f"snapshots of removed volumes stay, as the swarm cannot be read: {error}")
        return []
    file, now, ids = STATE / "removed.json", int(time.time()), []
    gone, known = removed(snapshots, repository.absences(), swarm), load(file)
    since = {last.id: known.get(last.id, now) for last in gone}
    write(file, json.dumps(since))
    for last in gone:
        end = since[last.id] + repository.config["keep_removed"]
        if now >= end:
            ids += [s.id for s in snapshots if (s.host, s.volume) == (last.host, last.volume)]
        fate = "have expired" if now >= end else time.strftime("expire on %F", time.gmtime(end))
        lines.append(f"{last.volume} from {last.host} is gone: its snapshots {fate}")
    return ids


def prune(repository: Repository, lines: list[str], _errors: list[str]) -> None:
    """Applies the retention to each volume's snapshots, of all nodes."""
    snapshots = repository.snapshots()
    before = len(snapshots)
    if ids := expired(repository, snapshots, lines):
        repository.run("forget", "--quiet", *ids)
        repository.run("forget", "--quiet", "--tag", ABSENT, "--group-by", "host", "--keep-last=1")
    keep = [f"--keep-{key}={count}" for key, count in repository.config["keep"].items() if count]
    repository.run("forget", "--quiet", "--tag", TAG, "--group-by", "host,paths", *keep)
    repository.run("prune", "--quiet")  # `forget --prune` runs only if it has removed a snapshot
    left = len(repository.snapshots())
    lines.append(f"{before - left} snapshots removed, {left} kept")


def record(job: str, **changes: Any) -> None:
    """Updates a job's status, which doctor.yml and the node exporter read."""
    file = STATE / f"{job}.status"
    write(file, json.dumps({**load(file), **changes}))
    status = {name: load(STATE / f"{name}.status") for name in JOBS}
    metrics = {
        "last_success_timestamp_seconds": status["backup"].get("succeeded", 0),
        "configured_timestamp_seconds": status["backup"].get("configured", 0),
        "max_age_seconds": status["backup"].get("max_age", 0),
        **{
            f'failed{{task="{name}"}}': int(bool(one.get("errors"))) for name, one in status.items()
        },
    }
    write(METRICS, "".join(f"swarm_backup_{k} {v}\n" for k, v in metrics.items()), 0o644)


@contextlib.contextmanager
def alone(wait: bool = True) -> Iterator[bool]:
    """One backup, drill or restore at a time on this node; False if another one runs."""
    LOCK.parent.mkdir(parents=True, exist_ok=True)
    with LOCK.open("w") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | (0 if wait else fcntl.LOCK_NB))
        except BlockingIOError:
            yield False
        else:
            yield True


def run_job(job: str, repository: Repository) -> list[str]:
    """Runs a job and records its result. Returns its errors."""
    work: dict[str, Callable[[Repository, list[str], list[str]], None]]
    work = {"backup": backup, "drill": drill, "prune": prune}
    lines: list[str] = []
    errors: list[str] = []
    with alone():
        record(job, running=True, started=time.time())
        try:
            work[job](repository, lines, errors)
        except (BackupError, OSError) as error:
            errors.append(str(error))
        print(*lines, sep="\n")
        good = {} if errors else {"succeeded": int(time.time())}
        record(job, running=False, lines=lines, errors=errors, **good)
    return errors


def clean_up(repository: Repository) -> list[str]:
    """After a job, however it ended. Returns errors."""
    with alone(wait=False) as idle:
        if not idle:
            return []
        killed = [job for job in JOBS if load(STATE / f"{job}.status").get("running")]
        try:
            finish(repository.config)
        finally:
            for job in killed:
                record(job, running=False, lines=[], errors=[f"The {job} was interrupted."])
        if killed:
            docker("DELETE", f"/volumes/{DRILL_VOLUME}", seconds=LOCK_SECONDS)
            # Other nodes would take half an hour to see that its lock is stale.
            repository.run("unlock", seconds=repository.config["connect_timeout"])
    return []


def install(repository: Repository, create: bool) -> None:
    """Raises BackupError unless the configuration works. `create` makes a missing repository."""
    config = repository.config
    for variable, schedule in config["schedules"].items():
        if schedule and run(["systemd-analyze", "calendar", "--", schedule], 60)[0]:
            raise BackupError(
                f"{variable}: '{schedule}' is not a systemd calendar event. Write, for example, "
                "'02:30' or 'Sun 04:00'."
            )
    try:
        repository.read("cat", "config")
    except BackupError as error:
        if not (create and str(error).startswith(CAUSES[-1][1])):
            raise
        repository.run("init", seconds=4 * config["connect_timeout"])


def interrupted(number: int, _frame: object) -> NoReturn:
    """Leaves through every `finally`, so that `after` commands run."""
    sys.exit(128 + number)


def dispatch(command: str, arguments: Sequence[str], repository: Repository) -> list[str]:
    """Runs a command. Returns its errors."""
    config = repository.config
    if command in JOBS:
        return run_job(command, repository)
    if command == "finish":
        return clean_up(repository)
    if command == "restic":
        sys.exit(subprocess.call([*repository.command, *arguments], env=repository.environment))
    if command == "snapshots":
        listed = [asdict(one) for one in repository.snapshots()]
        print(json.dumps({"snapshots": listed, **{k: config[k] for k in ("exclude", "max_age")}}))
    elif command == "left-out":
        patterns = {**config, **json.loads(arguments[0])} if arguments else config
        print(json.dumps([asdict(one) for one in left_out(patterns)]))
    elif command == "remember":
        remember(docker("GET", "/containers/json?all=true"))
    elif command == "fetch":
        found = [one for one in repository.snapshots() if one.id == arguments[0]]
        if not found:
            return [f"The repository has no snapshot {arguments[0]}."]
        with alone():
            print(repository.fetch(found[0], Path(arguments[1])))
    else:
        install(repository, "create" in arguments)
        write(CONFIG, CONFIG.with_suffix(".json.new").read_text("utf-8"))
        since = load(STATE / "backup.status").get("configured", int(time.time()))
        record("backup", configured=since, max_age=config["max_age"])
    return []


def main(command: str = "", *arguments: str) -> int:
    others = ("finish", "restic", "snapshots", "left-out", "remember", "fetch", "install")
    if command not in (*JOBS, *others):
        print(__doc__, file=sys.stderr)
        return 2
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, interrupted)
    file = CONFIG.with_suffix(".json.new") if command == "install" else CONFIG
    try:
        config = json.loads(file.read_text("utf-8"))
        LOCK.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(prefix="swarm-backup.", dir=LOCK.parent) as folder:
            errors = dispatch(command, arguments, Repository(config, Path(folder)))
    except (BackupError, OSError) as error:
        errors = [str(error)]
    finally:
        if command == "install":
            file.unlink(missing_ok=True)
    for line in errors:
        print(line, file=sys.stderr)
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
