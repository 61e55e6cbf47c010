"""The tests are one sequence, and each continues where the last one ended.

One process can run the files in order. Two processes are quicker: each takes the tests of one
machine, and `wait_for` holds a test until the other machine has reached a point.

    m1: the shop of 1.1 is upgraded (2, 4) and stops (5); then the store is recovered (6)
    m2: the store of 2.0 gets backups (1); the shop is rehearsed (3) and moves in (5);
        then the journal migrates and is recovered (9)
"""

import contextlib
import os
import shutil

import pytest

from tests.machines import s3
from tests.machines.cluster import cluster
from tests.machines.recovery import BUCKET, HOME, OUTCOMES, S3_CA, Shop


def is_main_process():
    return "PYTEST_XDIST_WORKER" not in os.environ


def pytest_sessionstart(session):
    """Run the S3 server, which must outlast both processes. Its data outlives the run."""
    if session.config.option.collectonly or not is_main_process():
        return
    swarm = "test ! -e /var/lib/docker/swarm/state.json || echo used"
    if not any(server.run(swarm) for server in cluster().managers):
        shutil.rmtree(HOME, ignore_errors=True)
    OUTCOMES.mkdir(parents=True, exist_ok=True)
    running = contextlib.ExitStack()
    session.config.add_cleanup(running.close)
    address = str(cluster().machines.host_address)
    BUCKET.write_text(running.enter_context(s3.kept_in(HOME, S3_CA, address)))


def pytest_collection_finish(session):
    """Forget the earlier outcomes of the tests that run now."""
    if not session.config.option.collectonly:
        for item in session.items:
            (OUTCOMES / item.originalname).unlink(missing_ok=True)


def pytest_runtest_logreport(report):
    """Record a test's outcome for `wait_for`, which must not see a half-written file."""
    if is_main_process() and (report.failed or report.when == "call"):
        draft = OUTCOMES / "draft"
        draft.write_text(report.outcome)
        draft.rename(OUTCOMES / report.location[2].partition("@")[0])


@pytest.fixture
def bucket():
    """The shop's restic repository."""
    return BUCKET.read_text()


@pytest.fixture
def old():
    """The first server, which runs the shop until the move."""
    return cluster().managers[0]


@pytest.fixture
def new():
    """The spare server."""
    return cluster().managers[1]


@pytest.fixture
def shop(old):
    return Shop(old)


@pytest.fixture
def staging(old):
    """The client of the shop's staging instance."""
    return Shop(old, domain="staging.shop.test")
