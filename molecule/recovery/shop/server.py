"""Stores each text in PostgreSQL, in SQLite and as a file."""

import json
import os
import sqlite3
from collections.abc import Iterator
from contextlib import closing, contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import psycopg2

UPLOADS, STATE = Path("/uploads"), Path("/state")
FORMAT = 1  # each start migrates the data to it, and an earlier version cannot read a later one


@contextmanager
def databases() -> Iterator[tuple[Any, sqlite3.Cursor]]:
    """Yield both cursors. An empty database gets the table, so a client sees that it is empty."""
    with (
        closing(psycopg2.connect(os.environ["DATABASE_URL"])) as postgres,
        closing(sqlite3.connect(STATE / "index.db", timeout=60, isolation_level=None)) as sqlite,
    ):
        postgres.autocommit = True
        sqlite.execute("PRAGMA journal_mode=WAL")
        cursors = postgres.cursor(), sqlite.cursor()
        for cursor in cursors:
            cursor.execute("CREATE TABLE IF NOT EXISTS texts (text text)")
        yield cursors


def texts_in(cursor: Any) -> list[str]:
    cursor.execute("SELECT text FROM texts")
    return [text for (text,) in cursor]


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        if (STATE / f"format-{FORMAT + 1}").exists():
            self.send_error(500)
            return
        if self.path != "/texts":
            self.respond(Path("page.txt").read_text())
            return
        with databases() as (rows, index):
            found = {"rows": texts_in(rows), "index": texts_in(index)}
        found["files"] = [file.read_text() for file in UPLOADS.glob("*.txt")]
        self.respond(json.dumps(found))

    def do_POST(self) -> None:
        text = Path(self.path).name
        with databases() as (rows, index):
            (UPLOADS / f"{text}.txt").write_text(text)
            index.execute("INSERT INTO texts VALUES (?)", [text])
            rows.execute("INSERT INTO texts VALUES (%s)", [text])
        self.respond(text)

    def respond(self, text: str) -> None:
        self.send_response(200)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())


(STATE / f"format-{FORMAT}").touch()
ThreadingHTTPServer(("", 8000), Handler).serve_forever()
