"""One empty server for recover.yml and its further runs.

The modules that record and restore are real, and work on a mock engine whose volumes are folders.
Stand-ins replace the releases' calls, and site.yml has only its checks and its releases.
"""

import json
import sys
import time
from datetime import UTC, datetime

import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import recovery_record
from tests.unit.folder_engine import FolderEngine
from tests.unit.function_stand_ins import (
    CLUSTER_PLAN,
    COMPARE,
    CREDENTIALS,
    DEPLOY,
    LOOK_UP,
    RECORD,
    START,
    VALIDATE,
    WORK,
)
from tests.unit.preflight.test_checks import info
from tests.unit.release.test_recordings import CONVERGED, NEW
from tests.unit.release.test_role import INSIDE, PLAN
from tests.unit.stand_ins import OURS, PROJECT, Stage

REAL = ("_recovery_state", "_recovery_data", "_volume_restore", "_volume_backup_info")
PLAYS = ("Run preflight", "Check each of several stacks", "Release the stacks")
STACKS = ("shop", {"name": "staging", "from": "shop"}, "edge", "postgres")
NODE = {
    "ID": "id",
    "Spec": {"Role": "manager", "Availability": "active"},
    "Description": {"Hostname": "m1"},
    "Status": {"State": "ready"},
}
REDIRECTED = """
from pathlib import Path
from ..module_utils.backup import node_program
from ..module_utils.engine.calls import OPTIONS
node_program.PROGRAM = "{folder}/swarm-backup"
node_program.STATE, node_program.LOCK = Path("{folder}/state"), Path("{folder}/lock")
OPTIONS["docker_host"] = {{"type": "str", "default": "unix://{folder}/s"}}
"""
PROGRAM = """#!{python}
import json, pathlib, sys
folder = pathlib.Path(__file__).parent
if sys.argv[1] == "snapshots":
    print((folder / "snapshots.json").read_text())
else:
    root = pathlib.Path(sys.argv[3], "root")
    root.mkdir()
    (root / "snapshot").write_text(sys.argv[2])
    call = {{"module": "monsterstack.swarm.fetch", "args": {{"name": sys.argv[2]}}, "row": ""}}
    with (folder / "stage/stand_ins/calls").open("a") as calls:
        print(json.dumps(call), file=calls)
    print(root)
"""
HOST_INFO = """
import json, pathlib
from ansible.plugins.action import ActionBase
class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        return json.loads(pathlib.Path("{folder}/facts.json").read_text())
"""


def snapshot(name, volume, at, **more):
    stack = volume.replace(".", "_").partition("_")[0]
    lineage = {"cluster": "lost", "joined": 1, "born": 1, "tagged": True}
    own = {"id": name, "volume": volume, "stack": stack, "host": "m1", "time": at, "used": at}
    return {**own, "path": f"/{volume}", **lineage, **more}


def document(volume):
    mounts = [{"type": "volume", "source": "data", "target": "/data"}]
    service = {"image": "web:2", "volumes": mounts, "environment": {"PGDATA": "/data", "KEY": "x"}}
    return {"services": {"web": service}, "volumes": {"data": volume}}


class Routes(dict):
    """The mock engine's routes, with one for each volume that exists."""

    def __init__(self, disk, routes):
        super().__init__(routes)
        self.disk = disk

    def get(self, route, default=None):
        method, path = route.split()
        if route in self or not path.startswith("/volumes/"):
            return super().get(route, default)
        if method == "DELETE":
            return self.disk.delete(path) or {}
        return self.disk.find(path) or (404, {"message": "no such volume"})


class Server:
    def __init__(self, folder, engine, snapshots, volumes=None):
        """`volumes` has the definition of the volume `data` by stack."""
        self.folder, self.engine, self.disk = folder, engine, FolderEngine(folder / "docker")
        self.config, self.services, self.facts = None, [], {}
        config = f"/configs/{recovery_record.NAME}"
        engine.routes = Routes(
            self.disk,
            {
                "GET /info": {"Name": "m1", "Swarm": {"NodeID": "id"}},
                "GET /swarm": {"CreatedAt": "2027-01-01T00:00:00Z"},
                "GET /nodes": [NODE],
                "GET /services": lambda _call: self.services,
                "GET /volumes": lambda _call: self.disk.get("/volumes"),
                "POST /volumes/create": lambda call: self.create(call.body),
                f"GET {config}": lambda _call: self.config or (404, {"message": "no config"}),
                f"POST {config}/update": self._store,
                "POST /configs/create": self._store,
                "GET /images/web:2/json": {"Id": "image"},
            },
        )
        listed = {"snapshots": snapshots, "cluster": "new", "joined": 0}
        (folder / "snapshots.json").write_text(json.dumps(listed))
        (folder / "swarm-backup").write_text(PROGRAM.format(python=sys.executable))
        (folder / "swarm-backup").chmod(0o755)
        self._write_stacks()
        self.stage = self._stage(volumes or {})
        self.set_facts()

    @property
    def record(self):
        return recovery_record.read([self.config] if self.config else [])

    def create(self, body):
        created = datetime.fromtimestamp(time.time() + 1, UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
        wanted = {"CreatedAt": created, **body}
        return self.disk.find(f"/volumes/{body['Name']}") or self.disk.post("", wanted)

    def data(self, volume):
        return self.disk.root / "volumes" / volume / "_data"

    def give_postgres(self, founded, restored_until=None):
        """Put there what PostgreSQL's release would."""
        labels = {"com.docker.stack.namespace": "postgres"}
        self.create(
            {"Name": "postgres_pgcluster", "Labels": labels, "CreatedAt": "2100-01-01T00:00:00Z"}
        )
        data = self.data("postgres_pgcluster") / "postgres"
        (data / "global").mkdir(parents=True, exist_ok=True)
        (data / "global/pg_control").write_bytes((founded << 32).to_bytes(8, sys.byteorder))
        if restored_until:
            (data / "restored-until").write_text(str(restored_until))

    def set_facts(self, **facts):
        self.facts |= facts
        usual = info("m1", files={}, releases={}, locks=[], ports={}, commands={"restic": True})
        usual |= {"memory_bytes": 2**33, "disk_free_bytes": 2**35, "exposed": []}
        usual["os"]["package_manager"] = "apt"
        if record := self.record:
            usual["recovery"] = recovery_record.as_fact(record, self.services)
        (self.folder / "facts.json").write_text(json.dumps(usual | self.facts))

    def _store(self, call):
        self.config = {"ID": recovery_record.NAME, "Version": {"Index": 1}, "Spec": call.body}
        self.set_facts()
        return {}

    def _write_stacks(self):
        for name in ("shop", "edge", "postgres"):
            stack = self.folder / "stacks" / name
            stack.mkdir(parents=True)
            (stack / "docker-stack.yml").write_text("services: {web: {image: 'web:2'}}\n")
        (self.folder / "stacks/postgres/image/pgcluster").mkdir(parents=True)
        (self.folder / "stacks/edge/.env").write_text("ACME_EMAIL=\n")
        (self.folder / "stacks/postgres/.env").write_text("REPOSITORY=\nRESTORE_FROM=\n")

    def _stage(self, volumes):
        image = {"name": "web", "tag": "2", "exists": True, "digest": NEW, "ref": f"web:2@{NEW}"}
        cluster = {"exists": True, "primary": "m1", "cluster_id": "c", "autolock": False}
        documents = {name: document(volumes.get(name, {})) for name in ("shop", "staging", "edge")}
        plans = [({"stack": name}, {**PLAN, "compose": text}) for name, text in documents.items()]
        plans.append(({"stack": "postgres"}, PLAN))
        answers = {
            "_stack_lock": [({}, {"others_worked": False, "secrets": [], "versions": {}})],
            "_image_info": [({}, {"images": [image]})],
            "stack_verdict": [({}, CONVERGED)],
            "_stack_release": plans,
            "_pgcluster": [({}, {"status": {"database_names": []}})],
        }
        for name in ("_stack_secrets", "_files", "_volume_backup"):
            answers[name] = [({}, {})]
        answers = {f"{OURS}.{name}": rows for name, rows in answers.items()}
        answers |= {
            CLUSTER_PLAN: [({}, cluster)],
            VALIDATE: [({}, {})],
            WORK: [({}, {"work": {}})],
            CREDENTIALS: [({}, {"folder": str(self.folder), "kept": {}})],
        }
        answers |= INSIDE | {COMPARE: plans, LOOK_UP: [({}, {"images": [image]})]}
        answers[RECORD] = [({}, {"number": 1, "retired": []})]
        for name in ("login", "stack", "swarm_service"):
            answers[f"community.docker.docker_{name}"] = [({}, {})]
        setup = REDIRECTED.format(folder=self.folder)
        sources = {name: (PROJECT / f"plugins/modules/{name}.py").read_text() for name in REAL}
        modules = {name: text.replace(START, f"{setup}\n{START}") for name, text in sources.items()}
        stage = Stage(self.folder / "stage", answers, modules)
        stage._put(
            stage.swarm / "plugins/action/_host_info.py", HOST_INFO.format(folder=self.folder)
        )
        plays = yaml.safe_load((PROJECT / "playbooks/site.yml").read_text())
        kept = [play for play in plays if play["name"] in PLAYS]
        stage._put(stage.swarm / "playbooks/site.yml", json.dumps(kept))
        return stage

    def play(self, playbook, *options, stacks=STACKS):
        (self.stage.stand_ins / "calls").write_text("")
        host = {
            "ansible_host": "127.0.0.1",
            "node_labels": {"postgres": "true"},
            "secret_key": "k" * 64,
            "registry_password": "p" * 32,
            "stack_who": "ann",
            "stack_dir": str(self.folder / "manager"),
            "stacks": list(stacks),
            "stacks_dir": str(self.folder / "stacks"),
            "swarm_repair_endpoints": False,  # the stand-in has no systemd for its timer
            "volume_backup_repository": "/backups",
            "volume_backup_password": "sesame",
            "postgres_env": {"REPOSITORY": "/backups/postgres"},
        }
        return self.stage.play(playbook, *options, hosts={"m1": host})


def steps(done):
    """Return the fetched snapshots and the deployed stacks, in their order."""
    calls = done.of("fetch", "docker_stack", DEPLOY)
    return [call["args"]["stack" if call["module"] == DEPLOY else "name"] for call in calls]
