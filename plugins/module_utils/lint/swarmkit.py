# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find what Swarm rejects half-way through a deployment, or accepts and never starts.

The limits are those of swarmkit (manager/controlapi, its allocator and its scheduler's filters), of
the engine when it creates a container, and of runc. Each was tried with Docker 26.1. What only some
engines reject is left out, and so are values with a variable or a template. A newer engine may know
more names and have other limits, so those findings are warnings there.
"""

from __future__ import annotations

import ipaddress
import posixpath
import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ..hosts.versions import is_untested
from ..model.findings import Finding, Level
from ..model.lint_rules import RULES
from ..model.placement import Node, eligible, read_constraints
from ..model.subnets import NETWORK_REMEDY, POOL_REMEDY, Pool, Subnet, Use, capacity, held, parsed
from ..stackfile import compose, compose_values
from ..stackfile.compose import Service
from ..stackfile.mounts import volume_name
from ..stackfile.schema import pairs

Body = Mapping[str, Any]
Problems = Iterator[tuple[str, str]]  # (problem, remedy)

MIB = 2**20
VARIABLE_BYTES = 128 * 2**10  # MAX_ARG_STRLEN of execve(2), for NAME=VALUE and its null byte
NAMESPACE = "com.docker.stack.namespace"
INGRESS = "ingress"
# capabilities(7), signal(7) and getrlimit(2) of Linux, whatever system the controller has.
CAPABILITY = re.compile(
    r"ALL|(CAP_)?(AUDIT_(CONTROL|READ|WRITE)|BLOCK_SUSPEND|BPF|CHECKPOINT_RESTORE|CHOWN|FOWNER"
    r"|DAC_(OVERRIDE|READ_SEARCH)|FSETID|IPC_(LOCK|OWNER)|KILL|LEASE|LINUX_IMMUTABLE|MKNOD|ALL"
    r"|MAC_(ADMIN|OVERRIDE)|NET_(ADMIN|BIND_SERVICE|BROADCAST|RAW)|PERFMON|SET(GID|FCAP|PCAP|UID)"
    r"|SYS_(ADMIN|BOOT|CHROOT|MODULE|NICE|PACCT|PTRACE|RAWIO|RESOURCE|TIME|TTY_CONFIG)|SYSLOG"
    r"|WAKE_ALARM)|RESET",
    re.IGNORECASE,
)
SIGNAL = re.compile(
    r"\d+|(SIG)?(ABRT|ALRM|BUS|CH?LD|CONT|FPE|HUP|ILL|INT|IOT?|KILL|PIPE|POLL|PROF|PWR|QUIT|SEGV"
    r"|STKFLT|STOP|SYS|TERM|TRAP|TSTP|TTIN|TTOU|URG|USR[12]|VTALRM|WINCH|XCPU|XFSZ"
    r"|RTMIN(\+\d+)?|RTMAX(-\d+)?)",
    re.IGNORECASE,
)
ULIMIT = re.compile(
    r"as|core|cpu|data|fsize|locks|memlock|msgqueue|nice|nofile|nproc|rss|rtprio|rttime|stack"
    r"|sigpending",
    re.IGNORECASE,
)
# The kernel settings that a container has of its own.
SYSCTL = re.compile(
    r"(net|user|fs\.mqueue)\..+"
    r"|kernel\.(domainname|msg(max|mnb|mni)|sem|shm(all|max|mni|_rmid_forced))"
)
JSON_FILE_OPTION = re.compile(
    r"max-(size|file|buffer-size)|compress|(labels|env)(-regex)?|tag|mode|cache-.+"
)
VOLUME_NAME = re.compile(r"[a-zA-Z0-9][a-zA-Z0-9_.-]+")
# The options of the volume driver `local`, each with those that it needs.
LOCAL_OPTIONS = {"type": {"device"}, "device": {"type"}, "o": {"type", "device"}, "size": set()}


@dataclass(frozen=True)
class _Stack:
    name: str
    parsed: compose.Compose
    nodes: Sequence[Node]
    others: Mapping[str, Use]
    pool: Pool | None

    def places(self, service: Service) -> list[Node]:
        return eligible(self.nodes, read_constraints(service.constraints)[0])

    def tasks(self, service: Service) -> int:
        return len(self.places(service)) if service.mode.startswith("global") else service.replicas

    def full(self, key: str, body: Body) -> str:
        """Return the name that a network or volume has in Swarm."""
        return volume_name(self.name, key, body)


def check(
    name: str,
    document: Body,
    nodes: Sequence[Node] = (),
    networks: Mapping[str, Body] | None = None,
    hooked: bool = False,
    subnet_size: int | None = None,
    others: Mapping[str, Use] | None = None,
    pool: Pool | None = None,
) -> list[Finding]:
    """Return the findings of a stack file. Raises ComposeError.

    `networks` are the engine's entries by name. `hooked` says that tasks of the stack's own run
    first, which may install plugins. `subnet_size` is the prefix length of new networks.
    `others` has by network what the services outside this stack use.
    """
    stack = _Stack(name, compose.parse(document), nodes, others or {}, pool)
    found: list[Finding] = []
    for key, service in stack.parsed.services.items():
        body, where = document["services"][key] or {}, f"service {key}"
        found += _found("spec-rejected", where, _spec(service, body))
        internal = _found("spec-rejected", where, _spec_limits(service))
        if service.replicas:
            found += _found("task-rejected", where, _container(body))
            found += _found("task-rejected", where, long_variables(body))
            found += _found("task-rejected", where, _mounts(stack, service, body))
            internal += _found("task-rejected", where, _engine_limits(stack, service, body))
            found += _cpus(stack, service)
            if not hooked:
                found += _found("place-missing", where, _missing_plugins(stack, service, body))
        found += [by_internals(one, nodes) for one in internal]
    return found + list(_networks(stack, networks or {}, subnet_size))


def by_internals(finding: Finding, nodes: Sequence[Node]) -> Finding:
    """Return a finding that rests on an engine's internals: a warning if a node's is untested."""
    if any(is_untested(node.engine) for node in nodes):
        return replace(finding, level=Level.WARNING)
    return finding


def _found(rule: str, where: str, problems: Problems) -> list[Finding]:
    return [Finding(RULES[rule].level, where, *one, rule) for one in problems]


def _texts(value: Any) -> list[str]:
    """Return a list's items, a mapping's keys or a scalar, without variables or templates."""
    items = value if isinstance(value, (list, tuple, Mapping)) else [value] if value else []
    return [text for text in map(str, items) if "$" not in text and "{{" not in text]


def _duplicates(items: Sequence[str]) -> list[str]:
    return [item for item, count in Counter(items).items() if count > 1]


def _spec(service: Service, body: Body) -> Problems:
    """Yield what the managers or Docker's client reject, however many tasks there are."""
    if service.mode.endswith("-job"):
        if (body.get("deploy") or {}).get("update_config") is not None:
            yield "is a job, and a job cannot have an update_config", "Take it out."
    elif service.update.max_failure_ratio > 1:
        yield "its max_failure_ratio is above 1", "Write a share, such as 0.1 for 10 %."
    health = body["healthcheck"] if service.healthcheck else {}
    for key in ("interval", "timeout", "start_period", "start_interval"):
        if (
            not health.get("disable")
            and 0 < compose_values.seconds(health.get(key) or 0, key) < 0.001
        ):
            yield f"the {key} of its health check is below 1ms", "Write a longer time."
    # check_ports finds those in mode ingress.
    ports = [
        f"{p.published}/{p.protocol}" for p in service.ports if p.published and p.mode == "host"
    ]
    for port in _duplicates(ports):
        yield f"publishes port {port} twice", "Take one out."
    for target in _duplicates([posixpath.normpath(one.target) for one in service.volumes]):
        yield f"has two mounts at {target}", "Take one out, or give it another target."
    for mount in service.volumes:
        if mount.kind == "tmpfs" and mount.source:
            yield f"its tmpfs at {mount.target} has a source", "Take the source out."
        elif mount.kind == "bind" and not mount.source:
            yield f"its bind mount at {mount.target} has no source", "Name the folder."
    for kind in ("secrets", "configs"):
        targets = [
            str(ref.get("target") or ref["source"]) if isinstance(ref, Mapping) else str(ref)
            for ref in body.get(kind) or ()
        ]
        for target in _duplicates(targets):
            yield f"has two {kind} with the target {target}", "Give each a target of its own."


def _spec_limits(service: Service) -> Problems:
    """Yield what the managers reject by their own minimums and their list of mount types."""
    if any(0 < one < 4 * MIB for one in (service.memory, service.memory_limit)):
        yield "has less than 4 MiB under resources", "Write a unit, such as 256M."
    if any(0 < one < 0.001 for one in (service.cpus, service.cpu_limit)):
        yield "has less than 0.001 CPUs under resources", "Write 0.01 or more."
    for vol in service.volumes:
        if vol.kind not in ("volume", "bind", "tmpfs", "npipe", "cluster", "image"):
            yield f"its mount at {vol.target} has the type {vol.kind}", "Use volume, bind or tmpfs."


def _container(body: Body) -> Problems:
    """Yield what the engine of a node rejects when it creates or starts the container."""
    if any(not path.startswith("/") for path in _texts(body.get("working_dir"))):
        yield "its working_dir is a relative path", "Begin it with /."
    if any(len(name) > 64 for name in _texts(body.get("hostname"))):
        yield "its hostname has more than 64 characters", "Shorten it."
    if any(name.lower() != "default" for name in _texts(body.get("isolation"))):
        yield "its isolation exists only on Windows", "Take it out."
    for name, limit in (body.get("ulimits") or {}).items():
        soft, hard = (
            (limit.get("soft"), limit.get("hard")) if isinstance(limit, Mapping) else (0, 0)
        )
        if isinstance(soft, int) and isinstance(hard, int) and 0 < hard < soft:
            yield f"its soft limit for {name} is above the hard one", "Swap them."
    hosts = body.get("extra_hosts")
    listed = [one.partition(":")[2] for one in _texts(hosts) if ":" in one and "=" not in one]
    addresses = _texts([*hosts.values()]) if isinstance(hosts, Mapping) else listed
    if not all(one == "host-gateway" or _is_address(one) for one in addresses):
        yield "an entry of extra_hosts has no IP address", "Write NAME:ADDRESS."
    if not all(map(_is_address, _texts(body.get("dns")))):
        yield "an entry of dns is not an IP address", "Write the server's address."


def long_variables(body: Body) -> Problems:
    """Yield the variables with which Linux starts no program."""
    for name, value in pairs(body.get("environment")).items():
        # The stack file has each dollar sign of a value twice.
        entry = f"{name}={value}".replace("$$", "$")
        if len(entry.encode(errors="replace")) >= VARIABLE_BYTES:
            text = f"its variable {name} has 128 KiB or more, and Linux starts no program with that"
            yield text, "Pass the value as a secret or a config."


def _engine_limits(stack: _Stack, service: Service, body: Body) -> Problems:
    """Yield what an engine rejects by its own minimums and its lists of names."""
    if 4 * MIB <= service.memory_limit < 6 * MIB:
        yield "its memory limit is below 6 MiB", "Raise it."
    if 0.001 <= service.cpu_limit < 0.01:
        yield "its CPU limit is below 0.01", "Raise it."
    logging = body.get("logging") or {}
    options = logging.get("options") if logging.get("driver") == "json-file" else None
    for key, value, pattern, remedy in (
        ("stop_signal", body.get("stop_signal"), SIGNAL, "Name a signal, such as SIGINT."),
        ("cap_add", body.get("cap_add"), CAPABILITY, "Name a capability, such as NET_ADMIN."),
        ("cap_drop", body.get("cap_drop"), CAPABILITY, "Name a capability, or ALL."),
        ("ulimits", body.get("ulimits"), ULIMIT, "Name a limit, such as nofile."),
        ("logging.options", options, JSON_FILE_OPTION, "Name an option, such as max-size."),
    ):
        for text in _texts(value):
            if not pattern.fullmatch(text.strip()):
                yield f"Docker does not know {text} under {key}", remedy
    networks = {stack.full(key, stack.parsed.networks.get(key, {})) for key in service.networks}
    for text in _texts(body.get("sysctls")):
        name = text.partition("=")[0].strip().replace("/", ".")
        if not SYSCTL.fullmatch(name) or (name.startswith("net.") and "host" in networks):
            remedy = "Set it on the nodes, with docker_engine_sysctl in the inventory."
            yield f"the sysctl {name} belongs to the whole node, not to a container", remedy
    for key, volume in _volumes(stack, service).items():
        if volume.get("external") or (volume.get("driver") or "local") != "local":
            continue
        options = set(volume.get("driver_opts") or ())
        if any(one not in LOCAL_OPTIONS or LOCAL_OPTIONS[one] - options for one in options):
            text = f"the driver_opts of its volume {key} are {', '.join(sorted(options))}"
            yield text, "The driver local takes type and device, and with them o."


def _is_address(text: str) -> bool:
    try:
        ipaddress.ip_address(text.strip("[] "))
    except ValueError:
        return False
    return True


def _mounts(stack: _Stack, service: Service, body: Body) -> Problems:
    for target in _texts([one.target for one in service.volumes]):
        if not target.startswith("/") or not target.strip("/"):
            remedy = "Write a path below /."
            if target[1:2] == ":":
                remedy = "Give the volume a longer name: Docker takes one letter for a drive."
            yield f"{target!r} cannot be the target of a mount", remedy
    for key, volume in _volumes(stack, service).items():
        if volume.get("external") or (volume.get("driver") or "local") != "local":
            continue
        if not all(map(VOLUME_NAME.fullmatch, _texts(stack.full(key, volume)))):
            remedy = "Use two or more letters, digits, '_', '.' and '-'."
            yield f"Docker does not accept the name of its volume {key}", remedy
    for kind in ("secrets", "configs"):
        for ref in body.get(kind) or ():
            owners = [ref.get("uid") or 0, ref.get("gid") or 0] if isinstance(ref, Mapping) else []
            if not all(text.isdecimal() for text in _texts(owners)):
                yield (
                    f"uid or gid of {ref['source']} under {kind} is not a number",
                    "Write the number.",
                )


def _volumes(stack: _Stack, service: Service) -> dict[str, Body]:
    used = {one.source for one in service.volumes if one.kind == "volume"}
    return {key: stack.parsed.volumes[key] for key in sorted(used) if key in stack.parsed.volumes}


def _cpus(stack: _Stack, service: Service) -> Iterator[Finding]:
    """Report a CPU limit above a node's CPUs: the scheduler ignores it, the engine fails."""
    places = stack.places(service)
    if small := [node for node in places if 0 < node.cpus_total < service.cpu_limit]:
        rule = "task-rejected" if len(small) == len(places) else "place-cpus"
        text = f"its limit of {service.cpu_limit:g} CPUs is more than there are on "
        text += ", ".join(node.name for node in small)
        remedy = f"Lower it to {min(node.cpus_total for node in small):g}: no task starts there."
        yield Finding(RULES[rule].level, f"service {service.name}", text, remedy, rule)


def _missing_plugins(stack: _Stack, service: Service, body: Body) -> Problems:
    """Yield missing plugins and generic resources, without which the tasks stay pending."""
    places = stack.places(service)
    if not places or any(node.offers is None for node in places):
        return
    reserved = ((body.get("deploy") or {}).get("resources") or {}).get("reservations") or {}
    needs = [
        ("log driver", (body.get("logging") or {}).get("driver")),
        *(
            ("volume driver", volume.get("driver"))
            for volume in _volumes(stack, service).values()
            if not volume.get("external")
        ),
        *(
            ("generic resource", (resource.get("discrete_resource_spec") or {}).get("kind"))
            for resource in reserved.get("generic_resources") or ()
        ),
    ]
    offered = {one for node in places for one in node.offers or ()}
    for kind, name in needs:
        names = {(kind, name), (kind, f"{name}:latest")}
        if name not in (None, "", "local", "none") and not names & offered:
            text = f"needs the {kind} {name}, which none of its nodes has"
            yield text, "Provide it on the nodes, or correct its name."


# Networks


def _networks(stack: _Stack, there: Mapping[str, Body], size: int | None) -> Iterator[Finding]:
    members: dict[str, list[Service]] = {}
    for service in stack.parsed.services.values():
        for key in service.networks or ("default",):
            members.setdefault(key, []).append(service)
    # A network that the allocator has failed on has no driver, and holds no addresses.
    taken = {name: held(one) for name, one in there.items() if one.get("Driver") == "overlay"}
    from_pool = 0
    # Docker's client creates only the networks that a service uses.
    for key, services in members.items():
        body = stack.parsed.networks.get(key, {})
        full = stack.full(key, body)
        where = f"network {full}"
        yield from _found("network-rejected", where, _name(stack, full, body, there.get(full)))
        chosen: list[Subnet] = []
        if full not in taken and not body.get("external"):
            configs = (body.get("ipam") or {}).get("config") or ()
            texts = _texts([one["subnet"] for one in configs if one and one.get("subnet")])
            overlay = (body.get("driver") or "overlay") == "overlay"
            yield from _found("network-rejected", where, _subnets(texts, taken if overlay else {}))
            taken[full] = parsed(texts) if overlay else []
            chosen = [Subnet((0, size))] if overlay and size and not configs else []
            from_pool += len(chosen)
        yield from _check_size(stack, full, services, taken.get(full) or chosen)
    yield from _check_pool(stack, from_pool, [one for some in taken.values() for one in some])
    published = [
        service
        for service in stack.parsed.services.values()
        if any(port.mode != "host" for port in service.ports)
    ]
    yield from _check_size(stack, INGRESS, published, taken.get(INGRESS, []))


def _name(stack: _Stack, full: str, body: Body, there: Body | None) -> Problems:
    if full == INGRESS or (there or {}).get("Ingress"):
        yield "belongs to the routing mesh, and no service can join it", "Use another network."
    elif body.get("external"):
        return
    elif full in ("bridge", "host", "none") or body.get("driver") == "host":
        remedy = "Name the network `host`, with `external: true`, or give it another name."
        yield "every node has such a network, and a stack cannot create one", remedy
    elif there and "Id" in there and (there.get("Labels") or {}).get(NAMESPACE) != stack.name:
        remedy = "Write `external: true` to join it, or give it another name."
        yield "exists and is not this stack's, so the stack cannot create it", remedy


def _subnets(texts: Sequence[str], taken: Mapping[str, Sequence[Subnet]]) -> Problems:
    for text in texts:
        if ":" in text or text.startswith("0.0.0.0/"):
            continue
        if not (valid := parsed([text])):
            yield f"{text} is not a subnet", "Write it like 10.20.0.0/24."
        elif str(valid[0]) != text:
            yield f"{text} is not a subnet", f"Write {valid[0]}."
        else:
            for name, others in taken.items():
                for other in filter(valid[0].overlaps, others):
                    problem = f"its subnet {text} overlaps {other} of the network {name}"
                    yield problem, "Choose another subnet, or leave `ipam` out."


def _check_pool(stack: _Stack, needed: int, taken: Sequence[Subnet]) -> Iterator[Finding]:
    if needed and stack.pool and stack.pool.ranges and needed > (free := stack.pool.free(taken)):
        text = f"has {free} free subnets, and the stack's new networks need {needed}"
        finding = Finding(Level.ERROR, "address pool", text, POOL_REMEDY, "network-full")
        yield by_internals(finding, stack.nodes)


def _check_size(
    stack: _Stack, name: str, services: Sequence[Service], subnets: Sequence[Subnet]
) -> Iterator[Finding]:
    """Check a network's size: each task, virtual IP and node with a task takes an address."""
    running = [one for one in services if not one.mode.endswith("-job")]
    if not subnets or not running:
        return
    free, others = capacity(subnets), stack.others.get(name, Use())
    tasks = sum(map(stack.tasks, running))
    least = tasks + sum(one.endpoint_mode != "dnsrr" for one in running)
    least += len(others.addresses)
    places = [node for one in running for node in stack.places(one)]
    joining = {node.name for node in places if node.node_id not in others.nodes}
    nodes = len(others.nodes) + min(tasks, len(joining))
    most = least + nodes + sum(one.update.order == "start-first" for one in running)
    least += len(others.nodes) or min(tasks, 1)
    if max(least, most) > free:
        rule, needed = ("network-full", least) if least > free else ("network-tight", most)
        text = f"has {free} addresses, and tasks, virtual IPs and nodes need "
        text += f"{'at least' if least > free else 'up to'} {needed}"
        remedy = "Use fewer replicas, or a network with a larger subnet under `ipam`."
        if others.addresses:
            text += f", of which other stacks use {len(others.addresses)}"
            remedy = NETWORK_REMEDY
        finding = Finding(RULES[rule].level, f"network {name}", text, remedy, rule)
        yield by_internals(finding, stack.nodes)
