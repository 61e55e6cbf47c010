"""A sample Swarm behind a stand-in engine, and a poller that reads it."""

import pytest

from stacks.map.swarmwatch.engine import Engine
from stacks.map.swarmwatch.poller import Poller
from tests.map import standin


@pytest.fixture
def swarm():
    return standin.sample()


@pytest.fixture
def address(swarm):
    with swarm.serving() as address:
        yield address


@pytest.fixture
def poller(address):
    return Poller(Engine(address, read_seconds=30))
