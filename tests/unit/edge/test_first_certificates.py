"""The wait for ACME ends with the certificate, with the CA's refusal, or at its time limit."""

import datetime
import socketserver
import ssl
import struct
import threading
import time
from contextlib import suppress

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import (
    certificates,
    first_certificates,
)

SHOP, BLOG = "shop.example.com", "blog.example.com"
REFUSAL = f"{BLOG}: no certificate: NXDOMAIN\n"


class Manager:
    """One node with a proxy, and a task of the service acme that has written `log`."""

    def __init__(self, log=""):
        self.log = log.encode()

    def get(self, path, filters=None):
        if path == "/nodes":
            return [{"ID": "n", "Status": {"Addr": "127.0.0.1"}}]
        return [{"ID": filters["service"][0], "NodeID": "n", "Status": {"State": "running"}}]

    def raw(self, _method, path, _query, **_limits):
        assert path == "/tasks/edge_acme/logs"
        return struct.pack(">BxxxL", 1, len(self.log)) + self.log


@pytest.fixture
def port(tmp_path):
    """A proxy that has the certificate for SHOP after the first look at it."""
    now, contexts = datetime.datetime.now(datetime.UTC), []
    for name in (certificates.NO_NAME, certificates.NO_NAME, SHOP):
        pair = certificates.issue(certificates.make_ca("CA", now), [name], now)
        (tmp_path / "pair.pem").write_text(pair.certificate + pair.key)
        contexts.append(ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER))
        contexts[-1].load_cert_chain(tmp_path / "pair.pem")

    def handshake(connection, *_rest):
        context = contexts.pop(0) if len(contexts) > 1 else contexts[0]
        with suppress(OSError):
            context.wrap_socket(connection, server_side=True).close()

    with socketserver.TCPServer(("127.0.0.1", 0), handshake) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server.server_address[1]
        server.shutdown()


def test_the_wait_ends_once_each_name_is_served_or_rejected_by_the_ca(port):
    started = time.monotonic()
    assert first_certificates.wait(Manager(REFUSAL), [SHOP, BLOG], 60, port) == {BLOG: "NXDOMAIN"}
    assert time.monotonic() - started < 30


def test_an_order_without_a_result_ends_at_the_time_limit(port):
    assert first_certificates.wait(Manager(), [BLOG], 0.2, port) == {BLOG: ""}
