"""A site without dependencies. The client names the paths, so `init` finds none in this file."""

import json
import os
import signal
import sqlite3
import sys
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

HERE = Path(__file__).parent


def rows(path, text=None):
    with closing(sqlite3.connect(path)) as database, database:
        database.execute("CREATE TABLE IF NOT EXISTS notes (text)")
        if text is not None:
            database.execute("INSERT INTO notes VALUES (?)", (text,))
        return [row[0] for row in database.execute("SELECT text FROM notes")]


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        kind, path = self.target()
        if (HERE / "local").exists() and self.headers["Host"] != "localhost":
            self.respond("unknown host", 403)
        elif (HERE / "debug").exists() and kind:
            self.respond("Traceback (most recent call last):", 500)
        elif kind == "files":
            files = (file for file in path.rglob("*") if file.is_file())
            self.respond({str(file.relative_to(path)): file.read_text() for file in files})
        elif kind == "rows":
            self.respond(rows(path) if path.exists() else [])
        elif kind == "environment":
            self.respond(dict(os.environ))
        else:
            status = int((HERE / "status.txt").read_text())
            self.respond((HERE / "page.txt").read_text().strip(), status)

    def do_POST(self):
        kind, path = self.target()
        text = self.rfile.read(int(self.headers["Content-Length"])).decode()
        path.parent.mkdir(parents=True, exist_ok=True)
        self.respond(rows(path, text) if kind == "rows" else path.write_text(text))

    def target(self):
        kind, _slash, path = self.path[1:].partition("/")
        return kind, Path("/", path)

    def respond(self, value, status=200):
        body = json.dumps(value).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


# A stopping task finishes its requests, and a new one takes all that have waited at the edge.
ThreadingHTTPServer.daemon_threads, ThreadingHTTPServer.request_queue_size = False, 128
signal.signal(signal.SIGTERM, lambda _number, _frame: sys.exit(0))
ThreadingHTTPServer(("", 8000), Handler).serve_forever()
