"""A task moves to a node that never ran it, while the registry is down."""

import secrets

import pytest

from tests.machines.cluster import cluster, until
from tests.machines.storage import image, service

pytestmark = [pytest.mark.machines, pytest.mark.scenario("rollout")]


def test_both_releases_start_on_another_node_without_the_registry(make_stack, undo):
    stack, manager, (home, spare) = make_stack("standby"), cluster().managers[0], cluster().workers
    repository, available = f"standby/{secrets.token_hex(4)}", "docker node update --availability"
    for node in (home, spare):
        undo(manager.run, f"{available} active {node.name}")
    manager.run(f"{available} pause {spare.name}")
    (stack.folder / "web").mkdir()
    (stack.folder / "web/Dockerfile").write_text(f"FROM {image()}\nCOPY mark /\n")
    web = service(on="node.role == worker", image=repository + ":${TAG:-1}", build="web")
    stack.write({"web": web}, {})
    images = []
    for tag, playbook, variables in (
        ("1", "site.yml", {}),
        ("2", "rolling_update.yml", {"tag": "2"}),
    ):
        (stack.folder / "web/mark").write_text(f"{repository} {tag}")
        stack.succeed(playbook, **variables)
        images.append(cluster().service("standby_web")["TaskTemplate"]["ContainerSpec"]["Image"])
    assert stack.node() == home

    # site.yml restores a missing image, as it must on a cluster from an earlier version.
    spare.run(f"docker rmi -f $(docker image inspect -f '{{{{.Id}}}}' {images[0]})")
    spare.run(f"docker image inspect {images[1]}")
    assert stack.succeed().changed == 0

    def runs_on_the_spare(tag):
        return stack.node() == spare and stack.inside("cat", "/mark") == f"{repository} {tag}"

    undo(manager.run, "docker service scale registry=1")
    manager.run("docker service scale --detach registry=0")
    until(lambda: not cluster().containers("registry"), 60, "no registry")
    manager.run(f"{available} active {spare.name} && {available} pause {home.name}")
    home.run("docker kill $(docker ps -qf name=standby_web)")
    until(lambda: runs_on_the_spare("2"), 90, "the current release on the other node")
    manager.run(f"docker service update -d --no-resolve-image --image {images[0]} standby_web")
    until(lambda: runs_on_the_spare("1"), 90, "the previous release on the other node")
