# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The doctor's checks of certificates and registry logins."""

from __future__ import annotations

from collections.abc import Iterator

from ..edge import served_certificates
from ..engine.client import epoch
from ..model.addresses import own_addresses
from ..model.api import Api
from ..model.findings import Finding, error, warning
from ..model.hosts import InventoryHost
from ..model.units import duration_text
from ..nodes import expired as expired_nodes
from . import expiry
from .doctor_case import Case, Explained

DAY = 86400
CHECK = "cluster-certificates"  # listed in model/check_names.py


def check_certificates(case: Case, explained: Explained) -> list[Finding]:
    """Report expiring or invalid certificates of nodes, the swarm's CA and registries."""
    findings: list[Finding] = []
    lifetime = case.status.get("certificate_seconds") or 90 * DAY
    roots: dict[str, list[str]] = {}
    registries: dict[tuple[str, str, str], list[str]] = {}
    for host in case.hosts:
        if not host.info or host.name not in case.checkups:
            continue
        own = host.info["swarm"].get("certificate_not_after")
        left = epoch(own) - case.now if own else lifetime
        if left < 0:
            text = f"its certificate in the Swarm expired {duration_text(-left)} ago"
            findings.append(error(host.name, text, expired_nodes.REMEDY))
        elif expiry.is_node_late(left, lifetime):
            text = (
                f"its certificate in the Swarm expires in {duration_text(left)} and was not renewed"
            )
            remedy = (
                "Run 'systemctl restart docker' on that node. It must reach 2377/tcp of a manager."
            )
            findings.append(warning(host.name, text, remedy, CHECK))
        root = case.checkups[host.name]["root_certificate_not_after"]
        if root:
            roots.setdefault(root, []).append(host.name)
        outside = host.info["swarm"].get("state", "inactive") == "inactive"
        if outside or explained.covers_node(host.name):
            continue  # The registry is reached through the routing mesh.
        for name, found in case.checkups[host.name]["registries"].items():
            if found["error"] and (stale := _stale_entry(host, name)):
                findings.append(stale)
                continue
            key = (name, found["not_after"] or "", found["error"] or "")
            registries.setdefault(key, []).append(host.name)
    for root in roots:
        left = epoch(root) - case.now
        if expiry.is_swarm_ca_late(left):
            text = (
                (f"the Swarm's own CA expires in {duration_text(left)}")
                if left > 0
                else "the CA has expired"
            )
            findings.append(warning("swarm", text, "Run rotate_ca.yml: it makes a new one.", CHECK))
    if len(roots) > 1:
        listing = "; ".join(
            f"{', '.join(names)} until {root}" for root, names in sorted(roots.items())
        )
        text = f"the nodes trust different CAs of the Swarm ({listing})"
        findings.append(error("swarm", text, "A rotation is under way, or they are in two Swarms."))
    stranded = case.stranded_services(explained)
    stranded_ports = {
        str(port["published"])
        for service in case.status.get("services") or []
        for port in service["ports"]
        if service["full_name"] in stranded
    }
    for (name, _not_after, problem), nodes in registries.items():
        if (problem and name.rpartition(":")[2] in stranded_ports) or not _is_used(case, name):
            continue
        where = f"registry {name}"
        if problem:
            text = f"{', '.join(nodes)} cannot talk to it: {problem}"
            remedy = (
                "If it is the cluster's own registry, run 'docker service ps registry' on a "
                "manager. site.yml installs its CA again."
            )
            findings.append(error(where, text, remedy))
        else:
            findings += _expiring(where, case.checkups[nodes[0]]["registries"][name], case.now)
    return findings


def _stale_entry(host: InventoryHost, registry: str) -> Finding | None:
    """Report a registry whose name leads to an address that the node has lost."""
    info = host.info or {}
    address = info.get("hosts", {}).get(registry.rpartition(":")[0])
    if not address or address != info["swarm"].get("node_addr") or address in own_addresses(info):
        return None
    text = f"/etc/hosts on {host.name} has the node's former address {address} for it, so the "
    text += "node can neither push nor pull there"
    return error(f"registry {registry}", text, "Run site.yml, which corrects the entry.", CHECK)


def _expiring(where: str, registry: Api, now: float) -> Iterator[Finding]:
    """Warn of the certificate and the CA of one of node_checkup's registries."""
    if expiry.is_registry_late(registry, now):
        text = f"its certificate expires in {duration_text(epoch(registry['not_after']) - now)}"
        remedy = (
            "Run site.yml to renew it. If the inventory has the certificate, as it does after "
            "export_credentials.yml, follow docs/credentials.md."
        )
        yield warning(where, text, remedy, CHECK)
    if expiry.is_registry_ca_late(registry, now):
        text = f"its CA expires in {duration_text(epoch(registry['ca_not_after']) - now)}"
        yield warning(where, text, "Replace it: see docs/unattended.md.", CHECK)


def _is_used(case: Case, registry: str) -> bool:
    """Return whether a registry is the cluster's own, or holds a service's image."""
    return not case.status or any(
        expiry.is_in_registry(service["image"], registry)
        or (
            service["full_name"] == "registry"
            and any(registry.endswith(f":{port['published']}") for port in service["ports"])
        )
        for service in case.status["services"]
    )


def check_edge(case: Case, explained: Explained) -> list[Finding]:
    """Report expiring or invalid certificates that the edge serves."""
    findings: list[Finding] = []
    by_acme = any(
        service["full_name"] == served_certificates.ACME
        for service in case.status.get("services") or []
    )
    served = [
        certificate
        for certificate in case.status.get("certificates") or []
        if certificate["node"] not in explained.without_rules
    ]
    for certificate in served_certificates.judge(served, case.now):
        if not certificate["problem"]:
            continue
        ending = (
            f" (it expires in {duration_text(certificate['left'])})"
            if certificate["left"] > 0
            else ""
        )
        text = f"its certificate on {', '.join(certificate['nodes'])}: "
        text += served_certificates.in_words(certificate, ending)
        remedy = (
            "playbooks/logs.yml -e stack=edge -e service=acme shows the CA's full response."
            if by_acme
            else "Run site.yml: it renews what the private CA signed. Your own certificates are in "
            "edge_certificates."
        )
        level = warning if certificate["left"] > 0 and certificate["late"] else error
        findings.append(level(f"https://{certificate['host']}", text, remedy, "edge-certificates"))
    return findings


def check_logins(case: Case) -> list[Finding]:
    """Report registry logins that failed on a manager, or that expire soon."""
    failures: dict[tuple[str, str, str, str], list[str]] = {}
    findings: list[Finding] = []
    for name, logins in case.logins.items():
        for login in logins:
            where = f"registry {login['address']}"
            if login["error"]:
                key = (where, login["username"], login["error"], login["message"])
                failures.setdefault(key, []).append(name)
            elif login["ending"]:
                remedy = "Put a new registry password into the inventory, then run site.yml."
                findings.append(warning(where, login["ending"], remedy, "registry-login"))
    for (where, username, kind, message), names in failures.items():
        if kind == "unauthorized":
            text = f"it rejects the login of {username} that the inventory has ({message})"
            remedy = "Correct it there, then run site.yml: the services get it too."
            findings.append(error(where, text, remedy))
        else:
            text = f"{', '.join(names)} cannot reach it ({message})"
            findings.append(error(where, text, "Check its name, its certificate and the network."))
    return findings
