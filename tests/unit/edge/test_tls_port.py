"""A 400 for plain HTTP on a port for TLS is not blamed on the allowed hosts."""

import socket
from dataclasses import replace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import route_requests
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout import route_verdict
from tests.unit.edge.test_route_check import OK, ROUTE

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
