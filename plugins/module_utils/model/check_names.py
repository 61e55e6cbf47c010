# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The names of the checks of preflight and the doctor, and skipping a check by its name.

The lint's rules are in lint_rules.py. Both tables share one namespace, and a name never changes.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import dataclass, replace
from enum import Enum

from .findings import Finding, Level, error
from .lint_rules import RULES
from .text import did_you_mean

VARIABLE = "skip_checks"
SKIPPED = f"(Skipped with {VARIABLE}.)"


class Subject(Enum):
    """The subject of a check. Input checks are never skipped: a run needs valid input."""

    INPUT = "input"
    HOSTS = "hosts"
    CLUSTER = "cluster"


@dataclass(frozen=True)
class Check:
    """`help` says what the check rejects."""

    subject: Subject
    help: str


def _checks(subject: Subject, helps: dict[str, str]) -> dict[str, Check]:
    return {name: Check(subject, text) for name, text in helps.items()}


CHECKS: dict[str, Check] = {
    **_checks(
        Subject.HOSTS,
        {
            "host-system": "an unsupported operating system without a Docker Engine",
            "host-python": "a Python that is too old for the modules",
            "host-memory": "too little memory for the engine",
            "host-address": "a host without a literal address of its own for Swarm",
            "host-name": "two hosts with the same host name",
            "host-clock": "clocks that are more than 5 s apart",
            "kernel-ipvs": "a kernel without IPVS, if a published port or a virtual IP needs it",
            "kernel-esp": "a kernel without ESP, if a network is encrypted",
            "engine-config": "a `daemon.json` that cannot be read",
            "engine-live-restore": "`live-restore`, which Swarm excludes",
            "engine-nftables": "the firewall backend nftables without the feature `swarm-nftables`",
            "engine-proxy": "an HTTP proxy that would get the requests for the cluster's registry",
            "engine-version": "a new node whose engine has a known bug that breaks the cluster",
            "address-pool": "a pool for overlay networks that is invalid or overlaps a host's",
            "postgres-nodes": "no member of PostgreSQL, too many, or labels that end its quorum",
            "port-exposed": "a private port that is open to the network; only in the doctor",
            "older-checkout": "a run from an older checkout that would end or weaken a protection",
            "stale-clone": "a release from a clone that lacks the running release's code or values",
            "pin-label": "`node_labels` that contradict the node on which pinned data is",
        },
    ),
    **_checks(
        Subject.CLUSTER,
        {
            "node-unresponsive": "a host or an engine that does not respond",
            "node-paths": "a port or protocol that is blocked between two nodes",
            "node-mtu": "a path that loses large packets",
            "node-disk": "a disk without space or inodes",
            "host-updates": "nothing; it warns of pending security updates and reboots",
            "image-support": "nothing; it warns of an image that gets no more security fixes",
            "image-updates": "nothing; without `auto_pull`, it warns of newer images",
            "network-addresses": "nothing; it warns of a network or address pool that is 80% full",
            "firewall-rules": "an engine that has lost its iptables rules",
            "swarm-ports": "a node whose Swarm ports are open to others",
            "network-plain": "a stack's unencrypted network on several nodes",
            "cluster-state": "a node that is down or outside the swarm, or a lost manager",
            "stack-recovery": "a release of a stack whose data a recovery has not brought back yet",
            "stack-missing": "nothing; it warns of a listed stack that is not deployed",
            "release-failed": "nothing; it reports a running stack whose last release failed",
            "site-private": "nothing; it reports a site that has not been opened",
            "service-tasks": "a service with too few tasks, or an update that stopped half-way",
            "service-drift": "nothing; it warns of a service that was changed since its release",
            "service-discovery": "a service whose name or addresses do not work on a node",
            "routing-mesh": "a published port that does not respond",
            "cluster-certificates": (
                "an expired node certificate, two CAs, or a registry's TLS error"
            ),
            "edge-certificates": "an expired or invalid certificate, or settings that end one",
            "route-response": "an unserved route, or one with 5xx, a debug page or a host filter",
            "route-browser": "opening a site whose pages fail in a browser",
            "project-host": "a route for a host name that another project's stack serves",
            "virtual-ip": "a virtual IP that no node has, or several",
            "shared-storage": "shared storage that is not writable, or that changes while in use",
            "registry-login": "a registry that rejects the inventory's login or does not respond",
            "postgres-status": "PostgreSQL without a member or primary, or with failing backups",
            "database-in-use": "a drop, or a teardown of `postgres`, under a deployed stack",
            "backup-status": "a backup that failed, is overdue or is on the same server",
            "scheduled-jobs": "a scheduled job whose last run failed or was missed",
        },
    ),
    **_checks(
        Subject.INPUT,
        {
            "command-line": "an extra variable, tag or limit that the playbook cannot use",
            "inventory-groups": "no managers or too many, or an ambiguous or misspelt group",
            "inventory-hosts": "a host with an invalid address, zone, label or network",
            "inventory-variables": "a misspelt variable, or an invalid or contradictory value",
            "inventory-edge": "a virtual IP or a group `edge` that does not fit the edge",
            "project-owner": "a change to another project's stack, or to its cluster's settings",
            "stack-choice": "a run that does not say which stack it needs",
            "stack-updates": "nothing; it warns of an update that waits for its command",
            "build-secrets": "nothing; it warns of secrets that a `.dockerignore` does not list",
            "stack-files": "a stack file or definition.yml that is missing or invalid",
            "stack-names": "an invalid name of a stack, service, network, secret or config",
            "stack-stopped": "a stopped stack where the run needs a running one",
            "cluster-plan": "nodes whose state does not allow the run, as without a quorum",
            "credentials": "credentials that are missing or belong to another cluster",
            "node-settings": "a setting that cannot be applied to a node as it is",
        },
    ),
}
# A port that locks SSH out cannot be taken back, so only the stack's `lint.ignore` excuses it.
SKIPPABLE = frozenset(
    [name for name, check in CHECKS.items() if check.subject is not Subject.INPUT]
    + [name for name in RULES if name != "port-reserved"]
)
# `force` does not skip these checks and rules, because they protect data or access.
PROTECTING = frozenset(
    ["database-in-use", "edge-certificates", "older-checkout", "pin-label", "shared-storage"]
    + ["stale-clone"]
    + [name for name, rule in RULES.items() if rule.protects]
)


def named(name: str, *groups: Iterable[Finding]) -> list[Finding]:
    """Return the findings, with this name on each error that has none."""
    return [
        replace(finding, rule=name)
        if finding.level == Level.ERROR and not finding.rule
        else finding
        for findings in groups
        for finding in findings
    ]


def rejections(name: str, reasons: Iterable[Finding | str]) -> list[str]:
    """Return a line for each reason, ending with the reason's rule or else with `name`."""
    return [f"{reason} [{getattr(reason, 'rule', '') or name}]" for reason in reasons]


def skipped(findings: Iterable[Finding], names: Collection[str]) -> list[Finding]:
    """Return the findings, with the errors of the named checks as warnings."""
    return [
        replace(finding, level=Level.WARNING, remedy=f"{finding.remedy} {SKIPPED}".strip())
        if finding.level == Level.ERROR and finding.rule in names and finding.rule in SKIPPABLE
        else finding
        for finding in findings
    ]


def check_skipped(names: Iterable[str]) -> list[Finding]:
    """Return an error for each name that is unknown or cannot be skipped."""
    findings = []
    for name in dict.fromkeys(names):
        if name in SKIPPABLE:
            continue
        problem = f"the check {name} cannot be skipped"
        if name in CHECKS:
            remedy = "Correct what it reports: the run cannot work otherwise."
        elif name in RULES:
            remedy = "Only lint.ignore in the stack's definition.yml can allow this."
        else:
            problem = f"there is no check {name}"
            remedy = "A rejection ends with the name of its check, in square brackets."
            remedy = did_you_mean(name.lower(), SKIPPABLE) or remedy
        findings.append(error(VARIABLE, problem, remedy))
    return findings
