"""Nodes are drained and worked on while clients send requests."""

import re

import pytest

from tests.machines import shop
from tests.machines.cluster import PROJECT, cluster
from tests.machines.life import boot_id
from tests.machines.visitors import Visitors, holder, spare_the_first_manager

pytestmark = pytest.mark.machines


def maintain(node, work):
    spare_the_first_manager()
    with Visitors() as seen:
        words = (f"do={work}", f"node={node.name}", "rebalance=false")
        shop.succeed("playbooks/maintenance.yml", *words)
    assert seen.report["failures"] == []
    spec = shop.inspect(node)["Spec"]
    assert spec["Availability"] == "active"
    assert "monsterstack.swarm.maintenance" not in spec["Labels"]


def test_a_reboot_of_the_manager_with_the_virtual_ip_loses_no_request():
    victim, boots = holder(), {node: boot_id(node) for node in cluster().nodes}
    maintain(victim, "reboot")
    assert [node for node in boots if boot_id(node) != boots[node]] == [victim]
    shop.wait_until_served()
    assert holder() != victim


def test_dockers_data_moves_to_another_disk_without_loss(tmp_path, undo):
    """With the task file of docs/nodes.md."""
    node, data = shop.worker(), shop.write_data()
    page = (PROJECT / "docs/nodes.md").read_text("utf-8")
    (tasks,) = re.findall(r"```yaml\n(# move.yml\n.*?)```", page, re.DOTALL)
    (tmp_path / "move.yml").write_text(tasks)
    undo(
        node.run,
        "systemctl stop docker.socket docker containerd; for name in docker containerd; do"
        " test -L /var/lib/$name && rm /var/lib/$name && mv -T /srv/$name /var/lib/$name; done;"
        " systemctl start containerd docker",
    )
    maintain(node, tmp_path / "move.yml")
    assert node.run("docker info --format '{{.DockerRootDir}}'").strip() == "/srv/docker"
    assert node.run("realpath /var/lib/containerd").strip() == "/srv/containerd"
    shop.wait_until_served(data)
