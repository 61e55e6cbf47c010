"""For all suites: stacks and faults that a test undoes, the cluster's health between
tests, and the evidence of a failure. CONTRIBUTING.md describes their use."""

import contextlib
import itertools
import os
import random
import re
import sys

import pytest

from tests.machines import containment, evidence, health
from tests.machines.cluster import ARTIFACTS, cluster
from tests.machines.storage import Stack
from tests.machines.tiny import Tiny

BEFORE = 120  # seconds of the journals before the failed step began
RECOVERY = 120  # seconds in which a cluster must be healthy again after a test
# The suites whose tests begin and end with a healthy cluster, unless marked `no_swarm`.
CHECKED = ("cluster", "default", "hosts", "release")
# Who left the cluster unhealthy; None while it is known to be healthy.
CULPRIT = pytest.StashKey[str | None]()
# The next run on the same lab may begin while the last one's networks are still being removed.
NUMBERS = itertools.count(random.randrange(600))


def pytest_configure():
    sys.addaudithook(containment.audit)


@pytest.fixture
def make_stack(tmp_path):
    made = []

    def make(name):
        made.append(Stack(tmp_path, name))
        return made[-1]

    yield make
    for stack in made:
        stack.remove()


@pytest.fixture
def make_tiny(tmp_path):
    """Makes tiny stacks in one directory. Each has its own name, and its port and the next four."""
    with contextlib.ExitStack() as removals:

        def make():
            number = next(NUMBERS)
            made = Tiny(tmp_path, f"tiny{number}", 20_000 + 5 * number)
            removals.callback(made.remove)
            return made

        yield make


@pytest.fixture
def tiny(make_tiny):
    """A stack of this test's own, not yet deployed."""
    return make_tiny()


@pytest.fixture
def undo(request):
    """`undo(node.run, "systemctl start docker")` runs after the test, last first, and before the
    test's stacks are removed. Register it before the fault."""
    for stacks in ("make_stack", "make_tiny"):
        request.getfixturevalue(stacks)
    with contextlib.ExitStack() as steps:
        yield steps.callback


def suite_of(item):
    return item.path.resolve().parents[1].name


def is_checked(item):
    return suite_of(item) in CHECKED and not item.get_closest_marker("no_swarm")


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item):
    """On a broken cluster a test fails at once, before any fixture waits for it."""
    if "CLUSTER_INVENTORY" in os.environ and containment.is_down(cluster().managers[0].address):
        pytest.exit(containment.DOWN)
    culprit = item.config.stash.get(CULPRIT, "")
    if not is_checked(item):
        item.config.stash[CULPRIT] = culprit or ""
    elif culprit is not None:
        found = health.lasting_problems(cluster(), 0 if culprit else RECOVERY)
        item.config.stash[CULPRIT] = (culprit or "what ran before") if found else None
        if found:
            text = f"Not run: the cluster is unhealthy since {item.config.stash[CULPRIT]}: {found}"
            pytest.fail(text, pytrace=False)


@pytest.fixture(autouse=True)
def _healthy_afterwards(request):
    """The first of a test's own fixtures to begin, so the last to end."""
    yield
    if not is_checked(request.node) or request.node.get_closest_marker("read_only"):
        return
    if found := health.lasting_problems(cluster(), RECOVERY):
        request.config.stash[CULPRIT] = request.node.name
        health.repair(cluster())
        health.lasting_problems(cluster(), RECOVERY / 2)
        pytest.fail(f"This test left the cluster unhealthy: {found}", pytrace=False)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item, call):
    """Keeps the report, journals and load in artifacts/failures/, before any clean-up."""
    report = yield
    if report.failed and "CLUSTER_INVENTORY" in os.environ:
        name = re.sub(r"[^\w.-]+", "-", f"{suite_of(item)}-{item.name}-{call.when}")
        folder = ARTIFACTS / "failures" / name[:200]
        # The journals of a cluster that was broken before are with the test that broke it.
        if not report.longreprtext.startswith("Not run:"):
            evidence.keep(cluster(), folder, call.duration + BEFORE, report.longreprtext)
            report.sections.append(("journals and load", str(folder)))
    return report
