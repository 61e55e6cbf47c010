"""status.yml shows what the cluster itself says."""

import re

import pytest

from tests.machines.cluster import cluster
from tests.machines.kiosk import STORE, WEB, assert_no_secret

pytestmark = pytest.mark.machines


def test_nodes_services_tasks_releases_and_a_paused_node_are_shown(tmp_path, undo):
    manager, file = cluster().managers[0], tmp_path / "status.html"
    undo(manager.run, "docker node update --availability active w1")
    manager.run("docker node update --availability pause w1")
    run = cluster().playbook("playbooks/status.yml", "-e", f"page={file}", "-vvv")
    assert (run.code, run.changed) == (0, 0), run.output
    page = file.read_text(encoding="utf-8")
    assert_no_secret(run.output + page, "the output of status.yml -vvv")
    assert "! w1 takes no new tasks (pause)" in run.output
    assert "w1 takes no new tasks (pause)" in page
    for node in cluster().nodes:
        assert re.search(rf"^ *{node.name} +{node.zone} ", run.output, re.MULTILINE)
        assert f"<h4>{node.name}</h4>" in page
    for name, replicas in {WEB: 2, STORE: 1}.items():
        assert re.search(rf"{name} +{replicas}/{replicas} ", run.output)
        assert f"{replicas} of {replicas}" in page
    for task in cluster().tasks(WEB):
        name = task["Name"].removeprefix("kiosk_")
        assert re.search(rf"^ *{task['Node']} .*{name}", run.output, re.MULTILINE), run.output
    assert "converged · runs now" in page
    # The page loads nothing.
    assert not re.findall(r"""(?:src|href)=["'](?!data:)|<script|url\(""", page)
