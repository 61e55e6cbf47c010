# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Connections by HTTPS to an address, for a name that need not lead there.

Who asks says `https://ADDRESS` (and `:PORT` if it is not 443) instead of an address, and once for
all of them which name is typed and which authority the visitors trust.
"""

from __future__ import annotations

import http.client
import ssl
from collections.abc import Mapping
from typing import Any

SCHEME = "https://"
PORT = 443
# The option of whatever asks: what the stack `edge` leads to the stack.
OPTIONS: dict[str, Any] = {
    "addresses": {"type": "list", "elements": "str", "default": []},
    "host": {"type": "str", "required": True},
    "ca": {"type": "str"},
    "verify": {"type": "bool", "default": True},
}

PARTIAL_CHAIN = 0x80000  # OpenSSL's X509_V_FLAG_PARTIAL_CHAIN, which Python names from 3.10 on


class SecureConnection(http.client.HTTPConnection):
    """Speaks TLS for `host` with whoever answers at an address."""

    default_port = PORT

    def __init__(self, address: str, host: str, context: ssl.SSLContext, timeout: float) -> None:
        super().__init__(address, timeout=timeout)
        self._name, self._context = host, context

    def connect(self) -> None:
        """Raises ssl.SSLError, an OSError, for a certificate that a visitor would refuse."""
        super().connect()
        self.sock = self._context.wrap_socket(self.sock, server_hostname=self._name)


class Ways:
    """Opens connections to a port of nodes (0: none), and to the edge where a name begins with
    SCHEME."""

    def __init__(self, port: int, edge: Mapping[str, Any] | None) -> None:
        self._port, self._edge = port, edge or {}
        if edge:
            # Without an authority of its own the edge has a certificate that everybody trusts.
            self._context = ssl.create_default_context(cadata=edge.get("ca") or None)
            # As visitors do: what the company's own CA signed may have no root behind it, and may
            # lack what RFC 5280 wants. Python's defaults differ from version to version.
            self._context.verify_flags |= PARTIAL_CHAIN
            self._context.verify_flags &= ~ssl.VERIFY_X509_STRICT
            if not edge.get("verify", True):
                self._context.check_hostname = False
                self._context.verify_mode = ssl.CERT_NONE

    def nodes(self, addresses: list[str]) -> list[str]:
        """All that is to be asked."""
        mesh = addresses if self._port else []
        return [*mesh, *(SCHEME + one for one in self._edge.get("addresses") or ())]

    def connect(self, node: str, timeout: float) -> http.client.HTTPConnection:
        """Opened by its first request."""
        if not node.startswith(SCHEME):
            return http.client.HTTPConnection(node, self._port, timeout=timeout)
        address = node.removeprefix(SCHEME)
        return SecureConnection(address, self._edge["host"], self._context, timeout)

    def headers(self, node: str) -> dict[str, str]:
        """What a request to it has to say beside its own headers."""
        return {"Host": self._edge["host"]} if node.startswith(SCHEME) else {}
