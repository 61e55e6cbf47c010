"""The steps of the classroom tutorial that MonsterStack grew from, with its own stack file.

The lab's mirror has stand-ins for its images. The tests are one sequence.
"""

import json
import shutil

import pytest
import yaml

from tests.machines.cluster import PROJECT, cluster, until
from tests.machines.storage import Stack

pytestmark = pytest.mark.machines

FILE = "docker-compose.swarm.yml"
REPLICAS = {"frontend": 3, "imagebackend": 2, "redis": 1}
# dnmonster has no page at /, which the file's health check requests.
CORRECTION = (
    '"--spider", "http://localhost:8080/"',
    '"-O", "/dev/null", "http://localhost:8080/monster/health"',
)
PASSWORD = "SuperSecretPassword123"


def frontend_image():
    return cluster().service("tutorial_frontend")["TaskTemplate"]["ContainerSpec"]["Image"]


def places(name):
    """Return the node of each running replica.

    Swarm starts two tasks for a replica whose old task fails during a start-first update.
    """
    tasks = cluster().tasks(f"tutorial_{name}")
    assert all(task["CurrentState"].startswith("Running") for task in tasks), tasks
    return list({task["Name"]: task["Node"] for task in tasks}.values())


def assert_served():
    for node in cluster().nodes:
        page = node.get("/", port=5000)[2].decode()
        assert page.startswith("<title>Monster Name</title> monster student"), page


@pytest.fixture(scope="module")
def stack(tmp_path_factory):
    made = Stack(tmp_path_factory.mktemp("tutorial"), "tutorial")
    shutil.copytree(PROJECT / "molecule/release/stacks/tutorial", made.folder, dirs_exist_ok=True)
    file = made.folder / FILE
    file.write_text(file.read_text().replace(*CORRECTION))
    try:
        made.succeed()
        yield made
    finally:
        made.remove()
        cluster().managers[0].run("docker secret rm redis_password || :")


@pytest.mark.usefixtures("stack")
def test_the_stack_file_comes_up_as_placed_and_responds_on_every_node():
    # The page requests Redis on the manager and the pictures on the workers.
    assert_served()
    found = {name: places(name) for name in REPLICAS}
    assert {name: len(nodes) for name, nodes in found.items()} == REPLICAS
    assert (found["redis"], "m1" in found["frontend"] + found["imagebackend"]) == (["m1"], False)
    (network,) = cluster().managers[0].docker("network inspect tutorial_monster_network")
    assert "encrypted" in network["Options"]


def test_the_frontend_scales_to_six_and_back_and_the_number_lasts(stack):
    stack.succeed("playbooks/scale.yml", frontend=6)
    assert stack.succeed().changed == 0
    assert len(places("frontend")) == 6
    stack.succeed("playbooks/scale.yml", frontend=3)
    assert len(places("frontend")) == 3


@pytest.mark.read_only
def test_logs_and_stats_show_every_task_of_the_frontend(stack, tmp_path):
    slots = {task["Name"].rpartition("_")[2] for task in cluster().tasks("tutorial_frontend")}
    assert len(slots) == 3
    logs = stack.succeed("playbooks/logs.yml", service="frontend", grep="healthz").output
    lines = [line for line in logs.splitlines() if "GET /healthz" in line]
    assert all(any(slot in line for line in lines) for slot in slots), logs
    stats = stack.succeed("playbooks/stats.yml", report=str(tmp_path / "stats.json")).output
    assert all(slot in stats for slot in slots), stats


def test_version_2_is_released_with_a_secret_that_was_created_by_hand(stack):
    manager, file = cluster().managers[0], stack.folder / FILE
    assert_served()
    count = stack.inside("redis-cli", "incr", "visits", name="redis")
    document = yaml.safe_load(file.read_text())
    document["secrets"] = {"redis_password": {"external": True}}
    redis, frontend = document["services"]["redis"], document["services"]["frontend"]
    redis["secrets"] = frontend["secrets"] = ["redis_password"]
    redis["command"] = (
        'sh -c "redis-server --requirepass $$(cat /run/secrets/redis_password) --appendonly yes"'
    )
    frontend["environment"].append("REDIS_PASSWORD_FILE=/run/secrets/redis_password")
    file.write_text(json.dumps(document))

    rejected = stack.run("rolling_update.yml", tag="2.0")
    assert "docker secret create redis_password FILE" in rejected.errors, rejected.output
    manager.run(f"echo {PASSWORD} | docker secret create redis_password -")
    run = stack.succeed("rolling_update.yml", tag="2.0")
    assert frontend_image().startswith("student/monsterstack-frontend:2.0@sha256:")
    assert len(places("frontend")) == 3
    assert_served()

    assert "NOAUTH" in stack.inside("sh", "-c", "redis-cli get visits 2>&1 || :", name="redis")
    login = ("env", f"REDISCLI_AUTH={PASSWORD}")
    assert stack.inside(*login, "redis-cli", "get", "visits", name="redis") == count
    node, container = cluster().containers("tutorial_frontend")[0]
    mounted = node.run(f"docker exec {container} sh -c 'cat $REDIS_PASSWORD_FILE'")
    assert mounted == f"{PASSWORD}\n"
    assert PASSWORD not in run.everything + json.dumps(cluster().specs())


def test_an_image_that_crashes_is_rolled_back(stack):
    before = frontend_image()
    run = stack.run("rolling_update.yml", tag="broken")
    assert (run.code != 0, run.rolled_back) == (True, True), run.output
    assert frontend_image() == before
    until(lambda: len(places("frontend")) == 3, 60, "three running tasks")
    assert_served()
