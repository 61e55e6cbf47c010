# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The hourly program that tells the node exporter about pending patches and expiry dates."""

from __future__ import annotations

import socket
import ssl
import time
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path

from ..engine import private_files
from . import patches
from .node_certificate import parse_certificate
from .system import read

METRICS = "var/local/swarm-node.prom"


def served_certificate(address: str) -> str:
    """Return a registry's certificate as PEM, even an expired one, or "" if it does not respond."""
    host, _colon, port = address.partition(":")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    try:
        with (
            socket.create_connection((host, int(port or 443)), timeout=5) as plain,
            context.wrap_socket(plain, server_hostname=host) as secure,
        ):
            return ssl.DER_cert_to_PEM_cert(secure.getpeercert(binary_form=True) or b"")
    except (OSError, ValueError):
        return ""


def registry_samples(root: Path) -> Iterator[str]:
    """Yield the dates of each responding registry for which the engine has a CA."""
    for path in root.glob("etc/docker/certs.d/*/ca.crt"):
        address = path.parent.name
        if not (pem := served_certificate(address)):
            continue
        served = parse_certificate(pem)
        dates = {
            "certificate_start": served["not_before"],
            "certificate_expiry": served["not_after"],
            "ca_expiry": parse_certificate(read(path) or "")["not_after"],
        }
        for name, date in dates.items():
            if date:
                seconds = int(datetime.strptime(date, "%Y-%m-%dT%H:%M:%S%z").timestamp())
                yield f'swarm_registry_{name}_timestamp_seconds{{registry="{address}"}} {seconds}'


def samples(root: Path) -> Iterator[str]:
    yield f"swarm_host_checked_timestamp_seconds {time.time():.0f}"
    yield f"swarm_host_reboot_required {int(bool(patches.reboot_reason(root)))}"
    yield from registry_samples(root)
    try:
        yield f"swarm_host_security_updates {len(patches.host_manager().pending().security)}"
    except patches.PackageError:
        return  # the doctor reports the reason


def write(root: Path) -> None:
    """Replace the file in one step, so that the exporter never reads half of it."""
    path = root / METRICS
    path.parent.mkdir(parents=True, exist_ok=True)
    text = "".join(f"{line}\n" for line in sorted(samples(root)))
    private_files.write(path, text, private_files.PUBLIC)


if __name__ == "__main__":
    write(Path("/"))
