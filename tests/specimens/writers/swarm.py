"""Every format: record five releases, with what that format added to Swarm's objects."""

import copy
import importlib
import json
import sys
from pathlib import Path
from types import SimpleNamespace

TARGET = Path(sys.argv[1])
FORMAT = int(TARGET.name[-1])
STACK = {"com.docker.stack.namespace": "shop"}
NOW = "2026-01-01T00:00:00.000000000Z"


def old(name):
    return importlib.import_module(f"ansible_collections.monsterstack.swarm.plugins.{name}")


def node(name):
    return {
        "ID": f"id-{name}",
        "Version": {"Index": 1},
        "Spec": {"Role": "worker", "Availability": "active", "Labels": {}},
        "Description": {"Hostname": name},
        "Status": {"State": "ready"},
    }


class Engine:
    """Docker's API in memory."""

    def __init__(self):
        self.lists = {"configs": [], "services": [], "nodes": [node("w1"), node("w2")]}

    def get(self, path, **_query):
        return self.lists[path.strip("/")]

    def find(self, _path):
        return None

    def post(self, _path, spec):
        config = {"ID": spec["Name"], "Version": {"Index": 9}, "CreatedAt": NOW, "Spec": spec}
        self.lists["configs"].append(config)

    def deploy(self, document):
        """Create and update services as `docker stack deploy` does, which removes none."""
        for name, body in document["services"].items():
            deploy = body["deploy"]
            mounts = [
                {"Type": "volume", "Source": f"shop_{mount['source']}", "Target": mount["target"]}
                for mount in body.get("volumes", ())
            ]
            spec = {
                "Name": f"shop_{name}",
                "Labels": STACK | deploy.get("labels", {}),
                "TaskTemplate": {
                    "ContainerSpec": {"Image": body["image"], "Mounts": mounts},
                    "Placement": {
                        "Constraints": deploy.get("placement", {}).get("constraints", [])
                    },
                },
                "Mode": {"Replicated": {"Replicas": deploy.get("replicas", 1)}},
            }
            self.remove(name)
            times = {"CreatedAt": NOW, "UpdatedAt": NOW}
            self.lists["services"].append(
                {"ID": name, "Version": {"Index": 5}, **times, "Spec": spec}
            )

    def remove(self, name):
        self.lists["services"] = [entry for entry in self.lists["services"] if entry["ID"] != name]


def record(engine, document, tag, verdict="converged", **more):
    params = dict.fromkeys(("tag_from", "scale", "given_sha256"))
    params |= {"stack": "shop", "compose": document, "tag": tag, "verdict": verdict}
    params |= {"who": "ann", "secrets": [], "keep": 10, **more}
    if FORMAT < 3:
        old("modules.stack_release").record(
            SimpleNamespace(params=params, check_mode=False), engine
        )
    else:
        writer = "records.store" if FORMAT >= 7 else "release.records"
        old(f"module_utils.{writer}").record(engine, params, False)


def stack_file(engine, tag, replicas=2, with_cache=False):
    data = [{"type": "volume", "source": "data", "target": "/data"}]
    services = {
        "web": {"image": f"web:{tag}", "restart": "always", "deploy": {"replicas": replicas}},
        "db": {"image": "db:1", "volumes": data, "deploy": {"replicas": 1}},
    }
    if with_cache:
        services["cache"] = {"image": "cache:1", "deploy": {"replicas": 1}}
    document = {"version": "3.13", "services": services, "volumes": {"data": {}}}
    if FORMAT == 3:
        volumes = old("module_utils.release.volumes")
        cluster = volumes.cluster_of("shop", engine.get("/nodes"), [], [])
        document = volumes.pinned("shop", document, cluster)
        pins = {old("module_utils.model.mounts").PIN + "shop_data": "id-w2"}
        for entry in engine.get("/nodes"):
            entry["Spec"] = old("modules._stack_data").relabelled(entry["ID"], pins, entry["Spec"])
    if FORMAT == 4:
        services["tick"] = {"image": "tick:1", "deploy": {}}
        entries = {"tick": {"when": "30 2 * * *", "timezone": "Europe/Paris", "timeout": "5m"}}
        schedules = old("module_utils.release.schedules")
        document = schedules.scheduled(engine, document, entries, False, ())
    if FORMAT >= 6:
        databases = old(f"module_utils.{'stackfile' if FORMAT >= 7 else 'model'}.databases")
        proxy = databases._proxy({"main": {"services": ["web"], "replaces": "olddb"}})
        labels = proxy["deploy"]["labels"]
        services[databases.PROXY] = {
            "image": "proxy:1",
            "deploy": {"replicas": 1, "labels": labels},
        }
    return copy.deepcopy(document)


def main():
    engine = Engine()
    for tag, changes in [
        ("1.0", {"with_cache": True}),
        ("2.0", {"with_cache": True}),
        ("3.0", {"with_cache": True}),  # it fails
        ("4.0", {}),  # it is recorded before cache is removed
        ("4.0", {"replicas": 5}),
    ]:
        document = stack_file(engine, tag, **changes)
        if tag != "3.0":
            engine.deploy(document)
        record(engine, document, tag, "rolled_back" if tag == "3.0" else "converged")
        if not changes:
            engine.remove("cache")
    if FORMAT == 4:
        state = old("module_utils.cluster.job_state")
        job = state.Job("shop_tick", "shop", state.State("30 2 * * * (Europe/Paris)", 1767317400))
        job.state.add(1767144600, state.Result.SUCCEEDED)
        job.state.add(1767231000, state.Result.FAILED, "exit code 1")
        state.save(engine, job)
    if FORMAT == 7:
        old("modules._database_moved").record(engine, "shop")
        changes = {"began": 1767225600, "is_rehearsal": True, "is_open": True}
        changes |= {"backed_up": ["blog", "shop"], "ready": ["shop"], "done": ["shop"]}
        old("module_utils.engine.recovery_record").store(engine, "project", changes)
    if FORMAT == 8:
        source = {"commit": "c0ffee" * 6 + "c0ff", "subject": "Add prices", "has_edits": True}
        for tag, more in [("5.0", {"source": source}), ("4.0", {"restores": 5})]:
            document = stack_file(engine, tag, replicas=5)
            engine.deploy(document)
            record(engine, document, tag, **more)
    (TARGET / "swarm.json").write_text(json.dumps(engine.lists, indent=1) + "\n")


main()
