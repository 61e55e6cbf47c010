"""Nodes, services and records of a swarm whose node m1 has died, as the engine lists them."""

import base64
import json

from ansible_collections.monsterstack.swarm.plugins.module_utils.records.stored import RELEASE_LABEL

REGISTRY = "registry.swarm.internal:5443"
PIN, REGISTRY_PIN = "monsterstack.volume.shop_uploads", "monsterstack.registry"
STACK = "com.docker.stack.namespace"


def digest(character):
    return f"sha256:{character * 64}"


def image(name, tag, character):
    return f"{REGISTRY}/shop/{name}:{tag}@{digest(character)}"


def node(name, *labels, node_id="", state="ready", role="manager", availability="active"):
    return {
        "ID": node_id or f"id-{name}",
        "Version": {"Index": 1},
        "Spec": {
            "Role": role,
            "Availability": availability,
            "Labels": dict.fromkeys(labels, "true"),
        },
        "Description": {"Hostname": name, "Platform": {"OS": "linux", "Architecture": "x86_64"}},
        "Status": {"State": state, "Addr": f"10.0.0.{name[1:]}"},
    }


def dead(*labels):
    return node("m1", *labels, node_id="old", state="down")


def volume(name, **more):
    return {"Type": "volume", "Source": name, "Target": "/data", **more}


def folder(path, **more):
    return {"Type": "bind", "Source": path, "Target": "/data", **more}


def on(label):
    return f"node.labels.{label} == true"


def service(name, mounts=(), constraints=(), reference="web:1", mode=None, labels=None):
    return {
        "ID": name,
        "Version": {"Index": 1},
        "Spec": {
            "Name": name,
            "Labels": {STACK: name.partition("_")[0], **(labels or {})},
            "Mode": mode or {"Replicated": {"Replicas": 1}},
            "TaskTemplate": {
                "ContainerSpec": {"Image": reference, "Mounts": list(mounts)},
                "Placement": {"Constraints": list(constraints)} if constraints else {},
            },
        },
    }


def files(reference="files:1"):
    return service("shop_files", [volume("shop_uploads")], [on(PIN)], reference)


def registry():
    return service("registry", [volume("registry_data")], [on(REGISTRY_PIN)])


def release(number, tag, **images):
    record = {
        "format": 2,
        "number": number,
        "stack": "shop",
        "tag": tag,
        "verdict": "converged",
        "undo": number - 1 or None,
        "images": images,
        "compose": {"services": {name: {"image": text} for name, text in images.items()}},
    }
    spec = {
        "Name": f"shop_release_{number}",
        "Labels": {STACK: "shop", RELEASE_LABEL: str(number)},
        "Data": base64.b64encode(json.dumps(record).encode()).decode(),
    }
    return {"ID": spec["Name"], "Version": {"Index": 1}, "Spec": spec}
