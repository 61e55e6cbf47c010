"""The role `stack` removes the mount points of deleted files, also around a failed release."""

import pytest

from tests.unit.release.test_role import BAD, GOOD, released
from tests.unit.stand_ins import OURS

POINTS = {"leaving": {"shop_dir": ["old"]}, "added": {"shop_dir": ["new"]}, "tasks": ["t1"]}


@pytest.mark.extended
def test_a_failed_release_removes_its_files_and_gives_the_deleted_ones_back(tmp_path):
    answers = {
        f"{OURS}._stack:remove_mount_points": [({}, {"changed": True})],
        f"{OURS}._container_save": [({}, {})],
        f"{OURS}._stack:start_workers": [({"tasks": ["t1"]}, {})],
        f"{OURS}.stack_verdict": [({}, BAD), ({}, GOOD)],
    }
    done = released(tmp_path, answers, plan={"mount_points": POINTS}, stack_nodes={"one": "m1"})
    assert done.code == 2, done.output
    removed = [call["args"]["volumes"] for call in done.of("_stack:remove_mount_points")]
    assert removed == [POINTS["leaving"], POINTS["added"]], done.output
    names = ("_stack:remove_mount_points", "stack_verdict")
    assert done.order(*names, "_stack:start_workers") == [*names, *names, "_stack:start_workers"]
