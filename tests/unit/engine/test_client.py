"""The client of the engine's socket, against a small server on a socket of its own."""

import json
import socketserver
import threading
import time
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import Any, ClassVar

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import (
    Engine,
    EngineError,
    short_name,
)


class Handler(BaseHTTPRequestHandler):
    """Answers /_ping, /v…/echo with what was asked, and everything else with an engine's 404."""

    version = "1.41"
    least = "1.24"
    dropped: ClassVar[list[str]] = []

    def answer(self, status: int, body: bytes) -> None:
        self.send_response(status)
        self.send_header("Api-Version", self.version)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        if body:
            self.wfile.write(body)

    def do_GET(self) -> None:
        if self.path == "/_ping":
            self.answer(200, b"OK")
        elif self.path == "/version":
            self.answer(200, json.dumps({"MinAPIVersion": self.least}).encode())
        elif "/echo" in self.path:
            self.answer(200, json.dumps({"path": self.path}).encode())
        else:
            self.answer(404, b'{"message": "no such thing"}')

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length") or 0))
        if "/written" in self.path and self.dropped:
            self.answer(500, json.dumps({"message": self.dropped.pop()}).encode())
        else:
            self.answer(201, body if "/echo" in self.path else b"")

    def log_message(self, *_args: Any) -> None:
        """Keep the test's output clean."""

    def address_string(self) -> str:
        return "socket"


@pytest.fixture
def server(tmp_path: Path) -> Iterator[str]:
    path = str(tmp_path / "engine.sock")
    with socketserver.ThreadingUnixStreamServer(path, Handler) as listener:
        thread = threading.Thread(target=listener.serve_forever, args=(0.01,))
        thread.start()
        yield f"unix://{path}"
        listener.shutdown()
        thread.join()


def test_the_client_encodes_filters_and_json_bodies(server: str) -> None:
    engine = Engine(server)
    assert engine.get("/echo", filters={"a": ["b"]}) == {
        "path": "/v1.41/echo?filters=%7B%22a%22%3A+%5B%22b%22%5D%7D"
    }
    assert engine.post("/echo", {"x": 1}) == {"x": 1}
    assert engine.post("/quiet", {}) is None


def test_a_dropped_raft_proposal_is_retried(server: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """A manager that loses its leader returns this message (Docker Engine 26.1.5)."""
    monkeypatch.setattr(time, "sleep", lambda _seconds: None)
    said = "rpc error: code = Unknown desc = raft proposal dropped"
    monkeypatch.setattr(Handler, "dropped", [said, said])
    Engine(server).post("/written", {})
    assert Handler.dropped == []
    monkeypatch.setattr(Handler, "dropped", ["no", said])
    with pytest.raises(EngineError, match="no"):
        Engine(server).post("/written", {})


VERSIONS = {"older than ours": ("1.41", "/v1.41/"), "newer than ours": ("1.52", "/v1.45/")}


@pytest.mark.parametrize(("version", "prefix"), VERSIONS.values(), ids=VERSIONS)
def test_the_client_uses_the_lower_of_its_own_and_the_engine_api_version(
    server: str, monkeypatch: pytest.MonkeyPatch, version: str, prefix: str
) -> None:
    monkeypatch.setattr(Handler, "version", version)
    assert Engine(server).get("/echo")["path"].startswith(prefix)


@pytest.mark.parametrize("version", ["1.41", "1.52"])
@pytest.mark.parametrize("path", ["/services/abc", "/nodes/abc", "/swarm"])
def test_a_spec_is_written_with_the_engines_own_version(
    server: str, monkeypatch: pytest.MonkeyPatch, version: str, path: str
) -> None:
    """An older version would make the engine clear OomScoreAdj, swap limits and tmpfs options."""
    asked = []

    def written(handler: Handler) -> None:
        asked.append(handler.path)
        handler.rfile.read(int(handler.headers["Content-Length"]))
        handler.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n")

    monkeypatch.setattr(Handler, "version", version)
    monkeypatch.setattr(Handler, "do_POST", written)
    Engine(server).post(f"{path}/update", {}, version="7")
    assert asked == [f"/v{version}{path}/update?version=7"]


def test_an_engine_error_keeps_its_message_and_status(server: str) -> None:
    with pytest.raises(EngineError, match=r"^no such thing$") as caught:
        Engine(server).get("/services/x")
    assert caught.value.status == 404


def test_a_missing_socket_is_reported_as_an_unresponsive_engine(tmp_path: Path) -> None:
    with pytest.raises(EngineError, match=r"does not respond.*is it running") as caught:
        Engine(f"unix://{tmp_path}/none.sock").get("/info")
    assert caught.value.status == 0


def test_a_tcp_docker_host_is_rejected() -> None:
    with pytest.raises(EngineError, match="is not a local socket: use unix://"):
        Engine("tcp://198.18.0.11:2375")


def test_short_name_strips_only_the_prefix_of_its_own_stack() -> None:
    assert short_name("shop", "shop_web") == "web"
    assert short_name("shop", "other_web") == "other_web"


def test_an_engine_whose_minimum_api_version_is_too_new_is_rejected(
    server: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(Handler, "version", "1.60")
    monkeypatch.setattr(Handler, "least", "1.44")
    assert Engine(server).get("/echo")["path"] == "/v1.45/echo"
    monkeypatch.setattr(Handler, "least", "1.50")
    with pytest.raises(EngineError, match=r"speaks API 1\.50 and newer only"):
        Engine(server).get("/echo")
