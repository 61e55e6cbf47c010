"""Certificates for etcd, whose peer protocol has no passwords.

Every container derives the same CA from the cluster's key, and signs its own certificate at its
start. So no certificate is distributed or renewed.
"""

from __future__ import annotations

import socket
import ssl

from .settings import derived_secret
from .system import ETCD_TASKS, RUNTIME, run

CA = RUNTIME / "ca.pem"
CERTIFICATE = RUNTIME / "task.pem"
KEY = RUNTIME / "task.key"
# What precedes the 32 bytes of an Ed25519 key in PKCS #8 (RFC 8410).
_KEY_HEADER = "302e020100300506032b657004220420"


def issue(address: str) -> None:
    ca_key = RUNTIME / "ca.der"
    ca_key.write_bytes(bytes.fromhex(_KEY_HEADER + derived_secret("etcd")))
    request = ("openssl", "req", "-x509", "-not_before", "20200101000000Z", "-days", "36500")
    run(
        *(*request, "-subj", "/CN=postgres", "-key", ca_key, "-out", CA),
        *("-addext", "keyUsage=critical,keyCertSign"),
    )
    names = f"IP:{address},IP:127.0.0.1,DNS:{socket.gethostname()},DNS:{ETCD_TASKS}"
    run(
        *(*request, "-subj", "/O=task", "-CA", CA, "-CAkey", ca_key, "-out", CERTIFICATE),
        *("-newkey", "ed25519", "-noenc", "-keyout", KEY),
        *("-addext", f"subjectAltName={names}", "-addext", "basicConstraints=CA:FALSE"),
    )


def client_context() -> ssl.SSLContext:
    context = ssl.create_default_context(cafile=CA)
    context.load_cert_chain(CERTIFICATE, KEY)
    return context
