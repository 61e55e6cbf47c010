"""The stack file of the tutorial that MonsterStack grew from, with one correction.

The lab's mirror has stand-ins for its images.
"""

import json
import shutil

import pytest

from tests.machines.cluster import PROJECT, cluster
from tests.machines.storage import Stack

pytestmark = [pytest.mark.machines, pytest.mark.sampled(1, "long")]

REPLICAS = {"frontend": 3, "imagebackend": 2, "redis": 1}
HEALTH_CHECKS = (
    '"--spider", "http://localhost:8080/"',
    '"-O", "/dev/null", "http://localhost:8080/monster/health"',
)
TRAPS = {"restart-on-failure", "restart-attempts"}


def frontend():
    return cluster().service("tutorial_frontend")["TaskTemplate"]["ContainerSpec"]["Image"]


def running_replicas(service):
    """Return how many replicas run, counting tasks with the same name (`web.1`) once.

    Swarm starts two tasks for a replica whose old task fails during a start-first update.
    """
    tasks = cluster().tasks(service)
    assert all(task["CurrentState"].startswith("Running") for task in tasks), tasks
    return len({task["Name"] for task in tasks})


def test_the_tutorials_stack_file_comes_up_and_is_released(tmp_path):
    cluster().empty()
    stack, second = Stack(tmp_path, "tutorial"), Stack(tmp_path, "second")
    for one in (stack, second):
        shutil.copytree(
            PROJECT / "molecule/release/stacks/tutorial", one.folder, dirs_exist_ok=True
        )
    # dnmonster has no page at /, which the file's health check requests.
    as_written = stack.run("site.yml")
    assert as_written.verdicts["imagebackend"] != "converged", as_written.output
    for one in (stack, second):
        file = one.folder / "docker-compose.swarm.yml"
        file.write_text(file.read_text().replace(*HEALTH_CHECKS))
    stack.succeed()
    # The page asks Redis on a manager and the pictures on the workers, over its encrypted network.
    for node in cluster().nodes:
        page = node.get("/", port=5000)[2].decode()
        assert page.startswith("<title>Monster Name</title> monster student"), page
    assert {name: running_replicas(f"tutorial_{name}") for name in REPLICAS} == REPLICAS
    assert stack.succeed().changed == 0

    stack.succeed("playbooks/lint.yml", report=str(tmp_path / "lint.json"))
    findings = json.loads((tmp_path / "lint.json").read_text())["findings"]
    assert {one["rule"] for one in findings} >= TRAPS

    rejected = second.run("site.yml")
    assert "5000/tcp" in rejected.errors, rejected.output
    assert not cluster().stack_tasks("second")

    stack.succeed("rolling_update.yml", tag="2.0")
    assert frontend().startswith("student/monsterstack-frontend:2.0@sha256:")
    # Its health check needs curl, which slim images of Python do not have.
    slim = stack.run("rolling_update.yml", tag="slim")
    assert (slim.code != 0, slim.rolled_back) == (True, True), slim.output
    assert "curl" in slim.output
    assert frontend().startswith("student/monsterstack-frontend:2.0@sha256:")
