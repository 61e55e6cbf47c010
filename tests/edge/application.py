"""An application that responds as its request's query says, and records each request."""

import hashlib
import threading
import time
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs

BODY = b'{"error": "the payment provider is down"}\n'


@dataclass(frozen=True)
class Call:
    method: str
    target: str
    headers: list[tuple[str, str]]
    digest: str


class Handler(BaseHTTPRequestHandler):
    """The query has `status`, `header`, `framing`, `trailer`, `repeat`, `pause`, `hint` and `drop`.

    `pause` is in seconds before reading. The first `drop` calls get no final response.
    """

    protocol_version = "HTTP/1.1"

    def respond(self):
        lists = parse_qs(self.path.partition("?")[2])
        query = {name: values[0] for name, values in lists.items()}
        time.sleep(float(query.get("pause", 0)))
        digest = hashlib.sha256(self.read_body()).hexdigest()
        headers = [(name.lower(), value) for name, value in self.headers.items()]
        self.server.calls.append(Call(self.command, self.path, headers, digest))
        if "hint" in query:
            self.wfile.write(b"HTTP/1.1 103 Early Hints\r\nLink: </a.css>\r\n\r\n")
        if len(self.server.calls) <= int(query.get("drop", 0)):
            self.close_connection = True
            return
        with suppress(ConnectionError):
            self.send(query, lists.get("header", []))

    def __getattr__(self, name):
        if name.startswith("do_"):
            return self.respond
        raise AttributeError(name)

    def read_body(self):
        if not self.headers["Transfer-Encoding"]:
            return self.rfile.read(int(self.headers["Content-Length"] or 0))
        parts = []
        while size := int(self.rfile.readline(), 16):
            parts.append(self.rfile.read(size + 2)[:-2])
        self.rfile.readline()
        return b"".join(parts)

    def send(self, query, lines):
        status, framing = int(query.get("status", 200)), query.get("framing", "sized")
        body = BODY * int(query.get("repeat", 1))
        if wanted := self.headers["Range"]:
            first, last = map(int, wanted.removeprefix("bytes=").split("-"))
            lines.append(f"Content-Range: bytes {first}-{last}/{len(body)}")
            status, body = 206, body[first : last + 1]
        if status in (204, 304):
            body = b""
        elif framing == "sized":
            lines.append(f"Content-Length: {len(body)}")
        elif framing != "closed":
            lines.append("Transfer-Encoding: chunked")
            trailer = f"{query['trailer']}\r\n" if "trailer" in query else ""
            end = f"0\r\n{trailer}\r\n" if framing == "chunked" else ""
            body = b"%x\r\n%b\r\n%b" % (len(body), body, end.encode())
        if framing in ("closed", "broken"):
            lines.append("Connection: close")
            self.close_connection = True
        head = "\r\n".join([f"HTTP/1.1 {status} Status", *lines, "", ""]).encode()
        if "hint" in query or self.headers["Expect"]:
            # Debian's HAProxy, unlike the stack's, can lose a late body after a 1xx response.
            head, body = head + body, b""
        self.wfile.write(head)
        if framing == "stream":
            self.server.received.acquire(timeout=60)
        if self.command != "HEAD":
            self.wfile.write(body)

    def log_message(self, *_args): ...


@contextmanager
def serving():
    """Yield the server. A `stream` sends one chunk once `received` is released, and never ends."""
    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        server.socket.listen(128)
        server.calls, server.received = [], threading.Semaphore(0)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield server
        finally:
            server.shutdown()
