"""The stack's Traefik labels, read by a real Traefik that a user would run beside it."""

import http.client
from collections.abc import Iterator

import pytest

from tests.machines.cluster import Node, cluster, until

pytestmark = [pytest.mark.machines, pytest.mark.read_only]

PORT = 8088
HOST = "monsterstack.local"
SECONDS = 90


@pytest.fixture(scope="module")
def traefik() -> Iterator[Node]:
    """The manager on which Traefik answers; the service goes afterwards."""
    manager, lab = cluster().managers[0], cluster().machines
    image = f"{lab.gateway}:{lab.mirror_port}/traefik:3.7"
    manager.run(
        "docker service create --quiet --detach --name traefik --no-resolve-image"
        " --constraint node.role==manager --network monsterstack_monster_network"
        f" --publish published={PORT},target=80,mode=host"
        " --mount type=bind,source=/var/run/docker.sock,target=/var/run/docker.sock,readonly"
        f" {image} --providers.swarm.exposedByDefault=false --providers.swarm.refreshSeconds=2"
        " --entrypoints.web.address=:80"
    )
    try:
        until(lambda: ask(manager, HOST)[0] == 200, SECONDS, "a route to the frontend")
        yield manager
    finally:
        print(manager.run("timeout 10 docker service logs traefik 2>&1; docker service rm traefik"))


def ask(node: Node, host: str) -> tuple[int, dict[str, str], bytes]:
    """What Traefik answers to a request for `/` of that host; a refused connection is status 0."""
    connection = http.client.HTTPConnection(node.address, PORT, timeout=5)
    try:
        connection.request("GET", "/", headers={"Host": host})
        response = connection.getresponse()
        return response.status, {k.lower(): v for k, v in response.getheaders()}, response.read()
    except OSError:
        return 0, {}, b""
    finally:
        connection.close()


def test_traefik_finds_the_page_by_its_labels(traefik: Node) -> None:
    assert b"<title>MonsterStack</title>" in ask(traefik, HOST)[2]
    # Its balancer reaches every task, over the encrypted network.
    replicas = {ask(traefik, HOST)[1].get("x-replica") for _ in range(12)}
    assert replicas == {"1", "2", "3"}


def test_another_host_is_not_the_page(traefik: Node) -> None:
    assert ask(traefik, "elsewhere.example")[0] == 404
