"""The plan for the systemd units of the role docker_engine."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.hosts import (
    engine_plan,
    idle,
    metrics_timer,
)
from ansible_collections.monsterstack.swarm.plugins.modules import _host_info

IDLE, TIMER = "monsterstack-swarm-idle-timeout.service", "swarm-metrics.timer"
RESTART = "restart swarm-missed-stops.service"
COMMANDS = {
    "": [],
    "updates": ["daemon-reload"],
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
        {"updates": ""} if "updates" in due else {},
    )
    assert list(services.files) == due.split()
    assert services.commands == [["systemctl", *command.split()] for command in commands]


def test_stopped_failed_and_disabled_units_are_reported(monkeypatch):
    units = [
        ("running", "loaded", "active", "static"),
        ("restarting", "loaded", "activating", "enabled"),
        ("missing", "not-found", "inactive", ""),
        ("stopped", "loaded", "inactive", "static"),
        ("failed", "loaded", "failed", "enabled"),
        ("disabled", "loaded", "active", "disabled"),
    ]
    block = "Id={}\nLoadState={}\nActiveState={}\nUnitFileState={}\n"
    output = "\n".join(block.format(*unit) for unit in units)
    monkeypatch.setattr(_host_info.commands, "run", lambda _command: (0, output, ""))
    assert _host_info.stopped_units() == ["stopped", "failed", "disabled"]
    output = ""  # without systemd
    assert _host_info.stopped_units() == []
