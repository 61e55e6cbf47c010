# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A rehearsal of `docker stack deploy`: what it would write to the swarm, without writing it."""

from __future__ import annotations

import http.server
import json
import re
import socketserver
import tempfile
import threading
from collections.abc import Collection, Mapping
from typing import Any

from ..stackfile.compose_values import ComposeError
from . import commands
from .client import Engine, EngineError

# Headers that belong to one connection.
_OF_THE_CONNECTION = ("connection", "content-length", "date", "transfer-encoding")


def rehearsed(
    docker: str,
    engine: Engine,
    stack: str,
    text: str,
    coming: Mapping[str, Collection[str]] | None = None,
) -> dict[str, dict[str, Any]]:
    """The Specs of the services that `docker stack deploy` would write, by their names in Swarm.

    The real client runs against a proxy that forwards reads to the engine and discards writes. The
    proxy lists the secrets and configs in `coming` as if they existed. Raises ComposeError with the
    client's message.
    """
    with (
        tempfile.TemporaryDirectory(prefix="stack-") as folder,
        _Proxy(f"{folder}/docker.sock", engine, coming or {}) as proxy,
    ):
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        # The client must not wait for tasks, which never start. Clients before 26.0 never wait.
        for flags in (["--detach=true"], []):
            command = [docker, "-H", f"unix://{folder}/docker.sock", "stack", "deploy", *flags]
            command += ["--resolve-image", "never", "-c", "-", stack]
            rc, _output, error = commands.run(command, text)
            if "unknown flag" not in error:
                break
        proxy.shutdown()
    if rc:
        raise ComposeError(f"it cannot be deployed: {' '.join(error.split())}")
    return proxy.services


class _Proxy(socketserver.ThreadingMixIn, socketserver.UnixStreamServer):
    daemon_threads = True

    def __init__(self, path: str, engine: Engine, coming: Mapping[str, Collection[str]]) -> None:
        super().__init__(path, _Handler)
        self.engine, self.coming = engine, coming
        self.services: dict[str, dict[str, Any]] = {}


class _Handler(http.server.BaseHTTPRequestHandler):
    """One connection of the client."""

    protocol_version = "HTTP/1.1"
    server: _Proxy

    def log_message(self, *_args: Any) -> None:
        """Discard the request log."""

    def do_GET(self) -> None:
        """Forward the request to the engine, and add the `coming` objects to its lists."""
        try:
            body, headers = self.server.engine.forward(self.command, self.path)
        except EngineError as problem:
            self._respond(problem.status or 502, json.dumps({"message": str(problem)}).encode())
            return
        kind = re.sub(r"[?].*", "", self.path).rpartition("/")[2]
        if names := self.server.coming.get(kind):
            listed = [*json.loads(body), *({"ID": one, "Spec": {"Name": one}} for one in names)]
            body = json.dumps(listed).encode()
        self._respond(200, body, headers)

    def do_HEAD(self) -> None:
        """Respond as to GET, without a body."""
        self.do_GET()

    def do_POST(self) -> None:
        """Record a service's Spec, and report success without writing anything."""
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"] or 0)) or b"{}")
        if re.search(r"/services/(create|[^/]+/update)([?]|$)", self.path):
            self.server.services[body["Name"]] = body
        self._respond(201, b'{"ID": "rehearsed", "Id": "rehearsed"}')

    def _respond(self, status: int, body: bytes, headers: Mapping[str, str] | None = None) -> None:
        self.send_response_only(status)
        for name, value in (headers or {"content-type": "application/json"}).items():
            if name not in _OF_THE_CONNECTION:
                self.send_header(name, value)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)
