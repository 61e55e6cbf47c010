"""Releases that end when the site is live, and one that crashes afterwards."""

import pytest

from tests.machines.cluster import cluster, until
from tests.machines.tiny import PROBE, SMOKE

pytestmark = pytest.mark.machines

FAST = ("watch=false", "probe=false")
# A release that watched would take longer than this test may.
UPDATE = {"order": "start-first", "monitor": "10m", "failure_action": "rollback"}
CRASHES_ON_REQUEST = """
import os, threading, time
def crash():
    while not os.path.exists("/tmp/crash"):
        time.sleep(0.2)
    os._exit(1)
threading.Thread(target=crash, daemon=True).start()
"""


def test_a_crash_after_an_unwatched_release_reaches_its_record_and_the_rollback(tiny):
    manager = cluster().managers[0]
    # Tasks that the run moves to other nodes are no longer monitored, so these stay on one.
    deploy = {"update_config": UPDATE, "placement": {"constraints": ["node.role == manager"]}}
    web = tiny.web(first=CRASHES_ON_REQUEST, deploy=deploy)
    tiny.write({"web": web}, probe=PROBE, smoke=SMOKE)
    for tag in ("1", "2"):
        run = tiny.release(tag, *FAST)
        assert run.code == 0, run.output
    assert run.result["releases"][-1]["watched"] is False
    assert tiny.record(2)["watched"] is False
    assert (
        manager.docker(f"service inspect {tiny.name}_web")[0]["UpdateStatus"]["State"] == "updating"
    )
    tiny.responds_as("2")

    newest = f"$(docker ps -qlf name={tiny.name}_web)"
    manager.run(f"docker exec {newest} touch /tmp/crash || true")
    labels = f"docker config inspect -f '{{{{.Spec.Labels}}}}' {tiny.name}_release_2"
    until(lambda: "verdict:rolled_back" in manager.run(labels), 60, "the late verdict")
    listed = tiny.run("playbooks/releases.yml").output
    assert "2: 2, rolled_back (not watched)" in listed
    assert "* 1: 1, converged" in listed

    run = tiny.run("playbooks/rollback.yml", *FAST)
    assert run.code == 0, run.output
    assert "release 2 (2) was not watched, and Swarm has rolled it back" in run.output
    assert tiny.record(3)["restores"] == 1
    tiny.responds_as("1")
