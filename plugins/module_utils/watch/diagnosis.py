# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""From what nodes saw of each other to sentences: what is wrong, where, and what to do.

What follows from another finding is left out: a node whose engine is stopped answers nobody.
"""

from __future__ import annotations

import ipaddress
import re
import time
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import permutations
from typing import Any

from ..checks import servers
from ..checks.hosts import DISK_MIN
from ..checks.nodes import Wanted, check_nodes
from ..cluster import plan as cluster
from ..engine.client import epoch
from ..engine.versions import is_untested
from ..model.addresses import is_ip
from ..model.check_names import named, skipped
from ..model.findings import Finding, error, notice, warning
from ..model.hosts import InventoryHost
from ..model.networks import engine_mtu, task_ids
from ..model.placement import mebibytes
from ..model.ports import CLUSTER_PORT, DATA_PORT, GOSSIP_PORT
from ..model.quorum import votes
from ..release.verdict import UNDER_WAY
from . import backups, drift, edge, from_preflight, status, support

GOSSIP, GOSSIP_UDP, CLUSTER = f"{GOSSIP_PORT}/tcp", f"{GOSSIP_PORT}/udp", f"{CLUSTER_PORT}/tcp"
DATA, ESP = "VXLAN", "ESP"
CHANNELS = (CLUSTER, GOSSIP, GOSSIP_UDP, DATA, ESP)
MEANING = {
    CLUSTER: "it receives no task assignments",
    GOSSIP: "it does not learn of other nodes' tasks",
    GOSSIP_UDP: "it does not learn of other nodes' tasks",
    DATA: "tasks on different nodes do not reach each other",
    ESP: "tasks in encrypted networks do not reach each other",
}
OUTSIDE = (
    "Run site.yml: it joins then. If it was taken out on purpose, take it out of the inventory."
)
DAY = 86400
LEVELS = ("error", "warning", "notice")
DNS_RECORDS = 5  # so many fit into 512 bytes even with the longest name
Pair = tuple[str, str]


@dataclass(frozen=True)
class Joined:
    """What the networks will be like, for nodes that have joined since their facts were read."""

    encrypted: bool
    mtu: int


@dataclass(frozen=True)
class Case:
    """All that is known: hosts of the inventory, checkups, statuses and what registries said to the
    inventory's logins by name, and the time. `shared` are addresses that move among the nodes."""

    hosts: Sequence[InventoryHost]
    checkups: Mapping[str, Mapping[str, Any]]
    statuses: Mapping[str, Mapping[str, Any]]
    now: float
    data_port: int = DATA_PORT
    logins: Mapping[str, Sequence[Mapping[str, Any]]] = field(default_factory=dict)
    shared: Sequence[str] = ()
    joined: Joined | None = None  # then the paths alone are judged
    # By node: why it cannot write to the shared storage, or an empty text.
    storage: Mapping[str, str] = field(default_factory=dict)
    preflight: Sequence[Finding] = ()  # what the preflight of site.yml finds

    @property
    def encrypted(self) -> bool:
        """Whether an overlay network is encrypted."""
        if self.joined:
            return self.joined.encrypted
        return any(network["encrypted"] for network in self.status.get("networks") or [])

    @property
    def mtu(self) -> int:
        """The MTU of overlay networks that have none of their own."""
        if self.joined:
            return self.joined.mtu
        engines = [host.info["engine"] for host in self.hosts if host.info]
        return max(engine_mtu(engine.get("daemon_json")) for engine in engines or [{}])

    @property
    def status(self) -> Mapping[str, Any]:
        found = status.first_answer(self.statuses)
        return found[1] if found else {}

    @property
    def members(self) -> set[str]:
        """Names of the hosts whose engine answers and is in a Swarm."""
        if self.joined:
            return set(self.checkups)
        return {
            host.name
            for host in self.hosts
            if host.info
            and host.info["engine"]["running"]
            and host.info["swarm"]["state"] != "inactive"
        }

    @property
    def untested(self) -> set[str]:
        """Return the names of the hosts with an engine that is newer than any that we have run."""
        return {host.name for host in self.hosts if is_untested(servers.engine_version(host))}

    def by_internals(self, where: str, problem: str, remedy: str) -> Finding:
        """Return a finding that rests on what an engine's verbose view of a network lacks."""
        return (warning if self.untested else error)(where, problem, remedy)

    def away(self, explained: Explained) -> dict[str, list[str]]:
        """Services of which every task that is to run is on nodes that are out: {service: nodes}.

        Swarm goes on calling a task on such a node running.
        """
        places: dict[str, set[str]] = {}
        for task in self.status.get("tasks") or []:
            if task["state"] == "running":
                places.setdefault(task["service"], set()).add(self.name_of(task["node"]))
        return {name: sorted(on) for name, on in places.items() if on <= explained.nodes}

    def name_of(self, node_id: str) -> str:
        """A node's name in the inventory, else its host name."""
        for host in self.hosts:
            if host.info and host.info["swarm"].get("node_id") == node_id:
                return host.name
        nodes = self.status.get("nodes") or []
        return next((n["hostname"] for n in nodes if n["id"] == node_id), node_id or "no node")


@dataclass
class Explained:
    """What an earlier finding explains: nodes that are out, pairs whose data path is dead."""

    nodes: set[str] = field(default_factory=set)
    pairs: set[Pair] = field(default_factory=set)
    without_rules: set[str] = field(default_factory=set)  # nodes that lost Docker's firewall rules

    def about(self, name: str) -> bool:
        """Whether what a node does not reach is explained."""
        return name in self.nodes | self.without_rules or any(name in pair for pair in self.pairs)

    def between(self, one: str, other: str) -> bool:
        """Whether it is explained that tasks on one node do not reach those on another."""
        unruled = bool(self.without_rules & {one, other})
        return unruled or other in self.nodes or (one, other) in self.pairs


def diagnose(case: Case, skip: Collection[str] = ()) -> list[Finding]:
    """All findings, errors first; within a level causes before what may follow from them.

    The errors of the checks in `skip` become warnings.
    """
    explained = Explained()
    if case.joined:
        return skipped(_check_network(case, explained), skip)
    facts = {host.name: host.info for host in case.hosts if host.info}
    findings = [
        *named("node-unresponsive", check_answers(case, explained)),
        *named("firewall-rules", check_rules(case, explained)),
        *check_hosts(case),
        *_check_network(case, explained),
        *named("cluster-state", check_cluster(case, explained)),
        *named("shared-storage", check_storage(case)),
        *named("service-tasks", check_services(case, explained)),
        *named("service-drift", drift.findings(case.status.get("drift") or [])),
        *named("service-discovery", check_names(case, explained)),
        *named("service-discovery", [Finding(**one) for one in case.status.get("neighbours", ())]),
        *named("routing-mesh", check_published(case, explained)),
        *named("cluster-certificates", check_certificates(case, explained)),
        *named("edge-certificates", check_edge(case, explained)),
        *named("virtual-ip", check_shared(case)),
        *named("registry-login", check_logins(case)),
        *named("node-disk", check_room(case)),
        *named("backup-status", backups.check_nodes(facts)),
        *named("service-tasks", support.check_images(case.status.get("services") or [], case.now)),
    ]
    findings += from_preflight.added(case.preflight, findings, bool(explained.nodes))
    findings = skipped(findings, skip)
    return sorted(dict.fromkeys(findings), key=lambda finding: LEVELS.index(finding.level))


def _check_network(case: Case, explained: Explained) -> list[Finding]:
    paths = named("node-paths", check_paths(case, explained))
    return paths + named("node-mtu", check_mtu(case, explained))


def report(case: Case, findings: Sequence[Finding]) -> dict[str, Any]:
    """The findings as data, with what was looked at."""
    return {
        "when": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(case.now)),
        "nodes": [host.name for host in case.hosts],
        "checked": sorted(case.checkups),
        "counts": {level: sum(finding.level == level for finding in findings) for level in LEVELS},
        "findings": [
            {
                "level": finding.level,
                "where": finding.where,
                "problem": finding.problem,
                "remedy": finding.remedy,
                "check": finding.rule,
            }
            for finding in findings
        ],
    }


def lines(case: Case, findings: Sequence[Finding]) -> list[str]:
    """The findings for people, and one line that says what was looked at."""
    said: list[str] = []
    for finding in findings:
        text = f"{finding.where}: {finding.problem}"
        text += "" if text.endswith(".") else "."
        text += f" [{finding.rule}]" if finding.rule else ""
        said.append(f"{finding.level.upper()} {text}")
        said += [f"    {finding.remedy}"] if finding.remedy else []
    pairs = len(case.checkups) * (len(case.checkups) - 1)
    counts = ", ".join(
        f"{count} {level}{'' if count == 1 else 's'}"
        for level in LEVELS
        if (count := sum(finding.level == level for finding in findings))
    )
    looked = f"{len(case.checkups)} of {len(case.hosts)} nodes checked, {pairs} paths between them"
    return [*said, f"{looked}: {counts or 'nothing is wrong'}."]


# Hosts


def check_answers(case: Case, explained: Explained) -> list[Finding]:
    """Hosts, engines and checkups that do not answer."""
    findings: list[Finding] = []
    for host in case.hosts:
        if not host.info:
            remedy = "Is it switched on, and does SSH respond? Try: ansible NODE -m ping"
            findings.append(error(host.name, "Ansible does not reach it", remedy))
        elif not host.info["engine"]["running"]:
            if not host.info["engine"]["installed"]:
                text, remedy = "it has no Docker Engine", "Run site.yml."
            else:
                text = str(host.info["engine"]["problem"])
                remedy = str(host.info["engine"]["remedy"])
            findings.append(error(host.name, text, remedy))
        elif host.name not in case.checkups:
            remedy = "Its message is above; what follows says nothing of this node."
            findings.append(error(host.name, "it could not be checked", remedy))
            continue
        else:
            continue
        explained.nodes.add(host.name)
    return findings


def check_rules(case: Case, explained: Explained) -> list[Finding]:
    """Engines that have lost their firewall rules. An untested one may have other chains."""
    tested = [host for host in case.hosts if host.name not in case.untested]
    explained.without_rules |= {
        host.name for host in tested if (host.info or {}).get("docker_rules_lost")
    }
    errors = [replace(finding, level="error") for finding in servers.check_rules(tested)]
    return errors + servers.check_rules([one for one in case.hosts if one.name in case.untested])


def check_hosts(case: Case) -> list[Finding]:
    """Preflight's checks of the nodes, as far as they need neither the inventory nor a stack."""
    known = [host for host in case.hosts if host.info]
    esp = "an encrypted network" if case.encrypted else ""
    return [
        *from_preflight.without_own(check_nodes(known, Wanted())),
        *servers.check_kernels(known, "the routing mesh", esp, running=True),
        *servers.check_engines(known, case.encrypted),
    ]


def check_room(case: Case) -> list[Finding]:
    """Disks, inodes and memory."""
    findings: list[Finding] = []
    for name, checkup in case.checkups.items():
        for disk in checkup["disks"]:
            share = disk["free"] / max(1, disk["size"])
            text = f"{disk['path']} has {mebibytes(disk['free'])} left, {share:.0%}"
            remedy = "docker system df shows what takes it, docker image prune frees some."
            if share < 0.03 or disk["free"] < DISK_MIN:
                findings.append(error(name, text, remedy))
            elif share < 0.1 or disk["free"] < 2**30:
                findings.append(warning(name, text, remedy))
            if disk["inodes"] and disk["inodes_free"] / disk["inodes"] < 0.05:
                text = f"{disk['path']} has hardly any inodes left ({disk['inodes_free']})"
                findings.append(error(name, text, "Find the many small files and remove them."))
        memory = checkup["memory"]
        if memory["available"] < max(memory["total"] * 0.08, 48 * 2**20):
            text = (
                f"{mebibytes(memory['available'])} of {mebibytes(memory['total'])} memory are left"
            )
            remedy = "Give it more, or move tasks away: docker stats shows what uses it."
            findings.append(warning(name, text, remedy))
    return findings


# Paths between nodes


def dead_channels(case: Case) -> dict[Pair, frozenset[str]]:
    """For each (sender, receiver) that both were looked at: what does not pass."""
    members = case.members
    dead: dict[Pair, frozenset[str]] = {}
    for sender, receiver in permutations(case.checkups, 2):
        sent = case.checkups[sender]["peers"].get(receiver)
        heard = case.checkups[receiver]["peers"].get(sender)
        if sent is None or heard is None:
            continue
        found = {kind for kind, count in ((DATA, "vxlan"), (ESP, "esp")) if not heard[count]}
        if {sender, receiver} <= members:
            found |= {GOSSIP_UDP} if not heard["gossip"] else set()
            # A closed port is the engine's business: the packets do pass.
            found |= {
                f"{port}/tcp"
                for port, answer in sent["tcp"].items()
                if answer not in ("open", "closed")
            }
        dead[sender, receiver] = frozenset(found)
    return dead


def possible_channels(case: Case, pair: Pair) -> frozenset[str]:
    """What could pass from one node to another."""
    tcp = case.checkups[pair[0]]["peers"][pair[1]]["tcp"]
    engine = {GOSSIP_UDP, *(f"{port}/tcp" for port in tcp)} if set(pair) <= case.members else set()
    return frozenset({DATA, ESP} | engine)


def islands(names: Collection[str], joined: Iterable[Pair]) -> list[set[str]]:
    """The groups of nodes between which anything passes, the largest first."""
    groups = [{name} for name in names]
    for one, other in joined:
        touched = [group for group in groups if one in group or other in group]
        groups = [group for group in groups if group not in touched]
        groups.append(set().union(*touched))
    return sorted(groups, key=lambda group: (-len(group), sorted(group)))


def in_words(pairs: Collection[Pair]) -> list[tuple[str, str]]:
    """Ordered pairs as (where, which way) in as few lines as are needed."""
    rest, said = set(pairs), []
    both = {pair for pair in rest if pair[::-1] in rest}
    while both:
        degree: dict[str, set[str]] = {}
        for one, other in both:
            degree.setdefault(one, set()).add(other)
        node = max(sorted(degree), key=lambda name: len(degree[name]))
        others = degree[node]
        said.append((node, f"between it and {', '.join(sorted(others))}"))
        gone = {(node, other) for other in others} | {(other, node) for other in others}
        both, rest = both - gone, rest - gone
    to: dict[str, list[str]] = {}
    of: dict[str, list[str]] = {}
    for sender, receiver in sorted(rest):
        to.setdefault(receiver, []).append(sender)
        of.setdefault(sender, []).append(receiver)
    if len(to) <= len(of):
        said += [(name, f"to it from {', '.join(others)}") for name, others in to.items()]
    else:
        said += [(name, f"from it to {', '.join(others)}") for name, others in of.items()]
    return said


def check_paths(case: Case, explained: Explained) -> list[Finding]:
    """What does not pass between the nodes, in as few sentences as are needed."""
    dead = dead_channels(case)
    joined = [pair for pair, gone in dead.items() if gone != possible_channels(case, pair)]
    groups = islands(list(case.checkups), joined)
    findings: list[Finding] = []
    for group in groups[1:]:
        away = {pair for pair in dead if (pair[0] in group) != (pair[1] in group)}
        explained.pairs |= away
        explained.nodes |= group
        text = f"nothing passes between {'it' if len(group) == 1 else 'them'} and "
        text += f"{', '.join(sorted({one for pair in away for one in pair} - group))}: "
        text += "no TCP, no UDP, no ESP"
        remedy = (
            "A cable, a switch, a route or a firewall that drops everything: from it, ping them."
        )
        findings.append(error(", ".join(sorted(group)), text, remedy))
    rest: dict[frozenset[str], set[Pair]] = {}
    for pair, gone in dead.items():
        if gone and any(set(pair) <= group for group in groups):
            rest.setdefault(gone, set()).add(pair)
    for gone, pairs in rest.items():
        if gone & {DATA, ESP}:
            explained.pairs |= pairs | {pair[::-1] for pair in pairs}
        names = [channel for channel in CHANNELS if channel in gone]
        spoken = [_spoken(name, case.data_port) for name in names]
        worst = [name for name in names if name != ESP or DATA not in gone]
        meaning = " and ".join(dict.fromkeys(MEANING[name] for name in worst))
        for where, way in in_words(pairs):
            text = f"{', '.join(spoken)} {'do' if len(spoken) > 1 else 'does'} not pass {way}, so "
            text += f"{meaning}; {_why(case, pairs, where)}"
            remedy = f"Let {' and '.join(spoken)} pass between all nodes: check the firewalls on "
            remedy += "these nodes (nft list ruleset; iptables -S) and at those between them."
            if gone == {ESP} and case.encrypted:
                remedy += (
                    " On a private network that you trust, swarm_encryption: false needs none."
                )
            level = warning if gone == {ESP} and not case.encrypted else error
            findings.append(level(where, text, remedy))
    return findings + _closed_ports(case)


def _spoken(channel: str, data_port: int) -> str:
    if channel == ESP:
        return "ESP (IP protocol 50)"
    return f"{data_port}/udp" if channel == DATA else channel


def _why(case: Case, pairs: Iterable[Pair], where: str) -> str:
    refused = {
        f"{sender} itself refuses to send ({reason})"
        for sender, receiver in pairs
        if where in (sender, receiver)
        for reason in case.checkups[sender]["peers"][receiver]["refused"].values()
    }
    return "; ".join(sorted(refused)) or "other packets do pass"


def _closed_ports(case: Case) -> list[Finding]:
    closed: dict[tuple[str, str], list[str]] = {}
    for name, checkup in case.checkups.items():
        for peer, seen in checkup["peers"].items():
            for port, answer in seen["tcp"].items():
                if answer == "closed" and {name, peer} <= case.members:
                    closed.setdefault((peer, port), []).append(name)
    return [
        error(
            name,
            f"it refuses connections to {port}/tcp ({', '.join(by)} tried), so its engine does not "
            "listen there",
            "On it: docker info says whether it is in the Swarm; systemctl restart docker, and if "
            "that does not help, a firewall there rejects instead of dropping.",
        )
        for (name, port), by in sorted(closed.items())
    ]


def check_mtu(case: Case, explained: Explained) -> list[Finding]:
    """Paths that let small packets pass and lose long ones."""
    if not case.members:
        return []  # a new cluster takes the MTU of its interfaces
    networks = case.status.get("networks") or []
    needed = max((network["mtu"] or case.mtu for network in networks), default=case.mtu)
    short: dict[int, set[Pair]] = {}
    for receiver, checkup in case.checkups.items():
        for sender, heard in checkup["peers"].items():
            if heard["vxlan"] and heard["largest"] < needed and sender in case.checkups:
                short.setdefault(heard["largest"], set()).add((sender, receiver))
    users = sorted(n["name"] for n in networks if (n["mtu"] or case.mtu) == needed)
    findings: list[Finding] = []
    for largest, pairs in sorted(short.items()):
        explained.pairs |= pairs
        for where, way in in_words(pairs):
            own = case.checkups[where]["interface_mtu"]
            text = f"packets of more than {largest} bytes do not pass {way}, and overlay networks "
            text += (
                f"({', '.join(users) or 'all'}) send up to {needed}: small responses arrive, large "
            )
            text += "ones hang"
            if own and own < needed:
                text += f"; its interface has the MTU {own}"
            remedy = f"Make the line carry {needed} bytes, or set swarm_mtu: {largest} and run "
            remedy += "site.yml."
            if any(network["mtu"] == needed for network in networks):
                remedy += " A network with an MTU of its own has to be recreated without it."
            findings.append(error(where, text, remedy))
    return findings


# The Swarm


def check_cluster(case: Case, explained: Explained) -> list[Finding]:
    """One Swarm, its nodes, its managers, its versions."""
    hosts = [
        cluster.Host(host.name, host.group, host.address or host.name, host.info)
        for host in case.hosts
    ]
    plan = cluster.make_plan(hosts)
    findings = [error("swarm", _sentence(text), "") for text in plan.errors]
    findings += [
        warning("swarm", _sentence(text), "")
        for text in plan.notices
        if not any(text.startswith(f"{name} ") for name in plan.silent)
    ]
    if not plan.exists and not plan.errors:
        findings.append(error("swarm", "there is none yet", "Run site.yml."))
    strangers = [*plan.join_managers, *plan.join_workers] if plan.exists else []
    for name in strangers:
        findings.append(error(name, "it is not in the Swarm", OUTSIDE))
    nodes = case.status.get("nodes") or []
    ours = {(host.info or {})["swarm"].get("node_id"): host for host in case.hosts if host.info}
    for node in nodes:
        if node["id"] not in ours:
            continue
        name = ours[node["id"]].name
        if node["status"] != "ready" and name not in explained.nodes:
            text = f"the Swarm calls it {node['status']}, though its engine responds"
            remedy = "On it: journalctl -u docker -n 50; often systemctl restart docker helps."
            findings.append(error(name, text, remedy))
        if node["availability"] != "active":
            text = f"it takes no new tasks: its availability is {node['availability']}"
            findings.append(notice(name, text))
    return findings + _check_raft(case, nodes) + _check_versions(nodes)


def _sentence(text: str) -> str:
    return text if text.endswith(".") else f"{text}."


def _check_raft(case: Case, nodes: Sequence[Mapping[str, Any]]) -> list[Finding]:
    managers = [node for node in nodes if votes(node)]
    if not managers:
        return []
    quorum = len(managers) // 2 + 1
    lost = [n for n in managers if n["reachability"] != "reachable" or n["status"] == "down"]
    findings: list[Finding] = []
    if lost:
        names = ", ".join(sorted(case.name_of(node["id"]) for node in lost))
        spare = len(managers) - len(lost) - quorum
        text = f"{len(managers) - len(lost)} of {len(managers)} managers take part ({names} not), "
        text += f"the quorum is {quorum}: "
        text += "one more loss, and nothing can be changed" if spare < 1 else f"{spare} to spare"
        remedy = (
            "Bring it back. A machine that will not respond again: ansible-playbook "
            "playbooks/node_remove.yml -e node=NAME -e dead=true, which checks quorum and data "
            "first."
        )
        findings.append(error("raft", text, remedy))
    if len(managers) % 2 == 0:
        text = f"{len(managers)} managers keep no better quorum than {len(managers) - 1}"
        findings.append(warning("raft", text, "Use 1, 3, 5 or 7."))
    if len(managers) == 1 and len(nodes) > 1:
        text = "one manager: without it tasks run on, but nothing is replaced or changed"
        findings.append(notice("raft", text))
    return findings


def _check_versions(nodes: Sequence[Mapping[str, Any]]) -> list[Finding]:
    versions: dict[str, list[str]] = {}
    for node in nodes:
        if node["status"] == "ready":
            versions.setdefault(node["engine_version"], []).append(node["hostname"])
    if len(versions) < 2:
        return []
    said = "; ".join(
        f"{version}: {', '.join(names)}" for version, names in sorted(versions.items())
    )
    remedy = "Upgrade the older ones, managers first and one at a time."
    return [warning("engines", f"their versions differ ({said})", remedy)]


def check_services(case: Case, explained: Explained) -> list[Finding]:
    """Services with too few tasks, without any that can be reached, and updates that stopped."""
    findings = [
        error(
            f"service {name}",
            f"all of its tasks are on {', '.join(on)}, so it is not there for the others",
            "Bring that node back; its problem is listed above.",
        )
        for name, on in case.away(explained).items()
    ]
    tasks = case.status.get("tasks") or []
    for service in case.status.get("services") or []:
        where, state = f"service {service['full_name']}", service["update"]["state"]
        if status.has_no_place(service):
            text = f"{status.NO_PLACE}: Swarm itself counts 0 of 0 tasks"
            findings.append(
                error(where, text, "Correct its constraints, or give a node that label.")
            )
        if service["running"] < service["desired"] and state not in UNDER_WAY:
            mine = [task for task in tasks if task["service"] == service["full_name"]]
            said = next((task for task in mine if task["error"]), None)
            text = f"{service['running']} of {service['desired']} tasks run"
            if said:
                text += f" (last on {case.name_of(said['node'])}: {said['error']})"
            remedy = (
                f"docker service ps --no-trunc {service['full_name']} shows each task's history."
            )
            if said and _is_forgotten(said, case.status.get("nodes") or []):
                remedy = "More nodes take tasks now, and Swarm no longer tries to schedule it: "
                remedy += f"docker service update --force {service['full_name']}"
            findings.append(error(where, text, remedy))
        if state in ("paused", "rollback_paused"):
            text = f"its update stopped half-way: {service['update']['message']}"
            remedy = "Two versions run. Release a good one (rolling_update.yml), or rollback.yml."
            findings.append(error(where, text, remedy))
    return findings


def _is_forgotten(task: Mapping[str, Any], nodes: Iterable[Mapping[str, Any]]) -> bool:
    """Whether a task waits for nodes that are back.

    After an update that left the task alone while its node was away Swarm never tries again
    (moby#53722); each try would have written down how many nodes take no tasks."""
    away = re.search(r"(\d+) nodes? not available for new tasks", task["error"])
    idle = [one for one in nodes if (one["status"], one["availability"]) != ("ready", "active")]
    return task["state"] == "pending" and away is not None and int(away[1]) > len(idle)


def check_names(case: Case, explained: Explained) -> list[Finding]:
    """Names and addresses of services as tasks on each node see them."""
    findings: list[Finding] = []
    by_address = {
        str(((host.info or {}).get("swarm") or {}).get("node_addr") or host.address): host.name
        for host in case.hosts
    }
    ids = {task["id"] for task in case.status.get("tasks") or [] if task["state"] == "running"}
    # What no node knows is the fault of none: a restart would stop the tasks that are reached.
    unknown = {} if explained.nodes else _unknown_tasks(case)
    for service, lost in unknown.items():
        text = f"no node's network knows {len(lost)} of its running tasks, so they get no requests"
        remedy = f"Swarm's network has lost some of its endpoints. {_forced(service)}"
        findings.append(case.by_internals(f"service {service}", text, remedy))
    for name, checkup in case.checkups.items():
        if checkup["error"] and name not in explained.nodes:
            text = f"its engine did not tell its networks: {checkup['error']}"
            findings.append(error(name, text, "On it: systemctl restart docker."))
        for network, seen in checkup["networks"].items():
            for service, known in seen["services"].items():
                where = f"{name}/{service}"
                hosts = {by_address.get(t["host"], t["host"]) for t in known["tasks"].values()}
                cut = {h for h in hosts if explained.between(name, h)}
                # A task in several networks gets the address in any of them.
                right = [
                    _addresses(of["services"][service])
                    for of in checkup["networks"].values()
                    if service in of["services"]
                ]
                findings += _check_name(where, service, network, seen["names"][service], right)
                if not cut:
                    findings += _check_addresses(where, service, network, seen, by_address)
                if case.status and not explained.nodes and service not in unknown:
                    findings += _check_view(case, where, service, known, ids)
    return findings if explained.nodes else findings + _check_forgotten(case, explained)


def _running_tasks(case: Case) -> list[Mapping[str, Any]]:
    """The tasks that their networks have to know: no job, nor one that is told to end."""
    # The managers were asked first: a task that has ended since then took its name with it.
    still = {task for checkup in case.checkups.values() for task in checkup["tasks"]}
    return [
        task
        for task in case.status.get("tasks") or []
        if task["state"] == task["desired"] == "running" and task["id"] in still
    ]


def _unknown_tasks(case: Case) -> dict[str, set[str]]:
    """IDs of running tasks, by service, that a network lists on no node, not even on their own.

    Not of services that are being updated: their old tasks leave the network before they end.
    """
    calm = {
        service["full_name"]
        for service in case.status.get("services") or []
        if service["update"]["state"] not in UNDER_WAY
    }
    listed: dict[tuple[str, str], set[str]] = {}
    for checkup in case.checkups.values():
        for network, seen in checkup["networks"].items():
            for service, known in seen["services"].items():
                listed.setdefault((service, network), set()).update(task_ids(known))
    found: dict[str, set[str]] = {}
    for task in _running_tasks(case):
        service = task["service"]
        lists = [listed[key] for one in task["networks"] if (key := (service, one)) in listed]
        if service in calm and any(task["id"] not in ids for ids in lists):
            found.setdefault(service, set()).add(task["id"])
    return found


def _check_forgotten(case: Case, explained: Explained) -> list[Finding]:
    """Services that run in a network of a node, and of which that node knows nothing.

    Seen after a partition, on Docker 26.1.5: the name of a healthy Redis led nowhere, also on its
    own node, and that had not healed after nine minutes.
    """
    running = {
        (task["service"], network) for task in _running_tasks(case) for network in task["networks"]
    }
    nodes: dict[str, dict[str, None]] = {}
    for service, network in sorted(running):
        for name, checkup in case.checkups.items():
            seen = checkup["networks"].get(network)
            if seen and service not in seen["services"] and not explained.about(name):
                nodes.setdefault(service, {})[name] = None
    return [
        case.by_internals(
            f"service {service}",
            f"its name does not resolve on {', '.join(names)}, though its tasks run",
            f"Swarm's network has lost its endpoints. {_forced(service)}",
        )
        for service, names in nodes.items()
    ]


def _forced(service: str) -> str:
    return f"This replaces its tasks: docker service update --force {service}"


def _addresses(known: Mapping[str, Any]) -> list[str]:
    """What the name of a service leads to in one network."""
    if known["vip"]:
        return [known["vip"]]
    return sorted(task["address"] for task in known["tasks"].values())


def _check_name(
    where: str, service: str, network: str, answer: list[str] | str, right: Sequence[list[str]]
) -> list[Finding]:
    # A DNS packet holds only some of the many tasks of a service without a virtual IP.
    if answer in right or (
        isinstance(answer, list)
        and any(len(one) > DNS_RECORDS and set(answer) <= set(one) for one in right)
    ):
        return []
    said = answer if isinstance(answer, str) else ", ".join(answer)
    wanted = " or ".join(", ".join(one) for one in right)
    text = f"in the network {network} the name resolves to {said} instead of {wanted}"
    return [error(where, text, _forced(service))]


def _check_addresses(
    where: str, service: str, network: str, seen: Mapping[str, Any], by_address: Mapping[str, str]
) -> list[Finding]:
    known = seen["services"][service]
    remedy = f"Fix the paths above first, if any are named. {_forced(service)}"
    silent = [
        f"{task.rsplit('.', 1)[0]} on {by_address.get(t['host'], t['host'])} ({t['address']}: "
        f"{seen['reached'][t['address']]})"
        for task, t in known["tasks"].items()
        if seen["reached"][t["address"]] not in ("open", "closed")
    ]
    if silent:
        text = f"in the network {network} these tasks do not respond: {', '.join(sorted(silent))}"
        return [error(where, text, remedy)]
    vip = known["vip"]
    if vip and known["tasks"] and seen["reached"][vip] not in ("open", "closed"):
        text = f"in the network {network} the service's address {vip} does not respond "
        text += f"({seen['reached'][vip]}), though each of its tasks does"
        return [error(where, text, remedy)]
    return []


def _check_view(
    case: Case, where: str, service: str, known: Mapping[str, Any], ids: Collection[str]
) -> list[Finding]:
    running = {
        task["id"]
        for task in case.status["tasks"]
        if task["service"] == service and task["id"] in ids
    }
    view = task_ids(known)
    if view == running or not running:
        return []
    text = f"this node knows {len(view & running)} of its {len(running)} running tasks"
    if view - running:
        text += f" and {len(view - running)} that are gone"
    remedy = "During a rollout that is normal for seconds. If it stays: systemctl restart docker."
    return [warning(where, text, remedy)]


def check_published(case: Case, explained: Explained) -> list[Finding]:
    """Published TCP ports through every node's own part of the routing mesh."""
    away = case.away(explained)
    # A service's own count includes the tasks that have finished their work.
    serving = {
        one["service"] for one in case.status.get("tasks") or [] if one["state"] == "running"
    }
    owners = {
        str(port["published"]): service
        for service in case.status.get("services") or []
        for port in service["ports"]
        if (port["protocol"], port["mode"]) == ("tcp", "ingress")
        and service["running"]
        and service["full_name"] in serving - set(away)
    }
    asked = [
        name
        for name, checkup in case.checkups.items()
        if name in case.members and not checkup["error"] and not explained.about(name)
    ]
    findings: list[Finding] = []
    for port, owner in owners.items():
        service = owner["full_name"]
        answers = {name: case.checkups[name]["published"].get(port) for name in asked}
        closed = {name: answer for name, answer in answers.items() if answer != "open"}
        if len(closed) == len(asked) and (unused := _check_listening(case, owner, int(port))):
            findings += unused
            continue
        if len(closed) == len(asked) > 1:
            # Seen after both workers had been with the minority of the managers.
            text = f"its published port {port} responds on no node, though its tasks run"
            remedy = (
                f"The routing mesh has lost its endpoints: docker service update --force {service}"
            )
            level = error if any(closed.values()) else case.by_internals
            findings.append(level(service, text, remedy))
            continue
        for name, answer in closed.items():
            text = f"its published port {port} ({service}) does not respond on the node itself "
            text += f"({answer or 'the node does not know of it'})"
            remedy = "The routing mesh there is broken: systemctl restart docker on it."
            findings.append((error if answer else case.by_internals)(name, text, remedy))
    return findings


def _check_listening(case: Case, service: Mapping[str, Any], published: int) -> list[Finding]:
    """A published port behind which no task listens: no error if the service uses another one."""
    name = service["full_name"]
    seen = [
        one["listening"][name] for one in case.checkups.values() if name in one.get("listening", {})
    ]
    if not seen:
        return []
    listening = set().union(*seen)
    targets = {
        one["published"]: one["target"] for one in service["ports"] if one["protocol"] == "tcp"
    }
    if targets[published] in listening:
        return []
    text = (
        f"its published port {published} leads to port {targets[published]}, where no task listens"
    )
    uses_udp = any(one["protocol"] != "tcp" for one in service["ports"])
    if uses_udp or listening.intersection(targets.values()):
        return [notice(name, text)]
    remedy = "Correct the port in the stack file, or make the program listen on 0.0.0.0."
    return [error(name, text, remedy)]


# Certificates


def seconds_until(text: str, now: float) -> float:
    """From now to a time such as 2027-02-20T21:09:24Z."""
    return epoch(text) - now


def check_certificates(case: Case, explained: Explained) -> list[Finding]:
    """The nodes' own, the Swarm's CA, the registries'."""
    findings: list[Finding] = []
    life = case.status.get("certificate_seconds") or 90 * DAY
    roots: dict[str, list[str]] = {}
    registries: dict[tuple[str, str, str], list[str]] = {}
    for host in case.hosts:
        if not host.info or host.name not in case.checkups:
            continue
        own = host.info["swarm"].get("certificate_not_after")
        left = seconds_until(own, case.now) if own else life
        if left < 0:
            text = f"its certificate in the Swarm expired {_span(-left)} ago"
            remedy = "Take it out and let it join again: node_remove.yml, then site.yml."
            findings.append(error(host.name, text, remedy))
        elif left < 0.15 * life:  # swarmkit renews between half and four fifths of the time
            text = f"its certificate in the Swarm expires in {_span(left)} and was not renewed"
            remedy = "On it: systemctl restart docker; it must reach 2377/tcp of a manager."
            findings.append(warning(host.name, text, remedy))
        root = case.checkups[host.name]["root_certificate_not_after"]
        if root:
            roots.setdefault(root, []).append(host.name)
        outside = host.info["swarm"].get("state", "inactive") == "inactive"
        if outside or explained.about(host.name):
            continue  # the way to a registry leads through the mesh
        for name, found in case.checkups[host.name]["registries"].items():
            key = (name, found["not_after"] or "", found["error"] or "")
            registries.setdefault(key, []).append(host.name)
    for root in roots:
        left = seconds_until(root, case.now)
        if left < 90 * DAY:
            text = (
                (f"the Swarm's own CA expires in {_span(left)}")
                if left > 0
                else "the CA has expired"
            )
            findings.append(warning("swarm", text, "Run rotate_ca.yml: it makes a new one."))
    if len(roots) > 1:
        said = "; ".join(
            f"{', '.join(names)} until {root}" for root, names in sorted(roots.items())
        )
        text = f"the nodes trust different CAs of the Swarm ({said})"
        findings.append(error("swarm", text, "A rotation is under way, or they are in two Swarms."))
    away = case.away(explained)
    silent = {
        str(port["published"])
        for service in case.status.get("services") or []
        for port in service["ports"]
        if service["full_name"] in away
    }
    for (name, not_after, problem), nodes in registries.items():
        if (problem and name.rpartition(":")[2] in silent) or not _is_used(case, name):
            continue
        where = f"registry {name}"
        if problem:
            text = f"{', '.join(nodes)} cannot talk to it: {problem}"
            remedy = (
                "If it is the cluster's own: docker service ps registry on a manager; site.yml "
                "hands out its CA again."
            )
            findings.append(error(where, text, remedy))
        elif not_after and (left := seconds_until(not_after, case.now)) < 20 * DAY:
            text = f"its certificate expires in {_span(left)}"
            findings.append(warning(where, text, "Run site.yml: it makes a new one in time."))
    return findings


def _is_used(case: Case, registry: str) -> bool:
    """Whether a registry of /etc/docker/certs.d is the cluster's own, or has a service's image."""
    return not case.status or any(
        service["image"].partition("/")[0].removesuffix(":443") == registry.removesuffix(":443")
        or (
            service["full_name"] == "registry"
            and any(registry.endswith(f":{port['published']}") for port in service["ports"])
        )
        for service in case.status["services"]
    )


def check_edge(case: Case, explained: Explained) -> list[Finding]:
    """What visitors of the stack edge are shown."""
    findings: list[Finding] = []
    by_acme = any(one["full_name"] == edge.ACME for one in case.status.get("services") or [])
    cut = {
        one.info["hostname"]
        for one in case.hosts
        if one.info and one.name in explained.without_rules
    }
    shown = [one for one in case.status.get("certificates") or [] if one["node"] not in cut]
    for one in edge.judge(shown, case.now):
        if not one["problem"]:
            continue
        ending = f" (it expires in {_span(one['left'])})" if one["left"] > 0 else ""
        text = f"its certificate on {', '.join(one['nodes'])}: {edge.in_words(one, ending)}"
        remedy = (
            "playbooks/logs.yml -e stack=edge -e service=acme has all that the authority said."
            if by_acme
            else "Run site.yml: it renews what the private CA signed. Your own certificates are in "
            "edge_certificates."
        )
        level = warning if one["left"] > 0 and one["late"] else error
        findings.append(level(f"https://{one['host']}", text, remedy))
    return findings


def check_shared(case: Case) -> list[Finding]:
    """Addresses that keepalived moves: in a network that drops its packets every node has them."""
    findings: list[Finding] = []
    for address in filter(is_ip, case.shared):  # of others the preflight speaks
        wanted = ipaddress.ip_address(address)
        on = [
            host.name
            for host in case.hosts
            for one in (host.info or {}).get("addresses") or ()
            if ipaddress.ip_address(one["address"]) == wanted
        ]
        where = f"address {address}"
        if len(on) > 1:
            text = f"{', '.join(on)} have it at the same time, as they do not hear each other"
            remedy = "Let VRRP (IP protocol 112) through between these nodes."
            findings.append(error(where, text, remedy))
        elif not on and case.members and all(host.info for host in case.hosts):
            remedy = "On a node of the edge: journalctl -n 50 -u keepalived -u edge-health."
            findings.append(error(where, "no node has it, so no client can reach it", remedy))
    return findings


def check_storage(case: Case) -> list[Finding]:
    """Nodes that cannot write to the shared storage."""
    failing: dict[str, list[str]] = {}
    for name, why in case.storage.items():
        if why:
            failing.setdefault(why, []).append(name)
    remedy = "Check its servers, and read 'journalctl -u mnt-shared.mount' there."
    return [
        error(", ".join(names), f"the shared storage takes no writes: {why}", remedy)
        for why, names in failing.items()
    ]


def check_logins(case: Case) -> list[Finding]:
    """The inventory's logins at registries, as the managers' engines tried them."""
    answers: dict[tuple[str, str, str, str], list[str]] = {}
    findings: list[Finding] = []
    for name, logins in case.logins.items():
        for one in logins:
            where = f"registry {one['address']}"
            if one["error"]:
                key = (where, one["username"], one["error"], one["message"])
                answers.setdefault(key, []).append(name)
            elif one["ending"]:
                remedy = "Put another one into the inventory, then run site.yml."
                findings.append(warning(where, one["ending"], remedy))
    for (where, username, kind, message), names in answers.items():
        if kind == "unauthorized":
            text = f"it rejects the login of {username} that the inventory has ({message})"
            remedy = "Correct it there, then run site.yml: the services get it too."
            findings.append(error(where, text, remedy))
        else:
            text = f"{', '.join(names)} cannot reach it ({message})"
            findings.append(error(where, text, "Check its name, its certificate and the network."))
    return findings


def _span(seconds: float) -> str:
    if seconds < 2 * 3600:
        return f"{seconds / 60:.0f} minutes"
    return f"{seconds / 3600:.0f} hours" if seconds < 2 * DAY else f"{seconds / DAY:.0f} days"
