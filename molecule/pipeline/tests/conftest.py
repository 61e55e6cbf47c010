"""The files are one sequence. On a lab that is still up, it can continue from any test."""

import shutil

import pytest

from tests.machines.cluster import cluster
from tests.machines.team import HOOK_PORT, UPLOADS, Shop
from tests.unit.receiver import receiver


@pytest.fixture(scope="session", autouse=True)
def posts():
    """The requests to the project's webhook."""
    with receiver(HOOK_PORT, str(cluster().machines.host_address)) as (_url, received):
        yield received


@pytest.fixture(scope="session")
def shop():
    """The first clone of the project, which has set the cluster up."""
    project = Shop("shop")
    if project.node.docker("info --format json")["Swarm"]["LocalNodeState"] == "inactive":
        shutil.rmtree(project.folder.parent, ignore_errors=True)
        project.create()
        project.set_up("--pipeline")
        project.succeed("apply")
        project.commit("Record the server's host key")
        for name, text in UPLOADS.items():
            project.upload(f"/data/{name}", text)
    return project
