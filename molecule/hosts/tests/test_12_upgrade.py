"""Docker 26.1 becomes 28.5: by dnf on m1, and from Debian's packages to Docker's on w1."""

import pytest

from tests.machines.cluster import cluster, extra
from tests.machines.kiosk import STACK, STORE, wait_until_whole
from tests.machines.packages import engines

pytestmark = pytest.mark.machines


def upgrade(version):
    given = extra("do=upgrade", "docker_engine_source=docker", f"docker_engine_version={version}")
    return cluster().playbook("playbooks/maintenance.yml", *given)


def test_no_node_is_upgraded_to_a_version_that_breaks_the_cluster():
    before = engines(), cluster().stack_tasks(STACK)
    run = upgrade("29.1")
    assert run.code != 0, run.output
    assert "moby#51798" in run.errors
    assert (engines(), cluster().stack_tasks(STACK)) == before


def test_an_upgrade_loses_no_request_and_no_data():
    m1, w1 = cluster().node("m1"), cluster().node("w1")
    w1.run("docker volume create old")
    for node, volume in ((m1, f"{STACK}_data"), (w1, "old")):
        node.run(f"echo yes >/var/lib/docker/volumes/{volume}/_data/upgraded")
    run = upgrade("28.5")
    assert run.code == 0, run.output
    assert set(engines().values()) == {"28.5"}
    assert {probe.get("host") for probe in run.result["probes"]} & set(engines()) == {"m1", "w1"}
    assert run.lost == 0
    wait_until_whole()
    ((home, store),) = cluster().containers(STORE)
    assert home.run(f"docker exec {store} cat /data/upgraded") == "yes\n"
    mount = "$(docker volume inspect --format '{{.Mountpoint}}' old)"
    assert w1.run(f"cat {mount}/upgraded") == "yes\n"


def test_a_second_upgrade_drains_no_node():
    before = cluster().stack_tasks(STACK)
    run = upgrade("28.5")
    assert (run.code, run.result["probes"]) == (0, []), run.output
    assert cluster().stack_tasks(STACK) == before
