"""A failed update rolls back, unless the file says otherwise or the service's tasks end."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.release.update_defaults import (
    with_rollback,
)


def stack(image="web:1", ports=("80:80",), **deploy):
    return {"services": {"web": {"image": image, "ports": list(ports), "deploy": deploy}}}


def action(name):
    return {"update_config": {"failure_action": name}}


RUNNING = {"web": {"image": "web:1"}}
# Each row: the file, its jobs, the last good release's file, what runs, and the resulting action.
CASES = {
    "a new service": (stack(), [], {}, {}, "rollback"),
    "a new image": (stack("web:2"), [], stack(), RUNNING, "rollback"),
    "the release after that": (stack(), [], stack(**action("rollback")), RUNNING, "rollback"),
    "an unchanged service without it": (stack(), [], stack(), RUNNING, None),
    "a service that is being adopted": (stack(), [], {}, RUNNING, None),
    "the file's own choice": (stack(**action("pause")), [], {}, {}, "pause"),
    "a worker": (stack(ports=()), [], {}, {}, "continue"),
    "its next release": (
        stack(ports=()),
        [],
        stack(ports=(), **action("continue")),
        RUNNING,
        "continue",
    ),
    "an unchanged worker": (
        stack(ports=()),
        [],
        stack(ports=(), **action("rollback")),
        RUNNING,
        "rollback",
    ),
    "a database": (stack("pgvector/pgvector:pg18", ()), [], {}, {}, "rollback"),
    "a job before the release": (stack(), ["web"], {}, {}, None),
    "a job of Swarm": (stack(mode="replicated-job"), [], {}, {}, None),
    "a task that may end": (stack(restart_policy={"condition": "none"}), [], {}, {}, None),
}


@pytest.mark.parametrize(("file", "jobs", "recorded", "runs", "wanted"), CASES.values(), ids=CASES)
def test_a_service_gets_the_rollback_with_new_tasks(file, jobs, recorded, runs, wanted):
    deploy = with_rollback(file, jobs, recorded, runs)["services"]["web"]["deploy"]
    assert deploy.get("update_config", {}).get("failure_action") == wanted
