"""A swarm and a stack that were made by hand are taken over without restarting a task."""

import base64
import json
import shutil

import pytest

from tests.machines.cluster import PROJECT, cluster, until
from tests.machines.storage import Stack, image

pytestmark = [pytest.mark.machines, pytest.mark.scenario("adoption")]

PORT = 8090
SERVICES = ("legacy_web", "legacy_agent")


def by_hand():
    """The engines' settings, as somebody writes them who knows nothing of this collection."""
    return {"insecure-registries": [image().partition("/")[0]], "log-driver": "local"}


@pytest.fixture
def legacy(tmp_path):
    """The stack on the controller, after it was deployed by hand on a swarm made by hand."""
    cluster().empty()
    manager, settings = cluster().managers[0], json.dumps(by_hand())
    for node in cluster().nodes:
        node.run(f"echo '{settings}' >/etc/docker/daemon.json && systemctl restart docker")
    manager.run(f"docker swarm init --advertise-addr {manager.address}")
    token = manager.run("docker swarm join-token --quiet worker").strip()
    for node in cluster().workers:
        node.run(f"docker swarm join --token {token} {manager.address}:2377")

    stack = Stack(tmp_path, "legacy")
    shutil.copytree(PROJECT / "molecule/takeover/stacks/legacy", stack.folder, dirs_exist_ok=True)
    for file in stack.folder.iterdir():
        text = base64.b64encode(file.read_bytes()).decode()
        manager.run(f"mkdir -p /root/legacy && echo {text} | base64 -d > /root/legacy/{file.name}")
    registry, _slash, python = image().partition("/")
    manager.run(
        f"cd /root/legacy && REGISTRY={registry} PYTHON={python} GREETING=hello "
        "docker stack deploy -c docker-stack.yml legacy 2>&1"
    )
    manager.run("docker service scale --detach legacy_web=3")
    until(lambda: len(running()) == 3 + len(cluster().nodes), 180, "all tasks run")
    with (stack.folder / ".env").open("a") as values:
        values.write(f"REGISTRY={registry}\nPYTHON={python}\n")
    stack.variables = {"stacks": ["legacy"]}
    return stack


def running():
    """The ids of the tasks that run."""
    tasks = [task for name in SERVICES for task in cluster().tasks(name)]
    return {task["ID"] for task in tasks if task["CurrentState"].startswith("Running")}


def settings():
    """Of each node's engine."""
    return [json.loads(node.run("cat /etc/docker/daemon.json")) for node in cluster().nodes]


def services():
    """What Swarm compares before it restarts a task."""
    found = cluster().managers[0].docker(f"service inspect {' '.join(SERVICES)}")
    return [(one["Spec"]["TaskTemplate"], one["Endpoint"]) for one in found]


def pages():
    return {node.get("/", port=PORT)[2] for node in cluster().nodes}


def adopt(legacy):
    tasks, specs = running(), services()
    legacy.succeed("playbooks/adopt.yml")
    assert cluster().managers[0].docker("config inspect legacy_release_1")
    legacy.succeed()  # adds what our clusters have besides, such as the registry
    assert legacy.succeed().changed == 0
    assert (running(), services()) == (tasks, specs)
    assert settings() == [by_hand()] * len(cluster().nodes)


def test_an_adopted_stack_is_released_and_removed_and_its_engines_take_our_settings(legacy):
    adopt(legacy)
    (legacy.folder / "page.html").write_text("<title>legacy</title> released\n")
    legacy.succeed()
    until(lambda: pages() == {b"<title>legacy</title> released\n"}, 30, "the new page")
    container = cluster().service("legacy_web")["TaskTemplate"]["ContainerSpec"]
    # Its file is the same as before, and nobody could read what the swarm has.
    assert [one["SecretName"] for one in container["Secrets"]] == ["legacy_token"]
    legacy.succeed("playbooks/rollback.yml", release=1)
    until(lambda: pages() == {b"<title>legacy</title> deployed by hand\n"}, 30, "the old page")

    legacy.succeed("playbooks/teardown.yml", confirm="legacy", volumes=True)
    names = "--format '{{.Name}}'"
    left = cluster().managers[0].run(f"docker config ls {names}; docker secret ls {names}")
    assert "legacy" not in left
    legacy.succeed("playbooks/maintenance.yml", do="engine")
    assert [one["log-driver"] for one in settings()] == ["local"] * len(cluster().nodes)
    assert all("no-new-privileges" in one for one in settings())
