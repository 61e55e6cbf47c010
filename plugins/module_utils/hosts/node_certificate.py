# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read a Swarm node's certificate with the standard library alone."""

from __future__ import annotations

import binascii


def parse_certificate(pem: str) -> dict[str, str | None]:
    """Parse a node certificate into {node_id, role, cluster_id, not_before, not_after}.

    swarmkit writes CN = node id, OU = swarm-manager or swarm-worker, O = cluster id (its ca
    package). This is the only place where a worker can read its cluster's id. Missing parts are
    None; the times are ISO 8601 in UTC.
    """
    body = pem.partition("-----BEGIN CERTIFICATE-----")[2].partition("-----END")[0]
    try:
        der = binascii.a2b_base64(body)
    except binascii.Error:
        der = b""
    not_before, not_after, end = _validity(der)
    unit = _name_part(der, b"\x06\x03\x55\x04\x0b", end)
    return {
        "node_id": _name_part(der, b"\x06\x03\x55\x04\x03", end),
        "role": unit.removeprefix("swarm-") if unit else None,
        "cluster_id": _name_part(der, b"\x06\x03\x55\x04\x0a", end),
        "not_before": not_before,
        "not_after": not_after,
    }


def _validity(der: bytes) -> tuple[str | None, str | None, int]:
    # Validity is SEQUENCE { notBefore, notAfter }: two UTCTimes (23) or GeneralizedTimes (24) in a
    # row. The issuer stands before it, the subject behind it.
    for start in range(len(der) - 32):
        if der[start] not in (0x17, 0x18) or der[start + 1] not in (13, 15):
            continue
        second = start + 2 + der[start + 1]
        if second + 1 < len(der) and der[second] in (0x17, 0x18) and der[second + 1] in (13, 15):
            end = second + 2 + der[second + 1]
            return _time(der[start + 2 : second - 1]), _time(der[second + 2 : end - 1]), end
    return None, None, len(der)


def _time(value: bytes) -> str:
    digits = value.decode("ascii", "replace")
    digits = digits if len(digits) == 14 else "20" + digits
    date = f"{digits[0:4]}-{digits[4:6]}-{digits[6:8]}"
    return f"{date}T{digits[8:10]}:{digits[10:12]}:{digits[12:14]}Z"


def _name_part(der: bytes, oid: bytes, start: int) -> str | None:
    at = der.find(oid, start)
    if at < 0:
        return None
    value = at + len(oid)
    return der[value + 2 : value + 2 + der[value + 1]].decode("utf-8", "replace")
