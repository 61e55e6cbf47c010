"""Automatic updates leave the engine alone, and a patch reboots only the node that needs it."""

import re

import pytest

from tests.machines.cluster import cluster
from tests.machines.doctor import Doctor
from tests.machines.kiosk import wait_until_whole
from tests.machines.packages import ENGINE, HELD, ORDINARY, repository_script

pytestmark = [pytest.mark.machines, pytest.mark.scenario("sight")]

FOLDER, CONFIG = "/var/tmp/repository", "/etc/apt/apt.conf.d/00test"
NAMES = f"{ORDINARY} {ENGINE} {HELD}"
NIGHTLY = ("-e", "docker_engine_security_updates=nightly")
TIMERS = "apt-daily.timer apt-daily-upgrade.timer"


def offer_updates(undo):
    """Make the test repository the only source of every node, and give w1 the old versions."""
    sources = f'Dir::Etc::SourceList "{FOLDER}/sources.list"; Dir::Etc::SourceParts "/dev/null";'
    for node in cluster().nodes:
        undo(node.run, f"rm -rf {FOLDER} {CONFIG}; dpkg --purge --force-hold {NAMES}")
        node.run(f"{repository_script(FOLDER)}echo '{sources}' >{CONFIG}; apt-get update")
    cluster().node("w1").run(f"dpkg --install {FOLDER}/*-1.deb && apt-mark hold {HELD}")


def versions():
    return dict(map(str.split, cluster().node("w1").run(f"dpkg-query -W {NAMES}").splitlines()))


def engine_starts():
    command = "systemctl show --property InvocationID docker"
    return {node.name: node.run(command) for node in cluster().nodes}


def succeed(*words):
    run = cluster().playbook(*words)
    assert run.code == 0, run.output
    return run


def test_new_nodes_have_updates_turned_on_with_the_engine_protected():
    for node in cluster().nodes:
        config = node.run("apt-config dump")
        assert 'Unattended-Upgrade::Package-Blacklist:: "docker.io$";' in config
        assert 'APT::Periodic::Unattended-Upgrade "1";' in config


def test_pending_work_is_shown_and_only_its_node_is_patched(undo, tmp_path):
    w1, before = cluster().node("w1"), engine_starts()
    offer_updates(undo)
    undo(w1.run, "rm -f /run/reboot-required")
    w1.run("touch /run/reboot-required")
    found = [one for one in Doctor().report["findings"] if one["check"] == "host-updates"]
    assert [one["where"] for one in found if one["level"] == "warning"] == ["w1", "w1"], found
    status = succeed("playbooks/status.yml", "-e", f"page={tmp_path}/status.html", *NIGHTLY)
    assert re.search(rf"(?m)^ *w1 .*reboot.*{ORDINARY}", status.output), status.output

    patch = ("playbooks/maintenance.yml", "-e", "do=patch", "-e", "rebalance=false")
    undo(wait_until_whole)
    undo(succeed, "playbooks/rebalance.yml")
    assert ORDINARY in succeed(*patch, "--check").text
    assert (set(versions().values()), engine_starts()) == ({"1"}, before)
    succeed(*patch)
    assert versions() == {ORDINARY: "2", ENGINE: "1", HELD: "1"}
    assert [name for name, start in engine_starts().items() if start != before[name]] == ["w1"]
    assert succeed(*patch).changed == 0


@pytest.mark.sampled(1, "faults")
def test_nightly_updates_install_all_but_the_engine(undo):
    site, before = ("site.yml", "--tags", "docker_engine"), engine_starts()
    undo(succeed, *site)
    for node in cluster().nodes:
        undo(node.run, f"systemctl mask --now {TIMERS}; dpkg --purge unattended-upgrades")
    assert succeed(*site, *NIGHTLY, "--check").changed > 0
    succeed(*site, *NIGHTLY)
    assert succeed(*site, *NIGHTLY).changed == 0
    assert cluster().node("w1").run(f"systemctl is-active {TIMERS}").split() == ["active"] * 2
    offer_updates(undo)
    cluster().node("w1").run("/usr/lib/apt/apt.systemd.daily install")
    assert versions() == {ORDINARY: "2", ENGINE: "1", HELD: "1"}
    assert engine_starts() == before
