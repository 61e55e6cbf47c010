"""Why containers ended. The states are from Docker Engine 26.1 on a lab machine, without times."""

import json
from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.ended import explain

NO_CURL = (
    "OCI runtime exec failed: exec failed: unable to start container process: "
    'exec: "curl": executable file not found in $PATH: unknown'
)
KILLED = {"Status": "exited", "OOMKilled": False, "ExitCode": 137, "Error": ""}
STATES: dict[str, tuple[dict[str, Any], list[str]]] = {
    "no-memory": (
        KILLED | {"OOMKilled": True},
        [
            "web on w1: the kernel killed a process that ran out of memory; its limit is 32 MiB. "
            "Raise mem_limit or deploy.resources.limits.memory, or run fewer workers."
        ],
    ),
    "no-curl": (
        KILLED
        | {
            "Health": {
                "Status": "unhealthy",
                "FailingStreak": 2,
                "Log": [{"ExitCode": -1, "Output": NO_CURL}, {"ExitCode": -1, "Output": NO_CURL}],
            }
        },
        [f"web on w1: its health check ended with -1 and printed: {NO_CURL}"],
    ),
    "no-curl-in-a-shell": (
        KILLED
        | {
            "Health": {
                "Status": "unhealthy",
                "FailingStreak": 1,
                "Log": [{"ExitCode": 127, "Output": "/bin/sh: 1: curl: not found\n"}],
            }
        },
        ["web on w1: its health check ended with 127 and printed: /bin/sh: 1: curl: not found"],
    ),
    "killed-by-somebody": (KILLED, []),
}


@pytest.mark.parametrize(("state", "lines"), STATES.values(), ids=STATES)
def test_an_oom_kill_or_a_failed_health_check_is_explained(
    state: dict[str, Any], lines: list[str]
) -> None:
    container = {"State": state, "HostConfig": {"Memory": 33554432}}
    item = {"service": "web", "node": "w1", "container": "4c00"}
    assert explain([{"container": container, "exists": True, "item": item}]) == lines


def test_a_removed_container_or_unreachable_node_gives_no_explanation() -> None:
    item = {"service": "web", "node": "w1", "container": "4c00"}
    assert not explain(
        [{"container": None, "exists": False, "item": item}, {"unreachable": True, "item": item}]
    )


TASK = "3khinqb32nwqgd77l4xz3h94x"
REFUSED = (
    'Get "https://registry.swarm.internal:5443/v2/": '
    "dial tcp 198.18.0.21:5443: connect: connection refused"
)
PULL = (
    f'level=error msg="pulling image failed" error={json.dumps(REFUSED)} '
    f"module=node/agent/taskmanager node.id=cqani083k0hxop9b4nhlayxn3 task.id={TASK}"
)
FATAL = f'level=error msg="fatal task error" error="No such image: web:9" task.id={TASK}'
LOGS = {
    "text": (f"{PULL}\n{FATAL}", REFUSED),
    "json": (
        json.dumps(
            {"error": REFUSED, "msg": "pulling image failed", "task.id": TASK}, separators=",:"
        ),
        REFUSED,
    ),
    "one word": (f'msg="pulling image failed" error=EOF task.id={TASK}', "EOF"),
    "another task": (PULL.replace(TASK, "other"), None),
    "no pull": (FATAL, None),
    "no journal": ("", None),
}


@pytest.mark.parametrize(("log", "error"), LOGS.values(), ids=LOGS)
def test_the_error_of_a_pull_comes_from_the_engines_log(log: str, error: str | None) -> None:
    item = {"service": "web", "node": "w1", "task": TASK}
    lines = [f"web on w1: the pull failed: {error}"] if error else []
    assert explain([{"stdout": log, "item": item}]) == lines
