# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Stack files as people have them (docker-stack.yml), as Docker's client takes them from us.

Nothing here opens a file: whoever calls says how one is read.
"""

from __future__ import annotations

import difflib
import hashlib
import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from ansible_collections.monsterstack.swarm.plugins.module_utils.model import compose
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.findings import (
    Finding,
    error,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.interpolation import (
    FormatError,
    Values,
    line_of,
    read_env_file,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.nodes import label_text
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.routes import (
    EDGE,
    EDGE_ONLY,
    balanced,
    beside,
    in_edge,
)

# Under which names a stack file is looked for; the first that is there counts.
NAMES = (
    "docker-stack",
    "{stack}-stack",
    "docker-compose.swarm",
    "stack",
    "compose",
    "docker-compose",
)
ENDINGS = (".yml", ".yaml")
# A folder with this file has a template of Ansible's instead. What else lies there is for work on a
# laptop.
TEMPLATE = "compose.yml.j2"
# Bytes that Swarm no longer takes: swarmkit, manager/controlapi, MaxSecretSize and MaxConfigSize.
SECRET_LIMIT, CONFIG_LIMIT = 500 * 1024, 1000 * 1024

# PAIRS are names with values, as a mapping or as a list of NAME=VALUE. TEXT takes numbers too. TIME
# is a text with a unit. MODE is a file's, whose digits are octal. Several texts are those that an
# engine knows: it refuses others when the services before this one have changed already.
ANY, TEXT, WHOLE, NUMBER, TRUTH, PAIRS = "any", "text", "whole", "number", "truth", "pairs"
MODE, TIME = "mode", "time"
# What a service has several of; Docker's client takes none of them as one text.
_LISTED = (
    *("aliases", "cap_add", "cap_drop", "configs", "constraints", "depends_on", "devices"),
    *("expose", "external_links", "links", "ports", "profiles", "secrets", "security_opt"),
    "volumes",
)
_PACE = {
    "parallelism": WHOLE,
    "delay": TIME,
    "failure_action": ("pause", "continue", "rollback"),
    "monitor": TIME,
    "max_failure_ratio": NUMBER,
    "order": ("stop-first", "start-first"),
}
_NETWORKS = {"*": dict.fromkeys(("aliases", "driver_opts", "ipv4_address", "ipv6_address"), ANY)}
_MOUNTED = {"source": ANY, "target": ANY, "uid": TEXT, "gid": TEXT, "mode": MODE}
_SERVICE: dict[str, Any] = {
    **dict.fromkeys(_LISTED, ANY),
    **dict.fromkeys(
        ("credential_spec", "dns", "dns_search", "env_file", "extra_hosts", "tmpfs"), ANY
    ),
    # Those of the Compose Specification; _build says which of them are read.
    "build": dict.fromkeys(
        (
            *("additional_contexts", "args", "cache_from", "cache_to", "context", "dockerfile"),
            *("dockerfile_inline", "entitlements", "extra_hosts", "isolation", "labels", "network"),
            *("no_cache", "platforms", "privileged", "provenance", "pull", "sbom", "secrets"),
            *("shm_size", "ssh", "tags", "target", "ulimits"),
        ),
        ANY,
    ),
    **dict.fromkeys(
        (
            *("cgroup_parent", "cgroupns_mode", "command", "container_name", "domainname"),
            *("entrypoint", "hostname", "image", "ipc", "isolation", "mac_address", "network_mode"),
            *("pid", "restart", "shm_size", "stop_signal", "user", "userns_mode", "working_dir"),
        ),
        TEXT,
    ),
    "stop_grace_period": TIME,
    **dict.fromkeys(("environment", "labels", "sysctls"), PAIRS),
    **dict.fromkeys(("init", "privileged", "read_only", "stdin_open", "tty"), TRUTH),
    "oom_score_adj": WHOLE,
    "logging": {"driver": ANY, "options": PAIRS},
    "networks": _NETWORKS,
    "configs": _MOUNTED,
    "secrets": _MOUNTED,
    "ports": {"mode": ("ingress", "host"), "protocol": ANY, "published": WHOLE, "target": WHOLE},
    "ulimits": {"*": {"": WHOLE, "soft": WHOLE, "hard": WHOLE}},
    "volumes": {
        **dict.fromkeys(("type", "source", "target", "consistency", "bind"), ANY),
        "read_only": TRUTH,
        "volume": {"nocopy": TRUTH, "subpath": ANY},
        "tmpfs": {"size": WHOLE, "mode": MODE},
    },
    "healthcheck": {
        **dict.fromkeys(("interval", "start_interval", "start_period", "timeout"), TIME),
        "test": ANY,
        "retries": WHOLE,
        "disable": TRUTH,
    },
    "deploy": {
        "endpoint_mode": ("vip", "dnsrr"),
        "mode": ("replicated", "global", "replicated-job", "global-job"),
        "labels": PAIRS,
        "replicas": WHOLE,
        "placement": {
            "constraints": TEXT,
            "preferences": {"spread": ANY},
            "max_replicas_per_node": WHOLE,
        },
        "resources": {
            "limits": {"cpus": TEXT, "memory": TEXT, "pids": WHOLE},
            "reservations": {"cpus": TEXT, "memory": TEXT, "generic_resources": ANY},
        },
        "restart_policy": {
            "condition": ("any", "on-failure", "none"),
            "delay": TIME,
            "max_attempts": WHOLE,
            "window": TIME,
        },
        "rollback_config": _PACE,
        "update_config": _PACE,
    },
}
_EXTERNAL = {"": TRUTH, "name": ANY}
# The keys of a stack file, each with what its value must be: Docker's client refuses others (docker
# stack config 28.2, whose schema is 3.13). Under `*` stand names that people choose, under an empty
# key what the value is where it is no mapping.
SHAPE: dict[str, Any] = {
    "services": {"*": _SERVICE},
    "networks": {
        "*": {
            **dict.fromkeys(("driver", "name"), ANY),
            **dict.fromkeys(("driver_opts", "labels"), PAIRS),
            "ipam": {"driver": ANY, "config": {"subnet": ANY}},
            "external": _EXTERNAL,
            "attachable": TRUTH,
            "internal": TRUTH,
        }
    },
    "volumes": {
        "*": {
            **dict.fromkeys(("driver", "name"), ANY),
            **dict.fromkeys(("driver_opts", "labels"), PAIRS),
            "external": _EXTERNAL,
        }
    },
    "secrets": {
        "*": {
            **dict.fromkeys(("content", "driver", "environment", "file", "name"), ANY),
            **dict.fromkeys(("driver_opts", "labels"), PAIRS),
            "external": _EXTERNAL,
            "template_driver": ANY,
        }
    },
    "configs": {
        "*": {
            **dict.fromkeys(("content", "environment", "file", "name"), ANY),
            "labels": PAIRS,
            "external": _EXTERNAL,
            "template_driver": ANY,
        }
    },
}
# Keys of Docker Compose for which a stack file has another place.
MOVED = {
    "scale": ("deploy", "replicas"),
    "cpus": ("deploy", "resources", "limits", "cpus"),
    "mem_limit": ("deploy", "resources", "limits", "memory"),
    "mem_reservation": ("deploy", "resources", "reservations", "memory"),
    "pids_limit": ("deploy", "resources", "limits", "pids"),
}
# Those that say nothing about what runs in a swarm.
DROPPED = ("attach", "develop", "pull_policy")
DROPPED_OF_PORTS = ("app_protocol", "name")
# What to do instead, for keys that people use often.
INSTEAD = {
    "extends": "Use an anchor of YAML, or name both files under `files` in definition.yml.",
    "host_ip": (
        "Swarm publishes a port on every address of its nodes; docker_engine_published_from says "
        "who may reach it."
    ),
    "include": "Name the files under `files` in definition.yml.",
    "platform": (
        "Constrain the service to such nodes: node.platform.arch == x86_64, under "
        "deploy.placement.constraints."
    ),
}


# swarmkit, manager/controlapi/common.go.
_NAME = re.compile(r"[a-zA-Z0-9]([-_a-zA-Z0-9]*[a-zA-Z0-9])?")
_GIVE = "Write {}=… to .env beside the file, or under NAME_env in the inventory."
_BY_HAND = (
    "Create it on a manager (docker secret create, docker config create), and write `external: "
    "true` here."
)


@dataclass
class StackFile:
    """One stack as its files have it, variables filled in.

    `document` is what Docker's client takes. Contents of secrets and configs that the files give
    are in `secrets` and `configs`, by their short names. `builds` has what images are built from,
    by service: {context, dockerfile, target, args}. `findings` is all that is wrong. `resting` are
    the services that profiles leave out.
    """

    document: dict[str, Any] = field(default_factory=dict)
    secrets: dict[str, str] = field(default_factory=dict)
    configs: dict[str, str] = field(default_factory=dict)
    builds: dict[str, dict[str, Any]] = field(default_factory=dict)
    findings: list[Finding] = field(default_factory=list)
    resting: set[str] = field(default_factory=set)


def names(stack: str) -> list[str]:
    """The names that a stack's file may have, the first that counts first."""
    return [name.format(stack=stack) + ending for name in NAMES for ending in ENDINGS]


def read(
    files: Mapping[str, str],
    values: Mapping[str, str],
    content: Callable[[str], str],
    profiles: Collection[str] = (),
) -> StackFile:
    """What several files, {name: text}, say together; later ones lie over earlier ones.

    `values` are those of variables; `content` reads a file that a stack file names, by its path,
    and may raise OSError and UnicodeDecodeError. `profiles` says which services with profiles run.
    """
    result = StackFile()
    loaded: dict[str, dict[str, Any]] = {}
    documents: dict[str, dict[str, Any]] = {}
    for name, text in files.items():
        try:
            loaded[name] = compose.load(text)
        except compose.ComposeError as problem:
            result.findings.append(error(name, str(problem), "Correct it."))
    resting = _resting(loaded.values(), profiles)
    for name, given in loaded.items():
        reader = _Reader(name, files[name], values, result.findings, resting)
        try:
            documents[name] = reader.document(given)
        except compose.ComposeError as problem:
            result.findings.append(error(name, str(problem), "Correct it."))
    together = merged(documents.values())
    running = _running(together, profiles)
    if isinstance(together.get("services"), Mapping) and together["services"] and not running:
        text = "every service belongs to a profile"
        remedy = "Name those that are to run under `profiles` in definition.yml."
        result.findings.append(error(next(iter(files)), text, remedy))
    result.resting = set(_mapping(together.get("services"))) - running
    known = {one for body in _mapping(together.get("services")).values() for one in _profiles(body)}
    for one in [one for one in profiles if one not in known]:
        close = difflib.get_close_matches(one, known, 1)
        remedy = f"Did you mean {close[0]}?" if close else "Take it out of `profiles`."
        text = f"no service has the profile {one}"
        result.findings.append(error(next(iter(files)), text, remedy))
    for name in sorted(str(one) for one in running if not _NAME.fullmatch(str(one))):
        text = "Swarm takes letters, digits, '-' and '_' in a service's name"
        result.findings.append(
            error(f"{next(iter(files))}: services.{name}", text, "Give it another name.")
        )
    for name, document in documents.items():
        _Contents(name, result, values, content).fill_environments(document, running)
    result.document = merged(documents.values())
    _Contents(next(iter(files)), result, values, content).carry()
    return result


def mount_files(
    stack: StackFile, files: Mapping[str, str], services: Iterable[str], target: str
) -> None:
    """Adds files, {path on the controller: text}, as configs in the services' folder `target`.

    Services that a profile leaves out get none. Empty files are left out: Swarm rejects them.
    """
    running = _mapping(stack.document.get("services"))
    takers = [running[name] for name in services if isinstance(running.get(name), dict)]
    for path, text in files.items() if takers else ():
        if (size := len(text.encode())) >= CONFIG_LIMIT:
            problem = f"it has {size} bytes, and Swarm takes less than {CONFIG_LIMIT}"
            stack.findings.append(error(path, problem, "Shorten it, or split it."))
        elif text:
            file = path.rpartition("/")[2]
            place = f"{target.rstrip('/')}/{file}"
            # Swarm limits a name to 64 characters, with the stack's name and the content's hash.
            stem = re.sub(r"[^a-z0-9]", "", file.rpartition(".")[0].lower())[:12] or "file"
            name = f"{stem}-{hashlib.sha256(place.encode()).hexdigest()[:6]}"
            stack.configs[name] = text
            stack.document["configs"] = {
                **_mapping(stack.document.get("configs")),
                name: {"file": path},
            }
            for body in takers:
                body["configs"] = [*_list(body.get("configs")), {"source": name, "target": place}]


def _resting(documents: Iterable[Mapping[str, Any]], profiles: Collection[str]) -> set[str]:
    """The names of the services that profiles leave out: nobody asks for their variables."""
    own: dict[str, set[str]] = {}
    for document in documents:
        for name, body in _mapping(document.get("services")).items():
            own.setdefault(name, set()).update(_profiles(body))
    return {
        name
        for name, named in own.items()
        if named and not named & set(profiles) and "$" not in "".join(named)
    }


def _running(document: Mapping[str, Any], profiles: Collection[str]) -> set[str]:
    """The names of the services without a profile, and of those with one of these."""
    return {
        name
        for name, body in _mapping(document.get("services")).items()
        if not (own := _profiles(body)) or set(own) & set(profiles)
    }


def _profiles(body: Any) -> list[Any]:
    return [str(one) for one in _list(_mapping(body).get("profiles"))]


class _Reader:
    """One file: its variables, its numbers, and keys that Docker's client does not know."""

    def __init__(
        self,
        name: str,
        text: str,
        values: Mapping[str, str],
        findings: list[Finding],
        resting: Collection[str],
    ) -> None:
        self.name, self.text, self.values, self.findings = name, text, values, findings
        self.resting = resting
        self.missing: dict[str, str] = {}

    def document(self, loaded: dict[str, Any]) -> dict[str, Any]:
        """Of the file as YAML has it. Raises ComposeError for an alias inside itself."""
        loaded.pop("name", None)  # the stack's name is its folder's
        try:
            return self._whole(loaded)
        except RecursionError:
            raise compose.ComposeError("an alias of YAML stands inside itself") from None

    def _whole(self, loaded: dict[str, Any]) -> dict[str, Any]:
        services = loaded.get("services")
        if isinstance(services, Mapping):
            loaded["services"] = {
                name: {"profiles": _profiles(body)} if name in self.resting else _translated(body)
                for name, body in services.items()
            }
        taken = self._take("", loaded, SHAPE)
        for name, message in self.missing.items():
            place = f"{self.name}:{line_of(self.text, name)}"
            text = f"the variable {name} has no value" + (f" ({message})" if message else "")
            remedy = f"{_GIVE.format(name)} A dollar that belongs to the text is written twice: $$."
            self.findings.append(error(place, text, remedy))
        return dict(taken)

    def _take(self, where: str, value: Any, shape: Any) -> Any:
        """The value with its variables filled in, a structure of its own: aliases of YAML share."""
        if isinstance(value, Mapping):
            known = shape if isinstance(shape, Mapping) else {"*": shape if shape == PAIRS else ANY}
            taken = {}
            for key, inner in value.items():
                place = f"{where}.{key}" if where else str(key)
                if str(key).startswith("x-") and "*" not in known:
                    continue  # for people and their anchors
                if key not in known and "*" not in known:
                    self._unknown(place, str(key), known, inner)
                    continue
                if _is_no_list(key, inner, known):
                    self._find(place, *NO_LIST)
                    continue
                if inner is None and "*" not in known and key != "content":
                    continue  # all below it is commented out
                taken[key] = self._take(place, inner, known.get(key, known.get("*")))
            return taken
        if isinstance(value, list):
            wrong = next((one for one in value if isinstance(one, Mapping)), None)
            if wrong and (shape in (PAIRS, TEXT) or shape is _NETWORKS):
                # Without the value, which may be a password.
                problem = f"`- {next(iter(wrong))}: …` is no text"
                written = "NAME=value" if shape == PAIRS else "NAME"
                remedy = f"Write `- {written}`, or no dash before any name."
                self._find(where, problem, "Write it in quotes." if shape == TEXT else remedy)
                return {}
            return [self._take(where, inner, shape) for inner in value]
        if not isinstance(value, str):
            number = isinstance(value, (int, float)) and not isinstance(value, bool)
            if isinstance(value, bool) and shape in (PAIRS, TEXT, TIME):
                self._find(where, f"{str(value).lower()} is no text", "Write it in quotes.")
                return str(value).lower()
            if number and shape == TIME:
                self._find(where, f"{value} has no unit", f"Write {value}s if it is seconds.")
                return f"{value}s"
            return str(value) if number and shape == TEXT else value
        values = Values(self.values)
        try:
            filled = values.fill(value)
        except FormatError as found:
            text = f"{found} begins no variable"
            remedy = "Write a dollar that belongs to the text twice: $$."
            self._find(where, text, remedy)
            return value
        self.missing |= values.missing
        return filled if values.missing else self._typed(where, filled, shape)

    def _typed(self, where: str, value: str, shape: Any) -> Any:
        kinds: dict[str, Callable[[str], Any]] = {
            WHOLE: int,
            NUMBER: float,
            TRUTH: _truth,
            MODE: partial(int, base=8),
        }
        if isinstance(shape, Mapping):
            shape = shape.get("", ANY)
        if isinstance(shape, tuple) and value not in shape:
            self._find(where, f"{value!r} is not known", f"Write one of {', '.join(shape)}.")
        if shape not in kinds:
            return value
        try:
            return kinds[shape](value)
        except ValueError:
            wanted = "true or false" if shape == TRUTH else "one number"
            self._find(where, f"{value!r} is not {wanted}", "Correct it.")
            return value

    def _find(self, where: str, problem: str, remedy: str) -> None:
        self.findings.append(error(f"{self.name}: {where}", problem, remedy))

    def _unknown(self, where: str, key: str, known: Mapping[str, Any], value: Any) -> None:
        self.findings.append(_no_such_key(f"{self.name}: {where}", key, known, value))


NO_LIST = (
    "Docker takes a list here, and no single text",
    "Write each entry on a line of its own, behind a dash.",
)


def _is_no_list(key: Any, value: Any, known: Mapping[str, Any]) -> bool:
    """Whether it is what a service has as a list, and is none."""
    return (
        key in _LISTED
        and known is not SHAPE
        and "*" not in known
        and not isinstance(value, (list, type(None)))
    )


def _no_such_key(where: str, key: str, known: Mapping[str, Any], value: Any) -> Finding:
    if known is SHAPE and {"image", "build"} & set(_mapping(value)):
        text = "a service stands beside `services`, not in it"
        return error(where, text, "Indent it and its lines below `services:`.")
    close = difflib.get_close_matches(key, known, 1, 0.8)
    remedy = INSTEAD.get(key) or (f"Did you mean {close[0]}?" if close else "Take it out.")
    return error(where, "a stack file for Swarm has no such key", remedy)


# What a value must be, by its kind, as Docker's client says it. It takes no number in quotes.
_KINDS: dict[str, tuple[str, tuple[type, ...]]] = {
    TEXT: ("a text: put it in quotes", (str,)),
    WHOLE: ("a whole number, without quotes", (int,)),
    MODE: ("a file's mode as a number, without quotes", (int,)),
    NUMBER: ("a number, without quotes", (int, float)),
    TIME: ("a time with its unit, such as 10s", (str,)),
    PAIRS: ("a text: put it in quotes", (str, int, float)),
    TRUTH: ("true or false, without quotes", (bool,)),
}


def mistakes(value: Any, where: str) -> Iterator[Finding]:
    """What Docker's client would refuse in a document that `read` has not been through."""
    yield from _mistakes(value, where, SHAPE)


def _mistakes(value: Any, where: str, shape: Any) -> Iterator[Finding]:
    if isinstance(value, list):
        for inner in value:
            yield from _mistakes(inner, where, shape)
    elif isinstance(value, Mapping) and isinstance(shape, Mapping):
        for key, inner in value.items():
            place = f"{where}.{key}"
            if _is_no_list(key, inner, shape):
                yield error(place, *NO_LIST)
            elif key in shape or "*" in shape:
                yield from _mistakes(inner, place, shape.get(key, shape.get("*")))
            elif not str(key).startswith("x-"):
                yield _no_such_key(place, str(key), shape, inner)
    elif isinstance(value, Mapping) and shape == PAIRS:
        for key, inner in value.items():
            yield from _mistakes(inner, f"{where}.{key}", PAIRS)
    elif not isinstance(value, (Mapping, type(None))):
        kind = shape.get("", ANY) if isinstance(shape, Mapping) else shape
        wanted, types = _KINDS.get(kind, ("", (object,)))
        if not isinstance(value, types) or (
            isinstance(value, bool) and kind in (WHOLE, NUMBER, PAIRS)
        ):
            yield error(where, f"{value!r} is not right here", f"Write {wanted}.")
        elif isinstance(kind, tuple) and value not in kind:
            yield error(where, f"{value!r} is not known", f"Write one of {', '.join(kind)}.")


def _truth(text: str) -> bool:
    """As YAML 1.1 has it, which Docker's client reads."""
    if text.lower() not in ("true", "false", "yes", "no", "on", "off"):
        raise ValueError(text)
    return text.lower() in ("true", "yes", "on")


def _translated(given: Any) -> Any:
    """A service without those keys of Docker Compose for which Swarm has the same thing."""
    if not isinstance(given, Mapping):
        return given
    body = {key: value for key, value in given.items() if key not in DROPPED}
    for key, path in MOVED.items():
        if (value := body.pop(key, None)) is not None:
            body = _with(body, path, value)
    if isinstance(body.get("depends_on"), Mapping):
        body["depends_on"] = list(body["depends_on"])
    if isinstance(body.get("ports"), list):
        body["ports"] = [
            {key: value for key, value in port.items() if key not in DROPPED_OF_PORTS}
            if isinstance(port, Mapping)
            else port
            for port in body["ports"]
        ]
    return body


def _with(body: Mapping[str, Any], path: tuple[str, ...], value: Any) -> dict[str, Any]:
    """A mapping with a value at a path where there is none."""
    first, *rest = path
    if not rest:
        return {first: value, **body}
    inner = body.get(first) or {}
    return (
        {**body, first: _with(inner, tuple(rest), value)}
        if isinstance(inner, Mapping)
        else {**body}
    )


def completed(
    document: Mapping[str, Any],
    images: Mapping[str, str],
    settings: Mapping[str, Any],
    secrets: Mapping[str, str],
    configs: Mapping[str, str],
    routes: Mapping[str, Mapping[str, str]] | None = None,
) -> dict[str, Any]:
    """A StackFile's document as it is deployed.

    `images` are references by service, `settings` have the replicas under each service's name,
    `secrets` and `configs` the full names that these have in Swarm. `routes` are labels by service;
    a service that has some joins the network `edge`. They are None where there is no edge: then
    labels for a Traefik are the business of whoever runs it.
    """
    services: dict[str, Any] = {}
    for name, given in _mapping(document.get("services")).items():
        body = dict(_mapping(given))
        if name in images:
            body["image"] = images[name]
        if None in (environment := _mapping(body.get("environment"))).values():
            # Docker's client would take their values from the shell of the manager.
            body["environment"] = {k: v for k, v in environment.items() if v is not None}
        deploy = _mapping(body.get("deploy"))
        replicas = _mapping(settings.get(name)).get("replicas")
        if replicas is not None and replicas != deploy.get("replicas", 1):
            body["deploy"] = {**deploy, "replicas": replicas}
        services[name] = body
    result = {**document, "services": services}
    if routes is not None:
        result = _routed(result, routes)
    for section, full in (("secrets", secrets), ("configs", configs)):
        named = {short: {"external": True, "name": name} for short, name in full.items()}
        if named:
            result[section] = {**_mapping(document.get(section)), **named}
    return result


def _routed(document: Mapping[str, Any], routes: Mapping[str, Mapping[str, str]]) -> dict[str, Any]:
    """The document with the labels of its routes, and in the edge's network who needs it."""
    networks = dict(_mapping(document.get("networks")))
    edges = in_edge(networks)
    if routes and not edges:
        # The stack may have one of its own by that name.
        edges = {EDGE if EDGE not in networks else f"{EDGE}-outside"}
        networks[min(edges)] = {"external": True, "name": EDGE}
    services: dict[str, Any] = {}
    for name, given in document["services"].items():
        body, deploy = dict(given), _mapping(given.get("deploy"))
        own = {
            key: "" if value is None else str(value)
            for key, value in pairs(deploy.get("labels")).items()
        }
        labels = beside(own, routes[name]) if name in routes else own
        if any(label.startswith(EDGE_ONLY) for label in labels):
            body["ports"] = [one for one in _list(body.get("ports")) if _stays_open(one, labels)]
        joined = _networks(body.get("networks"))
        if name in routes and not edges & set(joined):
            # A service that names no network is in the stack's own one.
            body["networks"] = {**(joined or {"default": None}), min(edges): None}
        elif edges & set(joined):
            labels = balanced(labels)
        if deploy.get("endpoint_mode") == "dnsrr":
            # Swarm does not balance for it, and Traefik drops a service that says so.
            labels = {k: v for k, v in labels.items() if not k.lower().endswith(".lbswarm")}
        if edges & set(joined):
            labels = {k: v for k, v in labels.items() if not _leads_astray(k, v, edges, networks)}
        services[name] = {**body, "deploy": {**deploy, "labels": labels}} if labels != own else body
    return {**document, "services": services, **({"networks": networks} if networks else {})}


def _stays_open(port: Any, labels: Mapping[str, str]) -> bool:
    """Whether an entry of `ports` is still published: a route with `edge_only` replaces it."""
    if isinstance(port, Mapping):
        target, protocol = port.get("target"), port.get("protocol")
    else:
        numbers, _slash, protocol = str(port).partition("/")
        target = numbers.rpartition(":")[2]
    return (protocol or "tcp") != "tcp" or f"{EDGE_ONLY}{target}" not in labels


def _leads_astray(
    label: str, value: str, edges: Collection[str], networks: Mapping[str, Any]
) -> bool:
    """Whether a label names another network than the edge's: Traefik reaches no other, and takes
    any of the service's where it does not know the one that is named."""
    if label.lower() not in ("traefik.docker.network", "traefik.swarm.network"):
        return False
    names = {str(_mapping(networks.get(one)).get("name") or one) for one in edges}
    return value not in names


# Several files


# Lists whose entries have a name of their own; a later entry takes an earlier one's place.
_KEYED = {"ports": "published", "volumes": "target", "secrets": "source", "configs": "source"}
_MAPPINGS = ("environment", "labels", "sysctls")
_LISTS = ("dns", "dns_search", "tmpfs")  # or one text
_WHOLE = ("command", "entrypoint", "test")


def merged(documents: Iterable[Mapping[str, Any]]) -> dict[str, Any]:
    """Several files as one, as `docker stack deploy -c … -c …` lays them over each other.

    Services are merged, of networks, volumes, secrets and configs the later one counts. In two
    places Docker's client does what nobody can want: it joins the commands of two health checks to
    one that fails, and a later `false` changes nothing.
    """
    result: dict[str, Any] = {}
    for document in documents:
        for section, bodies in document.items():
            there = result.setdefault(section, {})
            if not isinstance(bodies, Mapping) or not isinstance(there, Mapping):
                result[section] = bodies
                continue
            for name, body in bodies.items():
                if section == "services" and isinstance(there.get(name), Mapping):
                    body = _laid_over("", there[name], body)
                result[section] = {**result[section], name: body}
    return result


def _laid_over(key: str, below: Any, above: Any) -> Any:
    if key in _MAPPINGS:
        # A variable that only has its name takes nothing away.
        later = {name: value for name, value in pairs(above).items() if value is not None}
        return {**pairs(above), **pairs(below), **later}
    if key == "networks":
        return {**_networks(below), **_networks(above)}
    if key in _LISTS:
        below, above = _list(below), _list(above)
    if isinstance(below, Mapping) and isinstance(above, Mapping):
        drivers = {below.get("driver"), above.get("driver")} - {None}
        if key == "logging" and len(drivers) > 1:
            return above  # its options belong to its own driver
        both = {name: _laid_over(name, below[name], above[name]) for name in below if name in above}
        return {**below, **above, **both}
    if key in _KEYED and isinstance(below, list) and isinstance(above, list):
        entries = {_entry(key, one): one for one in [*below, *above]}
        return list(entries.values())
    if isinstance(below, list) and isinstance(above, list) and key not in _WHOLE:
        return [*below, *(one for one in above if one not in below)]
    return above


def _entry(key: str, item: Any) -> Any:
    """By what an entry of a list is known."""
    if isinstance(item, Mapping):
        entry = item.get(_KEYED[key])
        return None if entry is None else str(entry)
    if key == "volumes":
        return compose.mount(str(item))[1]
    parts = str(item).split(":")
    if key == "ports":
        return parts[-2] if len(parts) > 1 else None
    return parts[0]


def pairs(value: Any) -> dict[str, Any]:
    """`environment` or `labels`, whichever form they have, as {name: value, None where none is}."""
    if isinstance(value, Mapping):
        return {str(name): inner for name, inner in value.items()}
    result: dict[str, Any] = {}
    for item in value if isinstance(value, list) else ():
        name, equals, text = str(item).partition("=")
        result[name] = text if equals else None
    return result


def _networks(value: Any) -> dict[str, Any]:
    return dict(value) if isinstance(value, Mapping) else dict.fromkeys(value or ())


# What the files lead to


@dataclass
class _Contents:
    """Takes what lies beside the stack file: only this computer has it."""

    file: str
    result: StackFile
    values: Mapping[str, str]
    content: Callable[[str], str]

    def fill_environments(self, document: dict[str, Any], running: Collection[str]) -> None:
        """Leaves out the other services, and puts values for `env_file` into the environments.

        For each file alone, as Docker's client does it: what a later file names counts more than
        what an earlier one says itself.
        """
        services = document.get("services")
        if isinstance(services, Mapping):
            document["services"] = {
                name: self._environment(f"services.{name}", body)
                for name, body in services.items()
                if name in running
            }

    def carry(self) -> None:
        """Takes contents and builds out of the result's document, and looks for what only this
        computer has."""
        document = self.result.document
        services = document.get("services")
        if not isinstance(services, Mapping):
            return
        document["services"] = {name: self._service(name, body) for name, body in services.items()}
        for section, contents, limit in (
            ("secrets", self.result.secrets, SECRET_LIMIT),
            ("configs", self.result.configs, CONFIG_LIMIT),
        ):
            for name, body in _mapping(document.get(section)).items():
                text = self._object(f"{section}.{name}", _mapping(body))
                if text == "":
                    remedy = "Write something into it, or take it out."
                    self._find(f"{section}.{name}", "it is empty, which Swarm refuses", remedy)
                elif text is not None and (size := len(text.encode())) >= limit:
                    problem = f"it has {size} bytes, and Swarm takes less than {limit}"
                    remedy = "Shorten it, or put it into an image or a volume."
                    self._find(f"{section}.{name}", problem, remedy)
                elif text is not None:
                    contents[name] = text

    def _find(self, where: str, problem: str, remedy: str, rule: str = "") -> None:
        self.result.findings.append(error(f"{self.file}: {where}", problem, remedy, rule))

    def _read(self, where: str, path: Any) -> str | None:
        try:
            return self.content(str(path))
        except OSError as problem:
            text = f"{path} cannot be read: {problem.strerror or problem}"
            self._find(where, text, "Put the file there, or correct its name.")
        except UnicodeDecodeError:
            self._find(where, f"{path} is no text", _BY_HAND)
        return None

    def _object(self, where: str, body: Mapping[str, Any]) -> str | None:
        """The content of a secret or config that the files give; None for the others."""
        if body.get("external") or body.get("driver"):
            return None
        if body.get("template_driver"):
            self._find(where, "no template is filled in what this collection creates", _BY_HAND)
        if "content" in body:
            if isinstance(body["content"], (str, type(None))):
                return body["content"] or ""
            remedy = "Write it in quotes, or as a block behind |."
            self._find(where, "its content is no text", remedy)
            return None
        if name := body.get("environment"):
            if name not in self.values:
                self._find(where, f"the variable {name} has no value", _GIVE.format(name))
            return self.values.get(name)
        return self._read(where, body["file"]) if body.get("file") else None

    def _service(self, name: str, given: Any) -> Any:
        if not isinstance(given, Mapping):
            return given
        body = {key: value for key, value in given.items() if key != "profiles"}
        if build := body.pop("build", None):
            self.result.builds[name] = _build(build, self.values)
        for path in _relative_binds(body.get("volumes")):
            text = f"{path} is a path beside this file, and no node has it"
            remedy = "Write a file as a config, and the full path of a folder that the nodes have."
            self._find(f"services.{name}.volumes", text, remedy, "bind-relative")
        return body

    def _environment(self, where: str, given: Any) -> Any:
        """A service with all of its environment in one mapping."""
        if not isinstance(given, Mapping):
            return given
        body = dict(given)
        environment = self._env_files(where, body.pop("env_file", None))
        for name, value in pairs(body.get("environment")).items():
            environment[name] = self.values.get(name) if value is None else value
        if environment:
            body["environment"] = environment
        return body

    def _env_files(self, where: str, files: Any) -> dict[str, Any]:
        found: dict[str, Any] = {}
        for one in _list(files):
            path = one.get("path") if isinstance(one, Mapping) else one
            if isinstance(one, Mapping) and one.get("required") is False:
                try:
                    self.content(str(path))
                except OSError:
                    continue
            text = self._read(f"{where}.env_file", path)
            try:
                found |= read_env_file(text or "", self.values)
            except ValueError as problem:
                self._find(f"{where}.env_file", f"{path}: {problem}", "Correct it.")
        return found


def _build(value: Any, values: Mapping[str, str]) -> dict[str, Any]:
    """{context, dockerfile, target, args} of a service's `build`, a folder's path in short.

    An argument without a value has that of the variable, or the Dockerfile's own.
    """
    body = value if isinstance(value, Mapping) else {"context": value}
    return {
        "context": str(body.get("context") or "."),
        "dockerfile": str(body.get("dockerfile") or "Dockerfile"),
        "target": str(body.get("target") or ""),
        "args": {
            name: label_text(values.get(name, "") if text is None else text)
            for name, text in pairs(body.get("args")).items()
            if text is not None or name in values
        },
    }


def _relative_binds(volumes: Any) -> Iterator[str]:
    for item in _list(volumes):
        if isinstance(item, Mapping):
            source = str(item.get("source") or "") if item.get("type") == "bind" else ""
        else:
            source = compose.mount(str(item))[0]
        if source.startswith((".", "~")) or (source[:1] not in ("/", "\\") and "/" in source):
            yield source


def _list(value: Any) -> list[Any]:
    return value if isinstance(value, list) else [value] if value else []


def _mapping(value: Any) -> Mapping[str, Any]:
    return value if isinstance(value, Mapping) else {}
