# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""When the certificates of the swarm and its registries are due, for the doctor and the watch."""

from __future__ import annotations

import glob
import socket
import ssl
from pathlib import Path

from ..edge import served_certificates
from ..engine.client import epoch
from ..engine.secure import PARTIAL_CHAIN
from ..hosts.node_certificate import parse_certificate
from ..model.api import Api


def is_node_late(left: float, lifetime: float) -> bool:
    """Swarm renews a node's certificate between half and four fifths of its lifetime."""
    return left < 0.15 * lifetime


def is_swarm_ca_late(left: float) -> bool:
    return left < 90 * served_certificates.DAY


def is_registry_late(registry: Api, now: float) -> bool:
    """`registry` is from `read_registry_certificates`."""
    dates = {"not_before": None, **registry}
    return bool(registry["not_after"]) and served_certificates.is_late(dates, now)


def is_registry_ca_late(registry: Api, now: float) -> bool:
    end = registry.get("ca_not_after") or ""
    return bool(end) and epoch(end) - now < served_certificates.NOTICE


def is_in_registry(image: str, registry: str) -> bool:
    return image.partition("/")[0].removesuffix(":443") == registry.removesuffix(":443")


def read_registry_certificates() -> dict[str, dict[str, str | None]]:
    """Return the certificate expiry of each registry with a CA in /etc/docker/certs.d."""
    found: dict[str, dict[str, str | None]] = {}
    for path in glob.glob("/etc/docker/certs.d/*/ca.crt"):
        name = Path(path).parent.name
        registry, _colon, port = name.partition(":")
        try:
            context = ssl.create_default_context(cafile=path)
            # Docker takes a CA too whose constraints are not marked as critical.
            context.verify_flags &= ~ssl.VERIFY_X509_STRICT
            context.verify_flags |= PARTIAL_CHAIN  # It also accepts an intermediate CA.
            with (
                socket.create_connection((registry, int(port or 443)), timeout=5) as plain,
                context.wrap_socket(plain, server_hostname=registry) as secure,
            ):
                der = secure.getpeercert(binary_form=True) or b""
            served = parse_certificate(ssl.DER_cert_to_PEM_cert(der))
            authority = parse_certificate(Path(path).read_text("utf-8", "replace"))
            found[name] = {
                "not_before": served["not_before"],
                "not_after": served["not_after"],
                "ca_not_after": authority["not_after"],
                "error": None,
            }
        except (OSError, ValueError) as error:
            found[name] = {"not_after": None, "error": str(error)}
    return found
