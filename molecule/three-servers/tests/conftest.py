"""The project. The tests are one sequence, and each continues where the last one ended."""

import pytest

from tests.machines import servers
from tests.machines.cluster import cluster


@pytest.fixture(scope="session")
def shop():
    """The project, which starts on the first server."""
    return servers.deployed(cluster().managers[:1])


@pytest.fixture(scope="session", autouse=True)
def bucket(shop):  # noqa: ARG001 (a new project empties the folder of the S3 server)
    """The backups' repository, which the nodes may write to at any time."""
    with servers.bucket() as url:
        yield url
