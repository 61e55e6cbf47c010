"""Make a working database loadable from a dump, and revert that in the copy.

The changes go into the temporary server's catalogs, so no event trigger sees them. The role
volume_backup links to this file, so it imports only the standard library, and its statements also
work in old versions of PostgreSQL.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any, Protocol

_IDENTITY = "(pg_identify_object(tableoid, oid, 0)).identity"
_NOT_OF_AN_EXTENSION = """
oid >= 16384 AND (tableoid, oid) NOT IN (SELECT classid, objid FROM pg_depend WHERE deptype = 'e')
"""
# The setting of the application's sessions, with PostgreSQL's order of precedence.
_SEARCH_PATH = """
coalesce((
  SELECT setting FROM pg_database d, pg_db_role_setting, unnest(setconfig) setting
  WHERE datname = current_database() AND setdatabase IN (0, d.oid) AND setrole IN (0, datdba)
    AND setting ~ '^search_path='
  ORDER BY setrole DESC, setdatabase DESC LIMIT 1
), 'search_path="$user", public')
"""
_MARK = "pg_only_while_loading"  # no schema can have this name
# A dump is loaded with an empty search_path, in which a function finds no unqualified name. The
# other schemas follow the configured ones, because a client may set its path when it connects.
SET_PATHS = f"""
UPDATE pg_proc SET proconfig = proconfig || concat_ws(
  ', ', {_SEARCH_PATH}, pronamespace::regnamespace, (
    SELECT string_agg(quote_ident(nspname), ', ' ORDER BY oid) FROM pg_namespace
    WHERE nspname !~ '^pg_' AND nspname <> 'information_schema'
  ), '{_MARK}'
)
WHERE {_NOT_OF_AN_EXTENSION} AND oid NOT IN (SELECT aggfnoid::oid FROM pg_aggregate)
  AND NOT EXISTS (SELECT FROM unnest(proconfig) setting WHERE setting ~ '^search_path=')
"""
# An index may call an SQL function that is not declared immutable, if the planner can inline it. A
# setting prevents that, so such functions get their path only after the indexes exist.
SET_EARLY_PATHS = f"""{SET_PATHS}
  AND (provolatile = 'i' OR prolang <> (SELECT oid FROM pg_language WHERE lanname = 'sql'))
"""
RESET_PATHS = f"""
UPDATE pg_proc SET proconfig = (
  SELECT array_agg(setting) FROM unnest(proconfig) setting WHERE setting !~ '^search_path='
) WHERE EXISTS (SELECT FROM unnest(proconfig) setting WHERE setting ~ '^search_path=.*{_MARK}$')
"""
# A check that reads the clock or another table may reject rows that it once accepted. pg_dump adds
# a constraint that is NOT VALID after the rows.
_POSTPONE_CHECKS = f"""
UPDATE pg_constraint SET convalidated = false WHERE oid >= 16384 AND contype = 'c' AND convalidated
RETURNING {_IDENTITY}
"""
_ACCEPT_CHECKS = f"""
UPDATE pg_constraint SET convalidated = true WHERE contype = 'c' AND {_IDENTITY} = ANY (%s)
"""
# An existing dump creates its checks before the rows, and even a NOT VALID one tests new rows.
# PostgreSQL looks for a table's checks only if it counts some, and for a domain's by their type.
SUSPEND_CHECKS = """
UPDATE pg_class SET relchecks = 0 WHERE oid >= 16384 AND relchecks > 0;
UPDATE pg_constraint SET contype = 't' WHERE oid >= 16384 AND contypid <> 0 AND contype = 'c'
"""
RESUME_CHECKS = """
UPDATE pg_constraint SET contype = 'c' WHERE contypid <> 0 AND contype = 't';
UPDATE pg_class SET relchecks = checks FROM (
  SELECT conrelid, count(*) AS checks FROM pg_constraint WHERE contype = 'c' GROUP BY conrelid
) counted WHERE oid = conrelid AND relchecks <> checks
"""


class Session(Protocol):
    def run(self, statement: str, *values: object) -> list[Any]: ...


@dataclass(frozen=True)
class Changes:
    """The postponed checks, by names that are the same in the copy."""

    checks: list[str]

    def revert(self, copy: Session) -> None:
        copy.run(RESET_PATHS)
        copy.run(_ACCEPT_CHECKS, self.checks)


def search_path(source: Session) -> str:
    """Return the application's setting, as search_path=VALUE."""
    return str(source.run(f"SELECT {_SEARCH_PATH}")[0][0])


def prepare(source: Session) -> Changes:
    """Change a database that is dumped next."""
    source.run(SET_PATHS)
    return Changes([name for (name,) in source.run(_POSTPONE_CHECKS)])


class Steps:
    """The statements that a superuser runs between the entries of one database's existing dump."""

    def __init__(self) -> None:
        self._has_new_functions = self._is_unchecked = False

    def before(self, kind: str) -> list[str]:
        """Return the statements that precede an entry of this kind."""
        statements = []
        if self._is_unchecked != (kind == "TABLE DATA"):
            self._is_unchecked = not self._is_unchecked
            statements.append(SUSPEND_CHECKS if self._is_unchecked else RESUME_CHECKS)
        if kind == "FUNCTION":
            self._has_new_functions = True
        elif kind == "MATERIALIZED VIEW DATA":
            statements.append(SET_PATHS)
        elif self._has_new_functions and kind not in ("COMMENT", "ACL"):
            # Even the creation of a table plans the functions of its generated columns.
            self._has_new_functions = False
            statements.append(SET_EARLY_PATHS)
        return statements

    def after(self) -> list[str]:
        """Return the statements that follow the last entry."""
        self._has_new_functions = self._is_unchecked = False
        return [RESUME_CHECKS, RESET_PATHS]
