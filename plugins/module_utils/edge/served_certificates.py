# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the certificates that the stack `edge` serves to clients, and check their expiry."""

from __future__ import annotations

import re
import socket
import ssl
from collections.abc import Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from ..engine.client import epoch
from ..engine.secure import PARTIAL_CHAIN, PORT
from ..hosts.node_certificate import parse_certificate

PROXY = "edge_proxy"  # the service that receives client traffic
ACME = "edge_acme"  # the service that orders certificates by ACME
PATIENCE = 2.0  # seconds for one handshake
MAX_PARALLEL = 16
DAY = 86400
# Renewal starts when a third of the lifetime is left. This limit marks it as overdue.
SPARE = 1 / 4
SPARE_MOST = 21 * DAY
# A certificate with a longer life is usually renewed by a person, who needs more notice.
LONG_LIFE = 180 * DAY
NOTICE = 60 * DAY


def proxies(status: Mapping[str, Any]) -> dict[str, str]:
    """Return {host name: address} of the nodes with a running proxy, from swarm_info's status."""
    # Sort by name, so that the result is stable.
    nodes = sorted(status["nodes"], key=lambda node: str(node["hostname"]))
    on = {t["node"] for t in status["tasks"] if t["service"] == PROXY and t["state"] == "running"}
    return {node["hostname"]: node["addr"] for node in nodes if node["id"] in on}


def own_address(listed: str) -> str:
    """Return this host's address, for the only live node. Swarm may list a former one."""
    try:
        with socket.socket(
            socket.AF_INET6 if ":" in listed else socket.AF_INET, socket.SOCK_DGRAM
        ) as one:
            one.connect((listed, PORT))  # this only chooses a source address, and sends nothing
            return str(one.getsockname()[0])
    except OSError:
        return listed


def shown(address: str, host: str, port: int = PORT) -> dict[str, str | None]:
    """Return {not_before, not_after, error} of the certificate for `host` at an address.

    The times are ISO 8601 in UTC, and None where there was no certificate. `error` says why a
    browser would refuse it, whoever signed it.
    """
    found: dict[str, str | None] = {"not_before": None, "not_after": None, "error": None}
    host = host.replace("*", "any-name", 1)  # a wildcard is not a valid host name
    blind = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    blind.check_hostname, blind.verify_mode = False, ssl.CERT_NONE
    try:
        pem = ssl.DER_cert_to_PEM_cert(_certificate(blind, address, host, port))
        read = parse_certificate(pem)
        found |= {key: read[key] for key in ("not_before", "not_after")}
        # Trust only this certificate, so the handshake checks just host name and validity.
        strict = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        strict.verify_flags |= PARTIAL_CHAIN
        strict.load_verify_locations(cadata=pem)
        _certificate(strict, address, host, port)
    except ssl.SSLCertVerificationError as error:
        found["error"] = error.verify_message.rstrip(".")
    except OSError as error:
        found["error"] = str(error) or type(error).__name__
    return found


def _certificate(context: ssl.SSLContext, address: str, host: str, port: int) -> bytes:
    with (
        socket.create_connection((address, port), timeout=PATIENCE) as plain,
        context.wrap_socket(plain, server_hostname=host) as secure,
    ):
        return secure.getpeercert(binary_form=True) or b""


def look(status: Mapping[str, Any]) -> list[dict[str, Any]]:
    """Read every proxy's certificate for every routed name: [{host, node, …}], as in `shown`."""
    hosts = sorted({host for service in status["services"] for host in service["hosts"]})
    addresses = proxies(status)
    if sum(node.get("status") != "down" for node in status["nodes"]) == 1:
        addresses = {node: own_address(at) for node, at in addresses.items()}
    return read_all(hosts, addresses)


def read_all(hosts: Sequence[str], addresses: Mapping[str, str]) -> list[dict[str, Any]]:
    """Return the result of `look` for these names, and the proxies' addresses by node."""
    pairs = [(host, node, at) for node, at in addresses.items() for host in hosts]
    with ThreadPoolExecutor(max_workers=MAX_PARALLEL) as pool:
        answers = pool.map(lambda pair: shown(pair[2], pair[0]), pairs)
        return [
            {"host": host, "node": node, **answer}
            for (host, node, _at), answer in zip(pairs, answers)
        ]


def refusals(log: Iterable[str]) -> dict[str, str]:
    """Return {host: why it has no new certificate} from the ACME service's log, oldest first."""
    found: dict[str, str] = {}
    for line in log:
        if refused := re.match(r"(\S+): no certificate: (.+)", line):
            found[refused[1]] = refused[2]
        elif got := re.match(r"(\S+): valid until ", line):
            found.pop(got[1], None)
    return found


def judge(certificates: Iterable[Mapping[str, Any]], now: float) -> list[dict[str, Any]]:
    """Group the nodes that serve the same certificate for a name.

    Returns [{host, nodes, until, left, late, problem, refused}]. `until` is ISO 8601 or None,
    `left` is in seconds, and `late` means that the renewal is overdue.
    """
    agreed: dict[tuple[str, str | None, str, bool, str], list[str]] = {}
    for served in certificates:
        late = not served["error"] and is_late(served, now)
        problem = served["error"] or ("it should have been renewed by now" if late else "")
        key = (
            served["host"],
            served["not_after"],
            problem,
            late,
            served["refused"] if problem else "",
        )
        agreed.setdefault(key, []).append(served["node"])
    return [
        {
            "host": host,
            "nodes": nodes,
            "until": until,
            "left": epoch(until) - now if until else 0.0,
            "late": late,
            "problem": problem,
            "refused": refused,
        }
        for (host, until, problem, late, refused), nodes in agreed.items()
    ]


def in_words(certificate: Mapping[str, Any], ending: str = "") -> str:
    """Return an entry's problem with the CA's error, or "" for a healthy certificate."""
    reason = f". The CA responded: {certificate['refused']}" if certificate["refused"] else ""
    return f"{certificate['problem']}{ending}{reason}"


def is_late(certificate: Mapping[str, Any], now: float) -> bool:
    """Return whether the renewal of a certificate {not_before, not_after} is overdue."""
    begin, end = epoch(certificate["not_before"] or ""), epoch(certificate["not_after"] or "")
    life = end - begin
    return end - now < (NOTICE if life > LONG_LIFE else min(SPARE * life, SPARE_MOST))
