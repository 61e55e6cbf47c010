"""The tests are one sequence, and each continues where the last one ended."""

import shutil

import pytest

from tests.machines import s3
from tests.machines.cluster import cluster
from tests.machines.recovery import HOME, S3_CA


@pytest.fixture(scope="session")
def old():
    """The first server, which runs production until the move."""
    return cluster().managers[0]


@pytest.fixture(scope="session")
def new():
    """The spare server, which rehearses and then takes over."""
    return cluster().managers[1]


@pytest.fixture(scope="session", autouse=True)
def bucket(old, new):
    """The restic repository on a real S3 server, whose data outlives the run."""
    swarm = "test ! -e /var/lib/docker/swarm/state.json || echo used"
    if not (old.run(swarm) or new.run(swarm)):
        shutil.rmtree(HOME, ignore_errors=True)
    with s3.kept_in(HOME, S3_CA, str(cluster().machines.host_address)) as repository:
        yield repository
