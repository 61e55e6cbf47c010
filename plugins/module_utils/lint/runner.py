# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lint a stack file: run every rule, apply the stack's lint settings, and format the findings.

The rules are in tasks.py, volumes.py, ports.py and objects.py. They are pure
functions, and each skips what is not known about the swarm.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ..model.check_names import skipped
from ..model.findings import Finding, Level
from ..model.hosts import InventoryHost, inventory_host
from ..model.lint_rules import RULES, excused, is_guess, raised
from ..model.placement import read_constraints
from ..model.text import did_you_mean
from ..release import volumes
from ..stackfile import job_sources, private_ports
from ..stackfile.compose import Compose, parse
from ..stackfile.database_folders import holds_database
from ..volumes import image_volumes
from . import data, new_risks, public_ports
from .capacity import check_room, inventory_nodes
from .data_facts import Release
from .database_images import check_postgres_mount
from .dialect import check_own_names, check_own_proxy, relevant
from .dropped import check_mesh
from .facts import Swarm, eligible_nodes
from .image_volumes import check_database_volume, check_image_volumes
from .labels import check_labels
from .objects import check_networks, check_objects
from .ports import (
    check_host_ports,
    check_port_conflicts,
    check_ports,
    check_routes,
    same_host_ports,
)
from .tasks import (
    check_health,
    check_health_command,
    check_ignored_options,
    check_image,
    check_limits,
    check_preferences,
    check_restart,
    check_stop,
    check_update,
)
from .volumes import check_binds, check_databases, check_shared_data, check_volumes
from .writers import check_writers

# The keys of `lint` in definition.yml.
WISHES = ("strict", "errors", "ignore")
# These former rules get no suggestion, because ignoring a similar name could turn a guard off.
_DELETED = ("route-tls", "database-tables", "network-external", "secret-empty")


def planned(hosts: Sequence[InventoryHost], pins: Mapping[str, Sequence[str]]) -> Swarm:
    """Return the swarm that an inventory describes, before that swarm exists."""
    ports = frozenset(host.ssh_port for host in hosts)
    return Swarm(free=inventory_nodes(hosts, pins), ssh_ports=ports, updating=frozenset())


def of_inventory(variables: Mapping[str, Any], pins: Mapping[str, Sequence[str]]) -> Swarm:
    """Return the planned swarm for the inventory in a task's variables."""
    hosts = [
        inventory_host(name, group, variables["hostvars"][name])
        for group in ("managers", "workers")
        for name in variables["groups"].get(group, [])
    ]
    return planned(hosts, pins)


def with_data(
    release: Release, swarm: Swarm, wishes: Mapping[str, Any], hooked: bool = False
) -> tuple[list[Finding], data.Outcome]:
    """Return a release's findings and the data to prepare, with its pins applied to the nodes.

    `wishes` is the key `volumes` of definition.yml.
    """
    cluster = replace(release.cluster, nodes=swarm.free)
    outcome = data.check(replace(release, cluster=cluster), hooked)
    caches = frozenset(key for key, setting in wishes.items() if (setting or {}).get("cache"))
    found = lint(release.compose, release.stack, replace(swarm, free=outcome.nodes, caches=caches))
    found += check_own_names(release.compose, release.cluster.running)
    found += new_risks.check_wishes(release, wishes)
    return _sorted(new_risks.lowered([*outcome.findings, *found], release)), outcome


def planned_findings(
    stack: str,
    document: Mapping[str, Any],
    swarm: Swarm,
    wishes: Mapping[str, Any],
    jobs: Collection[str],
) -> list[Finding]:
    """Return the findings of a first release on a planned swarm. Raises ComposeError."""
    cluster = _planned_cluster(swarm)
    parsed = _without_unknown_constraints(
        parse(planned_document(stack, document, swarm, wishes, jobs)), swarm
    )
    release = Release(stack, parsed, set(parsed.services), cluster)
    findings = with_data(release, replace(swarm, free=cluster.nodes), wishes)[0]
    return [*findings, *public_ports.check_withheld(document, private_ports.find(document, {}))]


def planned_document(
    stack: str,
    document: Mapping[str, Any],
    swarm: Swarm,
    wishes: Mapping[str, Any],
    jobs: Collection[str],
) -> dict[str, Any]:
    """Return a stack file with the ports, volumes and pins of a first release.

    Raises ComposeError.
    """
    parse(document)  # first: it names a file that has no services
    document = private_ports.applied(document, private_ports.find(document, {}))
    prepared = volumes.prepared(stack, image_volumes.added(document, jobs), wishes)
    return volumes.pinned(stack, prepared, _planned_cluster(swarm))


def _planned_cluster(swarm: Swarm) -> volumes.Cluster:
    return volumes.Cluster([replace(node, node_id=node.name) for node in swarm.free])


def lint(compose: Compose, stack: str, swarm: Swarm) -> list[Finding]:
    """Run every rule, and return the findings with errors first."""
    compose = _without_unknown_constraints(compose, swarm)
    findings = check_ports(compose, [], swarm.ssh_ports)
    for service in compose.services.values():
        if job_sources.SOURCE in service.labels:
            continue  # its source has the same findings, and only that can be edited
        findings += check_image(service, swarm)
        findings += check_ignored_options(service)
        findings += check_mesh(service)
        findings += check_health_command(service)
        findings += check_port_conflicts(service, swarm)
        findings += check_routes(service, compose)
        findings += check_own_proxy(service, swarm)
        if service.mode == "replicated" and not service.replicas:
            continue
        if not (service.mode.endswith("-job") or service.is_awaited):
            findings += check_health(service, swarm)
            findings += check_restart(service)
            findings += check_update(service, swarm)
            findings += check_stop(service, swarm)
            findings += check_databases(service, compose, swarm)
            findings += check_image_volumes(service, swarm)
            findings += check_database_volume(service, swarm)
            findings += check_postgres_mount(service, swarm)
        databases = [volume for volume in service.volumes if holds_database(service, volume)]
        findings += check_writers(service, compose, len(eligible_nodes(service, swarm)), databases)
        findings += check_volumes(service, compose, swarm)
        findings += check_binds(service, swarm)
        findings += check_host_ports(service, swarm)
        findings += check_preferences(service, swarm)
        findings += check_limits(service, swarm)
    findings += check_labels(compose, swarm.stacks, swarm.middlewares)
    findings += same_host_ports(compose, swarm)
    findings += check_shared_data(compose, stack, swarm)
    findings += check_objects(compose, swarm)
    findings += check_networks(compose, stack, swarm)
    if swarm.free:
        has_workers = any(node.role == "worker" for node in swarm.free)
        findings += check_room(compose, swarm.free, has_workers)
    for text in swarm.said:
        findings.append(Finding(RULES["client"].level, "stack file", text, "", "client"))
    return _sorted(relevant(findings, compose))


def judge(
    findings: Sequence[Finding],
    wishes: Mapping[str, Any],
    remarks: Iterable[Mapping[str, str]] = (),
    skip: Collection[str] = (),
    *,
    force: bool = False,
    returns: bool = False,
) -> list[Finding]:
    """Apply the key `lint` of definition.yml to findings. WISHES lists its keys.

    `remarks` are further findings, as data. An entry of `ignore` that no finding needs becomes a
    notice. The errors of the rules in `skip` become warnings, also under `strict`. `excused`
    explains `force` and `returns`.
    """
    ignore = wishes.get("ignore") or {}
    findings = [*findings, *(Finding.from_json(one) for one in remarks)]
    # These rules depend on other stacks, unreachable nodes or running tasks, so ignoring them is
    # never reported as unused.
    broken = {finding.rule for finding in findings} | {"route-neighbour", "place-away"}
    broken |= {"container-database", "container-data", "route-debugger", "database-password"}
    adjusted = raised(findings, wishes.get("errors") or ())
    if wishes.get("strict"):
        adjusted = [
            replace(finding, level=Level.ERROR)
            if finding.level == Level.WARNING and not is_guess(finding.rule)
            else finding
            for finding in adjusted
        ]
    remedy = "Take the entry out, unless the stack needs it on another cluster."
    text = "nothing in the stack breaks this rule"
    adjusted += [
        Finding(Level.NOTICE, f"lint.ignore.{rule}", text, remedy, "ignore-unused")
        for rule in ignore
        if rule in RULES and rule not in broken
    ]
    adjusted += _unknown_rules(wishes)
    return _sorted(skipped(excused(adjusted, ignore, force, returns), skip))


def _unknown_rules(wishes: Mapping[str, Any]) -> Iterator[Finding]:
    """Report the names under `lint` that no rule has. Such an entry weakens no rule."""
    for key, rule in (("ignore", "ignore-unused"), ("errors", "definition-unknown")):
        for name in map(str, wishes.get(key) or ()):
            if name not in RULES:
                suggestion = "" if name in _DELETED else did_you_mean(name, RULES)
                remedy = suggestion or "Take the entry out."
                where = f"lint.{key}.{name}"
                yield Finding(RULES[rule].level, where, "no rule has this name", remedy, rule)


def outcome(findings: Sequence[Finding]) -> dict[str, Any]:
    """Return the findings as the lint's result.

    `errors`, `warnings` and `notices` are lines for people, each with the name of its rule, which
    `lint.ignore` takes; `summary` counts these lines; `findings` are all of them for programs.
    """
    gathered = _merge_similar(findings)
    result: dict[str, Any] = {}
    parts: list[str] = []
    for level in Level:
        lines = [finding.with_rule() for finding in gathered if finding.level == level]
        result[f"{level.value}s"] = lines
        if lines or level != Level.NOTICE:
            number = "no" if level == Level.ERROR and not lines else str(len(lines))
            parts.append(f"{number} {level.value}{'' if len(lines) == 1 else 's'}")
    result["summary"] = ", ".join(parts)
    result["findings"] = [_result_entry(finding) for finding in findings]
    return result


def _merge_similar(findings: Iterable[Finding]) -> list[Finding]:
    """Merge the findings of services that break a rule in the same way."""
    groups: dict[tuple[str, ...], list[Finding]] = {}
    for finding in findings:
        same = (
            (finding.rule,) if finding.detail else (finding.rule, finding.problem, finding.remedy)
        )
        groups.setdefault((finding.level, *same), []).append(finding)
    gathered: list[Finding] = []
    for group in groups.values():
        first, *others = group
        names = ", ".join(
            dict.fromkeys(
                finding.where.removeprefix("service ")
                + (f" ({finding.detail})" if finding.detail else "")
                for finding in others
            )
        )
        problem = f"{first.problem.rstrip('.')}; the same for {names}" if names else first.problem
        gathered.append(replace(first, problem=problem))
    return gathered


def _result_entry(finding: Finding) -> dict[str, str]:
    """Return an entry of the result's `findings`; `service` is empty for other places."""
    kind, _space, name = finding.where.partition(" ")
    return {
        "rule": finding.rule,
        "severity": finding.level.value,
        "service": name if kind == "service" else "",
        "where": finding.where,
        "what": finding.problem,
        "remedy": finding.remedy,
    }


def _sorted(findings: Iterable[Finding]) -> list[Finding]:
    return sorted(findings, key=lambda finding: finding.level.rank)


def _without_unknown_constraints(compose: Compose, swarm: Swarm) -> Compose:
    """Drop the constraints that need host facts, if no host's facts were gathered."""
    names = {node.name for node in swarm.free}
    if not names or any(node.os for node in swarm.free):
        return compose

    def known(text: str) -> bool:
        read, _problems = read_constraints([text])
        return not read or (
            read[0].key == "node.role"
            or read[0].key.startswith("node.labels.")
            or (read[0].key == "node.hostname" and read[0].value in names)
        )

    services = {
        name: replace(service, constraints=tuple(filter(known, service.constraints)))
        for name, service in compose.services.items()
    }
    return replace(compose, services=services)
