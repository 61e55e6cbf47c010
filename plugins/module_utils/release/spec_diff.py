# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How two Specs of a service differ, in the keys of a stack file."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping
from typing import Any

from ..engine.client import IMAGE_LABEL
from ..model import passwords
from ..model.api import Api
from ..records.history import same_image

# KEYS maps paths in a service's Spec to a stack file's keys; the longest matching path wins.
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
# The engine fills unset fields with these defaults.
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
# In these fields 0 differs from unset: it means all tasks at once, or no delay.
ZERO_COUNTS = re.compile(r".*/(Parallelism|StopGracePeriod|RestartPolicy/Delay)")
# These fields are compared separately, or change without any meaning.
PASSED_OVER = re.compile(
    rf"Name|Labels/{re.escape(IMAGE_LABEL)}|TaskTemplate/ForceUpdate|{_CONTAINER}/Image"
    r"|TaskTemplate/Placement/Platforms|Mode/Replicas|.*/(SecretID|ConfigID)"
)
# These keys may hold passwords, so messages say only whether their values differ.
SILENT = re.compile(r"(deploy\.)?labels|environment|command|entrypoint|healthcheck|logging|volumes")
SECONDS = re.compile(r"(Delay|Monitor|Interval|Timeout|Period|Window)$")

# {(key of the stack file, name of an entry there or ""): {place below: value}}
Things = dict[tuple[str, str], dict[str, Any]]


def container(spec: Api) -> Api:
    """The ContainerSpec of a service's Spec."""
    return (spec.get("TaskTemplate") or {}).get("ContainerSpec") or {}


def differences(wanted: Api, running: Api, networks: Mapping[str, str]) -> list[str]:
    """How a service's Spec as the file gives it differs from the one that runs, in the file's keys.

    `networks` maps the swarm's network ids to names. The engine's own defaults are ignored, and so
    are replicas, which may have been scaled.
    """
    lines: list[str] = []
    images = [container(spec).get("Image", "") for spec in (wanted, running)]
    if not same_image(*images):
        lines.append(f"image: {images[0]} in the file, {images[1]} in the cluster")
    file, cluster = _by_file_key(wanted, networks), _by_file_key(running, networks)
    for key, name in sorted(file.keys() | cluster.keys()):
        ours, theirs = file.get((key, name), {}), cluster.get((key, name), {})
        if name and not (ours and theirs):
            lines.append(f"{key} {name}: only in the {'file' if ours else 'cluster'}")
            continue
        has_text = key in ("environment", "deploy.labels")
        if has_text and passwords.stands_for(ours.get("", ""), theirs.get("", "")):
            continue
        for place in sorted(ours.keys() | theirs.keys()):
            values = [side.get(place) for side in (ours, theirs)]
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


def _by_file_key(spec: Api, networks: Mapping[str, str]) -> Things:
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
            key = _file_key(path[start - 1])
        below = (*path[start:end], *below)
        where = ".".join(map(_file_key, below))
        found.setdefault((key, name), {})[where] = _readable(path[-1], value)
    return found


def _leaves(
    path: tuple[str, ...], value: Any, networks: Mapping[str, str]
) -> Iterator[tuple[tuple[str, ...], Any]]:
    """Yield (path, value) for each set field; the engine treats empty, 0 and false as unset."""
    key = path[-1] if path else ""
    if path == ("Mode",):
        # {"Global": {}} sets the mode, although its value is empty.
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


def _entry(key: str, item: Any, networks: Mapping[str, str]) -> tuple[str, Any]:
    """(name, the rest) of an entry of a list in NAMED."""
    if key == "Env":
        return item.partition("=")[0], item
    if key == "Ports":
        published, target = item.get("PublishedPort") or "", item.get("TargetPort")
        name = f"{published}:{target}/{item.get('Protocol') or 'tcp'}"
        return name, {"Mode": item.get("PublishMode") or "ingress"}
    if key == "Networks":
        target = networks.get(item["Target"], item["Target"])
        return target, {"Target": target, "Aliases": sorted(item.get("Aliases") or ())}
    if key in ("Configs", "Secrets"):
        return (item.get("File") or {}).get("Name") or "", item
    return item.get("Target") or item.get("Name") or "", item


def _file_key(part: str) -> str:
    """Convert a key of the Engine API to its spelling in stack files."""
    return RENAMED.get(part) or re.sub(r"(?<=[a-z])(?=[A-Z])", "_", part).lower()


def _readable(key: str, value: Any) -> Any:
    if key == "NanoCPUs":
        return f"{value / 10**9:g}"
    if key == "MemoryBytes":
        return f"{value / 2**20:g}M"
    return f"{value / 10**9:g}s" if SECONDS.search(key) and isinstance(value, int) else value
