"""Serves page.txt and the variable NOTE, and finishes its requests before it stops."""

import os
import signal
import threading
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingTCPServer


class Page(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        with open("page.txt", encoding="utf-8") as file:
            body = (file.read() + os.environ.get("NOTE", "")).encode()
        self.send_response(200)
        self.send_header("Content-Type", "text/plain")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_args: object) -> None:
        """Discard the request log."""


if __name__ == "__main__":
    with ThreadingTCPServer(("", 8000), Page) as server:
        signal.signal(signal.SIGTERM, lambda *_: threading.Thread(target=server.shutdown).start())
        server.serve_forever(0.1)
