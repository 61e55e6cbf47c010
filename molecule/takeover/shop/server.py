"""Stores each text as a row and as a file."""

from __future__ import annotations

import json
import os
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import psycopg2

EDITION = "edition-1"
UPLOADS = Path("/uploads")


def query(statement: str, *values: str) -> list[str]:
    connection = psycopg2.connect(os.environ["DATABASE_URL"])
    with closing(connection), connection, connection.cursor() as cursor:
        cursor.execute(statement, values)
        return [text for (text,) in cursor]


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        if self.path != "/texts":
            self.respond(EDITION)
            return
        files = [file.name for file in UPLOADS.iterdir()]
        self.respond(json.dumps({"rows": query("SELECT text FROM texts"), "files": files}))

    def do_POST(self) -> None:
        text = Path(self.path).name
        create = "CREATE TABLE IF NOT EXISTS texts (text text)"
        query(f"{create}; INSERT INTO texts VALUES (%s) RETURNING text", text)
        (UPLOADS / text).write_text(text)
        self.respond(text)

    def respond(self, text: str) -> None:
        self.send_response(200)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())


ThreadingHTTPServer(("", 8000), Handler).serve_forever()
