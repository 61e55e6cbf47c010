"""Create and drop the applications' databases. Each belongs to a role of the same name."""

from __future__ import annotations

import re

from .sql import Session, quoted
from .system import ClusterError

# STACK_NAME. The underscore excludes PostgreSQL's own databases and roles.
_NAME = r"[A-Za-z0-9][A-Za-z0-9_.-]*_[a-z][a-z0-9]*"
# A restore names its copies DATABASE~SUFFIX.
COPY = "~"


def check_name(name: str, allow_copy: bool = False) -> None:
    if not re.fullmatch(_NAME + (rf"({COPY}\w+)?" if allow_copy else ""), name):
        raise ClusterError(f"{name} is not the database of a stack. Their names are STACK_NAME.")


def is_of_a_stack(name: str) -> bool:
    return bool(re.fullmatch(_NAME, name))


def stack_of(name: str) -> str:
    return name.rpartition("_")[0]


def owner_of(name: str) -> str:
    """Return the role of a database or of a kept copy."""
    return name.partition(COPY)[0]


def closed(session: Session) -> list[str]:
    """Return the databases that an upgrade has closed."""
    return [row[0] for row in session.run("SELECT datname FROM pg_database WHERE datconnlimit = 0")]


def names(session: Session) -> list[str]:
    return [row[0] for row in session.run("SELECT datname FROM pg_database WHERE oid >= 16384")]


def size(session: Session, name: str) -> int:
    """Return a database's size in bytes, or 0 if it does not exist."""
    statement = "SELECT pg_database_size(oid) FROM pg_database WHERE datname = %s"
    return session.value(statement, name) or 0


def require(session: Session, name: str) -> None:
    if name not in (found := sorted(filter(is_of_a_stack, names(session)))):
        raise ClusterError(
            f"on_database: {name} does not exist. Release its stack first, or name another one. "
            f"Databases: {', '.join(found) or 'none'}."
        )


def has_role(session: Session, name: str) -> bool:
    return bool(session.run("SELECT 1 FROM pg_roles WHERE rolname = %s", name))


def lock(session: Session, name: str) -> None:
    """Reserve a database and its copies until the session ends."""
    if not session.value("SELECT pg_try_advisory_lock(hashtext(%s))", owner_of(name)):
        raise ClusterError(f"Another command, such as a restore, works on {name}. Wait for it.")


def set_login(session: Session, name: str, verifier: str) -> None:
    verb = "ALTER" if has_role(session, name) else "CREATE"
    session.run(f"{verb} ROLE {quoted(name)} LOGIN PASSWORD %s", verifier)


def create(session: Session, name: str, owner: str) -> None:
    session.run(f"CREATE DATABASE {quoted(name)} OWNER {quoted(owner)} TEMPLATE template0")


def provide(session: Session, name: str, password: str) -> None:
    """Set a role's password, and create its database if that is missing."""
    set_login(session, name, session.verifier(password))
    if name not in names(session):
        create(session, name, owner=name)


def with_copies(session: Session, name: str) -> list[str]:
    return sorted(found for found in names(session) if name in (found, owner_of(found)))


def drop(session: Session, name: str) -> None:
    """Drop a database or a copy, and the role with the last of them."""
    owner = owner_of(name)
    session.run(f"DROP DATABASE IF EXISTS {quoted(name)} WITH (FORCE)")
    if not with_copies(session, owner) and has_role(session, owner):
        # Default privileges that the role has set in the database postgres would keep it.
        session.run(f"DROP OWNED BY {quoted(owner)}; DROP ROLE {quoted(owner)}")
