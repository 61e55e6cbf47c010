"""The plan for the systemd units of the role docker_engine."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import (
    engine_plan,
    idle,
    metrics_timer,
)

IDLE, TIMER = "monsterstack-swarm-idle-timeout.service", "swarm-metrics.timer"
RESTART = "restart swarm-missed-stops.service"
COMMANDS = {
    "": [],
    "idle": [f"enable --now {IDLE}"],
    "workarounds": ["daemon-reload", RESTART],
    "metrics workarounds": [f"enable --now {TIMER}", RESTART],
    "idle metrics workarounds": [f"enable --now {IDLE} {TIMER}", RESTART],
}


@pytest.mark.parametrize(("due", "commands"), COMMANDS.items(), ids=COMMANDS)
def test_only_outdated_units_are_written_and_started(due, commands):
    services = engine_plan.plan_services(
        {"workarounds": ""} if "workarounds" in due else {},
        idle.Plan(work="idle" in due, files={"idle": ""}),
        metrics_timer.Plan({"metrics": ""} if "metrics" in due else {}),
    )
    assert list(services.files) == due.split()
    assert services.commands == [["systemctl", *command.split()] for command in commands]
