# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What in a stack file will fail, lose data or surprise on a swarm, though every tool accepts it.

Pure: from the file and from what is known of the swarm. What nobody looked at is not judged.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import combinations
from typing import Any

from ..model import mounts
from ..model.check_names import skipped
from ..model.compose import Compose, Service, Volume, parse
from ..model.deprecation import old_name
from ..model.findings import Finding
from ..model.hosts import InventoryHost, inventory_host
from ..model.placement import Node, eligible, mebibytes, read_constraints
from ..model.references import ARCHITECTURES, REFERENCE, image_name
from ..model.routes import DOES, EDGE, claims, guarded_ports, in_edge, misread, owner_of, rules_of
from ..model.rules import GUESSES, LEVELS, RULES, excused, ignored_rule
from ..release import obstacles, volumes
from . import data, swarmkit
from .capacity import check_room, inventory_nodes
from .inventory import check_ports
from .labels import check_labels
from .writers import check_writers

ROUTE_TWICE = (
    "Give each a host or path of its own; a router's name is made from those of stack and service."
)
# What the module and its action take, beside where the engine is.
SPEC: dict[str, Any] = {
    "stack": {"type": "str", "required": True},
    "compose": {"type": "dict", "required": True},
    "images": {"type": "list", "elements": "dict", "default": []},
    "updating": {"type": "list", "elements": "str", "default": []},
    "strict": {"type": "bool", "default": False},
    "ignore": {"type": "dict", "default": {}},
    "client_warnings": {"type": "list", "elements": "str", "default": []},
    "remarks": {"type": "list", "elements": "dict", "default": []},
    "to_come": {"type": "list", "elements": "str", "default": [], **old_name("secrets_to_come")},
    "replaced": {"type": "list", "elements": "str", "default": []},
    "ssh_ports": {"type": "list", "elements": "int", "default": []},
    "inventory": {"type": "bool", "default": False},
    "jobs": {"type": "list", "elements": "str", "default": []},
    "pins": {"type": "dict", "default": {}},
    "volumes": {"type": "dict"},
    "touched": {"type": "list", "elements": "str"},
    "probes": {"type": "list", "elements": "dict", "default": []},
    "hooked": {"type": "bool", "default": False},
    "report": {"type": "path"},
    "fail": {"type": "bool", "default": True},
}

# Swarm takes a task out of the balancer and waits two seconds before SIGTERM (moby's
# daemon/container: the sandbox is disabled in the load balancer first).
BALANCER_SECONDS = 2.0
# Where servers that must be alone with their files keep them, and those that use /data for it.
DATABASE_FOLDERS = (
    "/bitnami/mariadb",
    "/bitnami/mongodb",
    "/bitnami/mysql",
    "/bitnami/postgresql",
    "/bitnami/redis",
    "/data/db",
    "/opt/couchdb/data",
    "/var/lib/influxdb",
    "/var/lib/mongodb",
    "/var/lib/mysql",
    "/var/lib/postgresql",
    "/var/opt/mssql",
)
USES_DATA = ("keydb", "redis", "redis-stack-server", "valkey")
SOCKET = re.compile(r"(?:/var)?/run/docker\.sock")
# Servers with a file for each connection that do not raise their own limit.
MANY_FILES = ("haproxy", "mariadb", "mongo", "mysql", "nginx", "rabbitmq")
# Networks that every node has.
OF_NODES = ("bridge", "host", "none")
# What to do about an option that Swarm ignores.
INSTEAD = {
    "container_name": "Tasks are called STACK_SERVICE.NUMBER; other services reach it as SERVICE.",
    "depends_on": (
        "To wait, use the condition service_healthy or service_completed_successfully in a plain "
        "stack file."
    ),
    "devices": "Mount the device as a folder of the host, or run this outside of Swarm.",
    "external_links": "Put both services into one network.",
    "links": "Services in one network reach each other by name; write others under `aliases`.",
    "network_mode": "For the host's network name `host` as an external network of the service.",
    "privileged": "Name single capabilities under `cap_add`, or run this outside of Swarm.",
    "shm_size": (
        "Write `{type: tmpfs, target: /dev/shm, tmpfs: {size: 268435456}}` under `volumes`; else "
        "it has 64 MB."
    ),
    "tmpfs": "Write `{type: tmpfs, target: /tmp}` under `volumes`.",
    "restart": "deploy.restart_policy says it; without one every task that ends is replaced.",
}
# What Docker's client says of a port for one address, when the address is gone from the file.
NO_ADDRESS = "ignoring IP-address"
FOR_ALL = (
    "Take the port out where only other services need it: they reach it without. "
    "docker_engine_published_from sets who may reach published ports."
)
INSTEAD_OF_OTHERS = "Take it out, or run this outside of Swarm."
# What a processor runs beside its own kind.
RUNS = {"linux/amd64": "linux/386", "linux/arm64": "linux/arm"}


@dataclass(frozen=True)
class Image:
    """What is known of an image; None for what nobody looked at.

    `platforms` are those of its manifest, as linux/amd64; `checked` says whether it has a health
    check of its own.
    """

    platforms: frozenset[str] | None = None
    checked: bool | None = None


@dataclass(frozen=True)
class Swarm:
    """What is known of the swarm; without nodes nothing is said of places.

    `free` are the nodes with what other stacks leave free. `taken_ports` maps (port, protocol) to
    the service of another stack, `taken_on_nodes` the same for ports in mode host, `taken_routes`
    for what routes.claims gives. `taken_data` maps (volume, name of an image) to who has both: the
    service, and the ids of its nodes. `leaving` are services that the stack no longer has, and that
    go only after this release. `networks` are the engine's entries by name. `images` is what
    image_info said of each reference (its `error`, or None) where it was asked, `facts` what else
    is known of it. `ssh_ports` are those by which SSH comes in. `containerd` is the version of the
    manager's, and `said` is what Docker's client warned of when it read the file. `caches` are the
    volumes of the file that definition.yml calls so. `updating` are the services that run and
    that this release changes. `stacks` are those that the cluster has or will have, and
    `middlewares` the names of Traefik's that other stacks define.
    """

    free: Sequence[Node] = ()
    taken_ports: Mapping[tuple[int, str], str] = field(default_factory=dict)
    taken_on_nodes: Mapping[tuple[int, str], str] = field(default_factory=dict)
    taken_routes: Mapping[str, str] = field(default_factory=dict)
    taken_data: Mapping[tuple[str, str], tuple[str, frozenset[str]]] = field(default_factory=dict)
    leaving: frozenset[str] = frozenset()
    secrets: frozenset[str] | None = None
    configs: frozenset[str] | None = None
    networks: Mapping[str, Mapping[str, Any]] | None = None
    images: Mapping[str, str | None] = field(default_factory=dict)
    facts: Mapping[str, Image] = field(default_factory=dict)
    ssh_ports: frozenset[int] = frozenset()
    containerd: str = ""
    said: Sequence[str] = ()
    caches: frozenset[str] = frozenset()
    updating: frozenset[str] | None = None
    stacks: frozenset[str] = frozenset()
    middlewares: frozenset[str] | None = None


def planned(hosts: Sequence[InventoryHost], pins: Mapping[str, Sequence[str]]) -> Swarm:
    """The swarm that an inventory describes, before there is one."""
    ports = frozenset(host.ssh_port for host in hosts)
    return Swarm(free=inventory_nodes(hosts, pins), ssh_ports=ports, updating=frozenset())


def of_inventory(variables: Mapping[str, Any], pins: Mapping[str, Sequence[str]]) -> Swarm:
    """`planned`, from a task's variables."""
    hosts = [
        inventory_host(name, group, variables["hostvars"][name])
        for group in ("managers", "workers")
        for name in variables["groups"].get(group, [])
    ]
    return planned(hosts, pins)


def with_data(
    release: data.Release, swarm: Swarm, wishes: Mapping[str, Any], hooked: bool = False
) -> tuple[list[Finding], data.Outcome]:
    """(all findings, what to prepare) of a release, for the nodes as they are with its pins.

    `wishes` are `volumes` of definition.yml."""
    cluster = replace(release.cluster, nodes=swarm.free)
    outcome = data.check(replace(release, cluster=cluster), hooked)
    caches = frozenset(key for key, wish in wishes.items() if (wish or {}).get("cache"))
    found = lint(release.compose, release.stack, replace(swarm, free=outcome.nodes, caches=caches))
    known = ", ".join(sorted(release.compose.volumes)) or "none"
    text = f"the stack file has no such volume; it has {known}"
    found += [
        Finding("warning", f"volumes.{key}", text, "Correct definition.yml.", "volume-unknown")
        for key in wishes
        if key not in release.compose.volumes
    ]
    return _sorted([*outcome.findings, *found]), outcome


def planned_findings(
    stack: str,
    document: Mapping[str, Any],
    swarm: Swarm,
    wishes: Mapping[str, Any],
    ignored: Iterable[str],
) -> list[Finding]:
    """The findings of a first release on the swarm of an inventory. Raises ComposeError."""
    cluster = _planned_cluster(swarm)
    parsed = _judgeable(parse(planned_document(stack, document, swarm, wishes, ignored)), swarm)
    release = data.Release(stack, parsed, set(parsed.services), cluster)
    return with_data(release, replace(swarm, free=cluster.nodes), wishes)[0]


def planned_document(
    stack: str,
    document: Mapping[str, Any],
    swarm: Swarm,
    wishes: Mapping[str, Any],
    ignored: Iterable[str],
) -> dict[str, Any]:
    """A stack file with the shared volumes and pins of a first release. Raises ComposeError."""
    parse(document)  # first: it names a file that has no services
    prepared = volumes.prepared(stack, document, wishes, set(ignored))
    return volumes.pinned(stack, prepared, _planned_cluster(swarm))


def _planned_cluster(swarm: Swarm) -> volumes.Cluster:
    return volumes.Cluster([replace(node, node_id=node.name) for node in swarm.free])


def lint(compose: Compose, stack: str, swarm: Swarm) -> list[Finding]:
    """All findings, errors first, each with service, reason, remedy and the name of its rule."""
    compose = _judgeable(compose, swarm)
    findings = check_ports(compose, [], swarm.ssh_ports)
    for service in compose.services.values():
        findings += _image(service, swarm)
        findings += _addresses(service)
        findings += _ignored(service)
        findings += _empty_check(service)
        findings += _taken(service, swarm)
        findings += _routes(service, compose)
        if service.mode == "replicated" and not service.replicas:
            continue
        if not (service.mode.endswith("-job") or service.is_awaited):
            findings += _health(service, swarm)
            findings += _restart(service)
            findings += _update(service, swarm)
            findings += _rollback(service)
            findings += _stop(service, swarm)
            findings += _databases(service, compose, swarm)
        databases = [one for one in service.volumes if _holds_database(service, one)]
        findings += check_writers(service, compose, len(_places(service, swarm)), databases)
        findings += _volumes(service, compose, swarm)
        findings += _binds(service, swarm)
        findings += _host_ports(service, swarm)
        findings += _preferences(service, swarm)
        findings += _limits(service, swarm)
    findings += check_labels(compose, swarm.stacks, swarm.middlewares)
    findings += same_host_ports(compose, swarm)
    findings += _same_data(compose, stack, swarm)
    findings += _objects(compose, swarm)
    findings += _networks(compose, stack, swarm)
    if swarm.free:
        has_workers = any(node.role == "worker" for node in swarm.free)
        findings += check_room(compose, swarm.free, has_workers)
    for text in swarm.said:
        rule, remedy = ("port-address", FOR_ALL) if text.startswith(NO_ADDRESS) else ("client", "")
        findings.append(Finding("warning", "stack file", text, remedy, rule))
    return _sorted(findings)


def judge(
    findings: Sequence[Finding],
    wishes: Mapping[str, Any],
    remarks: Iterable[Mapping[str, str]] = (),
    skip: Collection[str] = (),
) -> list[Finding]:
    """What is left of them by `lint` of a definition.yml: {strict: bool, ignore: {rule: reason}}.

    `remarks` are further findings, as data. An entry of `ignore` that no finding needs becomes a
    notice. The errors of the rules in `skip` become warnings, also under `strict`.
    """
    ignore = wishes.get("ignore") or {}
    findings = [*findings, *(Finding(**one) for one in remarks)]
    # These depend on other stacks, and on nodes that do not answer.
    broken = {finding.rule for finding in findings} | {"route-neighbour", "place-away"}
    left = list(findings)
    if wishes.get("strict"):
        left = [
            replace(one, level="error")
            if one.level == "warning" and one.rule not in GUESSES
            else one
            for one in left
        ]
    remedy = "Take the entry out, unless the stack needs it on another cluster."
    text = "nothing in the stack breaks this rule"
    left += [
        Finding("notice", f"lint.ignore.{rule}", text, remedy, "ignore-unused")
        for rule in ignore
        if rule not in broken
    ]
    return _sorted(skipped(excused(left, ignore), skip))


def outcome(findings: Sequence[Finding]) -> dict[str, Any]:
    """What the module returns of them.

    `errors`, `warnings` and `notices` are lines for people, each with the name of its rule, which
    `lint.ignore` takes; `summary` counts these lines; `findings` are all of them for programs.
    """
    gathered = gather(findings)
    result: dict[str, Any] = {}
    parts: list[str] = []
    for level in LEVELS:
        said = [finding.with_rule() for finding in gathered if finding.level == level]
        result[f"{level}s"] = said
        if said or level != "notice":
            number = "no" if level == "error" and not said else str(len(said))
            parts.append(f"{number} {level}{'' if len(said) == 1 else 's'}")
    result["summary"] = ", ".join(parts)
    result["findings"] = [as_data(finding) for finding in findings]
    return result


def gather(findings: Iterable[Finding]) -> list[Finding]:
    """The same for people: one finding for all services that break a rule in the same way."""
    groups: dict[tuple[str, ...], list[Finding]] = {}
    for one in findings:
        same = (one.rule,) if one.detail else (one.rule, one.problem, one.remedy)
        groups.setdefault((one.level, *same), []).append(one)
    gathered: list[Finding] = []
    for first, *others in groups.values():
        names = ", ".join(
            dict.fromkeys(
                one.where.removeprefix("service ") + (f" ({one.detail})" if one.detail else "")
                for one in others
            )
        )
        problem = f"{first.problem.rstrip('.')}; the same for {names}" if names else first.problem
        gathered.append(replace(first, problem=problem))
    return gathered


def as_data(finding: Finding) -> dict[str, str]:
    """A finding for programs; `service` is empty where it is about something else."""
    kind, _space, name = finding.where.partition(" ")
    return {
        "rule": finding.rule,
        "severity": finding.level,
        "service": name if kind == "service" else "",
        "where": finding.where,
        "what": finding.problem,
        "remedy": finding.remedy,
    }


def _sorted(findings: Iterable[Finding]) -> list[Finding]:
    return sorted(findings, key=lambda finding: LEVELS.index(finding.level))


def _found(
    rule: str, service: Service, problem: str, remedy: str, detail: str | float = ""
) -> Finding:
    return Finding(RULES[rule].level, f"service {service.name}", problem, remedy, rule, str(detail))


def _judgeable(compose: Compose, swarm: Swarm) -> Compose:
    """The file without constraints that hosts must be asked for, where none was asked."""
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


def _places(service: Service, swarm: Swarm) -> list[Node]:
    """The nodes that may take a service's tasks; none when a constraint cannot be read."""
    constraints, problems = read_constraints(service.constraints)
    return [] if problems else eligible(swarm.free, constraints)


def _moves(service: Service, swarm: Swarm) -> bool:
    """Whether its tasks may run on more than one node."""
    if swarm.free:
        return len(_places(service, swarm)) > 1
    return not any("node.role" not in text for text in service.constraints)


# What the file says of the image


def _image(service: Service, swarm: Swarm) -> Iterator[Finding]:
    problem = swarm.images.get(service.image)
    if not service.image:
        remedy = "Name one. If another stack file does, name both under `files` in definition.yml."
        yield _found("image-name", service, "has no image", remedy)
    elif not REFERENCE.fullmatch(service.image):
        text = f"{service.image!r} is not a name of an image"
        remedy = "Write NAME:TAG, in lower case. An empty part may be a variable without value."
        yield _found("image-name", service, text, remedy)
    elif problem == "not_found":
        text = f"the registry has no {service.image}"
        yield _found("image-missing", service, text, "Build or push it, or correct the name.")
    elif problem:
        text = f"the registry of {service.image} is {problem}"
        remedy = "Log in, or fix the registry: the nodes could not pull it."
        yield _found("image-registry", service, text, remedy)
    yield from _platform(service, swarm)


def _platform(service: Service, swarm: Swarm) -> Iterator[Finding]:
    """Swarm takes any node: a digest that is deployed as it is carries no platforms with it."""
    made_for = swarm.facts.get(service.image, Image()).platforms
    nodes = {
        node.name: f"{node.os}/{ARCHITECTURES.get(node.arch, node.arch)}"
        for node in _places(service, swarm)
        if node.os and node.arch
    }
    wrong = {
        name: own for name, own in nodes.items() if made_for and not {own, RUNS.get(own)} & made_for
    }
    if not wrong or not made_for:
        return
    text = f"{service.image} is made for {', '.join(sorted(made_for))}, not for "
    text += ", ".join(f"{name} ({own})" for name, own in wrong.items())
    if len(wrong) == len(nodes):
        remedy = "Use an image for these nodes, or add a node of its kind."
        yield _found("image-platform", service, text, remedy)
    else:
        remedy = "Constrain the service to the right nodes with node.platform.arch."
        yield _found("image-platform-some", service, text, remedy)


def _empty_check(service: Service) -> Iterator[Finding]:
    """Seen: Docker 26.1 ends with a panic when it runs this check, also that of a job."""
    if service.healthcheck and service.healthcheck.test == ("CMD",):
        text = "its health check has no command, which can crash the engine of its node"
        yield _found("health-command", service, text, "Write the command after CMD.")


def _ignored(service: Service) -> Iterator[Finding]:
    for option in service.ignored:
        remedy = INSTEAD.get(option, INSTEAD_OF_OTHERS)
        yield _found(ignored_rule(option), service, f"Swarm ignores its {option}", remedy)


def _addresses(service: Service) -> Iterator[Finding]:
    for port in service.ports:
        if port.published and port.address not in ("", "0.0.0.0", "::"):
            text = f"publishes {port.published} for {port.address}, and Swarm on every address"
            yield _found("port-address", service, text, FOR_ALL, port.published)


# How a task lives and ends


def _health(service: Service, swarm: Swarm) -> Iterator[Finding]:
    check = service.healthcheck
    if check is None or check.disabled:
        if service.may_end or (check is None and swarm.facts.get(service.image, Image()).checked):
            return
        text = "has no health check here, so a task counts as healthy as soon as it has started"
        remedy = "Add one, unless its image has one of its own."
        yield _found("health-missing", service, text, remedy)
        return
    if check.test and check.test[0] not in ("CMD", "CMD-SHELL"):
        text = f"its health check begins with {check.test[0]!r}, so it never runs"
        yield _found("health-command", service, text, "Begin the list with CMD or CMD-SHELL.")
        return
    words = " ".join(check.test).replace(";", " ").replace("|", " ").split()
    pings = "redis-cli" in words and "ping" in words and "PONG" not in " ".join(words)
    asks = re.search("requirepass|aclfile", service.command) or any(
        re.match("(?:REDIS|VALKEY)_PASSWORD", name) for name in service.environment
    )
    if pings and asks:
        text = "its health check treats any response of 'redis-cli ping', also NOAUTH, as healthy"
        yield _found("health-redis", service, text, "Log in (REDISCLI_AUTH), and check for PONG.")
    # Seen: the update hears of an unhealthy task when its container has stopped, not before.
    notices = check.interval * check.retries + check.timeout + service.stop_grace_period
    if service.update.failure_action != "continue" and service.update.monitor <= notices:
        text = (
            f"its update is monitored for {service.update.monitor:g} s, but a task that turns "
            f"unhealthy counts after up to {notices:g} s (interval x retries + timeout + "
            "stop_grace_period)"
        )
        remedy = f"Set update_config.monitor to more than {notices:g}s."
        yield _found("update-monitor", service, text, remedy, f"{notices:g} s")


def _restart(service: Service) -> Iterator[Finding]:
    restart = service.restart
    if service.may_end:
        text = 'with restart: "no", a task that ends with exit code 0 is never replaced'
        remedy = "That is right for work that ends. A server needs restart: always."
        yield _found("restart-none", service, text, remedy)
    elif restart.condition == "none":
        text = "a task that ends, for whatever reason, is never replaced under 'none'"
        remedy = "A server needs condition: any, and work that ends deploy.mode: replicated-job."
        yield _found("restart-none", service, text, remedy)
    elif restart.condition != "any":
        text = f"a task that ends with exit code 0 is never replaced under {restart.condition!r}"
        remedy = (
            "A server needs condition: any (most exit with 0 on SIGTERM, also when unhealthy), and "
            "work that ends deploy.mode: replicated-job."
        )
        yield _found("restart-on-failure", service, text, remedy)
    if restart.condition != "none" and restart.max_attempts and not restart.window:
        text = f"max_attempts: {restart.max_attempts} without a window counts for its whole life"
        remedy = "Leave it out, or give a window: drained nodes use it up too."
        yield _found("restart-attempts", service, text, remedy, restart.max_attempts)


def _stop(service: Service, swarm: Swarm) -> Iterator[Finding]:
    drain = service.environment.get("DRAIN_SECONDS", "")
    try:
        needed = float(drain) + BALANCER_SECONDS
    except ValueError:
        return
    if service.stop_grace_period < needed:
        text = (
            f"is killed after {service.stop_grace_period:g} s (stop_grace_period), before its "
            f"drain of {drain} s is over"
        )
        remedy = f"Set stop_grace_period to more than {needed:g}s."
        found = _found("stop-early", service, text, remedy)
        is_certain = service.stop_grace_period < float(drain)
        yield found if is_certain else swarmkit.by_internals(found, swarm.free)


def _limits(service: Service, swarm: Swarm) -> Iterator[Finding]:
    memory = [node.memory_total for node in _places(service, swarm)]
    if memory and all(memory) and service.memory_limit > max(memory):
        text = (
            f"may use {mebibytes(service.memory_limit)}, more than any node that may run it has "
            f"({mebibytes(max(memory))})"
        )
        remedy = "Lower its limit: the kernel ends other processes of the node first."
        yield _found("place-limit", service, text, remedy, mebibytes(service.memory_limit))
    name = image_name(service.image)
    if _version(swarm.containerd) >= (2, 1, 5) and name in MANY_FILES and not service.limits_files:
        text = f"may open 1024 files (containerd {swarm.containerd}), too few for many connections"
        yield _found("open-files", service, text, "Set ulimits.nofile.")


# Updates


def _update(service: Service, swarm: Swarm) -> Iterator[Finding]:
    if service.update.order == "start-first" and service.max_replicas_per_node:
        spare = service.max_replicas_per_node * len(_places(service, swarm)) - service.replicas
        if not swarm.free or spare < max(1, service.update.parallelism):
            text = "start-first needs one more slot than max_replicas_per_node may leave"
            remedy = "Raise it, use stop-first, or add a node."
            yield _found("update-places", service, text, remedy)
    if service.mode == "replicated" and service.update.failure_action == "pause":
        text = "if the run is interrupted, a failed update stays half-way (failure_action: pause)"
        # Swarm takes the end of work that is to end for a failure.
        ends = service.restart.condition == "none" or service.may_end
        action = "continue" if ends else "rollback"
        yield _found(
            "update-pause", service, text, f"Set deploy.update_config.failure_action to {action}."
        )


def _rollback(service: Service) -> Iterator[Finding]:
    rollback = service.rollback
    if service.mode != "replicated" or rollback.order != "stop-first" or service.replicas < 2:
        return
    at_once = min(rollback.parallelism or service.replicas, service.replicas)
    if (service.replicas - at_once) * 2 < service.replicas:
        text = f"a rollback stops {at_once} of {service.replicas} tasks at once"
        remedy = "Set deploy.rollback_config to parallelism: 1, or to order: start-first."
        yield _found("rollback-many", service, text, remedy, f"{at_once} of {service.replicas}")


# Data


def _is_remote(volume: Volume, compose: Compose) -> bool:
    return mounts.of_volume("", compose, volume).is_remote


def _holds_database(service: Service, volume: Volume) -> bool:
    # With a template each task may have a volume of its own.
    if volume.read_only or volume.kind not in ("bind", "volume") or "{{" in volume.source:
        return False
    name = image_name(service.image)
    folders = (*DATABASE_FOLDERS, "/data") if name in USES_DATA else DATABASE_FOLDERS
    return bool(volume.source) and f"{volume.target}/".startswith(tuple(f"{f}/" for f in folders))


def _databases(service: Service, compose: Compose, swarm: Swarm) -> Iterator[Finding]:
    """Servers that must be alone with their files: the first volume that is none is enough."""
    volume = next((one for one in service.volumes if _holds_database(service, one)), None)
    if volume is None:
        return
    remote = _is_remote(volume, compose)
    if remote and mounts.of_volume("", compose, volume).driver == "local":
        text = f"keeps a database on a network file system, in {volume.source}"
        remedy = (
            "Use a local volume and backups: after a network failure Swarm starts a second server "
            "while the first one may still write."
        )
        yield _found("database-remote", service, text, remedy, volume.source)
    apart = service.max_replicas_per_node == 1 and not remote
    if service.update.order == "start-first" and not apart:
        text = f"its update starts a second server on {volume.source} before the first has stopped"
        remedy = "Use the order stop-first: two servers destroy each other's data."
        yield _found("database-start-first", service, text, remedy, volume.source)
    if service.mode != "replicated" or service.replicas < 2 or apart:
        return
    nodes = len(_places(service, swarm))
    if remote or 0 < nodes < service.replicas:
        text = f"{service.replicas} servers write to one volume, {volume.source}"
        remedy = "Use replicas: 1, and the database's own replication for more."
        yield _found("database-shared", service, text, remedy, volume.source)
    else:
        text = f"each of its {service.replicas} tasks has data of its own in {volume.source}"
        remedy = "Use replicas: 1, or max_replicas_per_node: 1 if they replicate by themselves."
        yield _found("database-replicas", service, text, remedy, volume.source)


def _same_data(compose: Compose, stack: str, swarm: Swarm) -> Iterator[Finding]:
    """Two servers of one kind with one volume on one node; of other stacks too, whose volume a
    further instance has by `name`."""
    taken = {key: [owner] for key, owner in swarm.taken_data.items()}
    for service in compose.services.values():
        if not service.replicas or service.mode.endswith("-job") or service.is_awaited:
            continue
        nodes = frozenset(node.node_id or node.name for node in _places(service, swarm))
        for volume in service.volumes:
            if volume.kind != "volume" or not _holds_database(service, volume):
                continue
            body = compose.volumes.get(volume.source) or {}
            own = volume.source if body.get("external") else f"{stack}_{volume.source}"
            key = (str(body.get("name") or own), image_name(service.image))
            others = taken.setdefault(key, [])
            if owner := next((name for name, there in others if there & nodes), None):
                text = f"writes to the volume {key[0]}, as does the service {owner}"
                remedy = "Give each a volume of its own: two servers destroy each other's data."
                # The data of one that was renamed are in this volume.
                if owner in swarm.leaving:
                    text += ", which goes only after this release"
                    remedy = (
                        "Keep the volume, and stop the old service first: 'docker service scale "
                        f"{owner}=0' on a manager. Then run this again. The data is unavailable "
                        "until the release is done."
                    )
                yield _found("database-shared", service, text, remedy, key[0])
            others.append((service.name, nodes))


def _volumes(service: Service, compose: Compose, swarm: Swarm) -> Iterator[Finding]:
    unnamed = [one.target for one in service.volumes if one.kind == "volume" and not one.source]
    if unnamed:
        text = f"has a new, empty volume at {unnamed[0]} in every task"
        remedy = "Give the volume a name if its data should persist."
        yield _found("volume-unnamed", service, text, remedy, unnamed[0])
    own = [
        volume.source
        for volume in service.volumes
        if volume.kind == "volume" and volume.source and not _is_remote(volume, compose)
        if volume.source not in swarm.caches
    ]
    if not own or service.mode.startswith("global") or not _moves(service, swarm):
        return
    text = f"can move to another node, where its volume {own[0]} is empty"
    remedy = (
        "Constrain it to one node, or mark the volume as `shared` or as a `cache` in "
        "definition.yml."
    )
    yield _found("volume-moves", service, text, remedy, own[0])


def _binds(service: Service, swarm: Swarm) -> Iterator[Finding]:
    binds = {one.source: one.read_only for one in service.volumes if one.kind == "bind"}
    paths = list(binds)
    if relative := [path for path in paths if path.startswith((".", "~"))]:
        text = f"mounts {relative[0]}, and no node has the folder that this file lies in"
        remedy = "Write files as configs, and the full path of folders that the nodes have."
        yield _found("bind-relative", service, text, remedy, relative[0])
    if not _moves(service, swarm):
        return
    local = [path for path in paths if not mounts.Mount("bind", path, "").is_shared]
    if own := [path for path in local if path[:1] == "/" and not mounts.COMMON.fullmatch(path)]:
        text = f"needs {own[0]} on every node that may run it"
        text += "" if binds[own[0]] else ", and what it writes stays on one"
        remedy = (
            "Pin it to one node, write files as configs, or use a volume that all nodes reach. "
            "Where the nodes share that folder, ignore this rule."
        )
        yield _found("bind-moves", service, text, remedy, own[0])
    on_workers = not swarm.free and not any("node.role" in text for text in service.constraints)
    on_workers |= any(node.role == "worker" for node in _places(service, swarm))
    if service.mode == "replicated" and on_workers and any(map(SOCKET.fullmatch, paths)):
        text = "mounts the engine's socket, and a worker's engine knows nothing of the swarm"
        remedy = "If it asks for services or nodes, constrain it to node.role == manager."
        yield _found("socket-worker", service, text, remedy)


# Ports and routes


def _taken(service: Service, swarm: Swarm) -> Iterator[Finding]:
    for port in service.ports:
        key = (port.published, port.protocol)
        # Swarm itself keeps two tasks that hold a port of their node apart.
        owner = swarm.taken_ports.get(key)
        owner = owner or (swarm.taken_on_nodes.get(key) if port.mode != "host" else None)
        if owner:
            text = f"port {port.published}/{port.protocol} is published by {owner} already"
            yield _found("port-taken", service, text, "Use another port.")
    for claim in claims(service.labels):
        if owner := owner_of(claim, swarm.taken_routes):
            text = f"its {claim.partition(DOES)[0]} is {owner}'s too"
            yield _found("route-twice", service, text, ROUTE_TWICE)
    if service.endpoint_mode == "dnsrr" and any(port.mode != "host" for port in service.ports):
        text = "publishes a port in mode ingress, which endpoint_mode: dnsrr excludes"
        remedy = "Publish it in mode host, or leave endpoint_mode out."
        yield _found("port-dnsrr", service, text, remedy)


def _routes(service: Service, compose: Compose) -> Iterator[Finding]:
    guarded = guarded_ports(service.labels)
    for port in service.ports:
        if port.published and port.target in guarded:
            text = f"port {port.published} of the nodes bypasses the access rules of its route"
            yield _found("route-open", service, text, "Take it out of `ports`.")
    if not in_edge(compose.networks) & set(service.networks):
        return
    for text, remedy in misread(service.labels):
        yield _found("route-unread", service, text, remedy)
    if rules_of(service.labels_inside) and not rules_of(service.labels):
        text = "its labels for Traefik are those of its containers, which are not read in a swarm"
        yield _found("route-unread", service, text, "Move them under `deploy`.")


def _on_host(service: Service) -> dict[tuple[int, str], str]:
    """The ports that its tasks take on their own node, as texts."""
    return {
        (port.published, port.protocol): f"{port.published}/{port.protocol}"
        for port in service.ports
        if port.mode == "host" and port.published
    }


def _host_ports(service: Service, swarm: Swarm) -> Iterator[Finding]:
    ports, nodes = _on_host(service), len(_places(service, swarm))
    if not ports:
        return
    everywhere = service.mode.startswith("global")
    if service.update.order == "start-first" and (everywhere or 0 < nodes <= service.replicas):
        text = "start-first cannot start beside the old task, which holds the port of the host"
        remedy = "Use the order stop-first, or publish in mode ingress."
        found = _found("port-start-first", service, text, remedy)
        # A first release has no old task, and a later one is rejected before it can hang.
        now = swarm.updating is None or service.name in swarm.updating
        yield found if now else replace(found, level="warning")
    if not everywhere and 0 < nodes < service.replicas:
        text = (
            f"{service.replicas} tasks take port {min(ports.values())} of their node, and "
            f"{nodes} may run them"
        )
        remedy = f"Use replicas: {nodes}, mode: global, or publish in mode ingress."
        yield _found("port-host-full", service, text, remedy)


def same_host_ports(compose: Compose, swarm: Swarm) -> Iterator[Finding]:
    """Two services that take one port of their nodes, where these are too few for both."""
    running = [one for one in compose.services.values() if one.replicas and _on_host(one)]
    for one, other in combinations(running, 2):
        shared = [text for key, text in _on_host(one).items() if key in _on_host(other)]
        places = [{node.name for node in _places(each, swarm)} for each in (one, other)]
        tasks = [
            len(nodes) if each.mode.startswith("global") else each.replicas
            for each, nodes in zip((one, other), places)
        ]
        if shared and places[0] & places[1] and sum(tasks) > len(places[0] | places[1]):
            text = f"publishes port {shared[0]} of its node, as does the service {one.name}, and "
            text += f"{len(places[0] | places[1])} nodes are too few for both"
            remedy = "Give one of them another port, or other nodes."
            yield _found("port-taken", other, text, remedy)


# What the services need beside themselves


def _preferences(service: Service, swarm: Swarm) -> Iterator[Finding]:
    for preference in service.preferences:
        label = preference.removeprefix("node.labels.")
        if swarm.free and label != preference and not any(n.labels.get(label) for n in swarm.free):
            text = f"is spread by the label {label}, which no node has"
            remedy = "Give the nodes that label, or spread by another one."
            yield _found("spread-label", service, text, remedy, label)
    if len(service.preferences) < 2:
        return
    # swarmkit#3200: its loop ended with 28.3.0, and with 25.0.12 in that series.
    for node in swarm.free:
        version = _version(node.engine)
        if node.role != "manager" or not version or version >= (28, 3):
            continue
        if not (25, 0, 12) <= version < (26,):
            text = (
                f"has {len(service.preferences)} spread preferences, on which the engine of "
                f"{node.name} ({node.engine}) can hang: new tasks then stay pending forever"
            )
            remedy = "Keep one of them, or update the managers' engines to 28.3 or newer."
            yield _found("spread-twice", service, text, remedy)
            return


def _version(text: str) -> tuple[int, ...]:
    """The numbers that a version begins with: 26.1.5+dfsg1 as (26, 1, 5)."""
    found = re.match(r"v?(\d+(?:\.\d+)*)", text)
    return tuple(int(part) for part in found[1].split(".")) if found else ()


def _objects(compose: Compose, swarm: Swarm) -> Iterator[Finding]:
    for kind, named, there in (
        ("secret", compose.secrets, swarm.secrets),
        ("config", compose.configs, swarm.configs),
    ):
        used = {
            name: service
            for service in compose.services.values()
            for name in (service.secrets if kind == "secret" else service.configs)
        }
        for name, service in used.items():
            full = named.get(name)
            if name not in named:
                text = f"uses the {kind} {name}, which the file does not define"
                remedy = f"Define it under {kind}s."
                yield _found("object-undefined", service, text, remedy)
            elif there is not None and full is not None and full not in there:
                text = f"uses the {kind} {full}, which the swarm does not have"
                remedy = (
                    "Create it before the deployment. On a manager: "
                    f"docker {kind} create {full} FILE"
                )
                yield _found("object-missing", service, text, remedy)
    for service in compose.services.values():
        volumes = {one.source for one in service.volumes if one.kind == "volume" and one.source}
        networks = set(service.networks) - {"default"}
        for kind, names, defined in (
            ("volume", volumes, compose.volumes),
            ("network", networks, compose.networks),
        ):
            for name in sorted(names - set(defined)):
                text = f"uses the {kind} {name}, which the file does not define"
                remedy = f"Define it under {kind}s."
                yield _found("object-undefined", service, text, remedy)


def _networks(compose: Compose, stack: str, swarm: Swarm) -> Iterator[Finding]:
    if swarm.networks is None:
        return
    used = {name for service in compose.services.values() for name in service.networks}
    for name, body in compose.networks.items():
        external = body.get("external")
        inner = external.get("name") if isinstance(external, Mapping) else None
        full = str(inner or body.get("name") or (name if external else f"{stack}_{name}"))
        there = swarm.networks.get(full)
        if external and there is None and name in used and full not in OF_NODES:
            text = "is external, and the swarm does not have it"
            encrypted = " --opt encrypted=true" if full == EDGE else ""
            remedy = (
                "Create it before the deployment. On a manager: docker network create --driver "
                f"overlay --attachable{encrypted} {full}"
            )
            yield Finding("error", f"network {full}", text, remedy, "network-missing")
        if there is None or external:
            continue
        users = sorted(
            one.name for one in compose.services.values() if name in (one.networks or ("default",))
        )
        for key in obstacles.differences(body, there) if users else ():
            text = f"exists with another value of {key}, and Swarm never changes a network"
            remedy = (
                "Give it another name, or recreate it with its services, which are down "
                f"meanwhile: -e recreate={','.join(users)}"
            )
            yield Finding("error", f"network {full}", text, remedy, "network-changed")
