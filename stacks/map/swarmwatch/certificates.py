"""When certificates expire: the Swarm's CA, and what the edge shows for each routed name."""

from __future__ import annotations

import socket
import ssl
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from cryptography import x509

from .model import Cluster

PROXY = "edge_proxy"
HANDSHAKE_SECONDS = 2.0


@dataclass(frozen=True)
class Shown:
    """What one node of the edge shows for one name: (not before, not after), or None."""

    host: str
    node: str
    validity: tuple[float, float] | None


def ca_expiry(cluster: Cluster) -> float | None:
    """The earliest end of a root that a live node trusts; during a rotation there are two."""
    roots = {node.trust_root for node in cluster.nodes.values() if node.up and node.trust_root}
    try:
        found = [one for pem in roots for one in x509.load_pem_x509_certificates(pem.encode())]
    except ValueError:
        return None
    return min((one.not_valid_after_utc.timestamp() for one in found), default=None)


def targets(cluster: Cluster) -> list[tuple[str, str, str]]:
    """(routed name, node name, node address) for each node with a running proxy."""
    hosts = sorted({host for service in cluster.services.values() for host in service.hosts})
    edge = {
        cluster.nodes[task.node].name: cluster.nodes[task.node].address
        for task in cluster.tasks
        if cluster.services[task.service].name == PROXY and cluster.runs(task)
    }
    return [(host, node, address) for host in hosts for node, address in sorted(edge.items())]


def probe(wanted: list[tuple[str, str, str]], port: int) -> list[Shown]:
    """One handshake for each of `targets`."""
    with ThreadPoolExecutor(max_workers=4) as pool:
        return list(pool.map(lambda t: Shown(t[0], t[1], _validity(t[0], t[2], port)), wanted))


def _validity(host: str, address: str, port: int) -> tuple[float, float] | None:
    # Nothing is sent, and an expired certificate has to be read too: no verification.
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    try:
        with (
            socket.create_connection((address, port), timeout=HANDSHAKE_SECONDS) as plain,
            context.wrap_socket(plain, server_hostname=host) as secure,
        ):
            shown = x509.load_der_x509_certificate(secure.getpeercert(binary_form=True) or b"")
    except (OSError, ValueError):
        return None
    return shown.not_valid_before_utc.timestamp(), shown.not_valid_after_utc.timestamp()
