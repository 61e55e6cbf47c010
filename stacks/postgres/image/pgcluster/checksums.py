"""Compare the rows of a database with those of its copy."""

from __future__ import annotations

import zlib
from dataclasses import dataclass

from .sql import Session
from .system import ClusterError

# COPY plans no query, so it runs none of the application's functions as the superuser. An
# extension's own rows may differ between versions.
_TABLES = """
SELECT c.oid::regclass::text, (
  SELECT '(' || string_agg(quote_ident(attname), ', ' ORDER BY attname) || ')' FROM pg_attribute
  WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = '')
FROM pg_class c WHERE relkind = 'r' AND relpersistence <> 't' AND c.oid >= 16384 AND NOT EXISTS (
  SELECT FROM pg_depend WHERE (classid, objid, deptype) = (c.tableoid, c.oid, 'e'))
"""


@dataclass
class Checksum:
    """The order of the rows does not matter."""

    rows: int = 0
    total: int = 0

    def write(self, row: bytes) -> None:
        self.rows += 1
        self.total += zlib.crc32(row)


def _of_tables(host: str, database: str) -> dict[str, Checksum]:
    sums = {}
    with Session(host, database) as session:
        for table, columns in session.run(_TABLES):
            sums[table] = Checksum()
            session.copy(f"COPY {table} {columns or ''} TO STDOUT", sums[table])
    return sums


def compare(database: str, original_host: str, copy_host: str) -> int:
    """Return the number of rows. Raises ClusterError if a table differs."""
    original, copy = _of_tables(original_host, database), _of_tables(copy_host, database)
    if differing := [name for name in original | copy if original.get(name) != copy.get(name)]:
        raise ClusterError(f"The copy of {database} differs in {', '.join(sorted(differing))}.")
    return sum(checksum.rows for checksum in original.values())
