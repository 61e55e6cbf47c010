"""The pytest plugin with which `bin/test resume` continues inside a suite."""

from __future__ import annotations

from pathlib import Path

import pytest

# In these suites, no test needs another one to have run. The others start over.
INDEPENDENT = (
    "bring-up",
    "cluster",
    "containers",
    "default",
    "diagnostics",
    "edge",
    "monitoring",
    "postgres",
    "release",
    "rented",
    "takeover",
)


def suite_of(item: pytest.Item) -> str:
    return item.path.resolve().parents[1].name


class PassedTests:
    """Appends each test that passes to a file, and deselects those that the file has."""

    def __init__(self, file: Path) -> None:
        self._file = file
        self._earlier: list[pytest.Item] = []
        self._passed_call = ""

    def pytest_collection_modifyitems(
        self, config: pytest.Config, items: list[pytest.Item]
    ) -> None:
        passed = self._file.read_text().splitlines() if self._file.exists() else []
        self._earlier = [
            item for item in items if item.nodeid in passed and suite_of(item) in INDEPENDENT
        ]
        config.hook.pytest_deselected(items=self._earlier)
        items[:] = [item for item in items if item not in self._earlier]

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        """A test counts only after its teardown, which checks the cluster's health."""
        if report.passed and report.when == "call":
            self._passed_call = report.nodeid
        elif report.passed and report.when == "teardown" and report.nodeid == self._passed_call:
            with self._file.open("a") as file:
                print(report.nodeid, file=file)

    def pytest_sessionfinish(self, session: pytest.Session) -> None:
        if self._earlier and session.exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED:
            session.exitstatus = pytest.ExitCode.OK
