"""The backup repository, through pgBackRest."""

from __future__ import annotations

import contextlib
import json
import os
import re
import shutil
from collections.abc import Iterator
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from pathlib import Path

from . import versions
from .lineage import Lineage, Position, lsn, timeline_of
from .settings import Settings, cluster_key
from .system import PGDATA, RUNTIME, ClusterError, log, reporting, run, used_bytes

DAY = 86400
MOUNT, ORIGIN_MOUNT = "/repository", "/restore-from"
RESTORE_PROCESSES = 4

_SERVER = r"(?P<host>[\w.-]+)(?::(?P<port>\d+))?"
_S3 = re.compile(rf"s3://{_SERVER}/(?P<bucket>[\w.-]+)(?P<path>(?:/[\w.-]+)*)/?")
_SFTP = re.compile(rf"sftp://(?P<user>[\w.-]+)@{_SERVER}(?P<path>(?:/[\w.-]+)+)/?")
# The status codes of `pgbackrest info` for a readable repository: ok, no stanza, no backup.
_READABLE = (0, 1, 2)


class DamagedError(ClusterError):
    """A backup is complete, but has pages with wrong checksums."""


class SharedError(ClusterError):
    """A backup is complete, but the repository has a later timeline than this cluster."""


@dataclass(frozen=True)
class Backup:
    """The times are seconds since 1970. `size` is that of the restored data, in bytes."""

    label: str
    start_lsn: int
    end: Position
    full: bool
    started: int
    finished: int
    size: int
    damaged: bool
    version: int

    @property
    def first_target(self) -> str:
        return f"{datetime.fromtimestamp(self.finished + 1, UTC):%Y-%m-%dT%H:%M:%SZ}"


@dataclass(frozen=True)
class Contents:
    """The backups, oldest first, and the WAL archive's folder and highest segment.

    They are those of the last backup's major version. `writer` is the system identifier of the
    cluster that may archive there.
    """

    backups: list[Backup]
    folder: str
    last_segment: str
    writer: int = 0

    @property
    def timeline(self) -> int:
        return timeline_of(self.last_segment or "0")

    def lineage(self, timeline: int) -> Lineage:
        """A timeline that began before the archive has no history there."""
        name = f"{timeline:08X}.history"
        if not run("pgbackrest", "repo-ls", f"--filter=^{name}$", self.folder).strip():
            return Lineage(timeline, {})
        return Lineage.parse(timeline, run("pgbackrest", "repo-get", f"{self.folder}/{name}"))

    def backups_of(self, lineage: Lineage) -> list[Backup]:
        """Return the backups that lead to a timeline. Raises ClusterError if there is none."""
        if found := [backup for backup in self.backups if lineage.contains(backup.end)]:
            return found
        raise ClusterError(f"No backup leads to timeline {lineage.timeline}. Run doctor.yml.")


def configure(settings: Settings, mount: str = MOUNT) -> None:
    """Write pgBackRest's configuration. Raises ClusterError for wrong settings."""
    options = {
        **_storage_options(settings, mount),
        "cipher-type": "aes-256-cbc",
        "cipher-pass": cluster_key(),
        "retention-full-type": "time",
        "retention-full": str(settings.keep_days),
        "bundle": "y",
    }
    lines = [
        "[global]",
        *(f"repo1-{name}={value.strip()}" for name, value in options.items()),
        "compress-type=zst",
        "start-fast=y",
        "expire-auto=n",  # a damaged backup must not replace the good ones
        f"spool-path={RUNTIME}",
        "io-timeout=20",
        "log-level-file=off",
        "log-level-console=off",
        "log-level-stderr=warn",
        "[postgres]",
        f"pg1-path={PGDATA}",
        f"pg1-socket-path={RUNTIME}",
        "pg1-user=postgres",
    ]
    if any("\n" in line for line in lines):
        raise ClusterError("A setting or key of the repository has a line break. Take it out.")
    _write("pgbackrest.conf", "\n".join(lines))


def _storage_options(settings: Settings, mount: str) -> dict[str, str]:
    login = settings.login
    if settings.repository.startswith("/"):
        return {"path": mount}
    if url := _S3.fullmatch(settings.repository):
        _check_login(login, ("access_key", "secret_key"), optional=("ca",))
        return {
            "type": "s3",
            "path": url["path"] or "/",
            "s3-endpoint": url["host"],
            "storage-port": url["port"] or "443",
            "s3-bucket": url["bucket"],
            "s3-region": settings.s3_region,
            "s3-uri-style": settings.s3_uri_style,
            "s3-key": login["access_key"],
            "s3-key-secret": login["secret_key"],
            **({"storage-ca-file": _write("s3.pem", login["ca"])} if "ca" in login else {}),
        }
    if url := _SFTP.fullmatch(settings.repository):
        _check_login(login, ("private_key", "known_hosts"))
        return {
            "type": "sftp",
            "path": url["path"],
            "sftp-host": url["host"],
            "sftp-host-port": url["port"] or "22",
            "sftp-host-user": url["user"],
            "sftp-host-key-hash-type": "sha256",
            "sftp-private-key-file": _write("sftp.key", login["private_key"]),
            "sftp-known-host": _write("known_hosts", login["known_hosts"]),
        }
    raise ClusterError(
        "postgres_env.REPOSITORY: write s3://HOST/BUCKET/FOLDER, sftp://USER@HOST/FOLDER, or a "
        "path that begins with /."
    )


def _check_login(
    login: dict[str, str], required: tuple[str, ...], optional: tuple[str, ...] = ()
) -> None:
    if unknown := sorted(login.keys() - {*required, *optional}):
        known = ", ".join((*required, *optional))
        raise ClusterError(f"postgres_repository_login.{unknown[0]}: it is unknown. Use {known}.")
    if missing := [name for name in required if not login.get(name)]:
        raise ClusterError(f"postgres_repository_login.{missing[0]}: it is missing. Add it.")


def _write(name: str, text: str) -> str:
    (RUNTIME / name).write_text(text.strip() + "\n")
    return str(RUNTIME / name)


@contextlib.contextmanager
def reading_origin(settings: Settings) -> Iterator[Contents]:
    """Point pgBackRest to RESTORE_FROM. No server that archives may run meanwhile."""
    try:
        try:
            configure(replace(settings, repository=settings.restore_from), ORIGIN_MOUNT)
            found = contents()
        except ClusterError as error:
            raise ClusterError(str(error).replace(".REPOSITORY", ".RESTORE_FROM")) from None
        if not found.backups:
            raise ClusterError("postgres_env.RESTORE_FROM: it has no backup. Correct or remove it.")
        yield found
    finally:
        (RUNTIME / "pgbackrest.conf").unlink(missing_ok=True)
        if settings.repository:
            configure(settings)


def check(settings: Settings) -> None:
    found = []
    if settings.repository:
        if settings.repository.rstrip("/") == settings.restore_from.rstrip("/"):
            raise ClusterError(
                "postgres_env.REPOSITORY: it equals RESTORE_FROM, which must only be read. Give "
                "it a new folder, or none."
            )
        configure(settings)
        if settings.repository.startswith("/") and not os.access(MOUNT, os.W_OK):
            raise ClusterError(
                f"postgres_env.REPOSITORY: {settings.repository} on {settings.node} is not "
                "writable. Give that folder to the user 999."
            )
        found = backups()
    if settings.restore_from and not found:
        with reading_origin(settings) as origin:
            found = origin.backups
    if found:
        log(f"the last backup is from {found[-1].first_target}; a new cluster would start from it")
    else:
        log("the repository has no backup, so a new cluster starts empty")


def require(settings: Settings) -> None:
    if not settings.repository:
        raise ClusterError("There are no backups. Set postgres_env.REPOSITORY, and run site.yml.")


def backups() -> list[Backup]:
    return contents().backups


def contents() -> Contents:
    """Raises ClusterError if the repository is unreadable."""
    command = ("pgbackrest", "--stanza=postgres", "--output=json", "--io-timeout=5", "info")
    (stanza,) = json.loads(run(*command, timeout=60), strict=False)
    status = stanza["repo"][0]["status"]
    if status["code"] not in _READABLE:
        # Later lines quote the request's headers, or undecipherable data.
        reason = status["message"].splitlines()[0]
        raise ClusterError(f"The repository cannot be read: {reason} {_remedy(status['message'])}")
    clusters = {cluster["id"]: cluster for cluster in stanza["db"]}
    newest = max(clusters, default=0)
    last = stanza["backup"][-1]["database"]["id"] if stanza["backup"] else newest
    found = [
        Backup(
            label=entry["label"],
            start_lsn=lsn(entry["lsn"]["start"]),
            end=Position(timeline_of(entry["archive"]["stop"]), lsn(entry["lsn"]["stop"])),
            full=entry["type"] == "full",
            started=entry["timestamp"]["start"],
            finished=entry["timestamp"]["stop"],
            size=entry["info"]["size"],
            damaged=entry.get("error", False),
            version=int(clusters[last]["version"]),
        )
        for entry in stanza["backup"]
        if entry["database"]["id"] == last
    ]
    archives = (archive for archive in stanza["archive"] if archive["database"]["id"] == last)
    archive = next(archives, {"id": "", "max": ""})
    writer = clusters[newest]["system-id"] if clusters else 0
    return Contents(found, f"archive/postgres/{archive['id']}", archive["max"] or "", writer)


def _remedy(message: str) -> str:
    if "LIBSSH2_KNOWNHOST_CHECK" in message:
        return (
            "The login's known_hosts needs all keys of the server, also its ECDSA key. Run "
            "add_backups.yml again, or add them to postgres_repository_login.known_hosts."
        )
    if re.search(r"failed with 30[17] |AuthorizationHeaderMalformed", message):
        return (
            "Set postgres_env.S3_REGION to the bucket's region. On AWS, the host in "
            "postgres_env.REPOSITORY must be s3.REGION.amazonaws.com."
        )
    return (
        "Check postgres_env.REPOSITORY and S3_REGION, postgres_repository_login, and that "
        "postgres.cluster_key is the key of these backups."
    )


def fetch(backup: Backup, timeline: int, folder: Path, *options: str) -> None:
    """Put a backup's files into a folder. Those of an interrupted attempt are not fetched again."""
    versions.require(backup.version, "The last backup")
    if (folder / "backup.manifest").exists() or (folder / "PG_VERSION").exists():
        (folder / "postmaster.pid").unlink(missing_ok=True)
        options = (*options, "--delta")
    else:
        shutil.rmtree(folder, ignore_errors=True)
    # PostgreSQL takes a number only if the archive has that timeline's history.
    wanted = "current" if timeline == backup.end.timeline else timeline
    with reporting(
        f"fetching the backup of {backup.first_target}",
        lambda: f"{min(used_bytes(folder), backup.size) // 2**20} of {backup.size // 2**20} MiB",
    ):
        run(
            *("pgbackrest", "--stanza=postgres", "restore", f"--pg1-path={folder}", *options),
            *(f"--set={backup.label}", f"--target-timeline={wanted}"),
            f"--process-max={RESTORE_PROCESSES}",
        )


def back_up(now: float) -> None:
    """Back up this member, which must be the primary: fully once a week, else the differences."""
    found = contents()
    own = [backup for backup in found.backups if backup.version == versions.of_image()]
    has_full = any(backup.full and now - backup.started < 7 * DAY for backup in own)
    is_upgraded = versions.is_predecessor(found.writer)
    run("pgbackrest", "--stanza=postgres", "stanza-upgrade" if is_upgraded else "stanza-create")
    run("pgbackrest", "--stanza=postgres", f"--type={'diff' if has_full else 'full'}", "backup")
    found = contents()
    if found.timeline > found.backups[-1].end.timeline:
        raise SharedError(
            "Another cluster has written to the repository, and a recovery would take its data. "
            "If this cluster is the one in use, give postgres_env.REPOSITORY a new folder."
        )
    if found.backups[-1].damaged:
        raise DamagedError(
            "The primary has pages with wrong checksums, and so has this backup. Older backups are "
            'kept until a good one follows. See "Damaged pages" in docs/postgres.md.'
        )
    run("pgbackrest", "--stanza=postgres", "expire")
