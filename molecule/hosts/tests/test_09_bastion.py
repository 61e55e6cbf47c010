"""A controller that reaches SSH and no published port sends its requests from a manager."""

import json

import pytest

from tests.machines import kiosk
from tests.machines.cluster import cluster, until
from tests.machines.walls import PAGE, private, provider_drops, scan

pytestmark = pytest.mark.machines


@pytest.fixture(scope="module", autouse=True)
def filtered():
    with provider_drops(f'iifname "host" tcp dport {PAGE}'):
        assert scan(cluster().managers[0].address, {22, PAGE}) == {22}
        yield


def report(folder):
    return json.loads((folder / "report.json").read_text())


def test_a_filtered_port_is_named_once_and_fails_no_run():
    run = cluster().playbook("site.yml")
    assert (run.code, run.changed) == (0, 0), run.output
    assert run.text.count(f"Port {PAGE} is filtered for this controller") == 1, run.output


def test_the_probe_falls_back_to_a_manager(tmp_path):
    run = kiosk.play("playbooks/probe.yml", "duration=5", f"probe_dir={tmp_path}")
    assert run.code == 0, run.output
    seen = report(tmp_path)
    assert (seen["requests"], seen["failed"], seen["asked_from"]) == (100, 0, "m1")


def test_a_canary_is_watched_from_a_manager_and_loses_no_request(tmp_path):
    tag, canary = kiosk.new_tag(), ("canary=true", "canary_seconds=8", "probe_from=manager")
    run = kiosk.play("rolling_update.yml", f"tag={tag}", *canary, f"probe_dir={tmp_path}")
    assert run.code == 0, run.output
    assert (run.release["tag"], run.release["verdict"], run.lost) == (tag, "converged", 0)
    assert "is filtered" not in run.everything
    seen = report(tmp_path)
    assert seen["asked_from"] == "m1"
    assert {entry["version"] for entry in seen["versions"]} > {tag}
    assert set(seen["by_node"]) == {private(node.name) for node in cluster().nodes}
    left = "find /tmp -maxdepth 1 -name 'monsterstack-probe-*'"
    until(lambda: not cluster().node("m1").run(left), 30, "nothing is left of the probe on m1")
