"""A volume on GlusterFS survives the loss of a node that is also one of its servers."""

import pytest

from tests.machines.cluster import cluster, note
from tests.machines.storage import lose_power, service

GLUSTERFS = {
    "shared_storage_type": "glusterfs",
    "shared_storage_servers": ["m1", "w1", "w2"],
    "shared_storage_path": "/srv/gluster",
}


@pytest.fixture
def nfs_again():
    yield
    run = cluster().playbook("site.yml", "--tags", "shared_storage")
    assert run.code == 0, run.output


@pytest.mark.usefixtures("nfs_again")
def test_a_volume_on_glusterfs_survives_the_loss_of_its_node(make_stack):
    stack = make_stack("gluster")
    stack.variables = GLUSTERFS
    services = {"web": service("data:/data", on="node.role == worker")}
    stack.write(services, {"data": {}}, volumes={"data": {"shared": True}})
    stack.succeed()
    assert stack.succeed().changed == 0
    note("storage", "power loss with GlusterFS", seconds=lose_power(stack))
    for node in cluster().nodes:
        assert node.run("head -c 4 /srv/gluster/brick/gluster/data/synced-39") == "3939"
    assert cluster().playbook("site.yml").code != 0, "NFS again would hide the volume's data"
