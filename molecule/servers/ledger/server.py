"""A site that stores each text as a row and as a file. Its page is the result of page.sql."""

import json
import os
import signal
import sys
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import psycopg2

UPLOADS = Path("/app/uploads")


def query(statement, *values):
    connection = psycopg2.connect(os.environ["DATABASE_URL"], connect_timeout=5)
    with closing(connection), connection, connection.cursor() as cursor:
        cursor.execute(statement, values)
        return [row[0] for row in cursor] if cursor.description else []


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        if self.path == "/files":
            self.respond([file.read_text() for file in UPLOADS.iterdir()])
            return
        try:
            self.respond(query(Path("page.sql").read_text()))
        except psycopg2.Error:
            self.send_error(500)

    def do_POST(self):
        text = self.rfile.read(int(self.headers["Content-Length"])).decode()
        (UPLOADS / text).write_text(text)
        self.respond(query("INSERT INTO notes (text) VALUES (%s)", text))

    def respond(self, value):
        body = json.dumps(value).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


if sys.argv[1:] == ["migrate"]:
    query(Path("schema.sql").read_text())
else:
    signal.signal(signal.SIGTERM, lambda _number, _frame: sys.exit(0))
    ThreadingHTTPServer(("", 8000), Handler).serve_forever()
