"""The tests of a file share one cluster, in a network namespace without a way out."""

import ctypes
from pathlib import Path

import pytest

from lab import postgres
from tests.postgres.image import built
from tests.postgres.stack import Stack
from tests.postgres.swarm import Swarm

CLONE_NEWNET = 0x40000000


@pytest.fixture(scope="session")
def image(tmp_path_factory):
    yield from built(postgres.BASE, tmp_path_factory.mktemp("image"))


@pytest.fixture(scope="module")
def stack(image, tmp_path_factory, request):
    libc = ctypes.CDLL(None)
    with Path("/proc/self/ns/net").open() as outside:
        assert libc.unshare(CLONE_NEWNET) == 0
        swarm = Swarm(image, tmp_path_factory.mktemp(request.path.stem))
        print("The tasks' logs are in", swarm.folder)
        yield Stack(swarm)
        swarm.close()
        assert libc.setns(outside.fileno(), CLONE_NEWNET) == 0
