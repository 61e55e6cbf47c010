"""A release's tag is a copy of a manifest, or else a push."""

import ssl
from http.server import BaseHTTPRequestHandler, HTTPServer
from threading import Thread

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import commands
from ansible_collections.monsterstack.swarm.plugins.module_utils.images import lookup
from ansible_collections.monsterstack.swarm.plugins.module_utils.images.pushing import (
    MANIFEST_TYPES,
    Pusher,
)
from tests.unit.real_registry import Keys

MANIFEST = (MANIFEST_TYPES[3], b'{"manifests":  []}')


class Registry(BaseHTTPRequestHandler):
    """Has `server.manifests` by path, for the login ann:pw."""

    def do_GET(self):
        self.server.has_login = self.headers["Authorization"] == "Basic YW5uOnB3"
        kind, body = self.server.manifests[self.path]
        self.send_response(200 if self.server.has_login else 401)
        self.send_header("Content-Type", kind)
        self.end_headers()
        self.wfile.write(body)

    def do_PUT(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        self.server.manifests[self.path] = (self.headers["Content-Type"], body)
        self.send_response(201)
        self.end_headers()

    def log_message(self, *_args):
        """Print nothing."""


@pytest.mark.parametrize(
    ("password", "authority", "is_copied"),
    [("pw", "own", True), ("wrong", "own", False), ("pw", "other", False), ("pw", "", False)],
    ids=["its CA and login", "a rejected login", "another CA", "no CA"],
)
def test_only_a_trusted_registry_gets_the_login_and_spares_the_push(
    tmp_path, monkeypatch, password, authority, is_copied
):
    keys, ran = {}, []
    for name in ("own", "other"):
        (tmp_path / name).mkdir()
        keys[name] = Keys(tmp_path / name)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(keys["own"].certificate, keys["own"].key)
    monkeypatch.setattr(lookup, "CERTIFICATES", tmp_path)
    monkeypatch.setattr(commands, "run", lambda words: ran.append(words[1]) or (0, "", ""))
    with HTTPServer(("127.0.0.1", 0), Registry) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        server.manifests, server.has_login = {"/v2/shop/web/manifests/src-1": MANIFEST}, False
        Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        address = f"127.0.0.1:{server.server_port}"
        if authority:
            (tmp_path / address).mkdir()
            (tmp_path / address / "ca.crt").symlink_to(keys[authority].certificate)
        pusher = Pusher(None, {"address": address, "username": "ann", "password": password})
        pusher.push_tag(f"{address}/shop/web:2", f"{address}/shop/web:src-1")
        server.shutdown()
    assert server.manifests.get("/v2/shop/web/manifests/2") == (MANIFEST if is_copied else None)
    assert (ran, server.has_login) == (["tag"] if is_copied else ["tag", "push"], is_copied)
