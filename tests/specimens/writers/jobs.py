"""Format 9: record a good release and one whose job has failed."""

import json
import sys
from pathlib import Path

from ansible_collections.monsterstack.swarm.plugins.module_utils.records import job_runs, store


class Engine:
    """Docker's API in memory, with the service of the first release."""

    def __init__(self):
        spec = {"Name": "shop_web", "TaskTemplate": {"ContainerSpec": {"Image": "web:1"}}}
        spec["Mode"] = {"Replicated": {"Replicas": 1}}
        self.lists = {"configs": [], "services": [{"Version": {"Index": 5}, "Spec": spec}]}

    def get(self, path, **_query):
        return self.lists[path.strip("/")]

    def post(self, _path, spec):
        self.lists["configs"].append({"ID": spec["Name"], "Spec": spec})


engine = Engine()
for number, verdict in enumerate(["converged", "failed"], 1):
    job = {"image": f"migrations:{number}", "environment": {"PASSWORD": "sesame"}}
    document = {"services": {"web": {"image": f"web:{number}"}}, job_runs.BODIES: {"migrate": job}}
    params = dict.fromkeys(("tag_from", "scale", "given_sha256"))
    params |= {"stack": "shop", "compose": document, "tag": str(number), "verdict": verdict}
    params |= {"who": "ann", "secrets": [], "keep": 10, "job_images": {"migrate": job["image"]}}
    params |= {"jobs": {"migrate": verdict == "converged"}, "backup": number}
    store.record(engine, params, False)
Path(sys.argv[1], "jobs.json").write_text(json.dumps(engine.lists, indent=1) + "\n")
