# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse a compose file into typed services, in long or short syntax."""

from __future__ import annotations

import ipaddress
import json
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import takewhile
from typing import Any

from ..model.ignored import IGNORED, restricts
from ..model.references import image_name
from . import start_order, yaml_parser
from .compose_values import ComposeError, finite_number, seconds
from .dialect import Notes, notes_of
from .mounts import ASSETS_KEY

PORTS = re.compile(r"([0-9]{1,5})(?:-([0-9]{1,5}))?")
# docker/go-units, parseSize.
SIZE = re.compile(r"(\d+(?:\.\d+)?)\s*(?:([kmgtp])(?:i?b)?|b)?", re.IGNORECASE)
# A colon separates the parts of a mount, unless it follows a Windows drive letter.
_BETWEEN = re.compile(r"(?<!^[a-zA-Z])(?<!:[a-zA-Z]):")


# JSON leaves these characters unescaped, but YAML reads them as controls or line breaks.
_NOT_PLAIN = re.compile("[\x7f-\x9f\u2028\u2029\ufeff\ufffe\uffff]")


RESTARTS = ("no", "always", "on-failure", "unless-stopped")
# Images that start a server unless the file gives them a command.
SERVERS = ("mariadb", "memcached", "mongo", "mysql", "nginx", "postgres", "rabbitmq", "redis")
MOST_REPLICAS = 9999  # per service; scale.yml has the same limit
# This top-level key of a release's file lists the ports that private_ports.py took out, by service.
WITHHELD = "x-monsterstack-loopback"
# This one names the variables without quotes whose text Docker would change, by service.
TYPED = "x-monsterstack-typed"


@dataclass(frozen=True)
class Port:
    """A published port; `published` is 0 if Swarm chooses it, and `mode` is ingress or host.

    `address` is the host address in 127.0.0.1:80:80, which Swarm ignores.
    """

    published: int
    target: int
    protocol: str = "tcp"
    mode: str = "ingress"
    address: str = ""

    @property
    def entry(self) -> str:
        """The port in the short syntax, which has no mode."""
        address = f"[{self.address}]" if ":" in self.address else self.address
        text = f"{address}:{self.published or ''}:{self.target}/{self.protocol}"
        return text.lstrip(":")

    @property
    def long_entry(self) -> dict[str, Any]:
        """The port in the long syntax, which has no address."""
        published = {"published": self.published} if self.published else {}
        return {"mode": self.mode, "target": self.target, **published, "protocol": self.protocol}

    @property
    def is_bound(self) -> bool:
        return self.address not in ("", "0.0.0.0", "::")

    @property
    def is_loopback(self) -> bool:
        try:
            return ipaddress.ip_address(self.address.lower().removeprefix("::ffff:")).is_loopback
        except ValueError:
            return False


@dataclass(frozen=True)
class Volume:
    """A mount; `kind` is volume, bind, tmpfs or another of Docker's."""

    kind: str
    source: str
    target: str
    read_only: bool = False


@dataclass(frozen=True)
class Healthcheck:
    """A health check, with durations in seconds and Docker's defaults."""

    test: tuple[str, ...] = ()
    interval: float = 30.0
    timeout: float = 30.0
    retries: int = 3
    start_period: float = 0.0
    disabled: bool = False


@dataclass(frozen=True)
class Rollout:
    """update_config or rollback_config; durations in seconds, Swarm's own defaults."""

    parallelism: int = 1
    delay: float = 0.0
    failure_action: str = "pause"
    monitor: float = 5.0
    max_failure_ratio: float = 0.0
    order: str = "stop-first"


@dataclass(frozen=True)
class Restart:
    """restart_policy; durations in seconds, `max_attempts` None for no limit."""

    condition: str = "any"
    delay: float = 5.0
    max_attempts: int | None = None
    window: float = 0.0


@dataclass(frozen=True)
class Service:
    """One service. CPU in cores, memory in bytes, durations in seconds."""

    name: str
    image: str
    mode: str = "replicated"
    replicas: int = 1
    cpus: float = 0.0
    memory: int = 0
    cpu_limit: float = 0.0
    memory_limit: int = 0
    constraints: tuple[str, ...] = ()
    preferences: tuple[str, ...] = ()
    max_replicas_per_node: int = 0
    ports: tuple[Port, ...] = ()
    withheld_ports: tuple[Port, ...] = ()  # those under WITHHELD, and those for 127.0.0.1
    secrets: tuple[str, ...] = ()
    configs: tuple[str, ...] = ()
    networks: tuple[str, ...] = ()
    volumes: tuple[Volume, ...] = ()
    healthcheck: Healthcheck | None = None
    update: Rollout = field(default_factory=Rollout)
    rollback: Rollout = field(default_factory=Rollout)
    restart: Restart = field(default_factory=Restart)
    stop_grace_period: float = 10.0
    environment: Mapping[str, str] = field(default_factory=dict)
    endpoint_mode: str = "vip"
    limits_files: bool = False  # whether `ulimits` sets nofile
    labels: Mapping[str, str] = field(default_factory=dict)  # of the service
    labels_inside: Mapping[str, str] = field(default_factory=dict)  # of its containers
    command: str = ""  # the words of entrypoint and command
    ignored: tuple[str, ...] = ()  # the service's options that Swarm ignores
    is_restricted: bool = False  # by `security_opt`
    is_awaited: bool = False  # another service waits for it to complete, so it runs as a job
    may_end: bool = False  # it has `restart: "no"`, and nothing shows that it is a server
    local_names: tuple[str, ...] = ()  # `hostname` and the names under `extra_hosts`


@dataclass(frozen=True)
class Compose:
    """A whole file. Secrets and configs map a short name to the full one, None if not external."""

    services: Mapping[str, Service]
    secrets: Mapping[str, str | None]
    configs: Mapping[str, str | None]
    networks: Mapping[str, Mapping[str, Any]]
    volumes: Mapping[str, Mapping[str, Any]]
    translated: Mapping[str, Notes] = field(default_factory=dict)  # with `dialect: compose`


def load(text: str) -> dict[str, Any]:
    """Parse a compose file's text as Docker's client does, and drop its `version`.

    That obsolete key would forbid keys that `docker stack config` prints, and override files
    without a version. Raises ComposeError, and ImportError without PyYAML.
    """
    try:
        document = yaml_parser.load(text)
    except yaml_parser.YamlError as error:
        raise ComposeError(f"the compose file is not valid YAML: {error}") from error
    if not isinstance(document, dict):
        raise ComposeError("the compose file has no services.")
    return without_version(document)


def dump(document: Mapping[str, Any]) -> str:
    """Serialise a compose file as JSON, which is valid YAML and keeps every value's type."""
    text = json.dumps(document, indent=2, ensure_ascii=False)
    # These characters occur only inside strings.
    return _NOT_PLAIN.sub(lambda found: f"\\u{ord(found[0]):04x}", text) + "\n"


def rewritten(text: str, document: Mapping[str, Any]) -> str:
    """Return the text of `document` below the leading comments of the stack file `text`."""
    head = takewhile(lambda line: line.startswith("#"), text.splitlines(keepends=True))
    return "".join(head) + dump(document)


def escaped(value: Any) -> Any:
    """Double every dollar sign, so that Docker's client does not interpolate the value."""
    if isinstance(value, str):
        return value.replace("$", "$$")
    if isinstance(value, Mapping):
        return {key: escaped(entry) for key, entry in value.items()}
    return [escaped(entry) for entry in value] if isinstance(value, list) else value


def without_version(document: Mapping[str, Any]) -> dict[str, Any]:
    return {key: value for key, value in document.items() if key != "version"}


def parse(document: Mapping[str, Any]) -> Compose:
    """Return the typed form of a compose file. Raises ComposeError."""
    services = document.get("services")
    if not isinstance(services, Mapping) or not services:
        raise ComposeError("the compose file has no services.")
    withheld = _mapping(document.get(WITHHELD), WITHHELD)
    return Compose(
        services={
            name: _with_start_order(_service(name, body, withheld.get(name)), document)
            for name, body in services.items()
        },
        secrets=_externals(_section(document, "secrets")),
        configs=_externals(_section(document, "configs")),
        networks=_section(document, "networks"),
        volumes={k: v for k, v in _section(document, "volumes").items() if not _is_assets(k)},
        translated=notes_of(document),
    )


def problems(document: Mapping[str, Any]) -> list[str]:
    """Return the first error that `parse` finds in each service, and in the rest of the file."""
    services = document.get("services")
    one_by_one = services if isinstance(services, Mapping) else {}
    parts = [{"services": {name: body}} for name, body in one_by_one.items()]
    rest = {**document, "services": {"any": {"image": "any"}} if one_by_one else services}
    found = []
    for part in (*parts, rest):
        try:
            parse(part)
        except ComposeError as problem:
            found.append(str(problem))
    return found


def _kind(value: Any) -> str:
    """Name a value's type without showing the value, which may be a password."""
    return "a text" if isinstance(value, str) else "one value"


def _mapping(value: Any, where: str) -> Mapping[str, Any]:
    """Return the value as a mapping, empty if it is not set. Raises ComposeError."""
    if isinstance(value, Mapping):
        return value
    if value:
        raise ComposeError(f"{where}: {_kind(value)} was found; write names and values.")
    return {}


def _items(value: Any, where: str) -> Sequence[Any]:
    """Return the items of a list, or the keys of a mapping. Raises ComposeError."""
    if isinstance(value, (list, tuple, Mapping)):
        return tuple(value)
    if value:
        raise ComposeError(f"{where}: {_kind(value)} was found; write a list.")
    return ()


def _section(document: Mapping[str, Any], name: str) -> dict[str, Mapping[str, Any]]:
    bodies = _mapping(document.get(name), f"the section {name}")
    return {one: _mapping(body, f"{name}, {one}") for one, body in bodies.items()}


def size(value: Any, where: str = "memory") -> int:
    """Convert '256M' to bytes, in Docker's units of 1024. Raises ComposeError."""
    if isinstance(value, (int, float)):
        return int(finite_number(value, where))
    match = SIZE.fullmatch(str(value).strip())
    if not match:
        raise ComposeError(f"{where}: {value!r} is not a size; write it like 256M or 1G.")
    number, unit = match.groups()
    return int(finite_number(number, where) * 1024 ** (" kmgtp".index(unit.lower()) if unit else 0))


def _integer(value: Any, where: str) -> int:
    number = finite_number(value, where)
    if not number.is_integer():
        raise ComposeError(f"{where}: {value!r} is not a whole number.")
    return int(number)


def _replicas(value: Any, where: str) -> int:
    number = _integer(value, where)
    if number > MOST_REPLICAS:
        raise ComposeError(f"{where}: {number} is too many; write at most {MOST_REPLICAS}.")
    return number


def _service(name: str, given: Any, withheld: Any) -> Service:
    where = f"service {name}"
    body = _mapping(given, where)
    deploy = _mapping(body.get("deploy"), f"{where}, deploy")
    resources = _mapping(deploy.get("resources"), f"{where}, resources")
    placement = _mapping(deploy.get("placement"), f"{where}, placement")
    reserved = _mapping(resources.get("reservations"), f"{where}, reservations")
    limits = _mapping(resources.get("limits"), f"{where}, limits")
    replicas, mode = deploy.get("replicas"), str(deploy.get("mode") or "replicated")
    # Docker's client would report this only after it has changed the earlier services.
    if replicas is not None and mode.startswith("global"):
        raise ComposeError(f"{where}: with mode {mode} it runs on every node; take replicas out.")
    entries = _items(body.get("ports"), f"{where}, ports")
    ports = [port for item in entries for port in ports_of(item, where)]
    closed = [port for item in _items(withheld, WITHHELD) for port in ports_of(item, where)]
    hosts = (body.get("hostname"), *_items(body.get("extra_hosts"), f"{where}, extra_hosts"))
    return Service(
        name=name,
        image=str(body.get("image") or ""),
        mode=mode,
        replicas=1 if replicas is None else _replicas(replicas, f"{where}, replicas"),
        cpus=finite_number(reserved.get("cpus") or 0, f"{where}, reserved cpus"),
        memory=size(reserved.get("memory") or 0, f"{where}, reserved memory"),
        cpu_limit=finite_number(limits.get("cpus") or 0, f"{where}, cpus limit"),
        memory_limit=size(limits.get("memory") or 0, f"{where}, memory limit"),
        constraints=tuple(
            str(text) for text in _items(placement.get("constraints"), f"{where}, constraints")
        ),
        preferences=tuple(
            str(item["spread"])
            for item in _items(placement.get("preferences"), f"{where}, preferences")
            if isinstance(item, Mapping) and item.get("spread")
        ),
        max_replicas_per_node=_integer(
            placement.get("max_replicas_per_node") or 0, f"{where}, max_replicas_per_node"
        ),
        ports=tuple(port for port in ports if not port.is_loopback),
        withheld_ports=(*closed, *(port for port in ports if port.is_loopback)),
        secrets=_sources(body.get("secrets"), f"{where}, secrets"),
        configs=_sources(body.get("configs"), f"{where}, configs"),
        networks=tuple(
            str(network) for network in _items(body.get("networks"), f"{where}, networks")
        ),
        volumes=tuple(
            volume
            for volume in map(_volume, _items(body.get("volumes"), f"{where}, volumes"))
            if not _is_assets(volume.source)
        ),
        healthcheck=_healthcheck(body.get("healthcheck"), where),
        update=rollout(deploy.get("update_config"), f"{where}, update_config"),
        rollback=rollout(deploy.get("rollback_config"), f"{where}, rollback_config"),
        restart=_restart(
            deploy.get("restart_policy") or _policy(body.get("restart"), where),
            f"{where}, restart_policy",
        ),
        stop_grace_period=seconds(body.get("stop_grace_period", 10), f"{where}, stop_grace_period"),
        environment=_environment(body.get("environment"), f"{where}, environment"),
        endpoint_mode=str(deploy.get("endpoint_mode") or "vip"),
        limits_files="nofile" in _mapping(body.get("ulimits"), f"{where}, ulimits"),
        labels=_environment(deploy.get("labels"), f"{where}, labels"),
        labels_inside=_environment(body.get("labels"), f"{where}, labels"),
        command=" ".join(_command_text(body.get(key)) for key in ("entrypoint", "command")).strip(),
        local_names=tuple(re.split("[:=]", str(host))[0] for host in hosts if host),
        is_restricted=restricts(_items(body.get("security_opt"), f"{where}, security_opt")),
        ignored=tuple(
            key for key in IGNORED if body.get(key) and not (key == "restart" and restarts_by(body))
        ),
    )


def _with_start_order(service: Service, document: Mapping[str, Any]) -> Service:
    """Return the service with the effects of `depends_on` and `restart` applied."""
    body = document["services"][service.name] or {}
    is_awaited = service.name in start_order.jobs_of(document)
    policy = (body.get("deploy") or {}).get("restart_policy") or {}
    may_end = (
        body.get("restart") == "no"
        and policy.get("condition") in (None, "on-failure")
        and not (is_awaited or service.mode.endswith("-job") or is_server(service, document))
    )
    used = {
        "restart": is_awaited or may_end,
        "depends_on": is_awaited or service.name in start_order.waiting(document),
    }
    ignored = tuple(key for key in service.ignored if not used.get(key))
    return replace(service, is_awaited=is_awaited, may_end=may_end, ignored=ignored)


def is_server(service: Service, document: Mapping[str, Any]) -> bool:
    """Return whether a service is a server, which must restart even after exit code 0."""
    return bool(
        service.ports
        or service.withheld_ports
        or (service.healthcheck and service.healthcheck.test and not service.healthcheck.disabled)
        or any(label.startswith("traefik.http.") for label in service.labels)
        or (image_name(service.image) in SERVERS and not service.command)
        or service.name in start_order.Order.of(document).awaited(start_order.Condition.HEALTHY)
    )


def restarts_by(service: Mapping[str, Any]) -> bool:
    """Return whether Docker's client turns the service's `restart` into a restart_policy.

    It does so for on-failure, if there is no policy (docker/cli, convertRestartPolicy).
    """
    policy = (service.get("deploy") or {}).get("restart_policy")
    return not policy and str(service.get("restart") or "").startswith("on-failure")


def _policy(restart: Any, where: str) -> dict[str, Any]:
    """Convert `restart` to a restart_policy as Docker's client does. Raises ComposeError."""
    name, _colon, attempts = str(restart or "no").partition(":")
    if name not in RESTARTS or (attempts and not (name == "on-failure" and attempts.isdecimal())):
        words = ", ".join(RESTARTS)
        raise ComposeError(f"{where}: restart {restart!r} is not known; write one of {words}.")
    return {"condition": name, "max_attempts": int(attempts or 0)} if name == "on-failure" else {}


def _command_text(value: Any) -> str:
    """Return a command, given as a string or a list, as one string."""
    return " ".join(map(str, value)) if isinstance(value, (list, tuple)) else str(value or "")


def _sources(items: Any, where: str) -> tuple[str, ...]:
    found = []
    for item in _items(items, where):
        if isinstance(item, Mapping) and not item.get("source"):
            raise ComposeError(f"{where}: {dict(item)!r} names no source.")
        found.append(str(item["source"]) if isinstance(item, Mapping) else str(item))
    return tuple(found)


def _environment(items: Any, where: str) -> dict[str, str]:
    if isinstance(items, Mapping):
        return {str(k): "" if v is None else str(v) for k, v in items.items()}
    pairs = (str(item).partition("=") for item in _items(items, where))
    return {key: value for key, _equals, value in pairs}


def ports_of(item: Any, where: str) -> Iterable[Port]:
    """Parse one entry of `ports`. Raises ComposeError."""
    if isinstance(item, Mapping):
        published = _port_numbers(item.get("published") or 0, where)
        (target, *more) = _port_numbers(item.get("target"), where)
        if more:
            raise ComposeError(f"{where}: {item.get('target')!r} is not a port's target.")
        protocol, mode = str(item.get("protocol") or "tcp"), str(item.get("mode") or "ingress")
        return [Port(number, target, protocol, mode) for number in published]
    text, _slash, protocol = str(item).partition("/")
    *before, target_text = text.split(":")
    address = ":".join(before[:-1]).strip("[]")  # ADDRESS:PUBLISHED:TARGET
    targets = _port_numbers(target_text, where)
    publish = _port_numbers(before[-1], where) if any(before[-1:]) else [0] * len(targets)
    if len(targets) == 1:
        targets *= len(publish)
    if len(publish) != len(targets):
        raise ComposeError(f"{where}: the port ranges of {item!r} have different lengths.")
    pairs = zip(publish, targets)
    return [Port(number, target, protocol or "tcp", address=address) for number, target in pairs]


def _port_numbers(value: Any, where: str) -> list[int]:
    match = PORTS.fullmatch(str(value))
    first, last = (int(match[1]), int(match[2] or match[1])) if match else (1, 0)
    if not first <= last <= 65535:
        raise ComposeError(f"{where}: {value!r} is not a port.")
    return list(range(first, last + 1))


def _is_assets(key: object) -> bool:
    """Return whether assets.py has added a volume. No rule about data applies to it."""
    return str(key).startswith(ASSETS_KEY)


def _volume(item: Any) -> Volume:
    if isinstance(item, Mapping):
        return Volume(
            str(item.get("type") or "volume"),
            str(item.get("source") or ""),
            str(item.get("target") or ""),
            bool(item.get("read_only")),
        )
    source, target, options = mount(str(item))
    kind = "bind" if source[:1] in (*"./~",) or source[1:2] == ":" else "volume"
    return Volume(kind, source, target, "ro" in options.split(","))


def mount(text: str) -> tuple[str, str, str]:
    """Split SOURCE:TARGET:OPTIONS; the source and the options may be empty."""
    first, *rest = _BETWEEN.split(text, maxsplit=2)
    return (first, rest[0], "".join(rest[1:])) if rest else ("", first, "")


def _healthcheck(body: Any, where: str) -> Healthcheck | None:
    if not isinstance(body, Mapping):
        return None
    test = body.get("test") or ()
    items = ("CMD-SHELL", test) if isinstance(test, str) else test
    words = tuple(str(word) for word in _items(items, f"{where}, healthcheck test"))
    if words and body.get("disable"):
        raise ComposeError(f"{where}: its healthcheck has a test and `disable`; leave one out.")
    return Healthcheck(
        test=words,
        interval=seconds(body.get("interval", 30), f"{where}, healthcheck interval") or 30.0,
        timeout=seconds(body.get("timeout", 30), f"{where}, healthcheck timeout") or 30.0,
        retries=int(finite_number(body.get("retries") or 3, f"{where}, healthcheck retries")),
        start_period=seconds(body.get("start_period", 0), f"{where}, healthcheck start_period"),
        disabled=bool(body.get("disable")) or words[:1] == ("NONE",),
    )


def rollout(body: Any, where: str = "update_config") -> Rollout:
    """Parse an update_config or rollback_config. Raises ComposeError."""
    body = _mapping(body, where)
    # 0 means "all at once" in a file, but "not set" for the monitor (swarmkit then takes 5 s).
    return Rollout(
        parallelism=int(finite_number(body.get("parallelism", 1), f"{where}, parallelism")),
        delay=seconds(body.get("delay", 0), f"{where}, delay"),
        failure_action=str(body.get("failure_action") or "pause"),
        monitor=seconds(body.get("monitor", 0), f"{where}, monitor") or 5.0,
        max_failure_ratio=finite_number(
            body.get("max_failure_ratio") or 0, f"{where}, max_failure_ratio"
        ),
        order=str(body.get("order") or "stop-first"),
    )


def _restart(body: Any, where: str) -> Restart:
    body = _mapping(body, where)
    attempts = body.get("max_attempts")
    return Restart(
        condition=str(body.get("condition") or "any"),
        delay=seconds(body.get("delay", 5), f"{where}, delay"),
        max_attempts=int(finite_number(attempts, f"{where}, max_attempts")) if attempts else None,
        window=seconds(body.get("window", 0), f"{where}, window"),
    )


def _externals(section: Mapping[str, Mapping[str, Any]]) -> dict[str, str | None]:
    names: dict[str, str | None] = {}
    for name, body in section.items():
        external = body.get("external")
        if isinstance(external, Mapping):
            names[name] = str(external.get("name") or body.get("name") or name)
        else:
            names[name] = str(body.get("name") or name) if external else None
    return names
