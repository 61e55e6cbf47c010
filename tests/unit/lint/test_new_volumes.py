"""A release makes the volumes writable that no task has had."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import new_volumes
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint.data_facts import Release
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.placement import (
    node_from_api,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.volumes import (
    Cluster,
    Running,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.compose import parse
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.mounts import Mount

NODES = [
    node_from_api(
        {
            "ID": name,
            "Description": {"Hostname": name},
            "Spec": {"Role": "worker", "Availability": "active"},
            "Status": {"State": "ready"},
        }
    )
    for name in ("w1", "w2")
]
MOUNTS = [Mount("volume", "shop_files", "/files")]
CASES = {
    "a new service": ({}, True),
    "a new mount": ({"running": Running(ran=["w1"])}, True),
    "a service without replicas": ({"running": Running(MOUNTS, replicas=0)}, True),
    "a volume in use": ({"running": Running(MOUNTS, ran=["w1"])}, False),
    "a volume with files": ({"probe": {"shop_files": {"empty": False}}}, False),
    "a read-only mount": ({"mount": "files:/files:ro"}, False),
    "a bundled stack": ({"stack": "postgres"}, False),
}


def planned(running=None, probe=None, mount="files:/files", stack="shop"):
    deploy = {"placement": {"constraints": ["node.hostname == w1"]}}
    web = {"image": "web", "volumes": [mount], "deploy": deploy}
    document = parse({"services": {"web": web}, "volumes": {"files": {"labels": {"a": "b"}}}})
    cluster = Cluster(NODES, {"web": running} if running else {})
    release = Release(stack, document, ["web"], cluster, {"w1": {"volumes": probe or {}}})
    return new_volumes.of_release(release, NODES)


@pytest.mark.parametrize(("given", "is_new"), CASES.values(), ids=CASES)
def test_only_a_volume_without_tasks_and_files_is_opened_on_its_node(given, is_new):
    labels = {"shop_files": {"a": "b", "com.docker.stack.namespace": "shop"}}
    assert planned(**given) == [new_volumes.NewVolumes("w1", labels)] * is_new
