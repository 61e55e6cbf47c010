# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Summarise what an engine lists: its swarm, nodes, services, tasks, images and volumes."""

from __future__ import annotations

import hashlib
import json
import re
from collections.abc import Iterable, Mapping
from typing import Any

from ..model import stopped
from ..model.modes import mode_name
from ..stackfile import mounts, objects
from . import swarm_spec

# The role docker_engine writes this file before a host joins a cluster, so an engine without it was
# not set up by this collection.
SYSCTL_FILE = "/etc/sysctl.d/90-monsterstack-swarm.conf"
# The role swarm creates this file before a node joins, and removes it once its paths are checked.
UNCHECKED_FILE = "/etc/monsterstack-swarm-unchecked"
STACK_LABEL = "com.docker.stack.namespace"
ON_LABEL = re.compile(r"\s*node\.labels\.([\w.-]+)\s*==\s*true\s*", re.IGNORECASE)


def named_volumes(names: Iterable[str]) -> list[str]:
    """Return the named volumes among the entries of an engine's folder `volumes`.

    Docker gives a volume without a name 64 hexadecimal digits, and keeps its own records beside.
    """
    own = ("metadata.db", "backingFsBlockDev")
    return sorted(n for n in names if n not in own and not re.fullmatch(r"[0-9a-f]{64}", n))


def managed_images(images: Iterable[Mapping[str, Any]]) -> dict[str, list[str]]:
    """Return {name@digest: all names} of the images that Swarm pulled or this collection built.

    An image pulled for a service has no tag, and one from the role images has a tag `src-…`. All
    other images belong to the user.
    """
    found: dict[str, list[str]] = {}
    for image in images:
        tags = [name for name in image.get("RepoTags") or [] if name != "<none>:<none>"]
        # The containerd image store lists an image that was pulled by digest under that name.
        tags = [name for name in tags if "@" not in name]
        digests = [name for name in image.get("RepoDigests") or [] if name != "<none>@<none>"]
        built = {name.rpartition(":")[0] for name in tags if ":src-" in name}
        if all(name.rpartition(":")[0] in built for name in tags):
            found |= {digest: [*tags, *digests] for digest in digests}
    return found


def summarise_swarm(
    info: Mapping[str, Any] | None, certificate: Mapping[str, str | None], key: str
) -> dict[str, Any]:
    """Return host_info's `swarm`, without nodes. `info` is None for an unresponsive engine.

    The certificate then gives cluster, node and role, and the state is "unknown". The certificate
    is ignored only if the engine reports that it is in no swarm. An encrypted `key` shows that
    autolock is on; the key itself is not returned.
    """
    swarm = (info or {}).get("Swarm") or {}
    if info is None:
        state = "unknown" if certificate.get("node_id") else "inactive"
    else:
        state = swarm.get("LocalNodeState") or "inactive"
    member = state != "inactive"
    cluster = (swarm.get("Cluster") or {}).get("ID")
    control = bool(swarm.get("ControlAvailable"))
    spec = (swarm.get("Cluster") or {}).get("Spec") or {}
    encryption = spec.get("EncryptionConfig") or {}
    return {
        "state": state,
        "node_id": swarm.get("NodeID") or (certificate.get("node_id") if member else None),
        "node_addr": swarm.get("NodeAddr") or None,
        "control_available": control,
        "cluster_id": cluster or (certificate.get("cluster_id") if member else None),
        "role": ("manager" if control else certificate.get("role")) if member else None,
        "certificate_not_after": certificate.get("not_after") if member else None,
        "address_pool": (swarm.get("Cluster") or {}).get("DefaultAddrPool") or [],
        "data_path_port": (swarm.get("Cluster") or {}).get("DataPathPort") or None,
        "managers": [manager["Addr"] for manager in swarm.get("RemoteManagers") or []],
        "error": swarm.get("Error") or None,
        "autolock": (
            bool(encryption.get("AutoLockManagers")) if cluster else "ENCRYPTED PRIVATE KEY" in key
        ),
        "zeros": swarm_spec.zeros(spec),
        "heartbeat": swarm_spec.heartbeat(spec),
        "nodes": [],
    }


def expects_peers(swarm: Mapping[str, Any]) -> bool:
    """Return whether a node should have gossip peers; `swarm` must include its `nodes`."""
    if swarm["state"] != "active":
        return False
    # A single manager lists its workers as unknown until they reconnect.
    others = [n for n in swarm["nodes"] if n["id"] != swarm["node_id"] and n["status"] != "down"]
    return bool(others) or not swarm["control_available"]


def summarise_node(node: Mapping[str, Any]) -> dict[str, Any]:
    """Flatten an entry of the engine's /nodes."""
    spec, description = node.get("Spec") or {}, node.get("Description") or {}
    status, manager = node.get("Status") or {}, node.get("ManagerStatus") or {}
    resources = description.get("Resources") or {}
    return {
        "id": node["ID"],
        "hostname": description.get("Hostname", ""),
        "role": spec.get("Role", ""),
        "availability": spec.get("Availability", ""),
        "status": status.get("State", "unknown"),
        "addr": status.get("Addr", ""),
        "leader": bool(manager.get("Leader")),
        "reachability": manager.get("Reachability"),
        "labels": spec.get("Labels") or {},
        "cpus": resources.get("NanoCPUs", 0) / 1e9,
        "memory_bytes": resources.get("MemoryBytes", 0),
        "engine_version": (description.get("Engine") or {}).get("EngineVersion", ""),
    }


def summarise_services(services: Iterable[Mapping[str, Any]]) -> dict[str, Any]:
    """Summarise /services as {stack: {services: {short name: …}}}, without environments.

    Services of no stack are listed under "". `memory_bytes` and `cpus` are reservations. `volumes`
    names the writable local volumes. `stopped` means that stop.yml removed the tasks, and
    `under_way` that the last update may still roll back. `spec_sha256` is the hash of the Spec as
    JSON with sorted keys. `plain_volumes` are in the engine's own folder, writable or not.
    Only a database in the middle of a major upgrade has the key `upgrading`.
    """
    stacks: dict[str, Any] = {}
    for service in services:
        spec = service["Spec"]
        stack = (spec.get("Labels") or {}).get(STACK_LABEL, "")
        template, mode = spec.get("TaskTemplate") or {}, spec.get("Mode") or {}
        kind, restart = mode_name(spec), template.get("RestartPolicy") or {}
        cpus, memory = reservation(template)
        # The endpoint also has the ports that Swarm chose itself.
        ports = (service.get("Endpoint") or {}).get("Ports") or []
        ports = ports or (spec.get("EndpointSpec") or {}).get("Ports") or []
        stacks.setdefault(stack, {"services": {}})["services"][
            spec["Name"].removeprefix(f"{stack}_") if stack else spec["Name"]
        ] = {
            "image": (template.get("ContainerSpec") or {}).get("Image", ""),
            "mode": kind.lower(),
            "replicas": (mode.get(kind) or {}).get("Replicas"),
            "ports": [
                {
                    "published": port.get("PublishedPort", 0),
                    "target": port.get("TargetPort", 0),
                    "protocol": port.get("Protocol", "tcp"),
                    "mode": port.get("PublishMode", "ingress"),
                }
                for port in ports
            ],
            "cpus": cpus,
            "memory_bytes": memory,
            "secrets": sorted(
                secret["SecretName"]
                for secret in (template.get("ContainerSpec") or {}).get("Secrets") or []
            ),
            "volumes": sorted(
                mount["Source"]
                for mount in (template.get("ContainerSpec") or {}).get("Mounts") or []
                if mount.get("Type") == "volume" and _writes_locally(mount)
            ),
            "plain_volumes": sorted(one.name for one in mounts.of_spec(spec) if one.is_plain),
            "may_end": kind.endswith("Job") or restart.get("Condition", "any") != "any",
            "stopped": stopped.is_stopped(spec),
            **({"upgrading": True} if stopped.is_upgrading(spec) else {}),
            "under_way": (service.get("UpdateStatus") or {}).get("State") in objects.UNDER_WAY,
            "spec_sha256": hashlib.sha256(json.dumps(spec, sort_keys=True).encode()).hexdigest(),
        }
    return stacks


def container_ports(containers: Iterable[Mapping[str, Any]]) -> list[dict[str, Any]]:
    """Return the host's ports that /containers/json lists, as {port, protocol, container, service}.

    `service` is empty for a container that is not a task.
    """
    found = {
        (
            port["PublicPort"],
            port.get("Type", "tcp"),
            (entry.get("Names") or [entry["Id"][:12]])[0].lstrip("/"),
            (entry.get("Labels") or {}).get("com.docker.swarm.service.name", ""),
        )
        for entry in containers
        for port in entry.get("Ports") or []
        if port.get("PublicPort")
    }
    return [
        dict(zip(("port", "protocol", "container", "service"), entry)) for entry in sorted(found)
    ]


def unnamed_volumes(containers: Iterable[Mapping[str, Any]]) -> dict[str, dict[str, list[str]]]:
    """Return the anonymous volumes of the tasks in /containers/json, as {stack: {service: paths}}.

    The engine names such a volume with 64 hex digits.
    """
    found: dict[str, dict[str, list[str]]] = {}
    for entry in containers:
        labels = entry.get("Labels") or {}
        stack, service = labels.get(STACK_LABEL), labels.get("com.docker.swarm.service.name")
        paths = [
            mount["Destination"]
            for mount in entry.get("Mounts") or ()
            if re.fullmatch("[0-9a-f]{64}", mount.get("Name") or "")
        ]
        if stack and service and paths:
            found.setdefault(stack, {})[service.removeprefix(f"{stack}_")] = sorted(paths)
    return found


def reservation(template: Mapping[str, Any]) -> tuple[float, int]:
    """Return the (CPU cores, bytes) that one task of a TaskTemplate reserves."""
    reserved = (template.get("Resources") or {}).get("Reservations") or {}
    return reserved.get("NanoCPUs", 0) / 1e9, reserved.get("MemoryBytes", 0)


def summarise_reserved(
    tasks: Iterable[Mapping[str, Any]], services: Iterable[Mapping[str, Any]]
) -> dict[str, dict[str, dict[str, float]]]:
    """Sum the reservations of desired tasks: {node id: {stack: {cpus, memory_bytes}}}."""
    stack_of = {
        service["ID"]: (service["Spec"].get("Labels") or {}).get(STACK_LABEL, "")
        for service in services
    }
    totals: dict[str, dict[str, dict[str, float]]] = {}
    for task in tasks:
        node = task.get("NodeID")
        if not node or task.get("DesiredState") != "running":
            continue
        cpus, memory = reservation(task.get("Spec") or {})
        stack = stack_of.get(task.get("ServiceID", ""), "")
        entry = totals.setdefault(node, {}).setdefault(stack, {"cpus": 0.0, "memory_bytes": 0})
        entry["cpus"] = round(entry["cpus"] + cpus, 9)
        entry["memory_bytes"] += memory
    return totals


def bound_labels(
    services: Iterable[Mapping[str, Any]], tasks: Iterable[Mapping[str, Any]] = ()
) -> dict[str, dict[str, list[str]]]:
    """Return {label: {services, volumes, nodes}} for services that a label ties to local data.

    Local data is a writable local volume or host folder. Global services are left out, because they
    have no single copy. `nodes` lists the ids of the tasks' nodes, newest first, as far back as
    Swarm keeps tasks.
    """
    dated = sorted(tasks, key=lambda task: str(task.get("CreatedAt") or ""), reverse=True)
    placed = [(task["NodeID"], task.get("ServiceID")) for task in dated if task.get("NodeID")]
    ids: dict[str, list[str]] = {}
    found: dict[str, dict[str, list[str]]] = {}
    for service in services:
        spec = service["Spec"]
        template = spec.get("TaskTemplate") or {}
        mounted = (template.get("ContainerSpec") or {}).get("Mounts") or []
        stores = [mount for mount in mounted if _writes_locally(mount)]
        if not stores or "Global" in (spec.get("Mode") or {}):
            continue
        for text in (template.get("Placement") or {}).get("Constraints") or []:
            match = ON_LABEL.fullmatch(text)
            if match:
                entry = found.setdefault(match[1], {"services": [], "volumes": []})
                entry["services"].append(spec["Name"])
                ids.setdefault(match[1], []).append(service["ID"])
                entry["volumes"] += [m["Source"] for m in stores if m["Type"] == "volume"]
    return {
        label: {
            **{kind: sorted(set(names)) for kind, names in found[label].items()},
            "nodes": list(dict.fromkeys(node for node, service in placed if service in ids[label])),
        }
        for label in sorted(found)
    }


def _writes_locally(mount: Mapping[str, Any]) -> bool:
    source = mount.get("Source") or ""
    if mount.get("ReadOnly") or not source or source.endswith(".sock"):
        return False
    found = mounts.of_spec({"TaskTemplate": {"ContainerSpec": {"Mounts": [mount]}}})
    return any(not parsed.is_remote for parsed in found)
