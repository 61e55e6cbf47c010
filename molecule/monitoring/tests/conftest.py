"""The tests are independent, and their order saves time: site.yml silences alerts for minutes."""

import pytest

from tests.machines.monitoring import receiver


@pytest.fixture(scope="session", autouse=True)
def inbox():
    with receiver() as received:
        yield received
