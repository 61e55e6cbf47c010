"""A release that is rejected after the nodes were inspected."""

from tests.unit.function_stand_ins import LINT
from tests.unit.release.test_role import released
from tests.unit.stand_ins import OURS

REJECTION = "web: /srv/nowhere is missing on m1. [bind-missing]"


def test_a_rejection_after_the_inspection_is_the_only_error(tmp_path):
    question = {"node": "one", "volumes": [], "paths": ["/srv/nowhere"], "writes": []}
    answers = {
        f"{OURS}._volume_probe": [({}, {})],
        LINT: [({}, {"errors": [REJECTION], "findings": [], "room": []})],
    }
    done = released(
        tmp_path,
        answers,
        plan={"data_questions": [question]},
        stack_nodes={"one": "m1"},
        stack_hooks={"after": str(tmp_path / "after.yml")},
    )
    assert done.code == 2, done.output
    assert REJECTION in done.output
    assert done.output.count("fatal:") == 1, done.output
    assert not done.deployments
