"""Format 9: record a good release, and an unwatched one that Swarm rolls back afterwards."""

import json
import sys
from pathlib import Path

from ansible_collections.monsterstack.swarm.plugins.module_utils.records import store


class Engine:
    """Docker's API in memory, with the service of the first release."""

    def __init__(self):
        self.container = {}
        spec = {"Name": "shop_web", "TaskTemplate": {"ContainerSpec": self.container}}
        self.lists = {"configs": [], "services": [{"Version": {"Index": 5}, "Spec": spec}]}

    def get(self, path, **_query):
        return (
            self.lists.get(path.strip("/")) if path.count("/") == 1 else self.lists["configs"][-1]
        )

    def post(self, path, spec, **_query):
        if path.endswith("/update"):
            self.lists["configs"].pop()
        self.lists["configs"].append({"ID": spec["Name"], "Version": {"Index": 1}, "Spec": spec})


engine = Engine()
for number in (1, 2):
    engine.container["Image"] = f"web:{number}"
    params = dict.fromkeys(("tag_from", "scale", "given_sha256"))
    params |= {"stack": "shop", "compose": {"services": {"web": {"image": f"web:{number}"}}}}
    params |= {"tag": str(number), "verdict": "converged", "who": "ann", "secrets": [], "keep": 10}
    store.record(engine, params | {"watched": number == 1}, False)
store.overturn(engine, "shop", 2, "rolled_back")
engine.container["Image"] = "web:1"
Path(sys.argv[1], "unwatched.json").write_text(json.dumps(engine.lists, indent=1) + "\n")
