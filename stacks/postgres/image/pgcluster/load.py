"""Replace a stack's database with a dump from another server.

The dump's statements run with the application's rights. Only extensions get a superuser.
"""

from __future__ import annotations

import itertools
import os
import re
import shutil
import subprocess
from collections.abc import Iterable, Iterator
from secrets import token_hex
from typing import IO

from . import databases, dumps, entries, extensions, loadable, recovery, restore, space, transfer
from .entries import Entry
from .recovery import SCRATCH
from .sql import PSQL, Session, quoted
from .system import ClusterError, locked, run

_ERRORS = SCRATCH / "psql.log"
# These kinds of entries describe the old server.
_IGNORED = ("ACL", "DEFAULT ACL", "DATABASE", "SECURITY LABEL", "STATISTICS DATA")
# Kinds that begin so need a superuser, or connect to other servers.
_LEFT_OUT = (
    *("DATABASE PROPERTIES", "EVENT TRIGGER", "PUBLICATION", "SUBSCRIPTION"),
    *("FOREIGN DATA WRAPPER", "FOREIGN TABLE", "SERVER", "USER MAPPING"),
)
_NAME = rb'(?:"(?:[^"]|"")+"|[^\s",;]+)'
_DROPPED = re.compile(
    rb"ALTER .* OWNER TO %b;\s*$|(RE)?SET SESSION AUTHORIZATION|SET default_tablespace "
    rb"|\\(un)?restrict |CREATE SCHEMA \"?public\"?;" % _NAME
)
_READING = (b"SET client_encoding ", b"SET standard_conforming_strings ")
_EXTENSION = re.compile(rb"CREATE EXTENSION IF NOT EXISTS (%b) WITH SCHEMA (%b);" % (_NAME, _NAME))
_POLICY = re.compile(
    rb'(CREATE POLICY %b ON (?:"[^"]*"|[^\s"])+(?: AS \w+)?(?: FOR \w+)? TO )(%b(?:, %b)*)'
    % (_NAME, _NAME, _NAME)
)


def load(primary: Session, name: str, stream: IO[bytes]) -> tuple[str, list[str]]:
    """Return the new name of the replaced database, and the objects that were left out."""
    databases.lock(primary, name)
    with locked("scratch"):
        recovery.remove_scratch()
        SCRATCH.mkdir()
        try:
            with transfer.DUMP.open("wb") as file:
                shutil.copyfileobj(stream, file)
            needed = 3 * dumps.measure(transfer.DUMP)  # for the rows, their indexes and the WAL
            space.check(needed, on_others=needed)
            with transfer.receiving(primary, name) as incoming:
                with Session(primary.host, incoming.name) as copy:
                    left_out = _Loader(copy, name, incoming).fill()
                return restore.swap(primary, name, incoming.name), left_out
        finally:
            recovery.remove_scratch()


def _unquoted(name: bytes) -> str:
    text = name.decode(errors="replace")
    return text[1:-1].replace('""', '"') if text.startswith('"') else text


class _Loader:
    def __init__(self, copy: Session, owner: str, incoming: transfer.Incoming) -> None:
        self._copy, self._owner, self._incoming = copy, owner, incoming
        self._settings = (
            f"\\restrict {token_hex()}\n"  # psql then rejects its own commands, such as \connect
            f"SET ROLE {quoted(owner)}; SET search_path = public; SET xmloption = content;"
            "SET check_function_bodies = off; SET client_min_messages = error;"
            "SET statement_timeout = 0; SET transaction_timeout = 0; SET idle_session_timeout = 0;"
            "SET synchronous_commit = off;\n"  # the swap's commit waits for all of it
        ).encode()
        self._psql: subprocess.Popen[bytes] | None = None
        self._steps = loadable.Steps()
        self._left_out: list[str] = []

    def fill(self) -> list[str]:
        with dumps.opened(transfer.DUMP) as sql:
            for entry, group in itertools.groupby(entries.lines(sql), lambda line: line[0]):
                self._take(entry, self._adapted(group))
        self._wait()
        self._copy.run("ANALYZE")
        for statement in self._steps.after():
            self._copy.run(statement)
        return self._left_out

    def _take(self, entry: Entry, lines: Iterator[bytes]) -> None:
        is_foreign_comment = entry.kind == "COMMENT" and entry.name.startswith(
            ("EXTENSION ", "DATABASE ", *_LEFT_OUT)
        )
        if not entry.kind:
            self._settings += b"".join(line for line in lines if line.startswith(_READING))
        elif entry.kind == "EXTENSION":
            for name, schema in _EXTENSION.findall(b"".join(lines)):
                self._create_extension(_unquoted(name), _unquoted(schema))
        elif entry.kind.startswith(_LEFT_OUT):
            self._left_out.append(f"{entry.kind.lower()} {entry.name}")
        elif entry.kind not in _IGNORED and not is_foreign_comment:
            for statement in self._steps.before(entry.kind):
                self._wait()
                self._copy.run(statement)
            self._send(lines)

    def _adapted(self, lines: Iterable[tuple[Entry, bytes, bool]]) -> Iterator[bytes]:
        for entry, line, is_code in lines:
            if is_code and (policy := _POLICY.match(line)):
                roles = (self._policy_role(entry, role) for role in re.findall(_NAME, policy[2]))
                yield policy[1] + b", ".join(roles) + line[policy.end() :]
            elif not (is_code and _DROPPED.match(line)):
                yield line

    def _policy_role(self, entry: Entry, role: bytes) -> bytes:
        """The application takes the old owner's place. Other roles exist without a login."""
        if (name := _unquoted(role)) == entry.owner:
            return b"CURRENT_USER"
        if not databases.has_role(self._copy, name):
            self._copy.run(f"CREATE ROLE {quoted(name)} NOLOGIN")
        return role

    def _create_extension(self, name: str, schema: str) -> None:
        if not self._copy.run("SELECT 1 FROM pg_available_extensions WHERE name = %s", name):
            self._left_out.append(f"extension {name} (not in the image: see postgres_env.PACKAGES)")
            return
        self._wait()
        present = extensions.installed(self._copy)
        for extension in extensions.resolve(self._copy, self._owner, [name]):
            if extension.name not in present:
                place = schema if extension.name == name else extension.schema
                extensions.create(self._copy, extension, place, self._owner)

    def _send(self, lines: Iterable[bytes]) -> None:
        if self._psql is None:
            with _ERRORS.open("w") as errors:
                self._psql = subprocess.Popen(
                    [*PSQL, self._incoming.name],
                    stdin=subprocess.PIPE,
                    stdout=subprocess.DEVNULL,
                    stderr=errors,
                    env={**os.environ, **self._incoming.login},
                )
            lines = itertools.chain([self._settings], lines)
        assert self._psql.stdin
        try:
            self._psql.stdin.writelines(lines)
        except BrokenPipeError:
            raise self._failure() from None

    def _wait(self) -> None:
        """Wait until psql has run all that it got."""
        if self._psql:
            self._psql.communicate()
            if self._psql.returncode:
                raise self._failure()
            self._psql = None

    def _failure(self) -> ClusterError:
        reason = " ".join(run("tail", "--bytes=800", _ERRORS).split())
        left_out = f" Left out before that: {', '.join(self._left_out)}." if self._left_out else ""
        return ClusterError(f"dump: {reason}.{left_out} {self._owner} is unchanged.")
