"""Each test begins with a healthy cluster, and repairs what it breaks."""

from __future__ import annotations

import pytest

from tests.machines import monitoring
from tests.machines.cluster import cluster


@pytest.fixture(scope="session", autouse=True)
def listening():
    with monitoring.receiver() as inbox:
        yield inbox


@pytest.fixture(scope="module")
def with_edge():
    """All five stacks, as the scenario's converge leaves them."""
    if not monitoring.has_edge():
        run = cluster().playbook("site.yml", timeout=1800)
        assert run.code == 0, run.output
        monitoring.has_edge.cache_clear()


@pytest.fixture(scope="session")
def without_edge():
    """The run that releases monitoring without the edge. With the edge and Portainer, the idle
    machines take most of two cores."""
    if monitoring.has_edge():
        cluster().managers[0].run("docker stack rm edge portainer")
        monitoring.has_edge.cache_clear()
    runs = [monitoring.play("site.yml", stack=name) for name in ("monitoring", "map")]
    assert [run.code for run in runs] == [0, 0], [run.output for run in runs]
    return runs[0]


@pytest.fixture(autouse=True)
def inbox(listening):
    """What the receiver gets during the test."""
    monitoring.wait_until_healthy()
    listening.alerts.clear()
    listening.heartbeats = 0
    return listening
