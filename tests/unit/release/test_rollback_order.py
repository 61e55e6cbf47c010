"""The role rolls the services behind the application's own proxy back before that proxy."""

import pytest

from tests.unit.release.test_role import LAST, PUT_BACK, REFUSED, WORK, released

FIRST = {"text": '{"services": {"app": {"image": "app:1"}}}\n', "services": ["app"], "seconds": 99}


@pytest.mark.extended
def test_the_upstreams_have_their_verdict_before_the_whole_release_is_deployed(tmp_path):
    refusal = {"failed": True, "rc": 1, "msg": "docker stack deploy failed", "stderr": REFUSED}
    answers = {
        "community.docker.docker_stack": [({}, refusal), ({}, {})],
        "monsterstack.swarm._stack_release": [({"release": 1}, {**LAST, "first": FIRST})],
    }
    done = released(tmp_path, answers)
    assert done.order(*WORK)[-5:] == [*PUT_BACK, "docker_stack", "stack_verdict"], done.output
    texts = [call["seen"]["compose"][1] for call in done.of("docker_stack")[1:]]
    assert ("app:1" in texts[0], "web:1" in texts[0], "web:1" in texts[1]) == (True, False, True)
    assert done.of("stack_verdict")[-2]["args"]["services"] == ["app"]
    assert "Rolled back to release 1 (1): converged" in done.output
