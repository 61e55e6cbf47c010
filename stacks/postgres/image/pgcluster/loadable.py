"""Make a working database loadable from a dump, and revert that in the copy.

The changes go into the temporary server's catalogs, so no event trigger sees them.
"""

from __future__ import annotations

from dataclasses import dataclass

from .sql import Session

_IDENTITY = "(pg_identify_object(tableoid, oid, 0)).identity"
_NOT_OF_AN_EXTENSION = """
oid >= 16384 AND (tableoid, oid) NOT IN (SELECT classid, objid FROM pg_depend WHERE deptype = 'e')
"""
# The setting of the application's sessions, with PostgreSQL's order of precedence.
_SEARCH_PATH = """
SELECT setting FROM pg_database d, pg_db_role_setting, unnest(setconfig) setting
WHERE datname = current_database() AND setdatabase IN (0, d.oid) AND setrole IN (0, datdba)
  AND setting ^@ 'search_path='
ORDER BY setrole DESC, setdatabase DESC
"""
# A dump is loaded with an empty search_path, in which a function finds no unqualified name. The
# other schemas follow the configured ones, because a client may set its path when it connects.
_SET_PATHS = f"""
UPDATE pg_proc SET proconfig = proconfig || concat_ws(', ', %s, pronamespace::regnamespace, (
  SELECT string_agg(quote_ident(nspname), ', ' ORDER BY oid) FROM pg_namespace
  WHERE nspname !~ '^pg_' AND nspname <> 'information_schema'
))
WHERE {_NOT_OF_AN_EXTENSION} AND prokind = 'f'
  AND NOT EXISTS (SELECT FROM unnest(proconfig) setting WHERE setting ^@ 'search_path=')
RETURNING {_IDENTITY}
"""
_RESET_PATHS = f"""
UPDATE pg_proc SET proconfig = (
  SELECT array_agg(setting) FROM unnest(proconfig) setting WHERE NOT setting ^@ 'search_path='
) WHERE oid >= 16384 AND {_IDENTITY} = ANY (%s)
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


@dataclass(frozen=True)
class Changes:
    """The changed objects, by names that are the same in the copy."""

    functions: list[str]
    checks: list[str]

    def revert(self, copy: Session) -> None:
        copy.run(_RESET_PATHS, self.functions)
        copy.run(_ACCEPT_CHECKS, self.checks)


def search_path(source: Session) -> str:
    """Return the application's setting, as search_path=VALUE."""
    return source.value(_SEARCH_PATH) or 'search_path="$user", public'


def prepare(source: Session) -> Changes:
    path = search_path(source)
    return Changes(
        functions=[name for (name,) in source.run(_SET_PATHS, path)],
        checks=[name for (name,) in source.run(_POSTPONE_CHECKS)],
    )
