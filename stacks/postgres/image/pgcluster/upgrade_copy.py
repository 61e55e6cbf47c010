"""The job `upgrade`: copy the running cluster into the image's major version, and compare it.

The databases stay closed from the copy's start until upgrade_switch.py has replaced them, or
upgrade_return.py has opened them again.
"""

from __future__ import annotations

import os
import shutil
import time
from collections.abc import Sequence

from . import (
    access,
    checksums,
    databases,
    disk,
    journal,
    ownership,
    patroni,
    replay,
    space,
    system,
    tls,
    transfer,
    upgrade_return,
    upgrade_switch,
    versions,
)
from .settings import Settings
from .sql import FAILOVER_SECONDS, PSQL, Session, quoted
from .system import ClusterError, log, run
from .upgrade_switch import DATA, WORK, Offer

_UNCOPIED = """
SELECT 'the subscription ' || subname FROM pg_subscription
UNION ALL SELECT 'the prepared transaction ' || gid FROM pg_prepared_xacts
"""
_CLIENTS = "FROM pg_stat_activity WHERE datname = ANY (%s) AND backend_type = 'client backend'"


def _primary() -> Session | None:
    for address in system.resolve(ownership.MEMBER_TASKS):
        if patroni.passes("/primary", address):
            return Session(address)
    return None


def check_version() -> None:
    """Raise ClusterError for a release that would change the major version without the job."""
    running = versions.of_image()
    if primary := _primary():
        with primary:
            running = primary.value(versions.OF_SERVER)
    # The stack leaves the variable out for 17, also when an older clone releases the running image.
    if os.environ.get("POSTGRES_VERSION", "17") != str(running):
        raise ClusterError(
            f"postgres_env.POSTGRES_VERSION: the data is of {running}. Write that, or upgrade the "
            f"data: {versions.UPGRADE}"
        )
    versions.require(running, "The data")


def upgrade(settings: Settings) -> None:
    """Copy the closed databases into the new version. After a failure, reopen the old ones."""
    tls.issue(system.own_address())
    if not (primary := _old_primary()):
        log(f"the data is of PostgreSQL {versions.of_image()} already")
        return
    with primary:
        if not upgrade_switch.withdraw():
            log("a member has taken an earlier copy")
            return
        shutil.rmtree(WORK, ignore_errors=True)
        try:
            names = _names(primary)
            _check(primary, names)
            unfinished = _close(primary, names)
            _copy(settings, primary, names)
            if _names(primary) != names:
                raise ClusterError("A database was created or dropped during the copy.")
            upgrade_switch.publish(unfinished, Offer(versions.of_image(), disk.identifier(DATA)))
        except BaseException:
            _give_up()
            raise


def _old_primary() -> Session | None:
    """Connect to the old version's primary. Return None if the members have switched already."""
    deadline = time.monotonic() + FAILOVER_SECONDS
    while not (primary := _primary()):
        if upgrade_switch.is_accepted():
            return None
        if time.monotonic() > deadline:
            raise ClusterError("PostgreSQL has no primary. Run doctor.yml.")
        time.sleep(1)
    running = primary.value(versions.OF_SERVER)
    if running < versions.of_image():
        return primary
    primary.close()
    versions.require(running, "The data")
    return None


def _names(primary: Session) -> list[str]:
    return sorted(name for name in databases.names(primary) if not transfer.is_partial(name))


def _check(primary: Session, names: Sequence[str]) -> None:
    others = [name for name in names if not databases.is_of_a_stack(databases.owner_of(name))]
    uncopied = [f"the database {name}" for name in others]
    uncopied += [text for (text,) in primary.run(_UNCOPIED)]
    if uncopied:
        raise ClusterError(f"An upgrade cannot copy {', '.join(uncopied)}. Remove that first.")
    members = patroni.members(primary.host)
    if absent := [member.name for member in members if not member.in_service]:
        raise ClusterError(f"The member on {absent[0]} is out of service. Run doctor.yml.")
    sizes = [databases.size(primary, name) for name in names]
    space.check(sum(sizes) + max(sizes, default=0), on_others=sum(sizes), members=members)


def _close(primary: Session, names: Sequence[str]) -> Offer:
    """Lock the applications out with a connection limit, which spares the superuser."""
    log("closing the databases")
    for name in names:
        databases.lock(primary, name)
    unfinished = upgrade_switch.begin()
    for name in names:
        primary.run(f"ALTER DATABASE {quoted(name)} CONNECTION LIMIT 0")
    while primary.run(f"SELECT pg_terminate_backend(pid) {_CLIENTS}", list(names)):
        time.sleep(0.2)
    return unfinished


def _give_up() -> None:
    if not upgrade_switch.withdraw():
        return
    shutil.rmtree(WORK, ignore_errors=True)
    if primary := _old_primary():
        with primary:
            upgrade_return.reopen(primary)


def _copy(settings: Settings, primary: Session, names: Sequence[str]) -> None:
    WORK.mkdir()
    run("initdb", "--no-sync", *(f"--{option}" for option in disk.initdb_options()), DATA)
    locks = patroni.shared_parameters(settings)["max_locks_per_transaction"]
    with replay.start(DATA, *replay.DISPOSABLE, f"max_locks_per_transaction={locks}") as server:
        _copy_roles(primary, server)
        journal.create_tables(server)
        access.protect_own_database(server)
        for name in names:
            with transfer.copied(
                primary, server, name, WORK / "database.dump", is_live=True
            ) as new:
                server.run(f"ALTER DATABASE {quoted(new)} RENAME TO {quoted(name)}")
            log(f"{name}: all {checksums.compare(name, primary.host, server.host)} rows are equal")
    replay.stop(DATA)
    identifier = primary.value("SELECT system_identifier FROM pg_control_system()")
    versions.record_predecessor(identifier, DATA)
    run("sync", "--file-system", DATA)


def _copy_roles(primary: Session, server: Session) -> None:
    script = run("pg_dumpall", "--roles-only", environment=primary.environment())
    file = system.RUNTIME / "roles.sql"
    file.write_text(script.replace("\nCREATE ROLE postgres;\n", "\n"))
    run(*PSQL, "--file", file, environment=server.environment())
