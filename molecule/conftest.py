"""For all scenarios: stacks that a test removes again, and the evidence of a failure."""

import os
import re

import pytest

from tests.machines import evidence
from tests.machines.cluster import ARTIFACTS, cluster
from tests.machines.storage import Stack

BEFORE = 120  # seconds of the journals before the failed step began


@pytest.fixture
def make_stack(tmp_path):
    made = []

    def make(name):
        made.append(Stack(tmp_path, name))
        return made[-1]

    yield make
    for stack in made:
        stack.remove()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item, call):
    """Keeps journals and load in artifacts/failures/, before any clean-up."""
    report = yield
    if report.failed and "CLUSTER_INVENTORY" in os.environ:
        name = re.sub(r"[^\w.-]+", "-", f"{item.path.parents[1].name}-{item.name}-{call.when}")
        folder = ARTIFACTS / "failures" / name[:200]
        evidence.keep(cluster(), folder, call.duration + BEFORE)
        report.sections.append(("journals and load", str(folder)))
    return report
