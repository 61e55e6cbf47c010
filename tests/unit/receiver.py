"""An HTTP server that keeps the requests to it."""

import threading
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


@contextmanager
def receiver(port=0, address="127.0.0.1"):
    """(URL, [(path, headers, body)]). /broken fails, /moved redirects, /silent never responds."""
    posts, ended = [], threading.Event()

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self):
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            posts.append((self.path, self.headers, body.decode()))
            if self.path == "/silent":
                ended.wait(60)
                return
            self.send_response({"/broken": 500, "/moved": 307}.get(self.path, 200))
            self.send_header("Location", "/elsewhere")
            self.end_headers()

        do_GET = do_POST  # noqa: N815

        def log_message(self, *_args):
            pass

    with ThreadingHTTPServer((address, port), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        try:
            yield f"http://{address}:{server.server_port}", posts
        finally:
            ended.set()
            server.shutdown()
