"""Requests to the Docker Engine."""

from __future__ import annotations

import http.client
import json
import socket
from typing import Any

from .system import ROOT, BackupError, Json

SOCKET = ROOT / "var/run/docker.sock"
STACK, SERVICE = "com.docker.stack.namespace", "com.docker.swarm.service.name"


class Connection(http.client.HTTPConnection):
    """To the engine's socket."""

    def connect(self) -> None:
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(self.timeout)
        self.sock.connect(str(SOCKET))


def docker(method: str, path: str, body: Json | None = None, seconds: float = 120) -> Any:
    """The engine's response: parsed JSON, the last bytes of a stream, or None for 404."""
    connection = Connection("localhost", timeout=seconds)
    try:
        payload = json.dumps(body) if body else None
        connection.request(method, path, payload, {"Content-Type": "application/json"})
        response = connection.getresponse()
        if response.status == 404:
            return None
        if response.status >= 400:
            raise BackupError(f"Docker: {response.read().decode(errors='replace').strip()}")
        if "json" in response.getheader("Content-Type", ""):
            return json.load(response)
        tail = b""
        while piece := response.read(65536):
            tail = (tail + piece)[-300:]
        return tail
    except (OSError, http.client.HTTPException) as error:
        raise BackupError(f"Docker does not respond to {path}: {error}") from error
    finally:
        connection.close()
