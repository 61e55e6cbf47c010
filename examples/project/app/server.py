"""A placeholder for your application: one page that shows its version."""

import os
import signal
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

VERSION = os.environ.get("VERSION", "dev")
TEXT = "Hello from shop"


class Page(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        body = f"{TEXT}, version {VERSION}\n".encode()
        self.send_response(200)
        self.send_header("Content-Type", "text/plain; charset=utf-8")
        self.send_header("Content-Length", str(len(body)))
        self.send_header("X-Version", VERSION)
        self.end_headers()
        self.wfile.write(body)


ThreadingHTTPServer.request_queue_size = 128  # the default of 5 drops connections in a burst
server = ThreadingHTTPServer(("", 8000), Page)
# Keep serving for 3 seconds after SIGTERM, until every node has stopped sending requests here.
signal.signal(signal.SIGTERM, lambda *_: threading.Timer(3, server.shutdown).start())
server.serve_forever()
