# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Define a stack file's keys and value types, and find what Docker's client would reject."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ..model.findings import Finding, error
from ..model.text import did_you_mean
from . import go_templates, start_order
from .dialect import ADVICE

# PAIRS is a mapping or a list of NAME=VALUE. TEXT accepts numbers too. TIME is a string with a
# unit. MODE is an octal file mode. A tuple lists the values that the engine accepts; it would
# reject others only after the earlier services have changed.
ANY, TEXT, WHOLE, NUMBER, TRUTH, PAIRS = "any", "text", "whole", "number", "truth", "pairs"
MODE, TIME = "mode", "time"
# These keys of a service take a list; Docker's client rejects a single string.
_LISTED = (
    *("aliases", "cap_add", "cap_drop", "configs", "constraints", "depends_on", "devices"),
    *("expose", "external_links", "links", "ports", "profiles", "secrets", "security_opt"),
    "volumes",
)
_UNIQUE = (
    *_LISTED,
    *("dns", "dns_search", "environment", "extra_hosts", "labels", "networks", "sysctls", "tmpfs"),
)
_UPDATE_SETTINGS = {
    "parallelism": WHOLE,
    "delay": TIME,
    "failure_action": ("pause", "continue", "rollback"),
    "monitor": TIME,
    "max_failure_ratio": NUMBER,
    "order": ("stop-first", "start-first"),
}
NETWORKS = {"*": dict.fromkeys(("aliases", "driver_opts", "ipv4_address", "ipv6_address"), ANY)}
# The long form of `depends_on`, which only plain stack files can have.
DEPENDS_ON = {
    "*": {
        "condition": tuple(one.value for one in start_order.Condition),
        "required": TRUTH,
        "restart": TRUTH,
    }
}
_MOUNTED = {"source": ANY, "target": ANY, "uid": TEXT, "gid": TEXT, "mode": MODE}
_SERVICE: dict[str, Any] = {
    **dict.fromkeys(_LISTED, ANY),
    **dict.fromkeys(
        ("credential_spec", "dns", "dns_search", "env_file", "extra_hosts", "tmpfs"), ANY
    ),
    # These keys come from the Compose Specification; builds.py decides which have an effect.
    "build": {
        **dict.fromkeys(
            (
                *("additional_contexts", "args", "cache_from", "cache_to", "context", "dockerfile"),
                *("dockerfile_inline", "entitlements", "extra_hosts", "isolation", "labels"),
                *("network", "platforms", "privileged", "provenance", "sbom", "secrets"),
                *("shm_size", "ssh", "tags", "target", "ulimits"),
            ),
            ANY,
        ),
        **dict.fromkeys(("no_cache", "pull"), TRUTH),
    },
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
    "networks": NETWORKS,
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
        "rollback_config": _UPDATE_SETTINGS,
        "update_config": _UPDATE_SETTINGS,
    },
}
_EXTERNAL = {"": TRUTH, "name": ANY}
# SHAPE maps a stack file's keys to their types. Docker's client rejects other keys (docker stack
# config 28.2, schema 3.13). `*` stands for names that the user chooses, and an empty key gives the
# type of a value that is not a mapping.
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
# These are the remedies for common unsupported keys.
INSTEAD = {
    **dict.fromkeys(("cpu_period", "cpu_quota", "label_file", "volumes_from"), ADVICE),
    "extends": "Only plain stack files can have it. Use an anchor of YAML.",
    "host_ip": (
        "Swarm publishes a port on every address of its nodes. Take a port for 127.0.0.1 out, and "
        "use a route or 'monsterstack forward'. With docker_engine_firewall: true, "
        "docker_engine_published_from sets who may reach published ports."
    ),
    "include": "Only plain stack files can have it.",
    "platform": (
        "Constrain the service to such nodes: node.platform.arch == x86_64, under "
        f"deploy.placement.constraints. {ADVICE}"
    ),
}


# The message omits the value, which may be a password.
NO_TEMPLATE = (
    "Swarm reads two opening braces here as a template, and cannot fill this one in",
    "It knows "
    + ", ".join(f".{top}.{one}" for top, names in go_templates.FIELDS.items() for one in names)
    + f". Braces that belong to the text are written {go_templates.ESCAPED}.",
)
NO_LIST = (
    "Docker takes a list here, and no single text",
    "Write it as a YAML list, with a dash before each entry.",
)


def is_no_list(key: Any, value: Any, known: Mapping[str, Any]) -> bool:
    """Return whether a service's key needs a list but has another type of value."""
    return (
        key in _LISTED
        and known is not SHAPE
        and "*" not in known
        and not isinstance(value, (list, type(None)))
    )


def no_such_key(where: str, key: str, known: Mapping[str, Any], value: Any) -> Finding:
    if known is SHAPE and {"image", "build"} & set(as_mapping(value)):
        text = "a service is beside `services`, not in it"
        return error(where, text, "Indent it and its lines below `services:`.")
    sections = _sections_with(key, known)
    fallback = f"It belongs under {sections[0]}." if len(sections) == 1 else "Take it out."
    remedy = INSTEAD.get(key) or did_you_mean(key, known, 0.8) or fallback
    return error(where, "a stack file for Swarm has no such key", remedy)


def _sections_with(key: str, known: Mapping[str, Any]) -> list[str]:
    """Return the dotted paths of the sections below `known` that accept the key."""
    paths = []
    for name, section in known.items():
        if name != "*" and isinstance(section, Mapping):
            if key in section:
                paths.append(name)
            paths += [f"{name}.{path}" for path in _sections_with(key, section)]
    return paths


# Each kind has a remedy and the types that Docker's client accepts. It rejects quoted numbers.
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
    """Yield the schema errors for which Docker's client or Swarm would reject a document."""
    yield from _mistakes(value, where, SHAPE)
    for name, body in as_mapping(as_mapping(value).get("services")).items():
        place = f"{where}.services.{name}"
        for key, entries in unique_lists(body):
            if len(once(entries)) < len(entries):
                yield error(f"{place}.{key}", "it has the same entry twice", "Take one out.")
        for key, text in _expanded(as_mapping(body), as_mapping(value.get("volumes"))):
            if isinstance(text, str) and not go_templates.is_valid(text):
                yield error(f"{place}.{key}", *NO_TEMPLATE)


def unique_lists(service: Any) -> Iterator[tuple[str, list[Any]]]:
    """The lists of a service in which Docker takes no entry twice, each with its place."""
    body = as_mapping(service)
    found = {key: body.get(key) for key in _UNIQUE}
    found["deploy.labels"] = as_mapping(body.get("deploy")).get("labels")
    for name, network in as_mapping(body.get("networks")).items():
        found[f"networks.{name}.aliases"] = as_mapping(network).get("aliases")
    return ((key, entries) for key, entries in found.items() if isinstance(entries, list))


def once(entries: list[Any]) -> list[Any]:
    """The entries without those that repeat an earlier one."""
    return list({repr(one): one for one in entries}.values())


def _expanded(body: Mapping[str, Any], volumes: Mapping[str, Any]) -> Iterator[tuple[str, Any]]:
    """The values of a service that Swarm reads as templates, each with its place."""
    yield "hostname", body.get("hostname")
    for name, value in pairs(body.get("environment")).items():
        yield f"environment.{name}", value
    for number, mount in enumerate(as_list(body.get("volumes")), 1):
        source = mount.get("source") if isinstance(mount, Mapping) else str(mount).partition(":")[0]
        volume = as_mapping(volumes.get(str(source)))
        texts = [source, mount.get("target")] if isinstance(mount, Mapping) else [mount]
        texts += [volume.get("name"), *pairs(volume.get("driver_opts")).values()]
        for text in (*texts, *pairs(volume.get("labels")).values()):
            yield f"volumes, entry {number}", text


def _mistakes(value: Any, where: str, shape: Any) -> Iterator[Finding]:
    if isinstance(value, list):
        for inner in value:
            yield from _mistakes(inner, where, shape)
    elif isinstance(value, Mapping) and isinstance(shape, Mapping):
        for key, inner in value.items():
            place = f"{where}.{key}"
            if is_no_list(key, inner, shape):
                yield error(place, *NO_LIST)
            elif key in shape or "*" in shape:
                yield from _mistakes(inner, place, shape.get(key, shape.get("*")))
            elif not str(key).startswith("x-"):
                yield no_such_key(place, str(key), shape, inner)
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


def pairs(value: Any) -> dict[str, Any]:
    """Return `environment` or `labels` in either form as {name: value or None}."""
    if isinstance(value, Mapping):
        return {str(name): inner for name, inner in value.items()}
    result: dict[str, Any] = {}
    for item in value if isinstance(value, list) else ():
        name, equals, text = str(item).partition("=")
        result[name] = text if equals else None
    return result


def networks_of(value: Any) -> dict[str, Any]:
    return dict(value) if isinstance(value, Mapping) else dict.fromkeys(map(str, as_list(value)))


def source_of(entry: Any) -> str:
    """The name in an entry of a service's `secrets` or `configs`."""
    return str(entry.get("source") if isinstance(entry, Mapping) else entry)


def as_list(value: Any) -> list[Any]:
    return value if isinstance(value, list) else [value] if value else []


def as_mapping(value: Any) -> Mapping[str, Any]:
    return value if isinstance(value, Mapping) else {}
