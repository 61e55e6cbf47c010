"""Each test of the edge ends with proxies that serve the page."""

import pytest

from tests.machines.visitors import wait_until_served


@pytest.fixture(autouse=True)
def _served_afterwards():
    yield
    wait_until_served()
