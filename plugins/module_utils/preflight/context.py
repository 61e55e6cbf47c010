# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Derive from the hosts' facts what plays read about the cluster and a stack's endpoint."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..model import private_site
from ..model.addresses import HOST_INFO, node_set
from ..model.hosts import inventory_labels, node_addresses, node_specs, swarm_data_port, swarm_mtu
from ..model.nodes import as_wanted
from ..model.run import RunContext, Values, flag, path_of
from ..model.text import listed_in
from ..nodes.expired import plan_extension
from ..rollout.ports import on_serving_nodes
from ..stackfile.databases import has_member
from ..stackfile.routes import EDGE

# TCP ports that the servers of a shared storage open to the nodes.
STORAGE_PORTS = {"nfs": [2049], "glusterfs": [24007, 49152, 49153, 49154]}
# Roles that site.yml runs in a play of their own, on the group ROLE_work.
OWN_PLAYS = ("shared_storage", "virtual_address", "volume_backup")
CLUSTER_LOCK = "monsterstack.swarm.lock"


@dataclass(frozen=True)
class Hosts:
    """The variables of each node and of the group `edge`, the inventory's groups, and the result of
    cluster_plan.decide, which is empty before there is one."""

    variables: Mapping[str, Values]
    groups: Mapping[str, Sequence[str]]
    plan: Mapping[str, Any]

    def facts(self, name: str | None) -> Mapping[str, Any]:
        """Return a host's result of host_info; empty if it is unreachable or was skipped."""
        return self.variables.get(name or "", {}).get(HOST_INFO) or {}

    def is_private(self, stack: str) -> bool:
        """Return whether a stack runs as a private site."""
        running = (self.facts(self.primary).get("stacks") or {}).get(stack) or {}
        return private_site.runs_private(running.get("services") or {})

    def present(self, nodes: Sequence[str]) -> list[str]:
        """Return `nodes` without those that do not respond or are in no swarm."""
        absent = {*self.plan.get("silent", ()), *self.plan.get("outside", ())}
        return [name for name in nodes if name not in absent]

    @property
    def primary(self) -> str | None:
        """The manager that the run works through, once preflight has ended."""
        return next(iter(self.groups.get("swarm_primary", ())), None)

    @property
    def edge(self) -> Sequence[str]:
        """The nodes that receive client traffic."""
        return self.groups.get(EDGE, self.groups.get("managers", ()))


@dataclass(frozen=True)
class ClusterContext:
    """The values that plays read as `__cluster`.

    `by_hostname` has the present nodes by the names that Swarm knows. `all_addresses` are those
    that a node's packets may come from. `storage_ports` are by host. `builders` must be able to
    build images in this run. `pins` is {label: nodes to choose from}, `specs` is what the inventory
    says of each present node, and `backups` are the volumes to back up, by stack. `stopped` are
    stacks. `workers` and `zones` say whether there are workers, and whether each node has a zone.
    `postgres` are the present nodes that have the label of that stack. `registry_down` has the
    host name of the registry's node while that node is dead.
    """

    present: list[str]
    by_hostname: dict[str, str]
    architectures: list[str]
    all_addresses: list[str]
    edge_addresses: dict[str, str]
    data_port: int
    mtu: int
    storage_ports: dict[str, list[int]]
    builders: list[str]
    pins: dict[str, list[str]]
    specs: list[dict[str, Any]]
    backups: dict[str, list[dict[str, Any]]]
    stopped: list[str]
    encryption: bool
    workers: bool
    zones: bool
    postgres: list[str]
    registry_down: list[str]


@dataclass(frozen=True)
class Endpoint:
    """How clients reach one stack: the values that plays read as `__endpoint`.

    `probe`, `smoke` and `canary` are options of the modules that send the requests; `canary` is
    empty unless one is asked for, and `wanted_probe` is `probe` or empty. `edge` is the way through
    the edge, or None. `addresses` are those that the requests go to, by node. `host_mode` says that
    only the nodes with a task have the stack's port.
    """

    probe: dict[str, Any]
    probe_possible: bool
    wanted_probe: dict[str, Any]
    smoke: dict[str, Any]
    canary: dict[str, Any]
    edge: dict[str, Any] | None
    edge_runs: bool
    addresses: dict[str, str]
    host_mode: bool


def cluster_context(
    run: RunContext, values: Values, hosts: Hosts, stacks: Mapping[str, Mapping[str, Any]]
) -> ClusterContext:
    """Build the ClusterContext; `stacks` has the inputs of the run's stacks, by name."""
    variables, present = hosts.variables, hosts.present(run.nodes)
    label = str(values.get("registry_node_label", "monsterstack.registry"))
    pins = {label: run.managers}
    for inputs in stacks.values():
        pins |= inputs["pins"]
    builds = (
        values.get("images_mode", "build") == "build"
        and flag(values, "build", True)
        and any(inputs["build"] for inputs in stacks.values())
    )
    first = variables[run.managers[0]] if run.managers else {}
    seen = hosts.facts(hosts.plan.get("primary") or hosts.primary)
    running, by_hostname = seen.get("stacks") or {}, _by_hostname(hosts, present)
    plan = hosts.plan
    # site.yml may give the registry a node again, after these facts were gathered.
    repairs = flag(values, "preflight_join") and (plan.get("replace") or not plan.get("silent"))
    has_registry = run.managed_registry and not run.loads
    nodes = (seen.get("swarm", {}).get("nodes") or ()) if has_registry and not repairs else ()
    processors = (hosts.facts(name).get("os", {}).get("arch") for name in present)
    replaced = [entry["id"] for entry in plan.get("replace", ())]
    return ClusterContext(
        present=present,
        by_hostname=by_hostname,
        architectures=list(dict.fromkeys(filter(None, processors))),
        all_addresses=node_set(variables, run.nodes, replaced),
        edge_addresses=node_addresses(variables, hosts.edge, "nodes"),
        data_port=swarm_data_port(variables, run.nodes),
        mtu=swarm_mtu(variables, run.nodes),
        storage_ports={name: _storage_ports(name, variables[name]) for name in run.nodes},
        builders=run.managers if builds else [],
        pins=pins,
        specs=node_specs(variables, present, pins, hosts.plan.get("replace", ())),
        backups={name: inputs["backup"] for name, inputs in stacks.items()},
        stopped=[name for name, stack in running.items() if _is_stopped(stack)],
        encryption=flag(values, "swarm_encryption", flag(first, "swarm_encryption", True)),
        workers=bool(run.workers),
        zones=all("zone" in one["labels"] for one in node_specs(variables, run.nodes, {})),
        postgres=[name for name in present if has_member(inventory_labels(variables[name]))],
        registry_down=dead_holders(nodes, label, by_hostname),
    )


def dead_holders(
    nodes: Iterable[Mapping[str, Any]], label: str, present: Collection[str]
) -> list[str]:
    """Return the host names of the nodes with a label, if Swarm and SSH reach none of them."""
    holders = [node for node in nodes if label in (node.get("labels") or ())]
    if any(node["status"] == "ready" or node["hostname"] in present for node in holders):
        return []
    return sorted({node["hostname"] for node in holders})


def endpoint(
    run: RunContext,
    values: Values,
    hosts: Hosts,
    inputs: Mapping[str, Any],
    ca: str,
    link_key: str | None = None,
) -> Endpoint:
    """Build a stack's Endpoint. Without the edge's `ca`, certificates are not verified.

    A private site is reached through the edge only with its `link_key`.
    """
    name, port, present = inputs["name"], inputs["port"], hosts.present(run.nodes)
    running = hosts.facts(hosts.primary).get("stacks") or {}
    addresses = node_addresses(hosts.variables, present, run.asked_by)
    # This service's labels route the stack's clients to the edge's maintenance page.
    closed = f"{name}-maintenance" in running.get("", {}).get("services", {})
    closed = closed or (hosts.is_private(name) and not link_key)
    way = None
    if inputs["routes"] and inputs["open_host"] and not closed:
        entries = [one.partition("/")[0] for one in run.virtual_addresses]
        entries = entries or [addresses[one] for one in hosts.edge if one in addresses]
        way = {"addresses": entries, "host": inputs["open_host"], "ca": ca, "verify": bool(ca)}
        way |= {"cookie": private_site.cookie(name, link_key)} if link_key else {}
    edge_runs = hosts.primary is None or EDGE in running
    edge = way if edge_runs else None
    everywhere = {
        "asked_from": run.asked_from,
        "addresses": list(addresses.values()),
        "inside": list(node_addresses(hosts.variables, present, "nodes").values()),
        "port": port,
    }
    seen = [facts["ports"] for facts in map(hosts.facts, run.managers) if "ports" in facts]
    ports = seen[0].get(name, {}) if seen else {}
    options = {
        **everywhere,
        "runs": "probe_dir" not in values,  # each run has a folder of its own there
        "folder": path_of(run.here, values.get("probe_dir", f"artifacts/probe/{name}")),
        "check": inputs["probe"] or {},
        "edge": edge,
        "rate": float(values.get("probe_rate", 20)),
        "title": name,
    }
    probe = on_serving_nodes(options, present, _by_hostname(hosts, present), ports)
    possible = (
        inputs["probe"] is not None
        and not flag(values, "ansible_check_mode")
        and not _is_stopped(running.get(name, {}))
        and bool((port > 0 and addresses) or (edge and edge["addresses"]))
    )
    canary = {"seconds": float(values.get("canary_seconds", 30)), "probe": probe}
    return Endpoint(
        probe=probe,
        probe_possible=possible,
        wanted_probe=probe if possible and flag(values, "probe", True) else {},
        # Where site.yml releases several stacks, the edge is one of them.
        smoke={
            **everywhere,
            "checks": inputs["smoke"],
            "edge": way if "several_stacks" in hosts.groups else edge,
        },
        canary=canary if flag(values, "canary") else {},
        edge=edge,
        edge_runs=edge_runs,
        addresses=addresses,
        host_mode=bool(ports.get(str(port))),
    )


def to_wake(run: RunContext, values: Values, hosts: Hosts) -> list[str]:
    """Return all responding nodes if the run must first start, unlock or recertify one."""
    seen = {name: hosts.facts(name) for name in run.nodes if "engine" in hosts.facts(name)}
    engines = [facts["engine"] for facts in seen.values()]
    stopped = any(one.get("installed") and not one.get("running") for one in engines)
    locked = any(facts.get("swarm", {}).get("state") == "locked" for facts in seen.values())
    barred = locked or bool(plan_extension(seen, run.managers).nodes)
    wakes = (stopped and flag(values, "preflight_start")) or (
        barred and flag(values, "preflight_unlock")
    )
    return list(seen) if wakes else []


def work_groups(values: Values, hosts: Hosts, work: Mapping[str, Any]) -> dict[str, list[str]]:
    """Return {host: groups} for the roles in OWN_PLAYS; `work` is work_plan's result."""
    members = {role: list(work.get("work", {}).get(role, ())) for role in OWN_PLAYS}
    if members["shared_storage"]:
        # Servers that are not nodes have no gathered facts, so they are always included.
        servers = listed_in(values.get("shared_storage_servers"))
        members["shared_storage"] += [name for name in servers if name in hosts.groups["all"]]
    groups: dict[str, list[str]] = {}
    for role, names in members.items():
        for name in dict.fromkeys(names):
            groups.setdefault(name, []).append(f"{role}_work")
    return groups


def first_groups(
    stack: str, hosts: Hosts, cluster: ClusterContext, has_work: bool
) -> dict[str, list[str]]:
    """Return {host: groups} for a site.yml that prepares and releases this stack first."""
    primary = hosts.plan["primary"]
    release = (hosts.facts(primary).get("releases") or {}).get(stack) or {}
    is_settled = (release.get("standing") or {}).get("settled") and not has_work
    groups = {} if is_settled else {name: [f"{stack}_work"] for name in cluster.present}
    groups.setdefault(primary, []).append("first_stack_alone")
    return groups


def primary_groups(
    values: Values, hosts: Hosts, cluster: ClusterContext, work: Mapping[str, Any]
) -> list[str]:
    """Return the primary manager's groups, which tell later plays what the run has to do."""
    lock, exists = values.get("preflight_lock"), hosts.plan.get("exists")
    if lock != "changes":
        return ["swarm_primary", "needs_lock"] if lock and exists else ["swarm_primary"]
    if exists and (work.get("lock") or _changes_cluster(values, hosts, cluster)):
        return ["swarm_primary", "has_work", "needs_lock"]
    # Creating the cluster needs no lock, nor does fetching the key of locked managers.
    if not exists or flag(values, "swarm_autolock") or set(work.get("work", ())) - set(OWN_PLAYS):
        return ["swarm_primary", "has_work"]
    return ["swarm_primary"]


def _changes_cluster(values: Values, hosts: Hosts, cluster: ClusterContext) -> bool:
    """Whether site.yml changes the cluster itself, or another run does so now."""
    plan, facts = hosts.plan, hosts.facts(hosts.plan["primary"])
    steps = ("join_managers", "join_workers", "promote", "demote", "replace", "zeros")
    heartbeat = str(values.get("swarm_heartbeat_period", 0))
    purge = flag(values, "swarm_purge_labels")
    return (
        any(plan.get(step) for step in steps)
        or plan["autolock"] != flag(values, "swarm_autolock")
        or heartbeat not in ("0", str(plan.get("heartbeat", 0)))
        or not as_wanted(cluster.specs, facts["swarm"]["nodes"], purge, plan.get("data_labels", ()))
        or CLUSTER_LOCK in facts["locks"]
    )


def _by_hostname(hosts: Hosts, nodes: Sequence[str]) -> dict[str, str]:
    return {hosts.facts(name).get("hostname", ""): name for name in nodes}


def _is_stopped(stack: Mapping[str, Any]) -> bool:
    return any(service.get("stopped") for service in stack.get("services", {}).values())


def _storage_ports(name: str, values: Values) -> list[int]:
    serves = name in listed_in(values.get("shared_storage_servers"))
    return STORAGE_PORTS.get(str(values.get("shared_storage_type")), []) if serves else []
