"""The tests are independent: each deploys a project of its own to one shared machine."""

import pytest

from tests.machines import one_server


@pytest.fixture(scope="session", autouse=True)
def _swarm():
    one_server.ensure_swarm()


@pytest.fixture
def make_site():
    """`make_site(Wagtail)` returns a new repository; its stack and volumes are removed after."""
    sites = []

    def make(kind):
        sites.append(kind())
        return sites[-1]

    yield make
    for site in sites:
        site.remove()
