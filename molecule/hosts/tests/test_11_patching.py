"""Automatic updates leave the engine alone, and a patch reboots only the node that needs it."""

import re

import pytest

from tests.machines.cluster import cluster
from tests.machines.doctor import Doctor
from tests.machines.dry_runs import dry_run
from tests.machines.kiosk import wait_until_whole
from tests.machines.packages import ENGINE, HELD, ORDINARY, repository_script

pytestmark = pytest.mark.machines

FOLDER, CONFIG = "/var/tmp/repository", "/etc/apt/apt.conf.d/00test"
NAMES = f"{ORDINARY} {ENGINE} {HELD}"
PATCH = ("playbooks/maintenance.yml", "-e", "do=patch", "-e", "rebalance=false")
PATCHED = {ORDINARY: "2", ENGINE: "1", HELD: "1"}


@pytest.fixture
def w1(undo):
    """The node with old versions. The test repository is the only source of every node with apt."""
    sources = f'Dir::Etc::SourceList "{FOLDER}/sources.list"; Dir::Etc::SourceParts "/dev/null";'
    for node in cluster().workers:
        undo(node.run, f"rm -rf {FOLDER} {CONFIG}")
        node.run(f"{repository_script(FOLDER)}echo '{sources}' >{CONFIG}; apt-get update")
    node = cluster().node("w1")
    undo(node.run, f"dpkg --purge --force-hold {NAMES}")
    node.run(f"dpkg --install {FOLDER}/*-1.deb && apt-mark hold {HELD}")
    return node


def versions(node):
    return dict(map(str.split, node.run(f"dpkg-query -W {NAMES}").splitlines()))


def engine_starts():
    command = "systemctl show --property InvocationID docker"
    return {node.name: node.run(command) for node in cluster().nodes}


def succeed(*words):
    run = cluster().playbook(*words)
    assert run.code == 0, run.output
    return run


@pytest.mark.read_only
def test_new_nodes_have_updates_turned_on_with_the_engine_protected():
    for node in cluster().workers:
        config = node.run("apt-config dump")
        for package in ("docker.io", "docker-ce"):
            assert f'Unattended-Upgrade::Package-Blacklist:: "{package}$";' in config
        assert 'APT::Periodic::Unattended-Upgrade "1";' in config
    config = cluster().node("m1").run("cat /etc/dnf/automatic.conf")
    assert re.search(r"(?m)^excludepkgs = .*docker-ce", config)
    assert {"apply_updates = yes", "reboot = never"} <= set(config.splitlines())


def test_nightly_updates_install_all_but_the_engine(w1):
    before = engine_starts()
    timers = w1.run("systemctl is-active apt-daily.timer apt-daily-upgrade.timer")
    assert timers.split() == ["active"] * 2
    # The job runs only once in a day, by this file.
    w1.run("rm -f /var/lib/apt/periodic/upgrade-stamp; /usr/lib/apt/apt.systemd.daily install", 300)
    assert (versions(w1), engine_starts()) == (PATCHED, before)


def test_pending_work_is_shown_and_only_its_node_is_patched(w1, undo, tmp_path):
    before = engine_starts()
    undo(w1.run, "rm -f /run/reboot-required")
    w1.run("touch /run/reboot-required")
    found = [one for one in Doctor().report["findings"] if one["check"] == "host-updates"]
    assert [one["where"] for one in found if one["level"] == "warning"] == ["w1", "w1"], found
    status = succeed("playbooks/status.yml", "-e", f"page={tmp_path}/status.html")
    assert re.search(rf"(?m)^ *w1 .*reboot.*{ORDINARY}", status.output), status.output

    plan = dry_run(cluster().playbook, *PATCH)
    assert ORDINARY in plan.text
    assert "w1: a dry run did nothing" in plan.text
    assert plan.changed, plan.output
    assert set(versions(w1).values()) == {"1"}
    undo(wait_until_whole)
    assert succeed(*PATCH).lost == 0
    assert versions(w1) == PATCHED
    assert [name for name, start in engine_starts().items() if start != before[name]] == ["w1"]
    assert succeed(*PATCH).changed == 0
