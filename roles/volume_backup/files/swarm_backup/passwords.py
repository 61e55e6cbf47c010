"""Keep a database's passwords in step with its service, through a release or a restore.

A release changes a password just before it deploys. Until that release has ended, a process on the
node gives the server the password of whichever container runs. So neither a lost controller nor
Swarm's own rollback locks the application out.
"""

from __future__ import annotations

import contextlib
import json
import os
import secrets
import time
from collections.abc import Sequence
from dataclasses import asdict, dataclass, field, replace
from enum import Enum
from pathlib import Path

from . import accounts
from .accounts import Accounts, mounted_root
from .databases import MONGODB, Database, databases_in, recognize
from .engine import SERVICE, docker
from .jobs import alone
from .loader import present_image
from .system import ROOT, BackupError, Json, load, write

CHANGES = ROOT / "run/swarm-backup-passwords"
FOLLOW_SECONDS, POLL_SECONDS, START_SECONDS = 3600, 0.5, 600


class Verdict(str, Enum):
    ACCEPTED = "accepted"  # also where the image has yet to create its database
    CHANGED = "changed"
    REJECTED = "rejected"


@dataclass(frozen=True)
class Login:
    """A container has an account's password in the first of the `variables` that it sets.

    `old` is the password of the last good release's clients, or empty if it is unknown.
    `outdated` is a value of the variable that the server has rejected.
    """

    user: str
    variables: Sequence[str]
    password: str = field(repr=False)
    old: str = field(default="", repr=False)
    outdated: str = field(default="", repr=False)


@dataclass(frozen=True)
class Change:
    """A service's new `logins`. The `known` passwords may be the server's.

    If no new container runs after `patience` seconds, the release counts as interrupted.
    """

    service: str
    logins: Sequence[Login]
    known: Sequence[str] = field(default=(), repr=False)
    patience: float = 0
    token: str = ""

    @classmethod
    def of(cls, fields: Json) -> Change:
        return cls(**{**fields, "logins": [Login(**one) for one in fields["logins"]]})


def _file(service: str) -> Path:
    return CHANGES / f"{service}.json"


def _database(service: str) -> Database | None:
    """Return a service's running server, or else its newest. Another image has none."""
    mounts = {
        mount.get("Name") or mount.get("Source", "")
        for one in docker("GET", "/containers/json?all=true")
        if (one.get("Labels") or {}).get(SERVICE) == service
        for mount in one.get("Mounts") or ()
    }
    found = (one for name in sorted(mounts) for one in databases_in(name))
    own = [one for one in found if one.server.service == service and one.server.program != MONGODB]
    return max(own, key=lambda one: one.running, default=None)


def _has_foreign_data(service: str) -> bool:
    """Return whether a service mounts a database's files that no recognized server has."""
    return any(
        any(Path(mount["Source"]).glob(f"{depth}{name}"))
        for one in docker("GET", "/containers/json?all=true")
        if (one.get("Labels") or {}).get(SERVICE) == service and one["State"] == "running"
        for mount in (docker("GET", f"/containers/{one['Id']}/json") or {}).get("Mounts") or ()
        if mount.get("Source") and not databases_in(mount.get("Name") or mount["Source"])
        for depth in ("", "*/", "*/*/")
        for name in ("PG_VERSION", "ibdata1")
    )


def _accounts(database: Database) -> Accounts:
    data = database.server.folder(mounted_root(database))
    return Accounts(database.container, database.server.program, data)


def _running(service: str) -> Database:
    if not ((database := _database(service)) and database.running):
        raise BackupError("its server does not run.")
    return database


def check(change: Change) -> Verdict:
    """Return whether the server accepts the logins. Raises BackupError if that is unknown."""
    if not (database := _database(change.service)):
        if _has_foreign_data(change.service):
            raise BackupError("its image is not a stock one, so change the password by hand.")
        return Verdict.ACCEPTED
    server = _accounts(database)
    if not (database.running or accounts.has_data(server.program, server.data)):
        return Verdict.ACCEPTED
    if not database.running:
        raise BackupError("its server does not run.")
    accepts = all(server.accepts(one.user, one.password) for one in change.logins)
    return Verdict.ACCEPTED if accepts else Verdict.REJECTED


def _set(database: Database, change: Change, wanted: Sequence[str]) -> None:
    """Give each login its `wanted` password. An empty one leaves the account as it is."""
    server = _accounts(database)
    known = [text for one in change.logins for text in (one.old, one.password)]
    for name in ("POSTGRES_PASSWORD", "MARIADB_ROOT_PASSWORD", "MYSQL_ROOT_PASSWORD"):
        known.append(database.setting(name))
    for login, password in zip(change.logins, wanted):
        if password and not server.accepts(login.user, password):
            server.change(login.user, password, [*known, *change.known])
            if not server.accepts(login.user, password):
                raise BackupError(f"{login.user} cannot log in with the password that was set.")


def _observed(database: Database, login: Login) -> Login:
    """Complete a login with what the container has before the release."""
    if (present := database.setting(*login.variables)) == login.password:
        return login
    outdated = "" if _accounts(database).accepts(login.user, present) else present
    return replace(login, old=login.old or present, outdated=outdated)


def begin(change: Change, may_change: bool) -> Verdict:
    """Note the passwords for `undo`, set them, and start following. Raises BackupError."""
    with contextlib.suppress(BackupError):  # the check reports it
        database = _running(change.service)
        change = replace(change, logins=[_observed(database, one) for one in change.logins])
    change = replace(change, token=secrets.token_hex(8))
    CHANGES.mkdir(mode=0o700, parents=True, exist_ok=True)
    _file(change.service).unlink(missing_ok=True)
    verdict = check(change)
    if verdict is Verdict.REJECTED and not may_change:
        return verdict
    write(_file(change.service), json.dumps(asdict(change)))
    if verdict is Verdict.ACCEPTED:
        return verdict
    database = _running(change.service)
    try:
        _set(database, change, [one.password for one in change.logins])
    finally:
        _follow_in_background(change, database.container)
    return Verdict.CHANGED


def _settle(database: Database, change: Change) -> None:
    """Give the server the passwords of the release that its container belongs to."""
    present = [database.setting(*one.variables) for one in change.logins]
    pairs = zip(change.logins, present)
    wanted = [one.old if text == one.outdated else text for one, text in pairs]
    _set(database, change, wanted)


def _follow_in_background(change: Change, container: str) -> None:
    if os.fork():
        return
    try:
        os.setsid()
        for descriptor in (0, 1, 2):  # the caller waits until these are closed
            os.dup2(os.open(os.devnull, os.O_RDWR), descriptor)
        _follow(change, container)
    finally:
        os._exit(0)


def _follow(change: Change, first: str) -> None:
    """Settle each container after the `first`, and that one if it stays."""
    start, settled = time.monotonic(), ""
    while load(_file(change.service)).get("token") == change.token:
        waited = time.monotonic() - start
        if waited > FOLLOW_SECONDS:
            _file(change.service).unlink()
        with contextlib.suppress(BackupError, OSError):
            database = _running(change.service)
            is_due = database.container != first or waited > change.patience
            if is_due and database.container != settled:
                _settle(database, change)
                settled = database.container
        time.sleep(POLL_SECONDS)


def undo(service: str) -> None:
    """Set the old passwords before a rollback, whose tasks need them at once."""
    if fields := load(_file(service)):
        change = replace(Change.of(fields), token=secrets.token_hex(8))
        write(_file(service), json.dumps(asdict(change)))
        database = _database(service)
        _follow_in_background(change, database.container if database else "")
        with contextlib.suppress(BackupError):  # the next container gets them
            _set(_running(service), change, [one.old for one in change.logins])


def end(service: str) -> None:
    """Settle the running container, and stop following. After an error, the following goes on."""
    if fields := load(_file(service)):
        if _database(service):
            _settle(_running(service), Change.of(fields))
        _file(service).unlink()


def restored(change: Change, spec: Json, volume: str, root: Path) -> None:
    """Set the passwords in the restored copy `root` of a volume. Raises BackupError, OSError.

    `spec` is the service's ContainerSpec, and has the mount of that volume.
    """
    logins = list(change.logins)
    with contextlib.suppress(BackupError):
        live = _running(change.service)
        logins = [replace(one, password=live.setting(*one.variables)) for one in logins]
        # A variable that the server rejects is outdated, and the clients have another password.
        logins = [one for one in logins if _accounts(live).accepts(one.user, one.password)]
    if not (passwords := {one.user: one.password for one in logins if one.password}):
        return
    image = docker("GET", f"/images/{present_image([spec['Image']], START_SECONDS)}/json") or {}
    default = image.get("Config") or {}
    config = {
        "Image": spec["Image"],
        "Entrypoint": spec.get("Command"),
        "Cmd": spec.get("Args") or (None if spec.get("Command") else default.get("Cmd")),
        "User": spec.get("User") or "",
        "Env": [*(default.get("Env") or ()), *(spec.get("Env") or ())],
        "Labels": {SERVICE: change.service},
    }
    mounts = [
        {"Destination": one["Target"], "Name": one.get("Source"), "RW": not one.get("ReadOnly")}
        for one in spec["Mounts"]
    ]
    container = {"Id": "", "Image": spec["Image"], "State": {"Running": False}}
    database = recognize({**container, "Config": config, "Mounts": mounts}, image, volume)
    if database and accounts.has_data(database.server.program, database.server.folder(root)):
        with alone():
            accounts.change_in_files(database, root, passwords, START_SECONDS)


def run(request: Json) -> str:
    """Take the `step` of a request, and return its verdict, if any. Raises BackupError, OSError."""
    step, change = request["step"], Change.of(request["change"])
    if step == "checked":
        return check(change).value
    if step == "changed":
        return begin(change, request["may_change"]).value
    if step == "undone":
        undo(change.service)
    elif step == "ended":
        end(change.service)
    else:
        restored(change, request["spec"], request["volume"], Path(request["root"]))
    return ""
