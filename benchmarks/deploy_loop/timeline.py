"""Where the seconds of one release go: Ansible's tasks, and the engine's events."""

import csv
import json
import time
from collections.abc import Iterator
from pathlib import Path

from tests.machines.cluster import ARTIFACTS, Node

TASKS = ARTIFACTS / "deploy-loop-tasks.tsv"
SHORTEST_TASK = 0.03  # seconds
ACTIONS = ("tag", "push", "pull", "create", "update", "remove", "start", "health_status", "die")


def variables(started: float) -> dict[str, str]:
    """Return the environment of a run that starts at this monotonic time."""
    callbacks = Path(__file__).resolve().parents[1] / "callback_plugins"
    return {
        "ANSIBLE_CALLBACK_PLUGINS": str(callbacks),
        "TASK_TIMES": str(TASKS),
        "TASK_TIMES_START": str(started),
    }


def lines(node: Node, started: float, live: float) -> list[str]:
    """Return the timeline of the run that has just ended, and was live after `live` seconds."""
    entries = [*_tasks(), *_events(node, started), (live, "*** the first new response ***")]
    return [f"  {second:6.2f}  {text}" for second, text in sorted(entries)]


def _tasks() -> Iterator[tuple[float, str]]:
    second = 0.0
    for row in csv.DictReader(TASKS.read_text().splitlines(), delimiter="\t"):
        wall, processor = float(row["wall"]), float(row["main"]) + float(row["forks"])
        if wall >= SHORTEST_TASK:
            yield second, f"{wall:5.2f} s, {processor:.2f} on the controller: {row['task']}"
        second += wall


def _events(node: Node, started: float) -> Iterator[tuple[float, str]]:
    since = int(time.monotonic() - started) + 3
    query = f"sleep 1; docker events --since {since}s --until 0s --format '{{{{json .}}}}'"
    *events, clock = node.run(f"{query}; date +%s.%N").splitlines()
    start_on_node = float(clock) - (time.monotonic() - started)
    for event in map(json.loads, events):
        second = event["timeNano"] / 1e9 - start_on_node
        if second >= 0 and event["Action"].startswith(ACTIONS):
            name = (event["Actor"].get("Attributes") or {}).get("name", "")
            yield second, f"         engine: {event['Type']} {event['Action']} {name[:70]}"
