"""The cluster of one machine, which the tests that need it share until another test wipes it."""

import contextlib
import shutil

import pytest

from tests.machines.cluster import cluster

MARK = "/root/single"


@contextlib.contextmanager
def one_machine(empty):
    """Meanwhile cluster() is the lab's first machine alone."""
    if empty:
        cluster().empty()
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("CLUSTER_INVENTORY", str(cluster().inventory.with_name("single")))
        cluster.cache_clear()
        try:
            if empty:
                shutil.rmtree(cluster().credentials, ignore_errors=True)
            yield cluster().managers[0]
        finally:
            cluster.cache_clear()


@pytest.fixture
def empty_machine():
    """One machine without a swarm."""
    with one_machine(empty=True) as machine:
        yield machine


@pytest.fixture
def single():
    """One machine that runs MonsterStack, in any version."""
    is_up = cluster().managers[0].run(f"ls {MARK} 2>/dev/null || true")
    with one_machine(empty=not is_up) as machine:
        if not is_up:
            run = cluster().playbook("site.yml")
            assert run.code == 0, run.output
            machine.run(f"touch {MARK}")
        yield machine
