"""Convert a service of a recorded stack file to a task, as `docker stack deploy` does.

A job has no service in Swarm that `run` could copy. The record has Docker's own long form of each
key. Keys that only concern a server, such as ports and health checks, are left out.
"""

from collections.abc import Mapping
from typing import Any

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.containers import (
    STACK_LABEL,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import compose, mounts

from .cluster import Api

UNCHANGED = {
    "image": "Image",
    "entrypoint": "Command",
    "hostname": "Hostname",
    "working_dir": "Dir",
    "user": "User",
    "init": "Init",
    "read_only": "ReadOnly",
    "stop_signal": "StopSignal",
    "sysctls": "Sysctls",
    "cap_add": "CapabilityAdd",
    "cap_drop": "CapabilityDrop",
}
READABLE = 0o444


def name_in_swarm(stack: str, document: Api, section: str, key: str) -> str:
    """Return the name of a file's network, volume, secret or config."""
    return mounts.volume_name(stack, key, (document.get(section) or {}).get(key) or {})


def template(stack: str, document: Api, body: Api, objects: Mapping[str, Mapping[str, Api]]) -> Api:
    """Return a TaskTemplate. `objects` has Swarm's `secrets` and `configs` by the file's keys."""
    service = compose.parse({**document, "services": {"task": body}}).services["task"]
    environment = (body.get("environment") or {}).items()
    container = {
        **{field: body[key] for key, field in UNCHANGED.items() if key in body},
        "Env": sorted(f"{name}={value}" for name, value in environment if value is not None),
        "Mounts": [_mount(stack, document, entry) for entry in body.get("volumes") or ()],
        "Secrets": [_file("Secret", one, objects["secrets"]) for one in body.get("secrets") or ()],
        "Configs": [_file("Config", one, objects["configs"]) for one in body.get("configs") or ()],
        "Hosts": [_host(entry) for entry in body.get("extra_hosts") or ()],
        "DNSConfig": {"Nameservers": body.get("dns"), "Search": body.get("dns_search")},
        "Ulimits": [_ulimit(*entry) for entry in (body.get("ulimits") or {}).items()],
    }
    if "stop_grace_period" in body:
        container["StopGracePeriod"] = round(service.stop_grace_period * 1e9)
    networks = body.get("networks") or ("default",)
    limits = {"NanoCPUs": round(service.cpu_limit * 1e9), "MemoryBytes": service.memory_limit}
    return {
        "ContainerSpec": container,
        "Networks": [{"Target": name_in_swarm(stack, document, "networks", n)} for n in networks],
        "Placement": {"Constraints": list(service.constraints)},
        "Resources": {"Limits": limits},
    }


def _mount(stack: str, document: Api, entry: Api) -> Api:
    kind, source = entry["type"], entry.get("source", "")
    mount = {"Type": kind, "Target": entry["target"], "ReadOnly": entry.get("read_only", False)}
    options = entry.get(kind) or {}
    if kind == "tmpfs":
        return {**mount, "TmpfsOptions": {"SizeBytes": options.get("size", 0)}}
    if kind != "volume" or not source:
        propagation = options.get("propagation")
        more = {"BindOptions": {"Propagation": propagation}} if propagation else {}
        return {**mount, "Source": source, **more}
    volume = (document.get("volumes") or {}).get(source) or {}
    settings = {"NoCopy": options.get("nocopy", False), "Subpath": options.get("subpath", "")}
    # A node that lacks the volume creates it with these, and would else get an empty local one.
    if not volume.get("external"):
        settings["Labels"] = {**(volume.get("labels") or {}), STACK_LABEL: stack}
        if volume.get("driver") or volume.get("driver_opts"):
            driver = {"Name": volume.get("driver", ""), "Options": volume.get("driver_opts")}
            settings["DriverConfig"] = driver
    name = name_in_swarm(stack, document, "volumes", source)
    return {**mount, "Source": name, "VolumeOptions": settings}


def _file(kind: str, entry: Api, objects: Mapping[str, Api]) -> Api:
    stored = objects[entry["source"]]
    return {
        f"{kind}ID": stored["ID"],
        f"{kind}Name": stored["Spec"]["Name"],
        "File": {
            "Name": entry.get("target") or entry["source"],
            "UID": str(entry.get("uid") or 0),
            "GID": str(entry.get("gid") or 0),
            "Mode": entry.get("mode", READABLE),
        },
    }


def _host(entry: str) -> str:
    name, _separator, address = entry.partition("=" if "=" in entry else ":")
    return f"{address.strip('[]')} {name}"


def _ulimit(name: str, limit: Any) -> Api:
    soft, hard = (limit["soft"], limit["hard"]) if isinstance(limit, Mapping) else (limit, limit)
    return {"Name": name, "Soft": soft, "Hard": hard}
