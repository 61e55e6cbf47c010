"""status.yml shows what the cluster itself says."""

import re

import pytest

from tests.machines.cluster import cluster
from tests.machines.kiosk import STORE, WEB, assert_no_secret

pytestmark = pytest.mark.machines


def show(folder, *options):
    """The run and the page."""
    page = folder / "status.html"
    run = cluster().playbook("playbooks/status.yml", "-e", f"page={page}", *options)
    assert (run.code, run.changed) == (0, 0), run.output
    return run, page.read_text(encoding="utf-8")


def test_nodes_services_tasks_and_releases_are_shown(tmp_path):
    run, page = show(tmp_path)
    assert "sees it: healthy" in run.output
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


def test_a_node_that_takes_no_tasks_is_named(tmp_path, undo):
    manager = cluster().managers[0]
    undo(manager.run, "docker node update --availability active w1")
    manager.run("docker node update --availability pause w1")
    run, page = show(tmp_path, "-vvv")
    assert "! w1 takes no new tasks (pause)" in run.output
    assert "w1 takes no new tasks (pause)" in page
    assert_no_secret(run.output + page, "the output of status.yml -vvv")
