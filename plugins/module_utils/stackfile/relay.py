# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Takes a stack's services out of the shared network `edge`, and puts a relay in between.

In one network all stacks reach each other, and Docker gives every service its short name there. The
proxies cannot join a network for each stack, because that would restart them. So each stack gets an
HAProxy that is in `edge` and in a network of the stack, and Traefik's labels lead to its ports.

All documents are normalised compose files. `without_relay` undoes `with_relay`.
"""

from __future__ import annotations

import json
import re
import zlib
from collections.abc import Collection, Iterable, Mapping
from dataclasses import asdict, dataclass
from typing import Any

from ..model import discovery
from . import assets, compose, compose_values, pauses, route_labels, route_values, routes

Document = Mapping[str, Any]
Labels = Mapping[str, str]

RELAY = "edge-relay"  # the service, and the key of its network
LISTENERS = "monsterstack.swarm.relay"  # on the relay: its listeners, as JSON
REPLACED = "monsterstack.swarm.relayed"  # on a service: its original labels, as JSON
WAITING = "monsterstack.swarm.relay-waits"  # on the relay: the services whose requests wait
RETRYING = "monsterstack.swarm.relay-retries"  # on the relay: see `retrying`
SHARED = "monsterstack.swarm.shared-edge"  # "true" keeps a service in `edge`
# Docker's resolver takes a task's networks by name, and this prefix sorts before `edge`.
NETWORK_PREFIX = "behind-edge-"
LONGEST_NAME = 63
# Below the ephemeral ports, from which the relay connects.
FIRST_PORT, PORTS = 10000, 20000
MOST_TASKS = 128
# A page cannot work without these files.
ASSET_ENDINGS = ".js .mjs .css .wasm .woff2"

_BALANCER = re.compile(r"(traefik\.http\.services\.[^.]+\.loadbalancer\.)(.+)", re.IGNORECASE)
_PROVIDER = re.compile(r"traefik\.(?:swarm|docker)\.(network|lbswarm)", re.IGNORECASE)
_DIRECT = re.compile(
    r"traefik\.(tcp|udp)\.(routers|services)\..+|.+\.loadbalancer\.(server\.url|healthcheck\.port)",
    re.IGNORECASE,
)
_COOKIE_FLAGS = {"secure": "Secure", "httponly": "HttpOnly"}
_COOKIE_VALUES = {"samesite": "SameSite", "maxage": "Max-Age", "domain": "Domain", "path": "Path"}
_PLAIN = re.compile(r"[\w./-]+", re.ASCII)


@dataclass(frozen=True)
class Edge:
    """The settings of the stack `edge` that a relay follows. `nodes` is a placement constraint."""

    image: str
    nodes: str
    refresh_seconds: int
    connect_seconds: float
    header_bytes: int
    encrypted: bool

    @classmethod
    def of(cls, values: Mapping[str, str], encrypted: bool) -> Edge | None:
        """Read the edge's variables. Return None for an edge of the user's own that lacks some."""
        names = ("SOCKET_IMAGE", "NODES", "REFRESH_SECONDS", "DIAL_TIMEOUT", "MAX_HEADER_BYTES")
        if not all(values.get(name) for name in names):
            return None
        image, nodes, refresh, dial, headers = (values[name] for name in names)
        connect = compose_values.seconds(int(dial) if dial.isdecimal() else dial)
        return cls(image, nodes, int(refresh), connect, int(headers), encrypted)


@dataclass(frozen=True, order=True)
class Listener:
    """The target of one port of a relay.

    With `tasks` the relay balances over the tasks of `service` instead of using its virtual IP.
    `cookie` has the name and the attributes of the cookie for sticky sessions, or is empty.
    """

    service: str
    port: int
    tasks: bool = False
    cookie: str = ""

    @property
    def target(self) -> str:
        return f"{self.service}:{self.port}"


@dataclass(frozen=True)
class Membership:
    """Whether a service is in the shared network `edge`, and in the relay's `own` network."""

    edge: bool
    own: bool


def labels_of(body: Document) -> dict[str, str]:
    """Return the labels under a service's `deploy`."""
    return dict((body.get("deploy") or {}).get("labels") or {})


def networks_of(body: Document) -> dict[str, Any]:
    """Return a service's networks; one that names none is in `default`."""
    return dict(body.get("networks") or {"default": None})


def memberships(document: Document) -> dict[str, Membership]:
    """Return the services that are in `edge` or in the relay's network, without the relay."""
    edges = routes.in_edge(document.get("networks") or {})
    found = {
        name: Membership(bool(edges & set(joined)), RELAY in joined and has_relay(document))
        for name, body in document["services"].items()
        if name != RELAY and (joined := networks_of(body))
    }
    return {name: one for name, one in found.items() if one.edge or one.own}


def has_relay(document: Document) -> bool:
    """Return whether `with_relay` made this document."""
    return LISTENERS in labels_of(document["services"].get(RELAY) or {})


def fits(stack: str, document: Document) -> bool:
    """Return whether the names for a relay are free, and short enough for Swarm."""
    taken = RELAY in document["services"] or RELAY in (document.get("networks") or {})
    return not taken and stack != routes.EDGE and len(NETWORK_PREFIX + stack) <= LONGEST_NAME


def needs_edge(stack: str, name: str, document: Document) -> bool:
    """Return whether a service asks for `edge`, or Traefik must reach it without a relay."""
    labels = labels_of(document["services"][name])
    # A middleware such as forwardAuth has the address of a service.
    address = re.compile(rf"://({re.escape(stack)}_)?{re.escape(name)}(?![\w.-])")
    called = any(
        key.lower().endswith(".address") and address.search(value)
        for body in document["services"].values()
        for key, value in labels_of(body).items()
    )
    unsupported = any(
        options.get("server.scheme", "http") != "http"
        or not all(map(_PLAIN.fullmatch, filter(None, _sticky(options).values())))
        for options in _balancers(labels).values()
        if _sticky(options)
    )
    return called or unsupported or asks_for_edge(labels)


def asks_for_edge(labels: Mapping[str, str]) -> bool:
    """Return whether a service's own labels keep it in `edge`."""
    return route_labels.is_true(labels.get(SHARED)) or any(map(_DIRECT.match, labels))


def listeners(stack: str, document: Document) -> dict[str, dict[str, Listener]]:
    """Return by service the listeners that it needs, by the prefix of their Traefik labels."""
    found: dict[str, dict[str, Listener]] = {}
    for name in memberships(document):
        body = document["services"][name]
        labels = labels_of(body)
        if not route_labels.is_enabled(labels) or needs_edge(stack, name, document):
            continue
        balanced = any(
            route_labels.is_true(v) for k, v in labels.items() if k.lower().endswith(".lbswarm")
        )
        for prefix, options in _balancers(labels).items():
            if route_values.is_port(port := options.get("server.port", "")):
                cookie = _cookie(prefix.split(".")[3], _sticky(options))
                entry = Listener(f"{stack}_{name}", int(port), bool(cookie) or not balanced, cookie)
                found.setdefault(name, {})[prefix] = entry
    return found


def numbered(wanted: Iterable[Listener], earlier: Mapping[Listener, int]) -> dict[Listener, int]:
    """Assign each listener a port. Ports in `earlier` stay reserved for their listeners."""
    ports = dict(earlier)
    wanted = sorted(set(wanted))
    for listener in wanted:
        offset = zlib.crc32(repr(asdict(listener)).encode())
        while listener not in ports:
            if (port := FIRST_PORT + offset % PORTS) not in ports.values():
                ports[listener] = port
            offset += 1
    return {listener: ports[listener] for listener in wanted}


def placed_on(document: Document) -> str:
    """Return the placement constraint of a document's relay, or "" without one."""
    if not has_relay(document):
        return ""
    return str(document["services"][RELAY]["deploy"]["placement"]["constraints"][0])


def ports_in(labels: Labels) -> dict[Listener, int]:
    """Return the listeners that a relay's labels name, with their ports."""
    listed = json.loads(labels.get(LISTENERS, "{}"))
    return {Listener(**one): int(port) for port, one in listed.items()}


def pausing(stack: str, document: Document) -> set[str]:
    """Return the full names of the relayed services that have no task during their update."""
    services = compose.parse(document).services
    return {f"{stack}_{n}" for n in listeners(stack, document) if pauses.pauses(services[n])}


def retrying(stack: str, document: Document) -> set[str]:
    """Return SERVICE:PORT of the listeners that ask another task for an asset that one lacks.

    An old task lacks the new files if it has no volume for them yet, or lists them at its start.
    """
    plain: dict[str, bool] = {}
    for name in assets.folders(document):
        balancers = _balancers(labels_of(document["services"][name]))
        for prefix, one in listeners(stack, document).get(name, {}).items():
            is_plain = balancers[prefix].get("server.scheme", "http") == "http"
            plain[one.target] = is_plain and plain.get(one.target, True)
    return {target for target, is_plain in plain.items() if is_plain}


def listed_in(document: Document, label: str) -> set[str]:
    """Return the entries of WAITING or RETRYING on a document's relay."""
    return set(labels_of(document["services"].get(RELAY) or {}).get(label, "").split())


def waiting_in(document: Document) -> set[str]:
    """Return the full names of the services whose requests wait at a document's relay."""
    return listed_in(document, WAITING)


def relabelled(stack: str, document: Document, ports: Mapping[Listener, int]) -> dict[str, Any]:
    """Return the services whose listeners are all in `ports`, relabelled to use the relay."""
    changed = {}
    for name, wanted in listeners(stack, document).items():
        if not set(wanted.values()) <= set(ports):
            continue
        body = document["services"][name]
        labels = labels_of(body)
        schemes = {key: one.get("server.scheme", "http") for key, one in _balancers(labels).items()}
        replaced = {key: labels.pop(key) for key in list(labels) if _is_replaced(key, wanted)}
        for prefix, one in wanted.items():
            labels[f"{prefix}server.url"] = f"{schemes[prefix]}://{stack}_{RELAY}:{ports[one]}"
        if body["deploy"].get("endpoint_mode") != "dnsrr":
            labels = routes.balanced(labels)  # the route then stays while no task runs
        labels[REPLACED] = json.dumps(replaced, sort_keys=True)
        changed[name] = {**body, "deploy": {**body["deploy"], "labels": labels}}
    return changed


def with_relay(
    stack: str, document: Document, layout: Mapping[str, Membership], relay: Document, edge: Edge
) -> dict[str, Any]:
    """Return the document with the service `relay`, and with the networks of `layout`."""
    networks = document["networks"]
    edges = routes.in_edge(networks)
    services = {**document["services"], **relabelled(stack, document, ports_in(labels_of(relay)))}
    for name, wanted in layout.items():
        if not wanted.own:
            continue
        joined = networks_of(services[name])
        key = min(edges & set(joined))
        joined[RELAY] = joined[key]  # with its aliases
        if not wanted.edge:
            del joined[key]
        services[name] = {**services[name], "networks": joined}
    own = {"name": NETWORK_PREFIX + stack, "driver": "overlay", "attachable": True}
    options = {"driver_opts": {"encrypted": "true"}} if edge.encrypted else {}
    services[RELAY] = {**relay, "networks": {min(edges): None, RELAY: None}}
    return {**document, "services": services, "networks": {**networks, RELAY: {**own, **options}}}


def without_relay(document: Document) -> dict[str, Any]:
    """Return the document as its author wrote it."""
    if not has_relay(document):
        return dict(document)
    networks = {key: body for key, body in document["networks"].items() if key != RELAY}
    key = min(routes.in_edge(networks))
    services = {}
    for name, given in document["services"].items():
        body, labels = dict(given), labels_of(given)
        if RELAY in (body.get("networks") or ()):
            body["networks"] = {key if k == RELAY else k: v for k, v in body["networks"].items()}
        if REPLACED in labels:
            original = json.loads(labels.pop(REPLACED))
            added = (".server.url", ".lbswarm")
            labels = {k: v for k, v in labels.items() if not k.endswith(added)}
            body["deploy"] = {**body["deploy"], "labels": {**labels, **original}}
        services[name] = body
    del services[RELAY]
    return {**document, "services": services, "networks": networks}


def service(
    ports: Mapping[Listener, int],
    edge: Edge,
    waiting: Collection[str] = (),
    retried: Collection[str] = (),
) -> dict[str, Any]:
    """Return the relay's entry in a compose file, without its networks."""
    listed = {str(port): asdict(one) for one, port in ports.items()}
    labels = {LISTENERS: json.dumps(listed, sort_keys=True)}
    for label, entries in ((WAITING, waiting), (RETRYING, retried)):
        if entries:
            labels[label] = " ".join(sorted(entries))
    listens = f":{min(ports.values()):04X} 00000000:0000 0A"
    # A release waits for the monitor's time, and an HAProxy that listens does not fail later.
    rollout = {"order": "start-first", "monitor": "10s"}
    start = 'echo "$CONFIG" >/dev/shm/relay.cfg; exec haproxy -db -f /dev/shm/relay.cfg'
    return {
        "image": edge.image,
        "entrypoint": ["sh", "-ec"],
        "command": [f"{discovery.wait_for_any(one.service for one in ports)}; {start}"],
        "environment": {"CONFIG": configuration(ports, edge, waiting, retried)},
        "user": "65532:65532",
        "read_only": True,
        "cap_drop": ["ALL"],
        "stop_signal": "SIGUSR1",  # HAProxy finishes its open connections
        "stop_grace_period": "30s",
        "healthcheck": {
            # The image may have no network client, so the check looks for a listening socket.
            "test": ["CMD", "grep", "-q", listens, "/proc/net/tcp"],
            "interval": "30s",
            "timeout": "10s",
            "retries": 2,
            "start_period": discovery.START_PERIOD,
            "start_interval": "1s",
        },
        "deploy": {
            "mode": "global",
            "labels": labels,
            "placement": {"constraints": [edge.nodes]},
            "update_config": {**rollout, "failure_action": "rollback"},
            "rollback_config": rollout,
            "resources": {"limits": {"cpus": "1", "memory": str(256 * 2**20), "pids": 64}},
        },
    }


def configuration(
    ports: Mapping[Listener, int],
    edge: Edge,
    waiting: Collection[str] = (),
    retried: Collection[str] = (),
) -> str:
    """Return HAProxy's configuration. Only sticky sessions and `retried` make it read requests.

    A connection to one of the `waiting` services is held until a task accepts it.
    """
    lines = ["global", "maxconn 20000", "nbthread 1"]
    if retried or any(listener.cookie for listener in ports):
        lines += [f"tune.bufsize {edge.header_bytes}", "tune.http.maxhdr 1000"]
    resolver = ["parse-resolv-conf", "accepted_payload_size 8192", "hold obsolete 1s"]
    if waiting:
        # A service without a task has no name in DNS, and HAProxy retries only with an address.
        holds = (f"hold {error} 24d" for error in ("nx", "other", "refused", "timeout"))
        lines += ["resolvers lasting", *resolver, *holds]
    lines += [
        "resolvers docker",
        *resolver,
        "defaults",
        "mode tcp",
        "balance roundrobin",
        # A connection that no task has accepted goes to another task.
        "retries 6",
        "option redispatch 1",
        f"timeout connect {round(edge.connect_seconds * 1000)}ms",
        "timeout client 24d",
        "timeout server 24d",
        "option tcpka",
        *(f"{side}tcpka-{key} 15s" for side in ("cli", "srv") for key in ("idle", "intvl")),
        "default-server resolvers docker resolve-prefer ipv4 init-addr none",
    ]
    for listener, port in sorted(ports.items()):
        lines += [f"listen {listener.service}-{port}", f"bind :{port}"]
        if listener.service in waiting:
            # Each attempt takes a second: it times out, or HAProxy pauses after a refusal.
            lines += ["timeout connect 1s", f"retries {pauses.WAIT_SECONDS}"]
            lines.append("default-server resolvers lasting")
        # The edge would take HAProxy's error page for a task's response, and would not retry.
        silent = [f"errorfile {status} /dev/null" for status in (502, 503, 504)]
        if listener.cookie:
            name, *attributes = listener.cookie.split()
            added = "".join(f" attr {attribute}" for attribute in attributes)
            lines += ["mode http", f"cookie {name} insert indirect nocache dynamic{added}"]
            lines += [f"dynamic-cookie-key {listener.service}", *silent]
        if listener.tasks:
            server = f"server-template task {MOST_TASKS} tasks.{listener.target}"
        else:
            server = f"server vip {listener.target} init-addr libc,none"
        lines.append(server)
        # A sticky client stays with its page's task, and a service that pauses has only one.
        if listener.target in retried and not (listener.cookie or listener.service in waiting):
            is_asset = f"{{ method GET HEAD }} {{ path_end {ASSET_ENDINGS} }}"
            lines += ["mode http", *silent, f"use_backend assets-{port} if {is_asset}"]
            lines += [f"backend assets-{port}", "mode http", *silent, "retry-on conn-failure 404"]
            # Swarm picks a task for each connection, so no attempt may reuse one.
            lines += ["option http-server-close", "http-reuse never", server]
    return "\n".join(lines)


def _balancers(labels: Labels) -> dict[str, dict[str, str]]:
    """Return the options of each HTTP load balancer in lower case, by the prefix of its labels."""
    found: dict[str, dict[str, str]] = {}
    prefixes: dict[str, str] = {}
    for key, value in sorted(labels.items()):
        if match := _BALANCER.fullmatch(key):
            prefix = prefixes.setdefault(match[1].lower(), match[1])
            found.setdefault(prefix, {})[match[2].lower()] = value
    return found


def _sticky(options: Labels) -> dict[str, str]:
    """Return the options for sticky sessions by their last word; empty without such sessions."""
    found = {key.rpartition(".")[2]: v for key, v in options.items() if key.startswith("sticky")}
    return {} if set(found.values()) == {"false"} and set(found) <= {"sticky", "cookie"} else found


def _cookie(balancer: str, sticky: Labels) -> str:
    """Return Listener.cookie for Traefik's options."""
    if not sticky:
        return ""
    values = {"path": "/", **sticky}
    words = [sticky.get("name") or re.sub(r"[^\w-]", "-", f"{balancer}-task", flags=re.ASCII)]
    words += [word for key, word in _COOKIE_FLAGS.items() if route_labels.is_true(sticky.get(key))]
    for key, word in _COOKIE_VALUES.items():
        # For Traefik an age of 0 means a session cookie.
        if values.get(key, "0") not in ("", "0"):
            words.append(f"{word}={values[key]}")
    return " ".join(words)


def _is_replaced(key: str, prefixes: Iterable[str]) -> bool:
    match = _BALANCER.fullmatch(key)
    if not match:
        return bool(_PROVIDER.fullmatch(key))
    ours = match[1].lower() in map(str.lower, prefixes)
    return ours and match[2].lower().startswith(("server.port", "server.scheme", "sticky"))
