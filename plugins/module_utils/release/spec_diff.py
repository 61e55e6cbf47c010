# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How two Specs of a service differ, in the keys of a stack file."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping
from typing import Any

from ..model.api import Api
from .history import IMAGE_LABEL, same_image

# The keys of a stack file by the places in a service's Spec, of which the longest counts.
_CONTAINER = "TaskTemplate/ContainerSpec"
KEYS = {
    "EndpointSpec/Mode": "deploy.endpoint_mode",
    "EndpointSpec/Ports": "ports",
    "Labels": "deploy.labels",
    "Mode": "deploy.mode",
    "RollbackConfig": "deploy.rollback_config",
    "TaskTemplate/LogDriver": "logging",
    "TaskTemplate/Networks": "networks",
    "TaskTemplate/Placement": "deploy.placement",
    "TaskTemplate/Resources": "deploy.resources",
    "TaskTemplate/RestartPolicy": "deploy.restart_policy",
    "UpdateConfig": "deploy.update_config",
    f"{_CONTAINER}/Args": "command",
    f"{_CONTAINER}/CapabilityAdd": "cap_add",
    f"{_CONTAINER}/CapabilityDrop": "cap_drop",
    f"{_CONTAINER}/Command": "entrypoint",
    f"{_CONTAINER}/DNSConfig": "dns",
    f"{_CONTAINER}/Dir": "working_dir",
    f"{_CONTAINER}/Env": "environment",
    f"{_CONTAINER}/Hosts": "extra_hosts",
    f"{_CONTAINER}/Mounts": "volumes",
    f"{_CONTAINER}/OpenStdin": "stdin_open",
}
RENAMED = {"ConfigName": "name", "MemoryBytes": "memory", "NanoCPUs": "cpus", "SecretName": "name"}
# Lists and mappings whose entries have names of their own.
NAMED = ("Configs", "Env", "Labels", "Mounts", "Networks", "Ports", "Secrets", "Sysctls", "Ulimits")
UNORDERED = ("CapabilityAdd", "CapabilityDrop", "Constraints", "Hosts")
# What the engine puts where nothing is said.
DEFAULTS = {
    "EndpointSpec/Mode": "vip",
    "RollbackConfig/FailureAction": "pause",
    "RollbackConfig/Order": "stop-first",
    "RollbackConfig/Monitor": 5 * 10**9,
    "RollbackConfig/Parallelism": 1,
    "TaskTemplate/RestartPolicy/Condition": "any",
    "TaskTemplate/RestartPolicy/Delay": 5 * 10**9,
    "TaskTemplate/Runtime": "container",
    "UpdateConfig/FailureAction": "pause",
    "UpdateConfig/Monitor": 5 * 10**9,
    "UpdateConfig/Order": "stop-first",
    "UpdateConfig/Parallelism": 1,
    f"{_CONTAINER}/Isolation": "default",
    f"{_CONTAINER}/StopGracePeriod": 10 * 10**9,
}
# Where 0 is not the default: all tasks at once, or no time at all.
ZERO_COUNTS = re.compile(r".*/(Parallelism|StopGracePeriod|RestartPolicy/Delay)")
# What is compared by itself, and what is written anew without any meaning.
PASSED_OVER = re.compile(
    rf"Name|Labels/{re.escape(IMAGE_LABEL)}|TaskTemplate/ForceUpdate|{_CONTAINER}/Image"
    r"|TaskTemplate/Placement/Platforms|Mode/Replicas|.*/(SecretID|ConfigID)"
)
# Keys whose values may hold a password: people read only whether they differ.
SILENT = re.compile(r"(deploy\.)?labels|environment|command|entrypoint|healthcheck|logging|volumes")
SECONDS = re.compile(r"(Delay|Monitor|Interval|Timeout|Period|Window)$")

# {(key of the stack file, name of an entry there or ""): {place below: value}}
Things = dict[tuple[str, str], dict[str, Any]]


def container(spec: Api) -> Api:
    """The ContainerSpec of a service's Spec."""
    return (spec.get("TaskTemplate") or {}).get("ContainerSpec") or {}


def differences(wanted: Api, running: Api, networks: Mapping[str, str]) -> list[str]:
    """How a service's Spec as the file gives it differs from the one that runs, in the file's keys.

    `networks` are the names of the swarm's by their ids. What the engine adds by itself is no
    difference, nor are replicas, which somebody may have scaled.
    """
    lines: list[str] = []
    images = [container(spec).get("Image", "") for spec in (wanted, running)]
    if not same_image(*images):
        lines.append(f"image: {images[0]} in the file, {images[1]} in the cluster")
    file, there = _things(wanted, networks), _things(running, networks)
    for key, name in sorted(file.keys() | there.keys()):
        one, other = file.get((key, name), {}), there.get((key, name), {})
        if name and not (one and other):
            lines.append(f"{key} {name}: only in the {'file' if one else 'cluster'}")
            continue
        for place in sorted(one.keys() | other.keys()):
            values = [side.get(place) for side in (one, other)]
            if values[0] != values[1]:
                where = f"{key} {name} {place}" if name else f"{key}.{place}"
                lines.append(f"{where.strip(' .')}: {_compared(key, *values)}")
    return lines


def _compared(key: str, wanted: Any, running: Any) -> str:
    if wanted is None or running is None:
        shown = "" if SILENT.match(key) else f" ({running if wanted is None else wanted})"
        return f"only in the {'cluster' if wanted is None else 'file'}{shown}"
    if SILENT.match(key):
        return "not the same in the file and in the cluster"
    return f"{wanted} in the file, {running} in the cluster"


def _things(spec: Api, networks: Mapping[str, str]) -> Things:
    """A service's Spec in the keys of a stack file."""
    found: Things = {}
    for path, value in _leaves((), spec, networks):
        place = "/".join(path)
        if PASSED_OVER.fullmatch(place) or DEFAULTS.get(place) == value:
            continue
        end = next((at for at, part in enumerate(path, 1) if part in NAMED), len(path))
        name, below = "".join(path[end : end + 1]), path[end + 1 :]
        key = ""
        for start in range(end, 0, -1):
            if key := KEYS.get("/".join(path[:start]), ""):
                break
        else:
            start = 1 + ("/".join(path[:2]) == _CONTAINER) * 2
            key = _word(path[start - 1])
        below = (*path[start:end], *below)
        where = ".".join(map(_word, below))
        found.setdefault((key, name), {})[where] = _readable(path[-1], value)
    return found


def _leaves(
    path: tuple[str, ...], value: Any, networks: Mapping[str, str]
) -> Iterator[tuple[tuple[str, ...], Any]]:
    """All that is said, with its place; what is empty, 0 or false says nothing to the engine."""
    key = path[-1] if path else ""
    if path == ("Mode",):
        # {"Global": {}} says something although it is empty.
        (kind,) = value or {"Replicated": {}}
        yield path, kind.lower()
        value = (value or {}).get(kind)
    if isinstance(value, list) and key in NAMED:
        value = dict(_entry(key, one, networks) for one in value)
    if isinstance(value, Mapping):
        for name, inner in value.items():
            yield from _leaves((*path, str(name)), inner, networks)
    elif isinstance(value, list) and value:
        yield path, ", ".join(sorted(value)) if key in UNORDERED else json.dumps(value)
    elif value or (value == 0 and ZERO_COUNTS.fullmatch("/".join(path))):
        yield path, value


def _entry(key: str, one: Any, networks: Mapping[str, str]) -> tuple[str, Any]:
    """(name, the rest) of an entry of a list in NAMED."""
    if key == "Env":
        return one.partition("=")[0], one
    if key == "Ports":
        published, target = one.get("PublishedPort") or "", one.get("TargetPort")
        name = f"{published}:{target}/{one.get('Protocol') or 'tcp'}"
        return name, {"Mode": one.get("PublishMode") or "ingress"}
    if key == "Networks":
        target = networks.get(one["Target"], one["Target"])
        return target, {"Target": target, "Aliases": sorted(one.get("Aliases") or ())}
    if key in ("Configs", "Secrets"):
        return (one.get("File") or {}).get("Name") or "", one
    return one.get("Target") or one.get("Name") or "", one


def _word(part: str) -> str:
    """A key of the engine's as stack files write it."""
    return RENAMED.get(part) or re.sub(r"(?<=[a-z])(?=[A-Z])", "_", part).lower()


def _readable(key: str, value: Any) -> Any:
    if key == "NanoCPUs":
        return f"{value / 10**9:g}"
    if key == "MemoryBytes":
        return f"{value / 2**20:g}M"
    return f"{value / 10**9:g}s" if SECONDS.search(key) and isinstance(value, int) else value
