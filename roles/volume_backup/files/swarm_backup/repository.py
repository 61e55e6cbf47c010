"""Run restic, and read its snapshots and errors."""

from __future__ import annotations

import json
import os
import re
import shlex
import shutil
import time
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import unquote, urlsplit

from .system import LOCK_SECONDS, ROOT, BackupError, Json, run, seconds_of, write

TAG = "monsterstack.swarm"
ABSENT = f"{TAG}.absent"  # an empty snapshot whose tags name the volumes that a node no longer has
SHARED_HOST = "shared-storage"  # one series of snapshots, whichever node takes them
DUMP_VOLUME = "swarm-backup-dump"  # a scratch volume, and the second path of a dump's snapshot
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
    ("x509:", "The server's certificate is not trusted: check volume_backup_ca"),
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


@dataclass(frozen=True)
class Snapshot:
    """`node` took it; `host` is that node, or SHARED_HOST. `dump` is a dump's folder."""

    id: str
    time: int
    volume: str
    stack: str
    host: str
    node: str
    path: str
    used: int
    dump: str = ""


@dataclass(frozen=True)
class Absence:
    """A node's report that it no longer has these volumes."""

    node: str
    time: int
    volumes: frozenset[str]


def newest_of(snapshots: Sequence[Snapshot]) -> list[Snapshot]:
    """Return the last snapshot of each volume on each host. `snapshots` are oldest first."""
    return list({(one.host, one.volume): one for one in snapshots}.values())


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
        if config.get("ca"):
            write(folder / "ca.pem", config["ca"])
            self.command += ["--cacert", str(folder / "ca.pem")]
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
            path, *dump = sorted(one["paths"], key=lambda path: DUMP_VOLUME in Path(path).parts)
            found.append(
                Snapshot(
                    one["id"],
                    seconds_of(one["time"]),
                    unquote(tags["volume"]),
                    tags["stack"],
                    one["hostname"],
                    tags["node"],
                    path,
                    int(tags["used"]),
                    "".join(dump),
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
