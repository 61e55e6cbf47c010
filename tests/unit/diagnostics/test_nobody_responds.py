"""Playbooks that only read still report when no node responds."""

import json

import pytest

from tests.unit.stand_ins import OURS, Stage

HOSTS = {"m1": {"ansible_host": "192.0.2.1"}, "w1": {"ansible_host": "192.0.2.2"}}
UNREACHABLE = {"unreachable": True, "msg": "no route"}


@pytest.mark.extended
def test_the_doctor_reports_every_unreachable_node(tmp_path):
    stage = Stage(tmp_path, {f"{OURS}._host_info": [({}, UNREACHABLE)]})
    done = stage.play("doctor.yml", hosts=HOSTS)
    assert done.code != 0
    assert {call["host"] for call in done.calls} == set(HOSTS)
    report = json.loads((tmp_path / "artifacts/doctor.json").read_text())
    assert {one["where"] for one in report["findings"] if one["level"] == "error"} >= set(HOSTS)


@pytest.mark.parametrize(
    ("playbook", "module"), [("status", "_swarm_info"), ("locks", "_stack_lock")]
)
@pytest.mark.extended
def test_status_and_locks_fail_and_suggest_the_doctor(tmp_path, playbook, module):
    stage = Stage(tmp_path, {f"{OURS}.{module}": [({}, UNREACHABLE)]})
    done = stage.play(f"{playbook}.yml", hosts=HOSTS)
    assert done.code != 0
    assert "doctor.yml" in done.output
