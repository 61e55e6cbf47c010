"""Run restic, and read its snapshots and errors."""

from __future__ import annotations

import json
import os
import platform
import re
import shlex
import shutil
import time
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path
from urllib.parse import unquote, urlsplit

from . import progress
from .container_layers import seconds_of
from .ownership import Access, Member, Writer, access, cluster_of, due_claim, joined, this_member
from .system import LOCK_SECONDS, ROOT, STATE, BackupError, Json, load, run, write

TAG = "monsterstack.swarm"
ABSENT = f"{TAG}.absent"  # an empty snapshot whose tags name the volumes that a node no longer has
OWNER = f"{TAG}.owner"  # an empty snapshot: a swarm's claim to write here
RELEASE = f"{TAG}.release"  # an empty snapshot whose tag has a stack's release; see releases.py
ACCESS = STATE / "access.json"  # the last result of a claim; the module _volume_backup reads it
BEFORE = "before"  # this tag has the number of the release whose jobs followed the snapshot
SHARED_HOST = "shared-storage"  # one series of snapshots, whichever node takes them
DUMP_VOLUME = "swarm-backup-dump"  # a scratch volume, and the second path of a dump's snapshot
SPARE_BYTES = 256 * 2**20  # what a restore leaves free for the engine

# restic repeats a request after these responses too, although no further try can succeed.
HOPELESS = rb"(?i)retrying after .*(access key|signature|x509:|bucket does not exist)"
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
    """`node` took it; `host` is that node, or SHARED_HOST. `dump` is a dump's folder.

    Its `cluster` has used the repository since `joined`. The volume was created at `born`, and got
    earlier data at `restored`; 0 is unknown or never. `tags` are all those of the form NAME=VALUE.
    `unproven` names the kinds of running databases whose files it has in place of a dump.
    """

    id: str
    time: int
    volume: str
    stack: str
    host: str
    node: str
    path: str
    used: int
    dump: str = ""
    cluster: str = ""
    joined: int = 0
    born: int = 0
    restored: int = 0
    empty: bool = False
    tags: Mapping[str, str] = field(default_factory=dict, compare=False)
    unproven: str = ""

    @property
    def copy(self) -> tuple[str, str, str]:
        """The same for all snapshots of one volume on one host of one cluster."""
        return self.cluster, self.host, self.volume


@dataclass(frozen=True)
class Absence:
    """A node's report that it no longer has these volumes."""

    node: str
    time: int
    volumes: frozenset[str]
    cluster: str = ""


@dataclass(frozen=True)
class Note:
    """A manager's report of what a stack runs. `state` is from releases.states."""

    id: str
    cluster: str
    state: Json


@dataclass(frozen=True)
class Listing:
    """What all clusters have stored, oldest first."""

    snapshots: Sequence[Snapshot]
    absences: Sequence[Absence]
    writers: Sequence[Writer]
    notes: Sequence[Note] = ()


def listing_of(entries: Iterable[Json]) -> Listing:
    """Parse the output of `restic snapshots --json`."""
    parsed = []
    for one in entries:
        tags: dict[str, str] = dict(tag.split("=", 1) for tag in one["tags"] if "=" in tag)
        node, at = str(tags.get("node", one["hostname"])), int(seconds_of(one["time"]))
        setup, since, adopts = (int(tags.get(name, 0)) for name in ("setup", "since", "adopts"))
        cluster, machine = tags.get("cluster", ""), tags.get("machine", "")
        writer = Writer(cluster, node, setup, at, since, bool(adopts), machine)
        parsed.append((writer, one, tags))
    parsed.sort(key=lambda row: row[0].time)
    writers = [row[0] for row in parsed]
    claims, began = [one for one in writers if one.since], joined(writers)
    snapshots, absences, notes = [], [], []
    for writer, one, tags in parsed:
        cluster = cluster_of(writer, claims)
        if ABSENT in one["tags"]:
            names = [tag.partition("=")[2] for tag in one["tags"] if tag.startswith("volume=")]
            absent = frozenset(map(unquote, names))
            absences.append(Absence(writer.node, writer.time, absent, cluster))
        elif RELEASE in one["tags"]:
            notes.append(Note(one["id"], cluster, json.loads(unquote(tags["release"]))))
        elif TAG in one["tags"]:
            path, *dump = sorted(one["paths"], key=lambda path: DUMP_VOLUME in Path(path).parts)
            snapshots.append(
                Snapshot(
                    one["id"],
                    writer.time,
                    unquote(tags["volume"]),
                    tags["stack"],
                    one["hostname"],
                    writer.node,
                    path,
                    int(tags["used"]),
                    "".join(dump),
                    cluster=cluster,
                    joined=began[cluster],
                    born=int(tags.get("born", 0)),
                    restored=int(tags.get("restored", 0)),
                    empty=tags.get("empty") == "1",
                    tags=tags,
                    unproven=unquote(tags.get("unproven", "")),
                )
            )
    return Listing(snapshots, absences, writers, notes)


def newest_of(snapshots: Sequence[Snapshot]) -> list[Snapshot]:
    """Return the last snapshot of each copy of a volume. `snapshots` are oldest first."""
    return list({one.copy: one for one in snapshots}.values())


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
        self.unread: Listing | None = None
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

    @cached_property
    def member(self) -> Member:
        """This node's identity."""
        return this_member()

    def run(self, *arguments: str, seconds: float | None = None, hopeless: bytes = b"") -> str:
        """restic's output. Waits while another node has locked the repository.

        Each new snapshot gets the tags of this node's identity.
        """
        if arguments[0] == "backup" and (member := self.member).cluster:
            tags = f"--tag=cluster={member.cluster},setup={member.setup},machine={member.machine}"
            arguments = ("backup", tags, *arguments[1:])
        end = time.monotonic() + LOCK_SECONDS
        while True:
            code, output, errors = run(
                [*self.command, *arguments], seconds, self.environment, hopeless
            )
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
        seconds = self.config["connect_timeout"]
        return self.run("--no-lock", *arguments, seconds=seconds, hopeless=HOPELESS)

    def listing(self) -> Listing:
        """Read the snapshots of all clusters."""
        tags = [f"--tag={tag}" for tag in (TAG, ABSENT, OWNER, RELEASE)]
        return listing_of(json.loads(self.read("snapshots", "--json", *tags)) or ())

    def access(self, listing: Listing) -> Access:
        """Return what this swarm may do now."""
        if self.config.get("read_only"):
            return Access.READ_ONLY
        if not self.member.cluster:  # without an ID, a node writes only where no swarm has one
            return Access.FOREIGN if any(one.cluster for one in listing.writers) else Access.OWNER
        return access(self.member, listing.writers)

    def claim(self, take_over: bool = False) -> Access:
        """Claim the repository if it is this swarm's, or with `take_over`. Returns the result."""
        listing, member, now = self.listing(), self.member, int(time.time())
        found = self.access(listing)
        claim = due_claim(member, self.config["repository"], listing.writers)
        if take_over and not claim and member.cluster and found is not Access.OWNER:
            claim = Writer(member.cluster, platform.node(), member.setup, now, now)
        if claim and found is not Access.READ_ONLY:
            file = STATE / "claim"
            write(file, member.cluster)
            tags = f"{OWNER},since={claim.since},adopts={int(claim.adopts)}"
            self.run("backup", "--quiet", "--host", claim.node, "--tag", tags, str(file))
            listing = self.listing()
            found = self.access(listing)
        self.unread = listing
        write(ACCESS, json.dumps({"access": found.name, "problem": found.value}))
        return found

    def latest(self) -> Listing:
        """Return the listing that `claim` has just read, once, and after that a new one."""
        listing, self.unread = self.unread or self.listing(), None
        return listing

    def snapshots(self) -> list[Snapshot]:
        """This swarm's snapshots, oldest first."""
        return [one for one in self.latest().snapshots if one.cluster == self.member.cluster]

    @property
    def locking(self) -> list[str]:
        """Return the option that keeps a swarm that only reads from writing lock files."""
        only_reads = self.config.get("read_only") or load(ACCESS).get("problem")
        return ["--no-lock"] if only_reads else []

    def size_of(self, snapshot: Snapshot) -> int:
        """Return the bytes of a snapshot's files. Raises BackupError."""
        output = self.run("--no-lock", "stats", "--json", snapshot.id)
        # restic 0.19.0 prints its progress around the JSON.
        if not (line := re.search(r"(?m)^\{.*\}", output)):
            raise BackupError(f"restic gives no size for snapshot {snapshot.id[:8]}.")
        return int(json.loads(line[0])["total_size"])

    def fetch(self, snapshot: Snapshot, folder: Path) -> Path:
        """Restores into an empty folder, and reads every file back. Returns the volume's root.

        Those are the raw files, which dumps.restore makes usable.
        """
        size, free = self.size_of(snapshot), shutil.disk_usage(folder).free
        if size + SPARE_BYTES > free:
            raise BackupError(
                f"{snapshot.volume} needs {(size + SPARE_BYTES) >> 20} MiB, and {folder} has "
                f"{free >> 20} MiB free: free space there."
            )
        progress.begin(snapshot.volume, "fetching and verifying its snapshot", lambda: size)
        options = ("--no-cache", "--verify", "--target", str(folder))
        self.run(*self.locking, "restore", *options, snapshot.id)
        return folder / snapshot.path.lstrip("/")
