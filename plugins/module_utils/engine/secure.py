# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Open HTTPS connections to an address, for a host name that need not resolve to it.

Callers write a target as `https://ADDRESS`, with `:PORT` unless it is 443. They give the host name
and the trusted CA once for all targets.
"""

from __future__ import annotations

import http.client
import ssl
from collections.abc import Mapping
from typing import Any

SCHEME = "https://"
PORT = 443
# The option `edge` of the probe and the smoke test: the stack's route through the edge.
OPTIONS: dict[str, Any] = {
    "addresses": {"type": "list", "elements": "str", "default": []},
    "host": {"type": "str", "required": True},
    "ca": {"type": "str"},
    "verify": {"type": "bool", "default": True},
    "cookie": {"type": "str", "no_log": True},
}

PARTIAL_CHAIN = 0x80000  # OpenSSL's X509_V_FLAG_PARTIAL_CHAIN, which Python names from 3.10 on


def client_context(ca: str, public: bool = False, verify: bool = True) -> ssl.SSLContext:
    """Return a context that trusts the PEM text `ca`, and with `public` this host's CAs too."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    if ca:
        context.load_verify_locations(cadata=ca)
    if public:
        context.load_default_certs()
    # Verify as clients do: a certificate from a company's CA may have no root in its chain,
    # and may not conform to RFC 5280. Python's defaults differ between versions.
    context.verify_flags |= PARTIAL_CHAIN
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    if not verify:
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
    return context


class SecureConnection(http.client.HTTPConnection):
    """A TLS connection to `address` that requests the certificate of `host`."""

    default_port = PORT

    def __init__(self, address: str, host: str, context: ssl.SSLContext, timeout: float) -> None:
        super().__init__(address, timeout=timeout)
        self._name, self._context = host, context

    def connect(self) -> None:
        """Connect. Raises ssl.SSLError, an OSError, for a certificate that clients reject."""
        super().connect()
        self.sock = self._context.wrap_socket(self.sock, server_hostname=self._name)


class Ways:
    """Opens connections to the nodes' published `port` (0 means none), or to the edge for targets
    that begin with SCHEME."""

    def __init__(self, port: int, edge: Mapping[str, Any] | None) -> None:
        self._port, self._edge = port, edge or {}
        if edge:
            # Without a private CA, the edge has a publicly trusted certificate.
            ca, verify = edge.get("ca") or "", edge.get("verify", True)
            self._context = client_context(ca, public=not ca, verify=verify)

    def nodes(self, addresses: list[str]) -> list[str]:
        """Return all targets: the nodes' addresses if there is a port, and the edge's."""
        mesh = addresses if self._port else []
        return [*mesh, *(SCHEME + one for one in self._edge.get("addresses") or ())]

    def connect(self, node: str, timeout: float) -> http.client.HTTPConnection:
        """Return a connection to a target, which opens with its first request."""
        if not node.startswith(SCHEME):
            return http.client.HTTPConnection(node, self._port, timeout=timeout)
        address = node.removeprefix(SCHEME)
        return SecureConnection(address, self._edge["host"], self._context, timeout)

    def headers(self, node: str) -> dict[str, str]:
        """Return the extra headers that a request to this target needs."""
        if not node.startswith(SCHEME):
            return {}
        cookie = self._edge.get("cookie")
        return {"Host": self._edge["host"], **({"Cookie": cookie} if cookie else {})}
