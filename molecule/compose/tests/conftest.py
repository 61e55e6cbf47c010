"""The swarm for tests that do not create it themselves."""

import pytest

from tests.machines.cluster import cluster


@pytest.fixture(scope="module")
def swarm():
    """Return the machine, as a swarm of one. An earlier test's swarm saves the installation."""
    machine = cluster().managers[0]
    if not machine.run("docker service ls -q 2>/dev/null || true"):
        run = cluster().playbook("site.yml", timeout=1800)
        assert run.code == 0, run.output
    return machine
