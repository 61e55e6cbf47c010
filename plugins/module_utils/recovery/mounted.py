# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Describe the mounts that a restore fills: those of a stack file, or of a dead node's services."""

from __future__ import annotations

import re
import shlex
from collections.abc import Mapping, Sequence
from typing import Any

from ..backup import restores
from ..engine.host import STACK_LABEL
from ..model.api import Api
from ..stackfile import compose, compose_mounts, mounts
from ..stackfile.mounts import Mount
from ..stackfile.schema import pairs

# The variables that shape a database's files. The program swarm-backup has the same pattern.
SHAPING = re.compile("PGDATA|POSTGRES_INITDB_ARGS|LANG|LC_[A-Z]+|TZ")
# A load into MySQL 9 needs these to give the accounts of mysql_native_password a new hash.
PASSWORDS = ("MYSQL_ROOT_PASSWORD", "MYSQL_PASSWORD")


def specs_of(stack: str, document: Api, jobs: Mapping[str, Api]) -> list[dict[str, Any]]:
    """Return the Specs that a normalised stack file and its jobs get, as far as a restore reads."""
    bodies = {**document["services"], **jobs}
    parsed = compose.parse({**document, "services": bodies})
    labels = {
        mounts.volume_name(stack, key, body): {**pairs(body.get("labels")), STACK_LABEL: stack}
        for key, body in parsed.volumes.items()
    }
    specs = []
    for name, service in parsed.services.items():
        body, own = bodies[name], compose_mounts.of_service(stack, parsed, service)
        variables = pairs(body.get("environment"))
        container = {
            "Image": service.image,
            "Command": _words(body.get("entrypoint")),
            "Args": _words(body.get("command")),
            "User": str(body.get("user") or ""),
            "Env": [f"{key}={text}" for key, text in variables.items() if text is not None],
            "Mounts": [_mount_spec(mount, labels.get(mount.name, {})) for mount in own],
        }
        placement = {"Constraints": list(service.constraints)}
        specs.append(
            {
                "Name": f"{stack}_{name}",
                "Labels": {STACK_LABEL: stack},
                "Mode": {"Replicated": {"Replicas": 0}},
                "TaskTemplate": {"ContainerSpec": container, "Placement": placement},
            }
        )
    return specs


def _words(command: str | Sequence[str] | None) -> list[str] | None:
    return (shlex.split(command) if isinstance(command, str) else list(command or ())) or None


def _mount_spec(mount: Mount, labels: Mapping[str, object]) -> dict[str, Any]:
    spec = {
        "Type": mount.kind,
        "Source": mount.name,
        "Target": mount.target,
        "ReadOnly": mount.read_only,
    }
    if mount.kind != "volume" or mount.external:
        return spec
    options = {
        "Labels": {key: str(text or "") for key, text in labels.items()},
        "DriverConfig": {"Name": mount.driver, "Options": dict(mount.options)},
    }
    return {**spec, "VolumeOptions": options}


def loader_of(spec: Api) -> dict[str, Any]:
    """Return the part of a service's ContainerSpec that the load of its dump needs."""
    container = spec["TaskTemplate"].get("ContainerSpec") or {}
    variables = {entry.partition("=")[0]: entry for entry in container.get("Env") or ()}
    needed = [name for name in variables if SHAPING.fullmatch(name) or name in PASSWORDS]
    kept = {key: container.get(key) for key in ("Image", "Command", "Args", "User", "Mounts")}
    return {**kept, "Env": [variables[name] for name in needed]}


def of_specs(specs: Sequence[Api], nodes: Sequence[Api]) -> dict[str, Any]:
    """Return the result of restores.mounted for services that do not exist yet."""
    services = [{"ID": spec["Name"], "Spec": spec} for spec in specs]
    entries = restores.mounted(services, [], nodes)
    return {name: {**entry, "is_idle": True} for name, entry in entries.items()}


def moved(mounted: Api, onto: Mapping[str, str]) -> dict[str, Any]:
    """Return the entries of restores.mounted that `onto` names, each on the node of that ID."""
    result = {}
    for name in sorted(onto.keys() & mounted.keys()):
        entry, node = mounted[name], onto[name]
        # The same path on another stack's node holds other data.
        near = [user for user in entry["users"] if user["interrupted"] or node in user["eligible"]]
        users = [{**user, "running": [], "eligible": [node]} for user in near or entry["users"]]
        result[name] = {**restores.used_by(entry, users), "is_idle": True}
    return result
