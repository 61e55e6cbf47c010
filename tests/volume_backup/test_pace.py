"""Hourly backups take at most a twentieth of the time."""

import time

import pytest

from roles.volume_backup.files.swarm_backup import pace
from tests.volume_backup.node import Node

HOURLY = {"volume_backup_schedule": "hourly"}


@pytest.mark.parametrize(
    ("durations", "hours"),
    [
        ([], 1),
        ([9000], 1),
        ([9000, 20], 1),
        ([180, 180], 1),
        ([181, 200], 2),
        ([900, 900], 8),
        ([9000, 9000], 24),
    ],
)
def test_only_backups_that_stay_slow_get_a_longer_period(durations, hours):
    assert pace.period(durations) == hours


@pytest.mark.parametrize(("seconds", "count"), [(10, 48), (400, 12), (5000, 2)])
def test_a_timer_that_fires_each_hour_starts_one_backup_in_each_period(seconds, count):
    start = time.mktime((2027, 1, 5, pace.FIRST_HOUR, 0, 1, 0, 0, -1))
    status, started = {"durations": [seconds, seconds], "started": start - 60}, []
    for now in (start + 3600 * hour for hour in range(48)):
        if pace.is_due(status, now):
            status["started"] = now
            started.append(now)
    assert (len(started), started[0]) == (count, start)


@pytest.mark.parametrize(("schedules", "hours", "max_age"), [(HOURLY, 1, 3), ({}, 0, 26)])
def test_an_hourly_backup_is_overdue_after_three_hours(schedules, hours, max_age):
    with Node(max_age=26 * 3600) as node:
        node.install()
        node.configure(schedules=schedules)
        node.run("backup")
        status = node.status("backup")
    assert (status["hours"], status["max_age"]) == (hours, max_age * 3600)


def test_one_stacks_backup_leaves_the_others_and_the_nodes_status_alone():
    with Node() as node:
        node.install()
        for stack in ("shop", "blog"):
            (node.volume(f"{stack}_data", stack) / "file").touch()
        node.run("stack", "shop")
        assert [one["volume"] for one in node.snapshots()] == ["shop_data"]
        assert "succeeded" not in node.status("backup")
