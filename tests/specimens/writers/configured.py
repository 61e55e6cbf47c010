"""Format 9: record two releases with their configured counts, and a rollback."""

import json
import sys
from pathlib import Path

from ansible_collections.monsterstack.swarm.plugins.module_utils.records import history, store

SETTINGS = {"web": {"replicas": 2}, "worker": {"replicas": 1}}


class Engine:
    """Docker's API in memory."""

    def __init__(self):
        self.lists = {"configs": [], "services": []}

    def get(self, path, **_query):
        return self.lists[path.strip("/")]

    def post(self, _path, spec):
        self.lists["configs"].append({"ID": spec["Name"], "Spec": spec})


def release(engine, tag, replicas, **more):
    services = {
        name: {"image": f"shop:{tag}", "deploy": {"replicas": count}}
        for name, count in replicas.items()
    }
    engine.lists["services"] = [
        {
            "Version": {"Index": 5},
            "Spec": {
                "Name": f"shop_{name}",
                "TaskTemplate": {"ContainerSpec": {"Image": f"shop:{tag}"}},
                "Mode": {"Replicated": {"Replicas": count}},
            },
        }
        for name, count in replicas.items()
    ]
    params = dict.fromkeys(("tag_from", "scale", "given_sha256"))
    params |= {"stack": "shop", "compose": {"services": services}, "tag": tag}
    params |= {"verdict": "converged", "who": "ann", "secrets": [], "keep": 10, **more}
    store.record(engine, params, False)


engine, counts = Engine(), history.configured_counts(SETTINGS)
scale = history.kept_scale(SETTINGS, {}, {"web": 5})
release(engine, "1", {"web": 2, "worker": 1}, configured=counts)
# Somebody has given `worker` three replicas with Docker's own command.
release(engine, "2", {"web": 5, "worker": 3}, configured=counts, scale=scale)
release(engine, "1", {"web": 5, "worker": 3}, scale=scale, restores=1)
Path(sys.argv[1], "configured.json").write_text(json.dumps(engine.lists, indent=1) + "\n")
