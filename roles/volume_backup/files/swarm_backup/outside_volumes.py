"""Report the data that tasks wrote outside their volumes. The scan is the collection's own."""

from __future__ import annotations

from .container_data import problem, remedy
from .container_writes import Scanner
from .engine import docker

SCAN_SECONDS = 120


def outside_volumes() -> list[str]:
    """Return a line for each database and each folder with other data."""
    scanner = Scanner(lambda path: docker("GET", path, seconds=30))
    return [
        f"{task.service}: left out: {problem(task, one)}. {remedy(task, one)} [{one.rule}]"
        for task in (*scanner.tasks(SCAN_SECONDS), *scanner.ended(SCAN_SECONDS))
        for one in task.written
    ]
