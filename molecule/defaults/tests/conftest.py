"""The tests are independent: each deploys a project of its own to one shared machine."""

import pytest

from tests.machines import defaults


@pytest.fixture(scope="session", autouse=True)
def _swarm():
    defaults.ensure_swarm()


@pytest.fixture
def make_site():
    """`make_site(InitSite)` returns a new repository; its stack and volumes are removed after."""
    sites = []

    def make(kind):
        sites.append(kind())
        return sites[-1]

    yield make
    for site in sites:
        site.remove()


@pytest.fixture(params=[defaults.InitSite, defaults.PlainSite], ids=["init", "plain"])
def site(request, make_site):
    """A repository of each kind, before `set_up`."""
    return make_site(request.param)
