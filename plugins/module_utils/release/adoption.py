# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A stack that somebody else deployed: what of it is taken over, and how its file differs."""

from __future__ import annotations

import json
import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.monsterstack.swarm.plugins.module_utils.model import stack_file
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.history import (
    IMAGE_LABEL,
    kept_scale,
    same_image,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.images import kept_images

Api = Mapping[str, Any]

# Sections of a stack file, with the keys of a container's Spec that mount what stands there.
MOUNTED = {"secrets": ("Secrets", "SecretName"), "configs": ("Configs", "ConfigName")}


@dataclass(frozen=True)
class Meant:
    """A stack as its files and the inventory have it.

    `document` is a StackFile's, `images` are references by service, those of `built` services
    without a tag; `settings` have the replicas under each service's name. `names` are what secrets
    and configs would be called in Swarm: {section: {short name: full name}}; `texts` are those of
    the configs.
    """

    document: Api
    images: Mapping[str, str] = field(default_factory=dict)
    built: Collection[str] = ()
    settings: Api = field(default_factory=dict)
    names: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    texts: Mapping[str, Any] = field(default_factory=dict)


@dataclass(frozen=True)
class Taken:
    """What stays as it runs: images and scale by service (as a record has them), and the names of
    secrets and configs, {section: {short name: full name}}.

    `other_texts` are configs whose content is not the file's: {short name: full name}.
    """

    images: dict[str, str]
    scale: dict[str, dict[str, int]]
    names: dict[str, dict[str, str]]
    other_texts: dict[str, str]


def take(meant: Meant, running: Mapping[str, Api], texts: Mapping[str, Any]) -> Taken:
    """What is taken from the services that run (their Specs by short name).

    `texts` are the contents of the swarm's configs, by their names in it.
    """
    images = {name: _container(spec).get("Image", "") for name, spec in running.items()}
    replicas = {
        name: number
        for name, spec in running.items()
        if (number := ((spec.get("Mode") or {}).get("Replicated") or {}).get("Replicas"))
        is not None
    }
    names: dict[str, dict[str, str]] = {}
    for section, (key, full) in MOUNTED.items():
        names[section] = {}
        for service, body in (meant.document.get("services") or {}).items():
            there = {
                one["File"]["Name"]: one[full]
                for one in _container(running.get(service) or {}).get(key) or ()
                if one.get("File")
            }
            for short, target in _mounts(body.get(section)):
                if target in there and short in (meant.names.get(section) or {}):
                    names[section].setdefault(short, there[target])
    return Taken(
        images=kept_images(images, "", "", meant.built, meant.images, unpinned=True),
        scale=kept_scale(meant.settings, {}, replicas),
        names=names,
        other_texts={
            short: full
            for short, full in names["configs"].items()
            if texts.get(full) != meant.texts.get(short)
        },
    )


def _container(spec: Api) -> Api:
    return (spec.get("TaskTemplate") or {}).get("ContainerSpec") or {}


def _mounts(items: Any) -> Iterator[tuple[str, str]]:
    """(short name, name of the file) of a service's secrets or configs."""
    for item in items or ():
        body = item if isinstance(item, Mapping) else {"source": item}
        yield str(body["source"]), str(body.get("target") or body["source"])


def as_it_runs(meant: Meant, taken: Taken) -> dict[str, Any]:
    """The stack file with what is taken from the running stack."""
    settings = dict(meant.settings)
    for name, scale in taken.scale.items():
        settings[name] = {**settings[name], "replicas": scale["replicas"]}
    names = {
        section: {**(meant.names.get(section) or {}), **taken.names[section]} for section in MOUNTED
    }
    images = {**meant.images, **taken.images}
    return stack_file.completed(
        meant.document, images, settings, names["secrets"], names["configs"]
    )


def adopted(meant: Meant, taken: Taken) -> dict[str, str]:
    """{name that a secret or config would have by its present content: name that it has}."""
    return {
        meant.names[section][short]: full
        for section, names in taken.names.items()
        for short, full in names.items()
        if short not in taken.other_texts or section != "configs"
    }


def compare(
    meant: Meant,
    taken: Taken,
    wanted: Mapping[str, Api],
    running: Mapping[str, Api],
    networks: Mapping[str, str],
) -> dict[str, list[str]]:
    """What the file says differently, by service; `wanted` are the Specs that it gives."""
    found: dict[str, list[str]] = {}
    for name in sorted(wanted.keys() | running.keys()):
        if name not in running:
            lines = ["only in the file"]
        elif name not in wanted:
            lines = ["only in the cluster"]
        else:
            body = meant.document["services"][name]
            lines = differences(wanted[name], running[name], networks)
            lines += [
                f"configs {short}: another content in the file than in the cluster ({full})"
                for short, _target in _mounts(body.get("configs"))
                if (full := taken.other_texts.get(short))
            ]
        if lines:
            found[name] = lines
    return found


# For people


def nothing_runs(stack: str, services: Iterable[Api]) -> list[str]:
    """Why there is nothing to take over; `services` are all of the swarm's."""
    label = "com.docker.stack.namespace"
    stacks = {str((one["Spec"].get("Labels") or {}).get(label, "")) for one in services}
    stacks -= {"", "registry"}
    there = f"It has {', '.join(sorted(stacks))}." if stacks else "It has no stack."
    return [
        f"Nothing of a stack {stack} runs in this swarm. {there} The folder of the stack file must "
        f"have the stack's name. What does not run yet is deployed by site.yml -e stack={stack}."
    ]


def refusal(stack: str, found: Mapping[str, list[str]]) -> list[str]:
    """Why a stack is not taken over."""
    return [
        f"The stack {stack} does not run as its file says:",
        *_listed(found),
        "Nothing has been changed. Write what runs into the stack file, .env or the inventory, and "
        f"run this again. With -e force=true the stack is taken over as it runs, and the next "
        f"site.yml changes {', '.join(found)} to what the file says.",
    ]


def report(record: Api, taken: Taken, found: Mapping[str, list[str]]) -> list[str]:
    """What was taken over."""
    stack, number = record["stack"], record["number"]
    lines = [f"The stack {stack} is release {number} ({record['tag']}) now. Nothing was restarted."]
    for name, scale in taken.scale.items():
        text = f"{name} keeps its {scale['replicas']} replicas until the file has another number"
        lines.append(f"{text} than {scale['instead_of']}.")
    if names := [name for section in taken.names.values() for name in section.values()]:
        text = "Secrets and configs keep their names until their files change"
        lines.append(f"{text}: {', '.join(names)}.")
    if found:
        lines += [f"The next site.yml -e stack={stack} changes:", *_listed(found)]
    return lines


def _listed(found: Mapping[str, list[str]]) -> list[str]:
    return [f"  {name}: {line}" for name, lines in found.items() for line in lines]


# What differs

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


def differences(wanted: Api, running: Api, networks: Mapping[str, str]) -> list[str]:
    """How a service's Spec as the file gives it differs from the one that runs, in the file's keys.

    `networks` are the names of the swarm's by their ids. What the engine adds by itself is no
    difference, nor are replicas, which somebody may have scaled.
    """
    lines: list[str] = []
    images = [_container(spec).get("Image", "") for spec in (wanted, running)]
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
