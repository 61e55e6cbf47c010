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
    address, tls = str(cluster().machines.host_address), HOME / "s3.key"
    if not S3_CA.exists():
        S3_CA.write_text(s3.certificate(tls, address))
    with s3.server(HOME / "s3", address, 9000, tls) as url:
        yield f"s3:{url}/backups"
