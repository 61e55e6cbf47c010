"""The project on its three servers. Each test continues where the last one ended."""

import pytest

from tests.machines import servers


@pytest.fixture(scope="session")
def bucket():
    """The backups' repository. New machines get the project first."""
    with servers.deployed() as url:
        yield url


@pytest.fixture
def shop(bucket):  # noqa: ARG001 (the bucket's fixture deploys the project)
    return servers.Shop()
