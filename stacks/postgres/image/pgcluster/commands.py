"""The operations that the playbooks request. Some of them need a certain member."""

from __future__ import annotations

import sys
from collections.abc import Callable
from dataclasses import dataclass, field

from . import (
    access,
    cluster_restore,
    databases,
    drill,
    duties,
    extensions,
    journal,
    load,
    patroni,
    recovery,
    repository,
    restore,
    space,
    sql,
    switchover,
)
from .settings import Settings
from .status import Finding, Status
from .system import ClusterError, OtherMemberError


@dataclass(frozen=True)
class Request:
    """With `dry`, a command validates and predicts. The dictionaries are by database."""

    dry: bool = False
    database: str = ""
    from_database: str = ""
    is_sample: bool = False  # the data is a copy of another stack's, as staging gets it
    dump_bytes: int = 0  # the size of the dump that follows the request on standard input
    stack: str = ""
    node: str = ""
    time: str = ""
    release: int = 0
    for_good: bool = False
    passwords: dict[str, str] = field(default_factory=dict, repr=False)
    extensions: dict[str, list[str]] = field(default_factory=dict)
    connections: dict[str, int] = field(default_factory=dict)

    def did(self, verb: str) -> str:
        return f"would be {verb}" if self.dry else verb


@dataclass(frozen=True)
class Response:
    changed: bool
    lines: list[str]
    findings: list[Finding] = field(default_factory=list)
    status: Status | None = None


def _status(settings: Settings, _request: Request) -> Response:
    status = Status.read(settings)
    return Response(False, status.lines(), status.findings(), status)


def _list(settings: Settings, _request: Request) -> Response:
    lines, backups = [], repository.backups() if settings.repository else []
    with sql.on_primary() as primary:
        for name in sorted(databases.names(primary)):
            size = primary.value("SELECT pg_size_pretty(pg_database_size(%s))", name)
            lines.append(f"{name}: {size}")
            for release, at, _lsn in journal.restore_points(primary, name)[-10:]:
                is_covered = backups and at.timestamp() >= backups[0].finished
                note = "" if is_covered else " (no backup is that old)"
                lines.append(f"  before release {release}: {at:%Y-%m-%dT%H:%M:%S.%fZ}{note}")
    lines = lines or ["There are no databases."]
    if backups:
        lines.append(f"A restore can go back to {backups[0].first_target}.")
    return Response(False, lines)


def _provide(settings: Settings, request: Request) -> Response:
    """Create a stack's databases, and set their restore points if a `release` is given."""
    with sql.on_primary() as primary:
        wanted = {}
        for name in request.passwords:
            databases.check_name(name)
            wanted[name] = extensions.resolve(primary, name, request.extensions.get(name, ()))
            if not request.dry:
                databases.lock(primary, name)
        missing = sorted(request.passwords.keys() - databases.names(primary))
        lines = [f"database {name}: {request.did('created')}" for name in missing]
        for name, number in _provide_logins(primary, request).items():
            if name not in missing:
                lines.append(f"database {name}: {request.did('limited')} to {number} connections")
        for name, needed in wanted.items():
            added = [extension.name for extension in needed]
            if needed and not (request.dry and name in missing):
                added = extensions.provide(primary.host, name, needed, request.dry)
            lines += [f"database {name}: extension {one} {request.did('added')}" for one in added]
            if request.release and settings.repository and not request.dry:
                journal.set_restore_point(primary, name, request.release)
                lines.append(f"database {name}: restore point before release {request.release}")
    return Response(bool(lines), lines)


def _provide_logins(primary: sql.Session, request: Request) -> dict[str, int]:
    """Create the roles and their databases, and return the connection limits that change."""
    stacks = set(map(databases.stack_of, request.passwords))
    with access.changing_roles(primary):
        changes = access.limit_changes(primary, request.passwords, request.connections)
        limits = {name: one for name, one in changes.items() if databases.stack_of(name) in stacks}
        if not request.dry:
            for name, password in request.passwords.items():
                databases.provide(primary, name, password)
            for name, limit in limits.items():
                access.set_limit(primary, name, limit)
    return {name: limit.connections for name, limit in limits.items()}


def _drop(_settings: Settings, request: Request) -> Response:
    """Drop one `database`, or all databases and copies of a `stack`."""
    with sql.on_primary() as primary:
        if request.stack:
            found = [n for n in databases.names(primary) if databases.stack_of(n) == request.stack]
        else:
            databases.check_name(request.database, allow_copy=True)
            found = [name for name in databases.names(primary) if name == request.database]
        for name in () if request.dry else found:
            databases.lock(primary, name)
            databases.drop(primary, name)
    lines = [f"database {name}: {request.did('dropped')}" for name in found]
    return Response(bool(found), lines or ["There is no such database."])


def _restore(settings: Settings, request: Request) -> Response:
    name, origin = request.database, request.from_database or request.database
    databases.check_name(name)
    databases.check_name(origin)
    repository.require(settings)
    with sql.on_primary() as primary:
        if origin != name:
            databases.require(primary, name)
        if request.release:
            target = restore.target_before(primary, origin, request.release)
        else:
            target = restore.target_at(primary, request.time)
        how = "to" if origin == name else f"from {origin} as of"
        lines = [f"database {name}: {request.did('restored')} {how} {target.at.isoformat()}"]
        if request.dry:
            recovery.check(primary, target, databases.size(primary, origin))
        elif kept := restore.restore(primary, name, origin, target, request.is_sample):
            lines.append(f"The replaced database is kept as {kept}.")
    return Response(True, lines)


def _restore_all(settings: Settings, request: Request) -> Response:
    repository.require(settings)
    if not patroni.passes("/primary"):
        raise OtherMemberError(f"{settings.node} is not the primary.")
    with sql.on_primary() as primary:
        target = restore.target_at(primary, request.time)
        lines = [f"all databases: {request.did('restored')} to {target.at.isoformat()}"]
        if request.dry:
            cluster_restore.check(primary, target)
            return Response(True, lines)
        result = cluster_restore.restore(settings, primary, target)
    lines += [f"database {name}: did not exist at that time" for name in result.missing]
    lines.append(f"The member on {settings.node} keeps the replaced files in {result.kept}.")
    lines.append(f"To undo this, restore to {result.replaced_at:%Y-%m-%dT%H:%M:%S.%fZ}.")
    return Response(True, lines)


def _load(_settings: Settings, request: Request) -> Response:
    name = request.database
    databases.check_name(name)
    lines = [f"database {name}: {request.did('loaded')} from the dump"]
    with sql.on_primary() as primary:
        databases.require(primary, name)
        space.check(3 * request.dump_bytes, on_others=request.dump_bytes)
        if not request.dry:
            kept, left_out = load.load(primary, name, sys.stdin.buffer)
            lines += [f"left out: {one}" for one in left_out]
            lines.append(f"The replaced database is kept as {kept}.")
    return Response(True, lines)


def _backup(settings: Settings, request: Request) -> Response:
    repository.require(settings)
    if not patroni.passes("/primary"):
        raise OtherMemberError(f"{settings.node} is not the primary.")
    if not request.dry:
        with sql.on_primary() as primary:
            duties.back_up(primary)
    return Response(True, [f"all databases: {request.did('backed up')}"])


def _drill(settings: Settings, request: Request) -> Response:
    repository.require(settings)
    with sql.on_primary() as primary:
        if (node := drill.node(patroni.members())) not in ("", settings.node):
            raise OtherMemberError(f"The drill runs on {node}.")
        names = databases.names(primary) if request.dry else drill.drill(primary)
    return Response(False, [f"{request.did('restored and read')}: {', '.join(names) or 'nothing'}"])


def _switchover(_settings: Settings, request: Request) -> Response:
    response = _move_primary(patroni.primary().name, request)
    if not response.changed:
        raise ClusterError("No replica can take over. status.yml shows the members.")
    return response


def _leave(settings: Settings, request: Request) -> Response:
    """Prepare for the drain of this node, or with `for_good` for its removal."""
    switchover.check_dispensable(settings.node, request.for_good)
    return _move_primary(settings.node, request)


def _move_primary(node: str, request: Request) -> Response:
    replica = switchover.successor(node) if request.dry else switchover.move_primary_from(node)
    if replica is None:
        return Response(False, [])
    return Response(True, [f"primary: {request.did('moved')} from {node} to {replica.name}"])


def _resync(_settings: Settings, request: Request) -> Response:
    """Replace the data of a replica that cannot catch up with a new copy of the primary's."""
    if not patroni.passes("/primary", patroni.primary().host):
        raise ClusterError("No primary runs, so every replica keeps its data.")
    member = next((member for member in patroni.members() if member.name == request.node), None)
    if member is None:
        raise ClusterError(f"node: no member runs on {request.node}. status.yml shows the members.")
    if member.in_service:
        return Response(False, [f"{member.name} is in service, and needs no new copy."])
    if not request.dry:
        patroni.request("POST", "/reinitialize", {"force": True}, member.host)
    return Response(True, [f"{member.name}: new copy {request.did('started')}"])


COMMANDS: dict[str, Callable[[Settings, Request], Response]] = {
    "status": _status,
    "list": _list,
    "provide": _provide,
    "drop": _drop,
    "restore": _restore,
    "restore_all": _restore_all,
    "load": _load,
    "backup": _backup,
    "drill": _drill,
    "switchover": _switchover,
    "leave": _leave,
    "resync": _resync,
}
