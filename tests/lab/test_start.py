"""Waiting for machines that start: a dead one is told from one that is only being loaded."""

import threading
import time
from pathlib import Path

import pytest

from lab import machines, plan
from lab.build import Kernel
from lab.plan import LabError


@pytest.fixture
def lab(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> plan.Lab:
    """One machine whose console says that it is ready, and nothing real behind it."""
    monkeypatch.setattr(plan, "RUN_ROOT", tmp_path)
    monkeypatch.setattr(time, "sleep", lambda _seconds: None)
    monkeypatch.setattr(machines, "ssh_answers", lambda _node: True)
    monkeypatch.setattr(machines, "prove", lambda _lab, _node: None)
    settings = {"lab_name": "t", "lab_subnet": "198.18.9.0/24", "lab_mirror": "198.18.9.1:5000"}
    one = plan.read_inventory(
        {
            "_meta": {"hostvars": {"m1": {**settings, "ansible_host": "198.18.9.11"}}},
            "all": {"children": ["managers"]},
            "managers": {"hosts": ["m1"]},
        },
        "here",
    )
    log = machines.console(one, one.nodes[0])
    log.parent.mkdir(parents=True)
    log.write_text("first\nKernel panic\n")
    return one


def test_a_machine_out_of_sight_for_a_moment_is_not_dead(
    lab: plan.Lab, monkeypatch: pytest.MonkeyPatch
) -> None:
    looks = iter([{}, {"m1": 1}, {}, {"m1": 1}])
    log = machines.console(lab, lab.nodes[0])

    def look(_lab: plan.Lab) -> dict[str, int]:
        found = next(looks)
        if found:
            log.write_bytes(machines.READY_LINE)
        return found

    monkeypatch.setattr(machines, "running", look)
    machines.wait(lab, lab.nodes, lab.nodes, "fast")


def test_a_dead_machine_is_named_with_its_last_words(
    lab: plan.Lab, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(machines, "running", lambda _lab: {})
    with pytest.raises(LabError, match=r"(?s)m1 stopped while starting.*Kernel panic"):
        machines.wait(lab, lab.nodes, lab.nodes, "fast")


def test_where_nothing_can_run_there_is_nothing_to_take_away(
    lab: plan.Lab, monkeypatch: pytest.MonkeyPatch
) -> None:
    """`molecule test` begins with that, on a new computer before it has the lab's packages."""
    monkeypatch.setenv("PATH", "/nowhere")
    machines.down(lab)
    assert not lab.run_dir.exists()


@pytest.fixture
def no_host(monkeypatch: pytest.MonkeyPatch) -> None:
    """`up` without its builders and without any effect on this computer."""
    monkeypatch.setattr(machines, "running", lambda _lab: {})
    monkeypatch.setattr(machines.host, "check_host", lambda *_args: None)
    monkeypatch.setattr(machines.build, "system_image", lambda *_args: Path("disk"))
    monkeypatch.setattr(machines.build, "kernel", lambda kind: Kernel(kind, Path(), Path()))
    for name in ("_prepare", "boot", "serve", "wait"):
        monkeypatch.setattr(machines, name, lambda *_args: None)


@pytest.mark.usefixtures("no_host")
def test_machines_boot_while_images_are_built_and_the_mirror_waits_for_them(
    lab: plan.Lab, monkeypatch: pytest.MonkeyPatch
) -> None:
    booted, order = threading.Event(), []
    monkeypatch.setattr(machines, "boot", lambda *_args: booted.set())
    monkeypatch.setattr(machines.mirror, "_layer", lambda _one: order.append(booted.wait(20)))
    monkeypatch.setattr(machines, "serve", lambda *_args: order.append("served"))
    machines.up(lab, "fast")
    assert order == [True, "served"]


@pytest.mark.usefixtures("no_host")
def test_an_image_that_cannot_be_built_fails_the_start(
    lab: plan.Lab, monkeypatch: pytest.MonkeyPatch
) -> None:
    def fail(_container):
        raise LabError("mmdebstrap failed")

    monkeypatch.setattr(machines.mirror, "_layer", fail)
    with pytest.raises(LabError, match="mmdebstrap failed"):
        machines.up(lab, "fast")
