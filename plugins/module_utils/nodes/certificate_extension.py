# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Extend a node's expired certificate with the swarm's own CA, while Swarm cannot run.

Docker accepts an expired certificate only with --force-new-cluster, which fails under autolock and
discards the other managers' logs. An extension changes nothing but the dates, so the node keeps its
ID and key. The start moves too: late in a certificate's life, an engine that reaches no leader
tries to renew it in a loop without a pause.
"""

from __future__ import annotations

import shutil
import ssl
import tempfile
import time
from collections.abc import Sequence
from pathlib import Path

from ..engine import commands, private_files
from ..engine.client import epoch
from ..hosts.node_certificate import parse_certificate
from . import raft_log

CERTIFICATE = "certificates/swarm-node.crt"
ROOT = "certificates/swarm-root-ca.crt"
BACKDATE = 3600  # as swarmkit does, for clocks that are behind
_SEQUENCE, _BIT_STRING, _UTC_TIME, _GENERALIZED_TIME = 0x30, 0x03, 0x17, 0x18
_VALIDITY = 4  # its position in TBSCertificate (RFC 5280, 4.1)


class ExtensionError(Exception):
    """A certificate cannot be extended."""


def end_of(pem: str) -> float:
    """Return when a certificate expires, in seconds since 1970."""
    return epoch(parse_certificate(pem)["not_after"] or "")


def extend(swarm: Path, pem: str, now: float, unlock_keys: Sequence[str] = ()) -> str:
    """Return the certificate valid from `now`, signed by the CA in a manager's folder `swarm`."""
    if not shutil.which("openssl"):
        raise ExtensionError("the manager has no openssl. Install that package there.")
    if end_of((swarm / ROOT).read_text("ascii")) < now:
        raise ExtensionError("the swarm's CA has expired too. Check the manager's clock.")
    if not _is_trusted(swarm, pem):
        raise ExtensionError(
            "the swarm's CA did not issue it. Take the node out of the inventory until the "
            "others run again, then replace it: docs/nodes.md."
        )
    if not (keys := raft_log.log_keys(swarm, unlock_keys)):
        raise ExtensionError(
            "the manager is locked, and no unlock key here fits. Put the key into the credentials "
            "folder as swarm_unlock_key, or set that variable: docs/autolock.md."
        )
    leaf, footer, chain = pem.strip().partition(ssl.PEM_FOOTER)
    body, algorithm, _signature = _children(ssl.PEM_cert_to_DER_cert(leaf + footer))
    lifetime = end_of(pem) - epoch(parse_certificate(pem)["not_before"] or "")
    body = _with_dates(body, now - BACKDATE, now - BACKDATE + lifetime)
    for key in raft_log.ca_keys(swarm, keys):
        # Docker's own CA uses SHA-256. One that the user gave may have a larger key.
        for digest in ("-sha256", "-sha384", "-sha512"):
            signature = _element(_BIT_STRING, b"\0" + _sign(body, key, digest))
            signed = ssl.DER_cert_to_PEM_cert(_element(_SEQUENCE, body + algorithm + signature))
            if _is_trusted(swarm, extended := f"{signed.strip()}{chain}\n"):
                return extended
    raise ExtensionError(
        "the manager's Raft log has no key of its CA. If the swarm has an external CA, issue "
        f"swarm/{CERTIFICATE} in Docker's data folder with that. Otherwise list another manager "
        "first in the inventory."
    )


def install(swarm: Path, pem: str) -> None:
    """Replace a stopped node's certificate, and keep the old one beside it."""
    file = swarm / CERTIFICATE
    day = time.strftime("%Y%m%d", time.gmtime(end_of(file.read_text("ascii"))))
    shutil.copy2(file, f"{file}.expired-{day}")
    private_files.rewrite(file, pem)


def extend_restored(swarm: Path) -> None:
    """Extend the certificate of an unpacked state, unless it outlasts the restore."""
    file = swarm / CERTIFICATE
    if file.exists() and end_of(pem := file.read_text("ascii")) < time.time() + 3600:
        install(swarm, extend(swarm, pem, time.time()))


def _is_trusted(swarm: Path, pem: str) -> bool:
    """Return whether the swarm's CA issued the first certificate, whatever its dates."""
    if not pem.startswith(f"{ssl.PEM_HEADER}\n"):
        return False  # OpenSSL would skip the text, and verify another certificate
    with tempfile.NamedTemporaryFile("w", encoding="utf-8") as file:
        file.write(pem)
        file.flush()
        trust = ["-trusted", str(swarm / ROOT), "-untrusted", file.name]
        leaf = "".join(pem.partition(ssl.PEM_FOOTER)[:2])
        return commands.run(["openssl", "verify", "-no_check_time", *trust], leaf)[0] == 0


def _sign(body: bytes, key: str, digest: str) -> bytes:
    """Return the signature. The key goes through a pipe, so that it reaches no disk."""
    with tempfile.NamedTemporaryFile() as file:
        file.write(body)
        file.flush()
        command = ["openssl", "dgst", digest, "-hex", "-sign", "/dev/stdin", file.name]
        code, output, problem = commands.run(command, key)
    if code:
        raise ExtensionError(f"openssl cannot sign it: {problem.strip()}")
    return bytes.fromhex(output.split()[-1])


def _with_dates(body: bytes, start: float, end: float) -> bytes:
    parts = _children(body)
    parts[_VALIDITY] = _element(_SEQUENCE, _date(start) + _date(end))
    return _element(_SEQUENCE, b"".join(parts))


def _date(seconds: float) -> bytes:
    date = time.gmtime(seconds)
    tag, year = (_UTC_TIME, "%y") if date.tm_year < 2050 else (_GENERALIZED_TIME, "%Y")
    return _element(tag, time.strftime(f"{year}%m%d%H%M%SZ", date).encode())


def _children(sequence: bytes) -> list[bytes]:
    """Split a DER sequence into its encoded elements."""
    at, end = _content(sequence, 0)
    found = []
    while at < end:
        found.append(sequence[at : _content(sequence, at)[1]])
        at += len(found[-1])
    return found


def _content(der: bytes, at: int) -> tuple[int, int]:
    """Return where the content of the element at this offset starts and ends."""
    size = der[at + 1]
    if size < 0x80:
        return at + 2, at + 2 + size
    start = at + 2 + size - 0x80
    return start, start + int.from_bytes(der[at + 2 : start], "big")


def _element(tag: int, content: bytes) -> bytes:
    if (size := len(content)) < 0x80:
        return bytes([tag, size]) + content
    length = size.to_bytes((size.bit_length() + 7) // 8, "big")
    return bytes([tag, 0x80 + len(length)]) + length + content
