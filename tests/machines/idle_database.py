"""A SQLite database in the store's volume `exports`, whose rows are only in its WAL."""

import shlex

from tests.machines.recovery import VOLUMES

FOLDER, NAME, ROWS = f"{VOLUMES}/store_exports/_data", "idle.db", 100
WRITE = f"""
import os, sqlite3, sys
db = sqlite3.connect(sys.argv[1], isolation_level=None)
db.executescript("PRAGMA journal_mode = WAL; CREATE TABLE notes (n); PRAGMA wal_checkpoint")
db.executemany("INSERT INTO notes VALUES (?)", [(n,) for n in range({ROWS})])
os._exit(0)
"""
# It reads no WAL, and writes nothing.
COUNT = """
import sqlite3, sys
db = sqlite3.connect(f"file:{sys.argv[1]}?immutable=1", uri=True)
print(*db.execute("SELECT count(*) FROM notes").fetchone())
"""


def write(server):
    """Write it anew. It is older than the last snapshot, so the next one takes its files."""
    server.run(f"cd {FOLDER} && rm -f {NAME}* && python3 -c {shlex.quote(WRITE)} {NAME}")
    server.run(f"touch -d yesterday {FOLDER}/{NAME}*")
    assert rows(server) == 0


def rows(server, folder=FOLDER):
    """Count the rows in the database's own file."""
    return int(server.run(f"python3 -c {shlex.quote(COUNT)} {folder}/{NAME}"))
