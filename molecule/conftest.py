"""For all scenarios: a failure keeps its evidence in artifacts/failures/, before any clean-up."""

import os
import re

import pytest

from tests.machines import evidence
from tests.machines.cluster import ARTIFACTS, cluster

BEFORE = 120  # seconds of the journals before the failed step began


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item, call):
    report = yield
    if report.failed and "CLUSTER_INVENTORY" in os.environ:
        name = re.sub(r"[^\w.-]+", "-", f"{item.path.parents[1].name}-{item.name}-{call.when}")
        folder = ARTIFACTS / "failures" / name[:200]
        evidence.keep(cluster(), folder, call.duration + BEFORE)
        report.sections.append(("journals and load", str(folder)))
    return report
