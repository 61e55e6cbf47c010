"""A 400 for plain HTTP on a port for TLS is not blamed on the allowed hosts."""

import socket
import ssl
import subprocess
import threading
from dataclasses import replace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import (
    route_requests,
    route_sockets,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.edge.observer import Observer
from ansible_collections.monsterstack.swarm.plugins.module_utils.edge.route_site import Site
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout import route_verdict
from tests.unit.edge.test_route_check import OK, RESPONSES, ROUTE

NGINX = "<html>\r\n<head><title>400 The plain HTTP request was sent to HTTPS port</title></head>"
BODIES = {NGINX: True, "Client sent an HTTP request to an HTTPS server.": True, "Bad Host": False}


@pytest.mark.parametrize(("body", "wants_tls"), BODIES.items(), ids=["nginx", "Go", "another"])
def test_the_remedy_follows_the_body(body, wants_tls):
    client = route_requests.Client(None, None)

    def send(url, headers):
        own, server = socket.socketpair()
        with server:
            server.sendall(
                f"HTTP/1.1 400 Bad\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode()
            )
            return client._exchange(own, url, headers, is_grpc=False)

    result = route_requests._followed(send, client._inspected, ROUTE, [ROUTE], OK)
    for seen in (result, replace(result, host_remedy="Set ALLOWED_HOSTS.")):
        message = route_verdict.judged(seen, worked=False, changed=True).message
        assert ("expects TLS" in message, "ALLOWED_HOSTS" in message) == (wants_tls, not wants_tls)


@pytest.mark.parametrize(("has_tls", "words"), [(True, "Turn TLS off"), (False, "FastCGI")])
def test_a_port_that_drops_plain_requests_gets_the_remedy_for_its_protocol(
    tmp_path, monkeypatch, has_tls, words
):
    pem, context = tmp_path / "pem", ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    command = ["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=web"]
    subprocess.run([*command, "-keyout", pem, "-out", pem], check=True, capture_output=True)
    context.load_cert_chain(pem)

    def serve():
        plain = server.accept()[0]
        with context.wrap_socket(plain, server_side=True) if has_tls else plain as connection:
            connection.recv(4096)
            connection.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n" * has_tls)

    observer = Observer(None, None)
    monkeypatch.setattr(observer, "_through", lambda *_: RESPONSES[502])
    monkeypatch.setattr(observer.entrance, "pid", lambda: 1)
    monkeypatch.setattr(route_requests.inside, "enter", lambda _pid: None)
    monkeypatch.setattr(route_sockets, "sockets_of", lambda *_: [(ROUTE.port, "0.0.0.0")])
    with socket.create_server(("127.0.0.1", 0)) as server:
        threading.Thread(target=serve, daemon=True).start()
        route = replace(ROUTE, backend=f"http://127.0.0.1:{server.getsockname()[1]}")
        result = observer._request(Site([route], [("127.0.0.1", 443)]), route)
    result = route_verdict.judged(route_sockets.explained(None, result, route, []), False, True)
    assert (result.effect, words in result.message) == ("fails_release", True)
    assert "0.0.0.0" not in result.message
