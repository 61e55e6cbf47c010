"""node_replace.yml and node_remove.yml against a mock engine. site.yml only runs its preflight."""

import base64
import json
import os
import re
import time
from dataclasses import asdict
from functools import partial

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import (
    host,
    replacement_record,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import Engine
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.stored import read_records
from ansible_collections.monsterstack.swarm.tests.unit.machines import machine
from ansible_collections.monsterstack.swarm.tests.unit.preflight.test_checks import info
from tests.unit.function_stand_ins import CREDENTIALS, START, WORK
from tests.unit.mock_engine import engine
from tests.unit.nodes import dead_swarm
from tests.unit.nodes.dead_swarm import PIN, REGISTRY_PIN, dead, digest, image, node
from tests.unit.stand_ins import OURS, PROJECT, Stage

__all__ = ["engine"]
pytestmark = pytest.mark.extended

WEB, FILES = image("web", "2", "a"), image("files", "2", "b")
REBUILT = image("files", "2", "c")
SNAPSHOT = {"id": "1" * 64, "volume": "shop_uploads", "stack": "shop", "time": time.time() - 600}
# This action stands in for host_info, and for the steps that change the mock swarm.
ASKING = """
import os
from ansible.plugins.action import ActionBase
from ..module_utils.engine.client import Engine


class ActionModule(ActionBase):
    _requires_connection = False

    def run(self, tmp=None, task_vars=None):
        host = self._task.delegate_to or task_vars["inventory_hostname"]
        call = {"host": host, **self._task.args.get("arguments", {}), **self._task.args}
        name = self._task.action.rpartition(".")[2]
        return Engine(os.environ["MOCK_ENGINE"]).post(f"/stage/{name}", call)
"""
# It stands in for the file that restores volumes.
FILL = [
    {f"{OURS}.fill": {"request": "{{ stack_fill }}"}, "register": "stack_filled"},
]
STEP = {
    "hosts": "swarm_primary",
    "gather_facts": False,
    "tasks": [
        {f"{OURS}.step": {"tag": tag}, "tags": [tag]}
        for tag in ("swarm", "images", "stack", "volume_backup")
    ],
}

APPLIED = [("swarm", 1), ("images", 1), ("stack", 1), ("volume_backup", 1)]


class Swarm:
    """m1 had the registry and the uploads. `events` are the steps, with the replicas of files."""

    def __init__(self, folder, server, is_reinstalled, snapshots=(SNAPSHOT,)):
        self.folder, self.events, self.fails = folder, [], ""
        self.is_locked, self.is_blocked, self.is_repository_down = False, False, False
        self.unlocked_changes, self.registry = [], {}
        self.is_reinstalled, self.snapshots = is_reinstalled, list(snapshots)
        self.nodes = [dead(PIN, REGISTRY_PIN), node("m2"), node("m3")]
        self.services = [dead_swarm.registry(), dead_swarm.files(FILES)]
        self.configs = [dead_swarm.release(1, "2", web=WEB, files=FILES)]
        self._serve(server.routes)
        self._set_stage()

    def _serve(self, routes):
        def update(entry, call):
            self._change(call.body.get("Name"))
            entry["Spec"] = call.body

        def register(kind, entry):
            for name in (entry["ID"], entry["Spec"].get("Name")):
                routes[f"GET /{kind}/{name}"] = entry
                routes[f"POST /{kind}/{name}/update"] = partial(update, entry)

        def create(call):
            self._change(call.body["Name"])
            self.configs.append({"ID": "new", "Version": {"Index": 1}, "Spec": call.body})
            register("configs", self.configs[-1])

        routes[f"GET /configs/{replacement_record.NAME}"] = (404, {"message": "no such config"})
        for kind in ("nodes", "services", "configs"):
            routes[f"GET /{kind}"] = getattr(self, kind)
            for entry in getattr(self, kind):
                register(kind, entry)
        routes["GET /configs"] = lambda _call: self.configs[:1]
        routes["POST /configs/create"] = create
        for name in self.STAND_INS:
            routes[f"POST /stage/{name}"] = partial(self._respond, name)

    STAND_INS = (
        *("_host_info", "step", "fill", "_registry_refill", "_swarm_members", "_stack_lock"),
        "_volume_backup_info",
    )

    def _change(self, name):
        if not self.is_locked:
            self.unlocked_changes.append(name)

    def _stack_lock(self, call):
        if self.is_blocked:
            return {"failed": call["state"] == "taken", "msg": "the cluster is locked by ann"}
        self.is_locked = call["state"] == "taken"
        return {"changed": False}

    def _volume_backup_info(self, call):
        if call["host"] == "m1" or self.is_repository_down:  # m1 has no backup program yet
            return {"changed": False, "error": "The repository is unreachable"}
        return {"changed": False, "snapshots": self.snapshots}

    def _respond(self, name, call):
        return getattr(self, f"_{name.lstrip('_')}")(call.body)

    def _set_stage(self):
        (self.folder / "stacks/shop").mkdir(parents=True)
        (self.folder / "stacks/shop/compose.yml").write_text("services: {web: {image: 'web:1'}}")
        quiet = ("stack_verdict", "_container_save")
        answers = {f"{OURS}.{name}": [({}, {})] for name in quiet}
        answers |= {
            f"{OURS}._swarm": [({"call": "update_nodes"}, {})],
            CREDENTIALS: [({}, {"folder": str(self.folder), "kept": {}})],
            WORK: [({}, {"work": {}, "turns": [], "lock": False})],
        }
        self.stage = stage = Stage(self.folder / "stage", answers)
        for name in self.STAND_INS:
            stage._put(stage.swarm / f"plugins/action/{name}.py", ASKING)
        socket = {"docker_host": {"type": "str", "default": f"unix://{self.folder}/s"}}
        patch = f"from ..module_utils.engine.calls import OPTIONS\nOPTIONS.update({socket!r})\n"
        for name in ("_replacement_state", "_stack_data"):
            text = (PROJECT / f"plugins/modules/{name}.py").read_text()
            assert START in text
            text = text.replace(START, patch + START)
            stage._put(stage.swarm / f"plugins/modules/{name}.py", text)
        preflight = yaml.safe_load((PROJECT / "playbooks/site.yml").read_text())[0]
        stage._put(stage.swarm / "playbooks/site.yml", json.dumps([preflight, STEP]))
        for shared in ("roles", "roles/stack", "roles/stack/tasks"):
            (stage.swarm / shared).unlink()
            (stage.swarm / shared).mkdir()
            for source in (PROJECT / shared).iterdir():
                (stage.swarm / shared / source.name).symlink_to(source)
        stage._put(stage.swarm / "roles/stack/tasks/fill.yml", json.dumps(FILL))

    def _note(self, event, **result):
        self.events.append((event, self.files["Mode"]["Replicated"]["Replicas"]))
        return {"changed": False, "failed": event == self.fails, **result}

    def _host_info(self, call):
        name = call["host"]
        is_member = any(entry["ID"] == f"id-{name}" for entry in self.nodes)
        if not (is_member or self.is_reinstalled):
            return {"changed": False, "left_out": {name: "it is off"}}
        listed = [
            {**summary, "leader": summary["id"] == "id-m2", "reachability": reachability}
            for summary in map(host.summarise_node, self.nodes)
            for reachability in ["reachable" if summary["status"] == "ready" else "unreachable"]
        ]
        facts = info(name, files={}, secrets=[], locks=[], releases={}, volumes=[])
        facts["swarm"] = (machine(name, "A", listed) if is_member else machine(name))["swarm"]
        facts["backups"] = {"installed": True} if name != "m1" else None
        if is_member:
            if record := replacement_record.read(self.configs):
                facts[replacement_record.FACT] = asdict(record)
            facts |= {"ports": {}, "stacks": host.summarise_services(self.services)}
            facts["bound_labels"] = host.bound_labels(self.services)
        return {"changed": False, **facts}

    def _step(self, call):
        if call["tag"] == "swarm":
            self.is_locked = False  # site.yml releases the lock that its preflight has taken
            self.nodes[0] = node("m1", PIN, REGISTRY_PIN)
        return self._note(call["tag"])

    def _swarm_members(self, call):
        self.nodes[:] = [entry for entry in self.nodes if entry["ID"] not in call.get("remove", ())]
        self.nodes[-1]["Spec"]["Labels"][REGISTRY_PIN] = "true"
        return {"changed": True}

    def _registry_refill(self, call):
        """The nodes have only the image of web."""
        self._change("registry")
        wanted = [entry["reference"] for entry in call["images"]]
        if call.get("rebuilt"):
            self.registry[REBUILT] = digest("c")
            return self._note("look up", digests={FILES: digest("c")}, problems={})
        if WEB in wanted and WEB not in self.registry:
            if self._note("push web")["failed"]:
                return {"failed": True}
            self.registry[WEB] = digest("a")
        digests = {name: self.registry[name] for name in wanted if name in self.registry}
        return {"changed": False, "digests": digests, "problems": {}}

    def _fill(self, call):
        data = [{"name": name, "time": SNAPSHOT["time"]} for name in call["request"]["onto"]]
        return self._note(f"restore {call['request']['onto']}", data=data)

    @property
    def files(self):
        return self.services[1]["Spec"]

    def run(self, playbook, *words):
        self.events.clear()
        hosts = {name: {"ansible_host": f"10.0.0.{name[1:]}"} for name in ("m1", "m2", "m3")}
        return self.stage.play(
            playbook,
            *words,
            hosts=hosts,
            stacks_dir=str(self.folder / "stacks"),
            stack="shop",
            volume_backup_repository="s3:https://storage.example/bucket",
            registry_password="secret of the registry",
        )


@pytest.fixture
def make_swarm(tmp_path, engine, monkeypatch):
    monkeypatch.setenv("MOCK_ENGINE", f"unix://{tmp_path}/s")
    return partial(Swarm, tmp_path, engine)


def test_an_interrupted_replacement_is_finished_and_nothing_starts_before(make_swarm):
    swarm = make_swarm(is_reinstalled=True)
    swarm.fails = "volume_backup"
    stopped = swarm.run("node_replace.yml", "-e", "node=m1")
    assert stopped.code == 2, stopped.output
    assert swarm.events[:1] == [("swarm", 0)], stopped.output
    assert ("stack", 0) not in swarm.events
    assert swarm.registry.keys() == {WEB, REBUILT}
    assert "node_replace.yml removes its earlier node" in " ".join(stopped.output.split())

    for playbook in ("deploy.yml", "start.yml"):
        rejected = swarm.run(playbook)
        assert (rejected.code, swarm.events) == (2, []), rejected.output
        assert re.search("Run: .*node_replace.* -e node=m1", rejected.output), rejected.output

    swarm.fails = ""
    done = swarm.run("node_replace.yml", "-e", "node=m1")
    assert done.code == 0, done.output
    restore = swarm.events.index(("restore {'shop_uploads': 'm1'}", 0))
    assert swarm.events[restore + 1 :] == APPLIED
    assert swarm.files == dead_swarm.files(REBUILT)["Spec"]
    assert read_records(swarm.configs)[0]["images"] == {"web": WEB, "files": REBUILT}
    assert swarm.unlocked_changes == []
    assert "shop_uploads is back as of" in done.output

    again = swarm.run("node_replace.yml", "-e", "node=m1")
    assert again.code == 0, again.output
    assert swarm.events == APPLIED


def test_no_image_is_rebuilt_from_other_sources_without_consent(make_swarm):
    swarm = make_swarm(is_reinstalled=True)
    record = read_records(swarm.configs)[0] | {"source": {"commit": "f" * 40, "sha256": "other"}}
    swarm.configs[0]["Spec"]["Data"] = base64.b64encode(json.dumps(record).encode()).decode()
    rejected = swarm.run("node_replace.yml", "-e", "node=m1")
    assert rejected.code == 2, rejected.output
    assert "This clone lacks commit ffff" in rejected.output
    assert REBUILT not in swarm.registry
    assert ("stack", 0) not in swarm.events
    done = swarm.run("node_replace.yml", "-e", "node=m1", "-e", "sources=checkout")
    assert (done.code, REBUILT in swarm.registry) == (0, True), done.output


def test_a_stopped_service_starts_before_the_other_images_are_pushed(make_swarm):
    swarm = make_swarm(is_reinstalled=True)
    swarm.fails = "push web"
    stopped = swarm.run("node_replace.yml", "-e", "node=m1")
    assert stopped.code == 2, stopped.output
    restore = ("restore {'shop_uploads': 'm1'}", 0)
    steps = list(dict.fromkeys(swarm.events))  # the push fails on each node
    assert steps[-3:] == [("look up", 0), restore, ("push web", 1)]

    rejected = swarm.run("site.yml")
    assert (rejected.code, swarm.events) == (2, []), rejected.output
    assert re.search("Run: .*node_replace.* -e node=m1", rejected.output), rejected.output

    swarm.fails = ""
    done = swarm.run("node_replace.yml", "-e", "node=m1")
    assert done.code == 0, done.output
    assert swarm.events[-5:] == [("push web", 1), *APPLIED]
    assert restore[0] not in dict(swarm.events)


def test_without_the_repository_the_registry_is_filled_and_the_data_waits(make_swarm):
    swarm = make_swarm(is_reinstalled=True)
    swarm.is_repository_down = True
    stopped = swarm.run("node_replace.yml", "-e", "node=m1")
    assert stopped.code == 2, stopped.output
    assert "shop_uploads is not back and shop_files stays stopped" in stopped.output
    assert swarm.registry.keys() == {WEB, REBUILT}
    assert "volume_backup" not in dict(swarm.events)
    assert swarm.files["Mode"] == {"Replicated": {"Replicas": 0}}

    swarm.is_repository_down, swarm.snapshots = False, []
    rejected = swarm.run("node_replace.yml", "-e", "node=m1")
    assert (rejected.code, swarm.events) == (2, []), rejected.output
    assert "without shop_uploads: it has no backup" in rejected.output

    swarm.snapshots = [SNAPSHOT]
    done = swarm.run("node_replace.yml", "-e", "node=m1")
    assert done.code == 0, done.output
    assert swarm.events[-5:] == [("restore {'shop_uploads': 'm1'}", 0), *APPLIED]


def test_data_waits_for_a_lost_repository_until_it_is_given_up(make_swarm):
    swarm = make_swarm(is_reinstalled=True)
    swarm.is_repository_down = True
    assert "add -e data=lost" in swarm.run("node_replace.yml", "-e", "node=m1").output
    done = swarm.run("node_replace.yml", "-e", "node=m1 data=lost")
    assert done.code == 0, done.output
    assert "shop_uploads started empty" in done.output
    # That step opens the repository, and its failure would keep the service stopped.
    assert ("volume_backup", 0) not in swarm.events


def test_a_blocked_replacement_changes_nothing(make_swarm):
    swarm = make_swarm(is_reinstalled=True)
    swarm.is_blocked = True
    blocked = swarm.run("node_replace.yml", "-e", "node=m1")
    assert "locked by ann" in blocked.output
    assert (blocked.code, swarm.events, swarm.unlocked_changes) == (2, [], [])


def test_a_removal_gives_the_volume_and_its_pin_to_another_node(make_swarm):
    swarm = make_swarm(is_reinstalled=False)
    done = swarm.run("node_remove.yml", "-e", "node=m1 dead=true")
    assert done.code == 0, done.output
    assert swarm.events[-2:] == [("restore {'shop_uploads': 'm2'}", 0), ("push web", 1)]
    assert [PIN in entry["Spec"]["Labels"] for entry in swarm.nodes] == [True, False]
    assert swarm.files["Mode"] == {"Replicated": {"Replicas": 1}}
    again = swarm.run("node_remove.yml", "-e", "node=m1 dead=true")
    assert (again.code, swarm.events) == (0, []), again.output


def test_a_removal_names_the_other_dead_node_that_keeps_the_registry_empty(make_swarm):
    swarm = make_swarm(is_reinstalled=False)
    other = replacement_record.DeadNode("m3", swarm.nodes[2]["ID"])
    interrupted = replacement_record.Replacement(nodes=[other])
    replacement_record.store(Engine(os.environ["MOCK_ENGINE"]), interrupted)
    stopped = swarm.run("node_remove.yml", "-e", "node=m1 dead=true")
    assert stopped.code == 2, stopped.output
    assert re.search("Continue with: .*node_remove.* -e node=m3,m1", stopped.output), stopped.output


def test_data_without_a_backup_needs_consent(make_swarm):
    swarm = make_swarm(is_reinstalled=True, snapshots=())
    before = json.dumps([swarm.services, swarm.configs])
    rejected = swarm.run("node_replace.yml", "-e", "node=m1")
    assert (rejected.code, swarm.events) == (2, []), rejected.output
    assert "shop_files would start without shop_uploads" in rejected.output
    dry = swarm.run("node_replace.yml", "-e", "node=m1 data=lost", "--check")
    assert "only once the registry is back" in dry.output
    assert dry.code == 0, dry.output
    assert json.dumps([swarm.services, swarm.configs]) == before
