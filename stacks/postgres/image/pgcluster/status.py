"""The cluster's state, as lines for people and as findings."""

from __future__ import annotations

import contextlib
import json
from dataclasses import dataclass, field

from . import databases, etcd, journal, patroni, proxies, versions
from .journal import Chore, LastResult
from .patroni import Member
from .proxies import Proxies
from .repository import DAY
from .settings import Settings
from .sql import Session
from .system import ClusterError

# pgBackRest retries for minutes before PostgreSQL counts a failure, so the waiting time decides.
ARCHIVE_LATE_SECONDS = 60
LOGS = "See why: ansible-playbook playbooks/logs.yml -e stack=postgres"
_ARCHIVE_QUEUE = """
SELECT count(*) * pg_size_bytes(current_setting('wal_segment_size')),
       coalesce(extract(epoch FROM now() - min(modification))::int, 0)
FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'
"""


@dataclass(frozen=True)
class Archive:
    """The WAL that waits for the repository, and the last backup and drill."""

    waiting_bytes: int
    waiting_seconds: int
    backup: LastResult
    drill: LastResult

    @classmethod
    def read(cls, primary: Session) -> Archive:
        ((size, seconds),) = primary.run(_ARCHIVE_QUEUE)
        backup, drill = (journal.last_result(primary, chore) for chore in Chore)
        return cls(size, seconds, backup, drill)


@dataclass(frozen=True)
class Finding:
    level: str
    rule: str
    problem: str
    remedy: str = LOGS


@dataclass
class Status:
    """`voters` says by node whether its etcd responds. `strict`: a commit needs two members."""

    has_repository: bool
    voters: dict[str, bool] = field(default_factory=dict)
    members: list[Member] = field(default_factory=list)
    strict: bool = False
    paused: bool = False
    archive: Archive | None = None  # None without a primary
    database_names: list[str] | None = None
    closed: list[str] = field(default_factory=list)  # the databases that wait for an upgrade
    version: int = 0
    paths: dict[str, Proxies] = field(default_factory=dict)  # by stack

    @classmethod
    def read(cls, settings: Settings) -> Status:
        status = cls(bool(settings.repository))
        with contextlib.suppress(ClusterError):
            for peer in etcd.voters():
                status.voters[peer.host.removeprefix("etcd-")] = etcd.responds(peer)
            status.members = patroni.members()
            shared = json.loads(patroni.request("GET", "/config"))
            status.strict = shared.get("synchronous_mode_strict", False)
            status.paused = shared.get("pause", False)
            with Session(patroni.primary().host) as primary:
                status.archive = Archive.read(primary)
                status.database_names = databases.names(primary)
                status.closed = databases.closed(primary)
                status.version = primary.value(versions.OF_SERVER)
            status.paths = proxies.check(status.database_names)
        return status

    def lines(self) -> list[str]:
        lines = [
            f"{member.name}: {member.role}, {member.state}"
            + ("" if member.lag is None else f", {member.lag // 1024} KiB behind")
            for member in self.members
        ]
        lines += [
            f"stack {stack}: {state.working} of {state.found} proxies reach the primary"
            for stack, state in self.paths.items()
            if state.found
        ]
        if self.archive and self.has_repository:
            backup, drill = _ago(self.archive.backup), _ago(self.archive.drill)
            lines.append(f"last backup: {backup}; last restore drill: {drill}")
        return lines

    def findings(self) -> list[Finding]:
        if not self.voters:
            remedy = "Start the members' nodes. If their disks are lost, see docs/postgres.md."
            return [Finding("error", "postgres-quorum", "etcd has no quorum", remedy)]
        found = self._member_findings()
        if self.paused:
            remedy = 'If that lasts, see "Restore all databases" in docs/postgres.md.'
            found.append(Finding("error", "postgres-primary", "failover is paused", remedy))
        if self.closed:
            problem = f"{', '.join(self.closed)}: closed for a major upgrade"
            remedy = f"If that was interrupted, run it again: {versions.UPGRADE}"
            found.append(Finding("error", "postgres-primary", problem, remedy))
        if self.archive is None:
            found.append(Finding("error", "postgres-primary", "no primary takes connections"))
        elif self.has_repository:
            found += _archive_findings(self.archive)
        else:
            remedy = "Set postgres_env.REPOSITORY, and run site.yml."
            found.append(Finding("warning", "postgres-backup", "it has no backups", remedy))
        return found

    def _member_findings(self) -> list[Finding]:
        serving = {member.name for member in self.members if member.in_service}
        found = [
            Finding("error", "postgres-member", f"the member on {node} is not in service")
            for node in sorted({*self.voters, *(member.name for member in self.members)})
            if node not in serving or not self.voters.get(node)
        ]
        if any(member.pending_restart for member in self.members):
            problem = "a changed parameter needs another restart"
            remedy = "ansible-playbook playbooks/restart.yml -e stack=postgres -e service=member"
            found.append(Finding("warning", "postgres-member", problem, remedy))
        return found


def _archive_findings(archive: Archive) -> list[Finding]:
    found = []
    if archive.waiting_seconds > ARCHIVE_LATE_SECONDS:
        problem = (
            f"{archive.waiting_bytes // 2**20} MiB of WAL have not reached the repository for "
            f"{archive.waiting_seconds} s, and fill the primary's disk"
        )
        found.append(Finding("error", "postgres-archive", problem))
    for chore, result in ((Chore.BACKUP, archive.backup), (Chore.DRILL, archive.drill)):
        if result.error:
            problem = f"the last {chore} failed: {result.error.rstrip('.')}"
            remedy = f"Repair that, then: ansible-playbook playbooks/postgres.yml -e do={chore}"
            found.append(Finding("error", f"postgres-{chore}", problem, remedy))
    if archive.backup.age is None or archive.backup.age > 2 * DAY:
        found.append(Finding("warning", "postgres-backup", f"last backup: {_ago(archive.backup)}"))
    return found


def _ago(result: LastResult) -> str:
    if result.age is None:
        return "none yet"
    hours, minutes = divmod(result.age // 60, 60)
    return f"{hours} h {minutes} min ago" if hours else f"{minutes} min ago"
