"""Serves page.txt, the variable NOTE and the host's name. Finishes its requests when it stops."""

import os
import signal
import threading
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingTCPServer


class Page(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        with open("page.txt", encoding="utf-8") as file:
            body = f"{file.read()}{os.environ.get('NOTE', '')} {os.uname().nodename}".encode()
        self.send_response(200)
        self.send_header("Content-Type", "text/plain")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


if __name__ == "__main__":
    with ThreadingTCPServer(("", 8000), Page) as server:
        signal.signal(signal.SIGTERM, lambda *_: threading.Thread(target=server.shutdown).start())
        server.serve_forever(0.1)
