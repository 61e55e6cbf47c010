"""Each test begins with a healthy cluster, and repairs what it breaks."""

from __future__ import annotations

import pytest

from tests.machines import monitoring


@pytest.fixture(scope="session", autouse=True)
def listening():
    with monitoring.receiver() as inbox:
        yield inbox


@pytest.fixture(autouse=True)
def inbox(listening):
    """What the receiver gets during the test."""
    monitoring.wait_until_healthy()
    listening.alerts.clear()
    listening.heartbeats = 0
    return listening
