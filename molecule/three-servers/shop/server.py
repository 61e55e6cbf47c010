"""A site that stores texts: /rows in PostgreSQL, and /files in a volume. Other paths are a page."""

import json
import os
import signal
import sys
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import psycopg2

UPLOADS = Path("/uploads")


def query(statement, *values):
    # Without TLS, only the network hides the query.
    connection = psycopg2.connect(os.environ["DATABASE_URL"], sslmode="disable", connect_timeout=5)
    with closing(connection), connection, connection.cursor() as cursor:
        cursor.execute(statement, values)
        return [row[0] for row in cursor] if cursor.description else []


def upload(text):
    with (UPLOADS / text).open("w") as file:
        file.write(text)
    os.sync()


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        if self.path == "/rows":
            self.respond(query("SELECT text FROM notes"))
        elif self.path == "/files":
            self.respond([file.read_text() for file in UPLOADS.iterdir()])
        else:
            self.respond(Path("page.txt").read_text().strip())

    def do_POST(self):
        text = self.rfile.read(int(self.headers["Content-Length"])).decode()
        if self.path == "/rows":
            query("INSERT INTO notes VALUES (%s)", text)
        else:
            upload(text)
        self.respond(text)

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
