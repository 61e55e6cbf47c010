"""Requests to the Docker Engine."""

from __future__ import annotations

import http.client
import json
import re
import socket
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any
from urllib.parse import urlencode

from .system import ROOT, BackupError, Json

SOCKET = ROOT / "var/run/docker.sock"
STACK, SERVICE = "com.docker.stack.namespace", "com.docker.swarm.service.name"


class ExitError(BackupError):
    """A command in a container has failed. `code` is None if the engine has no exit code."""

    def __init__(self, text: str, code: int | None) -> None:
        super().__init__(f"{text} (exit code {code})")
        self.code = code


class Connection(http.client.HTTPConnection):
    """To the engine's socket."""

    def connect(self) -> None:
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(self.timeout)
        self.sock.connect(str(SOCKET))


def docker(
    method: str, path: str, body: Json | None = None, seconds: float = 120, kept: int = 300
) -> Any:
    """The engine's response: parsed JSON, the last `kept` bytes of a stream, or None for 404."""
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
            tail = (tail + piece)[-kept:]
        return tail
    except (OSError, http.client.HTTPException) as error:
        raise BackupError(f"Docker does not respond to {path}: {error}") from error
    finally:
        connection.close()


def archive(container: str, path: str) -> http.client.HTTPResponse | None:
    """Return the tar stream of a path in a container, or None if it has no such path."""
    connection = Connection("localhost", timeout=600)
    try:
        target = f"/containers/{container}/archive?{urlencode({'path': path})}"
        connection.request("GET", target, headers={"Connection": "close"})
        response = connection.getresponse()
        if response.status < 400:
            return response
        message = response.read().decode(errors="replace").strip()
    except (OSError, http.client.HTTPException) as error:
        raise BackupError(f"Docker does not send {path}: {error}") from error
    if response.status == 404 and "No such container" not in message:
        return None
    raise BackupError(f"Docker: {message}")


def stream(
    container: str,
    command: Sequence[str],
    variables: Mapping[str, str],
    seconds: float,
    note: Callable[[str], None] = lambda _execution: None,
) -> Iterator[bytes]:
    """Yield a command's output. Raises BackupError if it fails, or is silent for `seconds`.

    `note` gets the engine's ID of the command before it starts.
    """
    environment = [f"{name}={value}" for name, value in variables.items()]
    body = {"Cmd": command, "Env": environment, "AttachStdout": True, "AttachStderr": True}
    if not (made := docker("POST", f"/containers/{container}/exec", body)):
        raise BackupError("its container has just exited.")
    note(str(made["Id"]))
    connection, errors, path = Connection("localhost", timeout=seconds), b"", f"/exec/{made['Id']}"
    try:
        connection.request("POST", f"{path}/start", "{}", {"Content-Type": "application/json"})
        response = connection.getresponse()
        if response.status >= 400:
            raise BackupError(f"Docker: {response.read().decode(errors='replace').strip()}")
        # A frame's header has the number of its stream first, and its length last.
        while header := response.read(8):
            piece = response.read(int.from_bytes(header[4:], "big"))
            if header[0] == 1:
                yield piece
            else:
                errors = (errors + piece)[-4096:]
    except (OSError, http.client.HTTPException) as error:
        raise BackupError(f"the command's output broke off: {error}") from error
    finally:
        connection.close()
    end = time.monotonic() + 30
    while (state := docker("GET", f"{path}/json") or {}).get("Running") and time.monotonic() < end:
        time.sleep(0.1)
    if state.get("Running") or state.get("ExitCode") != 0:
        # MariaDB's client prints the failed statement, with its data, before the error.
        lines = errors.decode(errors="replace").strip().splitlines()
        named = [line for line in lines if re.match(r"(\S+\s)?(error|ERROR|Failed)", line)] or lines
        raise ExitError(" ".join(named[-2:])[:400], state.get("ExitCode"))


def output_of(
    container: str, command: Sequence[str], variables: Mapping[str, str], seconds: float = 300
) -> str:
    """Return a command's short output, without the last line breaks."""
    output = b"".join(stream(container, command, variables, seconds))
    return output.decode(errors="replace").rstrip("\n")
