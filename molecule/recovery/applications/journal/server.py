"""Stores each text with a signature, in a table that only the migrations create."""

import json
import os
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import psycopg2

PAGE = Path("page.txt").read_text()


def query(statement: str, *values: str) -> list[Any]:
    """Each statement logs in anew, so a wrong password shows at once."""
    with closing(psycopg2.connect(os.environ["DATABASE_URL"], connect_timeout=10)) as database:
        database.autocommit = True
        cursor = database.cursor()
        cursor.execute(statement, values)
        return list(cursor)


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        if self.path == "/entries":
            self.respond(json.dumps(dict(query("SELECT text, signature FROM entries"))))
        else:
            self.respond(PAGE)

    def do_POST(self) -> None:
        text = Path(self.path).name
        insert = "INSERT INTO entries (text, signature) VALUES (%s, %s) RETURNING text"
        self.respond(query(insert, text, f"signed-{text}")[0][0])

    def respond(self, text: str) -> None:
        self.send_response(200)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())


ThreadingHTTPServer(("", 8000), Handler).serve_forever()
