"""The role `stack` with its real comparison, lint, staging and record, against a fake engine."""

import re
import threading
from dataclasses import asdict

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.cached import CachedEngine
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import relay, routes
from ansible_collections.monsterstack.swarm.tests.unit.edge.test_isolation import EDGE
from tests.unit.mock_engine import task_of
from tests.unit.playing import needs_client
from tests.unit.release.test_adoption_playbook import DIGEST, Swarm, record
from tests.unit.release.test_role import GOOD
from tests.unit.stand_ins import OURS, Stage, role

NODE = {
    "ID": "n1",
    "Status": {"State": "ready"},
    "Spec": {"Role": "manager", "Availability": "active", "Labels": {}},
    "Description": {"Hostname": "one", "Resources": {"NanoCPUs": 10**9, "MemoryBytes": 2**30}},
}
WEB = {"image": "web:1", "secrets": ["token"], "configs": ["page"], "volumes": ["data:/data"]}


@pytest.fixture
def engine(tmp_path):
    with Swarm(str(tmp_path / "s")) as server:
        server.kept |= {"nodes": [NODE], "version": {}, "swarm": {}}
        server.kept["images/web%3A1/json"] = {"Config": {}}
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server
        server.shutdown()


@needs_client
def test_a_first_release_with_a_volume_is_inspected_staged_and_recorded(tmp_path, engine):
    (play,) = role(
        "stack",
        stack_name="shop",
        stack_release_tag="1",
        stack_document={"services": {"web": WEB}, "volumes": {"data": {}}},
        stack_secrets={"token": "sesame"},
        stack_configs={"page": "Hello"},
        stack_secret_key="k",
        stack_cluster={"shared_networks": ["metrics"]},
        stack_nodes={"one": "m1"},
        stack_pipeline=5,
        stack_dir=str(tmp_path),
        stack_host_info={"ssh": {"ports": [22]}},
        stack_running="{{ before }}",
    )
    read = task_of("_stack_release", "read", {"stack": "shop"})
    play["tasks"].insert(0, {**read, "register": "before"})
    play["module_defaults"] = {f"group/{OURS}.engine": {"docker_host": f"unix://{tmp_path}/s"}}
    answers = {
        f"{OURS}._stack_data": [({}, {})],
        f"{OURS}.stack_verdict": [({}, GOOD)],
        "community.docker.docker_stack": [({}, {})],
    }
    done = Stage(tmp_path / "stage", answers).play([play], "-v")
    assert done.code == 0, done.output
    assert [write.rpartition("_")[0] or write for write in engine.writes[:4]] == [
        "networks metrics",
        "secrets shop_token",
        "configs shop_page",
        "configs shop_release",
    ]
    assert "pipeline" in engine.kept["configs"].pop()["Spec"]["Name"]
    assert (record(engine)["tag"], record(engine)["verdict"]) == ("1", "converged")
    (pin,) = done.of("_stack_data")[0]["args"]["labels"]
    assert pin in done.of("docker_stack")[0]["seen"]["compose"][1]
    assert "sesame" not in done.output


@needs_client
@pytest.mark.extended
def test_a_release_makes_few_calls_and_prints_nothing_of_other_stacks(tmp_path, engine):
    container = {"Image": "blog:1", "Env": ["PASSWORD=neighbourly"]}
    engine.keep(
        "services",
        {"Name": "blog", "TaskTemplate": {"ContainerSpec": container}, "EndpointSpec": {}},
    )
    labels = routes.labels_of("shop", [{"host": "example.org", "service": "web", "port": 80}])
    (play,) = role(
        "stack",
        stack_name="shop",
        stack_release_tag="1",
        stack_document={"services": {"web": {"image": "web:1"}}},
        stack_secret_key="k",
        stack_cluster={"routes": labels, "edge": asdict(EDGE)},
        stack_dir=str(tmp_path),
        stack_host_info={},
        stack_running="{{ before }}",
        stack_locked=True,
    )
    lock = {f"{OURS}._stack_lock": {"stack": "shop", "state": "taken"}, "register": "before"}
    # In check mode the lock is not taken, so no process stays behind to renew it.
    play["tasks"].insert(0, {**lock, "check_mode": True, "failed_when": "before.releases != []"})
    play["module_defaults"] = {f"group/{OURS}.engine": {"docker_host": f"unix://{tmp_path}/s"}}
    answers = {f"{OURS}.stack_verdict": [({}, GOOD)], "community.docker.docker_stack": [({}, {})]}
    done = Stage(tmp_path / "stage", answers).play([play], "-vvv")
    assert done.code == 0, done.output
    # image_info resolves the relay's image, because the edge does not run yet.
    calls = ["_stack_lock", "_release_plan", "_image_info", "_release_act", "_release_finish"]
    assert re.findall(r"Using module file \S+/(\w+)\.py", done.output) == calls
    assert record(engine)["compose"]["services"][relay.RELAY]["image"].endswith(DIGEST)
    assert not re.search("neighbourly|TaskTemplate|sealed:", done.output)


def test_the_cached_engine_requests_each_list_once(tmp_path, engine):
    reader = CachedEngine(f"unix://{tmp_path}/s")
    reader.get("/nodes").clear()
    engine.kept["nodes"] = []
    assert reader.get("/nodes") == [NODE]
    assert reader.get("/nodes", filters={"role": ["manager"]}) == []
