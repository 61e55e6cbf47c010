"""A swarm and a stack that were made by hand are taken over, released and removed.

These tests are one sequence on new machines. They leave the cluster that the other files use.
"""

import base64
import json
import shutil
from contextlib import contextmanager

import pytest

from tests.machines.cluster import PROJECT, cluster, until
from tests.machines.dry_runs import dry_run
from tests.machines.storage import Stack, image

pytestmark = [pytest.mark.machines, pytest.mark.no_swarm]

PORT = 8090
SERVICES = ("legacy_web", "legacy_agent")
BY_HAND, RELEASED = b"<title>legacy</title> deployed by hand\n", b"<title>legacy</title> released\n"
DAEMON = "/etc/docker/daemon.json"
TEARDOWN = "playbooks/teardown.yml"


def engine_settings():
    read = f"cat {DAEMON} 2>/dev/null || echo {{}}"
    return {node.name: json.loads(node.run(read)) for node in cluster().nodes}


def running():
    """Return the IDs of the stack's running tasks."""
    tasks = [task for name in SERVICES for task in cluster().tasks(name)]
    return {task["ID"] for task in tasks if task["CurrentState"].startswith("Running")}


def templates():
    """Return what Swarm compares before it restarts a task."""
    found = cluster().managers[0].docker(f"service inspect {' '.join(SERVICES)}")
    return [(one["Spec"]["TaskTemplate"], one["Endpoint"]) for one in found]


def pages():
    return {node.get("/", port=PORT)[2] for node in cluster().nodes}


def nodes_with_the_volume():
    return {node.name for node in cluster().nodes if "legacy_state" in node.run("docker volume ls")}


@contextmanager
def config_events():
    """Yield a list, which then gets the names of the configs that the block has touched."""
    manager, names = cluster().managers[0], []
    began = manager.run("date +%s.%N").strip()
    manager.run("echo x | docker config create witness - && docker config rm witness")
    yield names
    names += manager.run(
        f"docker events --since {began} --until $(date +%s.%N) --filter type=config"
        """ --format '{{index .Actor.Attributes "name"}}'"""
    ).split()
    assert "witness" in names, "the engine no longer has the events"


def make_swarm():
    """Do what somebody does who knows nothing of this collection."""
    cluster().empty()
    manager, mirror = cluster().managers[0], image().partition("/")[0]
    own = {
        "insecure-registries": [mirror],
        "registry-mirrors": [f"http://{mirror}"],
        "log-driver": "local",
    }
    for name, settings in engine_settings().items():
        text = json.dumps(settings | own)
        cluster().node(name).run(f"echo '{text}' >{DAEMON} && systemctl restart docker")
    manager.run(f"docker swarm init --advertise-addr {manager.address}")
    token = manager.run("docker swarm join-token --quiet worker").strip()
    for node in cluster().workers:
        node.run(f"docker swarm join --token {token} {manager.address}:2377")


def deploy_by_hand(folder):
    manager = cluster().managers[0]
    for file in folder.iterdir():
        text = base64.b64encode(file.read_bytes()).decode()
        manager.run(f"mkdir -p /root/legacy && echo {text} | base64 -d > /root/legacy/{file.name}")
    registry, _slash, python = image().partition("/")
    manager.run(
        f"cd /root/legacy && REGISTRY={registry} PYTHON={python} GREETING=hello "
        "docker stack deploy -c docker-stack.yml legacy 2>&1"
    )
    manager.run("docker service scale --detach legacy_web=3")
    until(lambda: len(running()) == 3 + len(cluster().nodes), 180, "all tasks run")
    with (folder / ".env").open("a") as values:
        values.write(f"REGISTRY={registry}\nPYTHON={python}\n")


@pytest.fixture(scope="module")
def legacy(tmp_path_factory):
    """The stack on the controller, after it was deployed by hand on a swarm made by hand."""
    stack = Stack(tmp_path_factory.mktemp("adoption"), "legacy")
    stack.variables = {"stacks": ["legacy", "bystander"]}
    shutil.copytree(PROJECT / "molecule/release/stacks/legacy", stack.folder, dirs_exist_ok=True)
    try:
        make_swarm()
        deploy_by_hand(stack.folder)
        yield stack
    finally:
        # The other files get their cluster even if a step here has failed.
        run = cluster().playbook("site.yml")
        assert run.code == 0, run.output


def test_a_dry_run_predicts_the_adoption(legacy):
    run = dry_run(legacy.run, "playbooks/adopt.yml")
    assert run.result["changed"], run.output
    assert "web keeps its 3 replicas" in run.text


def test_adopt_and_apply_restart_no_task_and_keep_the_engines_settings(legacy):
    tasks, specs, settings = running(), templates(), engine_settings()
    legacy.succeed("playbooks/adopt.yml")
    assert cluster().managers[0].docker("config inspect legacy_release_1")

    # Without `stack`, one run applies all stacks. It adds the registry too.
    both = json.dumps({**legacy.variables, "stacks_dir": str(legacy.folder.parent)})
    first = cluster().playbook("site.yml", "-e", both)
    assert first.code == 0, first.output
    assert cluster().stack_tasks("bystander")
    with config_events() as events:
        second = cluster().playbook("site.yml", "-e", both)
    assert (second.code, second.changed) == (0, 0), second.output
    assert not [name for name in events if "lock" in name], "a run without changes takes no lock"
    assert (running(), templates(), engine_settings()) == (tasks, specs, settings)


def test_an_adopted_stack_keeps_its_secret_in_a_release_and_rolls_back(legacy):
    (legacy.folder / "page.html").write_bytes(RELEASED)
    legacy.succeed()
    until(lambda: pages() == {RELEASED}, 30, "the new page")
    container = cluster().service("legacy_web")["TaskTemplate"]["ContainerSpec"]
    # The secret's file is the same as before, and Swarm does not reveal its own value.
    assert [one["SecretName"] for one in container["Secrets"]] == ["legacy_token"]
    legacy.succeed("playbooks/rollback.yml", release=1)
    until(lambda: pages() == {BY_HAND}, 30, "the old page")


def test_a_teardown_needs_the_stacks_name_and_removes_data_only_on_request(legacy):
    manager, tasks, homes = cluster().managers[0], running(), nodes_with_the_volume()
    others = cluster().stack_tasks("bystander")
    assert all((tasks, homes, others))
    rejected = legacy.run(TEARDOWN)
    assert (rejected.code != 0, running()) == (True, tasks), rejected.output
    assert "To confirm" in rejected.errors

    legacy.succeed(TEARDOWN, confirm="legacy")
    listing = "for kind in service network secret config; do docker $kind ls {}; done"
    own = listing.format("-qf label=com.docker.stack.namespace=legacy")
    until(lambda: not manager.run(own), 30, "no object of the stack")
    assert nodes_with_the_volume() == homes
    legacy.succeed(TEARDOWN, confirm="legacy", volumes=True)
    assert nodes_with_the_volume() == set()
    assert "legacy" not in manager.run(listing.format(""))
    assert cluster().stack_tasks("bystander") == others


def test_only_the_named_engine_takes_the_inventorys_settings(legacy):
    before = engine_settings()
    legacy.succeed("playbooks/maintenance.yml", do="engine", node="w2")
    after = engine_settings()
    changed, former = after.pop("w2"), before.pop("w2")
    assert ("no-new-privileges" in former, changed["no-new-privileges"]) == (False, True)
    assert changed["log-driver"] == "local"
    assert after == before
