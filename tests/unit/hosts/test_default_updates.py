"""By default, new servers get security updates, and the members of a swarm keep their setting."""

import subprocess

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.hosts import auto_updates

BARE = {"modes": [], "installed": False, "prepared": False, "disabled_timers": []}
NIGHTLY = {"modes": ["nightly"], "turned_on": True, "prepared": True}
# The host's state in the swarm, and its facts; has it work, in which mode, and a drop-in?
PLANS = {
    "new": ("inactive", {}, (True, "nightly", True)),
    "new, with the program": ("inactive", {"installed": True}, (True, "nightly", False)),
    "new, second run": ("inactive", NIGHTLY, (False, "nightly", False)),
    "joined since": ("active", NIGHTLY, (False, "nightly", False)),
    "on, with an outdated file": ("active", {"turned_on": True}, (True, "nightly", False)),
    "older member": ("active", {"modes": ["unmanaged"]}, (False, "unmanaged", False)),
    "adopted member": ("active", {}, (True, "unmanaged", False)),
}


@pytest.mark.parametrize(("swarm", "state", "expected"), PLANS.values(), ids=PLANS)
def test_only_new_servers_are_turned_on_and_no_run_waits_for_a_package(swarm, state, expected):
    facts = {"os": {"package_manager": "apt"}, "swarm": {"state": swarm}}
    plan = auto_updates.plan({**facts, "auto_updates": BARE | state}, "auto")
    assert (plan.work, plan.mode, bool(plan.files)) == expected
    assert (plan.packages, plan.refusals) == ([], [])


@pytest.mark.parametrize("mode", auto_updates.MODES)
@pytest.mark.parametrize("manager", auto_updates.UPDATERS)
def test_the_timed_job_installs_the_program_only_while_updates_are_on(tmp_path, manager, mode):
    updater = auto_updates.UPDATERS[manager]
    script = updater.installs
    for path, text in auto_updates.config_files(manager, mode, lambda _path: "").items():
        copy = tmp_path / path.replace("/", "-")
        copy.write_text(text)
        script = script.replace(path, str(copy))
    for program in ("apt-get", "dnf", "systemctl"):
        (tmp_path / program).write_text('#!/bin/sh\necho "$@"\n')
        (tmp_path / program).chmod(0o755)
    path = {"PATH": f"{tmp_path}:/usr/bin:/bin"}
    done = subprocess.run(["sh", "-c", script], env=path, capture_output=True, check=False)
    assert (updater.package.encode() in done.stdout) is (mode == "nightly")
