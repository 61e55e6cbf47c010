# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check that each host's kernel, engine version and firewall rules support a swarm."""

from __future__ import annotations

from collections.abc import Sequence

from ..hosts.versions import bugs_of, is_other_generation, is_untested
from ..model.check_names import named
from ..model.findings import Finding, error, warning
from ..model.hosts import InventoryHost
from ..model.networks import is_encrypted
from ..stackfile.compose import Compose

_KERNEL = (
    "Containers (LXC, OpenVZ) share their host's kernel: have {0} loaded there, or take a "
    "virtual machine. Elsewhere 'modprobe --dry-run --verbose {0}' shows why it is missing."
)


def encrypted_networks(compose: Compose | None) -> list[str]:
    """Return the networks that a stack file creates with encryption."""
    return [
        name for name, body in (compose.networks if compose else {}).items() if is_encrypted(body)
    ]


def needs_ipvs(compose: Compose, registry: bool) -> str:
    """Describe the part of a release that needs IPVS, or return "" if none does."""
    for service in compose.services.values():
        if any(port.mode == "ingress" for port in service.ports):
            return f"the published port of the service {service.name}"
        if service.endpoint_mode == "vip" and len(compose.services) > 1:
            return f"the virtual IP of the service {service.name}"
    return "the published port of the registry" if registry else ""


def check_release(
    hosts: Sequence[InventoryHost], compose: Compose, stack: str, registry: bool
) -> list[Finding]:
    """Check kernels and engines for a stack; `registry` means that the cluster runs one."""
    encrypted = encrypted_networks(compose)
    esp = f"the encrypted network {encrypted[0]}" if encrypted else ""
    running = any(stack in ((host.info or {}).get("stacks") or {}) for host in hosts)
    kernels = check_kernels(hosts, needs_ipvs(compose, registry), esp, running)
    return kernels + check_engines(hosts, bool(encrypted))


def check_kernels(
    hosts: Sequence[InventoryHost], ipvs: str, esp: str, running: bool = False
) -> list[Finding]:
    """Report kernels without IPVS or ESP. `ipvs` and `esp` name what needs each, or are empty.

    A stack that is `running` already can still be released and rolled back.
    """
    findings = []
    for host in hosts:
        has = (host.info or {}).get("kernel_features") or {}
        lenient = (running and _is_member(host)) or has_unknown_networking(host)
        level = warning if lenient else error
        if ipvs and has.get("ipvs") is False:
            text = f"its kernel has no IPVS, which {ipvs} needs"
            findings.append(level(host.name, text, _KERNEL.format("ip_vs"), "kernel-ipvs"))
        if esp and len(hosts) > 1 and has.get("esp") is False:
            text = f"its kernel has no ESP, which {esp} needs"
            remedy = " On a private network that you trust, set swarm_encryption: false instead."
            findings.append(level(host.name, text, _KERNEL.format("esp4") + remedy, "kernel-esp"))
    return findings


def check_engines(hosts: Sequence[InventoryHost], encrypted: bool) -> list[Finding]:
    """Report engines with known bugs. One that would break the cluster may not join it."""
    groups: dict[tuple[str, bool, bool], list[str]] = {}
    for host in hosts:
        kernel = (host.info or {}).get("kernel_features") or {}
        alike = engine_version(host), _is_member(host), bool(kernel.get("stacks_apparmor"))
        groups.setdefault(alike, []).append(host.name)
    findings = []
    for (version, is_member, stacks_apparmor), names in groups.items():
        where = ", ".join(names)
        for bug in bugs_of(version, encrypted and len(hosts) > 1, stacks_apparmor):
            text = f"with Docker Engine {version} {bug.problem} ({bug.source})"
            if is_member:
                remedy = "Upgrade it: ansible-playbook playbooks/maintenance.yml -e do=upgrade"
                findings.append(warning(where, text, remedy))
            else:
                remedy = "Install another version there, or remove the engine and run site.yml."
                findings.append((error if bug.blocks else warning)(where, text, remedy))
    return named("engine-version", findings)


def check_rules(hosts: Sequence[InventoryHost]) -> list[Finding]:
    """Report lost firewall rules, as warnings because the repair runs preflight too."""
    lost = [host for host in hosts if (host.info or {}).get("docker_rules_lost")]
    text = (
        "Docker's firewall rules are gone, as after a firewall reload, so published ports and "
        "containers' connections fail there"
    )
    remedy = "The engine makes them again when it starts"
    check = "firewall-rules"
    findings = [warning(one.name, text, f"{remedy}.", check) for one in lost if not _is_member(one)]
    if names := [host.name for host in lost if _is_member(host)]:
        remedy += ": ansible-playbook playbooks/maintenance.yml -e do=restart -e node="
        findings.append(warning(", ".join(names), text, remedy + ",".join(names), check))
    return findings


def engine_version(host: InventoryHost) -> str:
    """Return the version that a host's engine reports, or an empty text."""
    return str(((host.info or {}).get("engine") or {}).get("version") or "")


def has_unknown_networking(host: InventoryHost) -> bool:
    """Return whether a host's engine may use the kernel in other ways than those that we have run.

    Swarm's support for nftables is experimental, so it may change in any version.
    """
    backend = str(((host.info or {}).get("engine") or {}).get("firewall_backend") or "")
    is_unknown = is_untested if backend.startswith("nftables") else is_other_generation
    return is_unknown(engine_version(host))


def _is_member(host: InventoryHost) -> bool:
    state: str = ((host.info or {}).get("swarm") or {}).get("state", "inactive")
    return state != "inactive"
