"""The two repositories. The tests are one sequence, and each continues where the last one ended."""

import pytest

from tests.machines import s3
from tests.machines.cluster import cluster
from tests.machines.growth import HOME, S3_CA, Blog, Shop


@pytest.fixture
def shop():
    return Shop()


@pytest.fixture
def blog():
    return Blog()


@pytest.fixture(scope="session")
def bucket():
    """The restic repository on a real S3 server, whose data outlives the run."""
    with s3.kept_in(HOME, S3_CA, str(cluster().machines.host_address)) as repository:
        yield repository
